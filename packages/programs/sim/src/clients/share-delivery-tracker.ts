/**
 * Tracks the deliveries of a topic's records to a share group. Each record must be redelivered until it is accepted,
 * and must never be delivered after it is accepted.
 */
import assert from 'node:assert/strict';

interface RecordOffsets {
  /** Maps an offset to the time at which the broker confirmed its acceptance. */
  readonly acceptedMs: Map<number, number>;
  /** Maps an offset to the number of its acceptances whose outcome is unknown. */
  readonly open: Map<number, number>;
}

export class ShareDeliveryTracker {
  readonly #topic: string;
  readonly #partitions: readonly RecordOffsets[];

  constructor(topic: string, partitions: number) {
    this.#topic = topic;
    this.#partitions = Array.from({ length: partitions }, () => ({ acceptedMs: new Map(), open: new Map() }));
  }

  /**
   * Called for each record of a fetch that was sent at `sentMs`.
   *
   * @throws AssertionError if the record was accepted before, or is wrong.
   */
  deliver(partition: number, offset: number, value: string, sentMs: number): void {
    const { acceptedMs } = this.#partitions[partition]!;
    const name = `${this.#topic}-${partition}-${offset}`;
    assert.equal(value, name);
    const atMs = acceptedMs.get(offset) ?? Number.POSITIVE_INFINITY;
    assert.ok(atMs >= sentMs, `${name} was accepted at ${atMs}, but delivered to a fetch sent at ${sentMs}`);
  }

  /** Called when an acceptance is sent. Until its result is known, the record may be delivered again. */
  send(partition: number, offset: number): void {
    const { open } = this.#partitions[partition]!;
    open.set(offset, (open.get(offset) ?? 0) + 1);
  }

  /** Called when an acceptance had no effect. */
  refuse(partition: number, offset: number): void {
    const { open } = this.#partitions[partition]!;
    const count = open.get(offset)! - 1;
    if (count === 0) open.delete(offset);
    else open.set(offset, count);
  }

  /** Called when an acceptance was acknowledged. */
  accept(partition: number, offset: number, nowMs: number): void {
    const { acceptedMs } = this.#partitions[partition]!;
    if (!acceptedMs.has(offset)) acceptedMs.set(offset, nowMs);
  }

  /**
   * Returns the first offset before `end` that has neither a confirmed acceptance nor one with an unknown outcome.
   * Returns undefined if there is no such offset.
   */
  firstLeft(partition: number, end: number): number | undefined {
    const { acceptedMs, open } = this.#partitions[partition]!;
    for (let offset = 0; offset < end; offset++) if (!acceptedMs.has(offset) && !open.has(offset)) return offset;
    return undefined;
  }
}
