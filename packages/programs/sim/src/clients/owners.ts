/**
 * Tracks which members of a group own the partitions of a topic, and which records were delivered and committed.
 *
 * No other member may get a partition while a member owns it. The ownership starts with the assignment, and ends in
 * these cases:
 *
 * - The member has revoked the partition.
 * - The member was removed from the group.
 * - The member has received no response from the coordinator for its session timeout.
 */
import assert from 'node:assert/strict';

export interface Owner {
  readonly name: string;
  /** The instance ID of a static member, or null for a dynamic member. */
  readonly instanceId: string | null;
  /** The member epoch or generation. */
  readonly memberEpoch: number;
  /**
   * Returns whether this member still owns its partition. It is called when another member gets the partition, at the
   * time `nowMs` and in the group epoch `groupEpoch`.
   */
  isOwnerAt(nowMs: number, groupEpoch: number): boolean;
}

interface OwnedPartition {
  owner: Owner | undefined;
  /** All records before this offset were delivered. */
  deliveredEnd: number;
  /** The highest offset that a coordinator has acknowledged or returned. */
  committed: number;
  /** The offsets of commits that got no response. They may take effect at any time, even after a later commit. */
  readonly unanswered: Set<number>;
}

export class Owners {
  readonly #topic: string;
  readonly #partitions: readonly OwnedPartition[];
  readonly #nowMs: () => number;
  /** Maps each instance ID to the member that joined with it most recently. */
  readonly #replacements = new Map<string, Owner>();

  constructor(topic: string, partitions: number, nowMs: () => number) {
    this.#topic = topic;
    this.#nowMs = nowMs;
    this.#partitions = Array.from({ length: partitions }, () => ({
      owner: undefined,
      deliveredEnd: 0,
      committed: 0,
      unanswered: new Set(),
    }));
  }

  /** @throws AssertionError if another member owns the partition. */
  take(partition: number, owner: Owner): void {
    const at = this.#partitions[partition]!;
    const nowMs = this.#nowMs();
    const before = at.owner;
    if (before !== undefined && before !== owner && before.isOwnerAt(nowMs, owner.memberEpoch))
      assert.fail(`${this.#topic}-${partition} is assigned to ${owner.name} at ${nowMs}, but ${before.name} owns it`);
    at.owner = owner;
  }

  giveUp(partition: number, owner: Owner): void {
    const at = this.#partitions[partition]!;
    if (at.owner === owner) at.owner = undefined;
  }

  /**
   * Records `owner` as the latest member with its instance ID. The previous member with that ID counts as replaced from
   * now on.
   */
  replaceBy(owner: Owner): void {
    const { instanceId } = owner;
    if (instanceId === null) return;
    this.#replacements.set(instanceId, owner);
    for (const at of this.#partitions) if (at.owner?.instanceId === instanceId) at.owner = undefined;
  }

  isReplaced(owner: Owner): boolean {
    const { instanceId } = owner;
    return instanceId !== null && (this.#replacements.get(instanceId) ?? owner) !== owner;
  }

  /** Returns the highest committed offset. Later requests must not return a lower one. */
  committedOf(partition: number): number {
    return this.#partitions[partition]!.committed;
  }

  /** Returns the offset before which all records were delivered. */
  deliveredEndOf(partition: number): number {
    return this.#partitions[partition]!.deliveredEnd;
  }

  /**
   * Called when a member has fetched its position. `atLeast` is the offset that had been committed before the fetch.
   *
   * @throws AssertionError if the position has decreased or skips records.
   */
  foundPosition(partition: number, position: number, atLeast: number): void {
    const { deliveredEnd, unanswered } = this.#partitions[partition]!;
    const name = `${this.#topic}-${partition}`;
    const isKnown = position >= atLeast || unanswered.has(position);
    assert.ok(isKnown, `${name}: ${atLeast} was committed, but the position is ${position}`);
    assert.ok(
      position <= deliveredEnd,
      `${name}: the position is ${position}, but ${deliveredEnd} was never delivered`,
    );
    this.commit(partition, position);
  }

  /** @throws AssertionError if the record is wrong or earlier ones were skipped. */
  deliver(partition: number, offset: number, value: string): void {
    const at = this.#partitions[partition]!;
    assert.equal(value, `${this.#topic}-${partition}-${offset}`);
    assert.ok(offset <= at.deliveredEnd, `${value} is delivered, but ${at.deliveredEnd} was skipped`);
    at.deliveredEnd = Math.max(at.deliveredEnd, offset + 1);
  }

  /** Called for a commit without a response. */
  loseCommit(partition: number, offset: number): void {
    this.#partitions[partition]!.unanswered.add(offset);
  }

  /** Called when a coordinator has acknowledged or returned a committed offset. */
  commit(partition: number, offset: number): void {
    const at = this.#partitions[partition]!;
    at.committed = Math.max(at.committed, offset);
  }
}
