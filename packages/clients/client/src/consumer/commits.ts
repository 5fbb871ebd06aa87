/** Decides which offsets of a consumer are committed, and when automatic commits happen. */
import { StateError, ZERO_UUID } from '@skarab/base';
import type { CallTime } from '../cluster/call-limits.ts';
import type { ClientContext } from '../cluster/client-context.ts';
import type { AssignedPartition } from '../core/consumer/assigned-partition.ts';
import type { Assignment } from '../core/consumer/assignment.ts';
import type { Lifetime } from '../core/consumer/lifetime.ts';
import type { OffsetToCommit } from '../producer/transaction.ts';
import type { ConsumerSettings } from '../settings/consumer-settings.ts';
import type { ConsumerTelemetry } from '../telemetry/consumer-telemetry.ts';
import type { GroupOffsets } from './group-offsets.ts';

export interface CommitDependencies {
  readonly context: ClientContext;
  readonly assignment: Assignment;
  readonly telemetry: ConsumerTelemetry;
  /** The group's committed offsets, or undefined if the consumer has no `groupId`. */
  readonly offsets: GroupOffsets | undefined;
}

export class Commits {
  readonly #settings: ConsumerSettings;
  readonly #deps: CommitDependencies;
  #dueAtMs = Number.POSITIVE_INFINITY;

  constructor(settings: ConsumerSettings, deps: CommitDependencies) {
    this.#settings = settings;
    this.#deps = deps;
  }

  get isAutomatic(): boolean {
    return this.#settings.autoCommit && this.#deps.offsets !== undefined;
  }

  /**
   * The group's committed offsets.
   *
   * @throws StateError if the consumer has no `groupId`.
   */
  get groupOffsets(): GroupOffsets {
    if (this.#deps.offsets === undefined) throw new StateError('committed offsets require a groupId');
    return this.#deps.offsets;
  }

  /** Starts the automatic commits, unless they are already running. */
  start(): void {
    if (this.#dueAtMs === Number.POSITIVE_INFINITY && this.isAutomatic)
      this.#dueAtMs = this.#deps.context.clock.monotonicMs() + this.#settings.autoCommitIntervalMs;
  }

  /** Makes an automatic commit due at the next call of `step`. Does nothing without `autoCommit`. */
  commitSoon(): void {
    if (this.isAutomatic) this.#dueAtMs = Number.NEGATIVE_INFINITY;
  }

  /** Starts an automatic commit if one is due. Returns the time at which to call `step` again. */
  step(nowMs: number): number {
    if (nowMs >= this.#dueAtMs) {
      this.#dueAtMs = nowMs + this.#settings.autoCommitIntervalMs;
      void this.commitAutomatically(this.#deps.assignment);
    }
    return this.#dueAtMs;
  }

  /** Calls `commitDone` if the consumer has `autoCommit`, and logs a failure. Never rejects. */
  async commitAutomatically(partitions: Iterable<AssignedPartition>): Promise<void> {
    if (!this.isAutomatic) return;
    try {
      await this.commitDone(partitions, { timeoutMs: this.#settings.defaultApiTimeoutMs }, true);
    } catch (error) {
      this.#deps.context.logger.warn({ error: String(error) }, 'cannot commit offsets');
    }
  }

  /**
   * Commits the offsets of the done records in these partitions. Offsets that are already committed are skipped.
   *
   * Code path: client-consume, step 8 — collects the offsets of done records: periodically, before a revocation, on
   * close, or for `commit`.
   *
   * @throws ClientError
   */
  async commitDone(partitions: Iterable<AssignedPartition>, limits: CallTime, isAutomatic = false): Promise<void> {
    const commits: OffsetToCommit[] = [];
    for (const { topic, partition, uncommitted } of partitions)
      if (uncommitted !== undefined)
        commits.push({ topic, partition, offset: uncommitted.offset, leaderEpoch: uncommitted.epoch });
    await this.commit(commits, limits, isAutomatic);
  }

  /**
   * Commits the offsets. If they come from a record or a batch, `reader` identifies the partition assignment under
   * which that record or batch was read.
   *
   * @throws ClientError
   */
  async commit(
    offsets: readonly OffsetToCommit[],
    limits: CallTime,
    isAutomatic = false,
    reader?: Lifetime,
  ): Promise<void> {
    const { groupOffsets } = this;
    const { assignment, telemetry } = this.#deps;
    if (offsets.length === 0) return;

    const owned = offsets.map((one) => {
      const partition = assignment.get(one);
      const topicId = (isAutomatic ? partition?.topicId : undefined) ?? ZERO_UUID;
      return { ...one, lifetime: reader ?? partition?.lifetime, topicId };
    });
    const onSettled = offsets.map((one) =>
      assignment.get(one)?.committing({ offset: one.offset, epoch: one.leaderEpoch ?? -1 }),
    );
    let isStored = false;

    try {
      await telemetry.committing(offsets, groupOffsets.commit(owned, limits, isAutomatic));
      isStored = true;
    } finally {
      for (const callback of onSettled) callback?.(isStored);
    }
  }
}
