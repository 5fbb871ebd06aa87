/**
 * Runs one state machine per partition of a coordinator's topic, without threads, clocks or files.
 *
 * It owns the set of partitions served by this broker. Each coordinator (groups, transactions, share state) runs its
 * own shard type on it.
 * Source: org.apache.kafka.coordinator.common.runtime.CoordinatorRuntime.
 */
import { ErrorCode } from '@skarab/protocol';
import type { CoordinatorShard } from './coordinator-shard.ts';
import type { Verdict } from './decision.ts';
import type { BatchProducer, TransactionEnd } from './effects.ts';
import { type Completion, type ContextOptions, earliest, PartitionContext } from './partition-context.ts';

/** Options of a runtime. `S` is the state machine, `U` its record type. */
export type RuntimeOptions<S extends CoordinatorShard<U>, U> = Omit<ContextOptions<S, U>, 'nextAppendId'>;

/** The partitions of one coordinator on this broker. */
export class CoordinatorRuntime<S extends CoordinatorShard<U>, U> {
  readonly #contexts = new Map<number, PartitionContext<S, U>>();
  readonly #contextOptions: ContextOptions<S, U>;
  #lastAppendId = 0;

  constructor(options: RuntimeOptions<S, U>) {
    this.#contextOptions = { ...options, nextAppendId: () => ++this.#lastAppendId };
  }

  /** Returns the partitions that are served or being loaded. */
  partitions(): number[] {
    return [...this.#contexts.keys()];
  }

  /** Yields the state machines of the partitions that are served. */
  *shards(): Generator<S> {
    for (const context of this.#contexts.values()) if (context.availability === ErrorCode.NONE) yield context.shard;
  }

  /** Whether any partition is being loaded. */
  get isLoading(): boolean {
    return [...this.#contexts.values()].some((context) => context.state === 'loading');
  }

  /**
   * Called when this broker has become the leader of a partition in `leaderEpoch`. The call is ignored unless
   * `leaderEpoch` is newer than the last leader epoch seen for the partition.
   */
  onElected(partition: number, leaderEpoch: number): void {
    let context = this.#contexts.get(partition);
    if (context === undefined) {
      context = new PartitionContext(partition, leaderEpoch, this.#contextOptions);
      this.#contexts.set(partition, context);
    } else if (context.leaderEpoch >= leaderEpoch) return;
    context.leaderEpoch = leaderEpoch;
    if (context.state === 'failed' || context.state === 'closed') context.startLoad();
  }

  /**
   * Called when this broker has lost the leadership of a partition in `leaderEpoch`. If `leaderEpoch` is null, the
   * resignation applies regardless of the epoch.
   */
  onResigned(partition: number, leaderEpoch: number | null, nowMs: number): void {
    const context = this.#contexts.get(partition);
    if (context === undefined || (leaderEpoch !== null && context.leaderEpoch >= leaderEpoch)) return;
    this.#contexts.delete(partition);
    context.unload(nowMs);
  }

  /**
   * Runs `decide` and appends its records. Calls `complete` when the records are committed, or immediately with an
   * error if the partition is not served.
   */
  write<R>(
    partition: number,
    decide: (shard: S) => Verdict<R, U>,
    complete: Completion<R>,
    nowMs: number,
    producer: BatchProducer | null = null,
  ): void {
    this.#activeContext(partition, complete, nowMs)?.write(decide, complete, nowMs, producer);
  }

  /** Like `write`, but without a completion callback. */
  submit(partition: number, decide: (shard: S) => Verdict<unknown, U>, nowMs: number): void {
    this.write(partition, decide, () => {}, nowMs);
  }

  /**
   * Appends a transaction marker. Calls `complete` when the marker is committed, or immediately with an error if the
   * partition is not served.
   */
  endTransaction(partition: number, end: TransactionEnd, complete: Completion<null>, nowMs: number): void {
    this.#activeContext(partition, complete, nowMs)?.endTransaction(end, complete, nowMs);
  }

  /** Runs `decide` on the current state, and immediately passes its result to `complete`. */
  read<R>(partition: number, decide: (shard: S) => R, complete: Completion<R>, nowMs: number): void {
    this.#activeContext(partition, complete, nowMs)?.read(decide, complete, nowMs);
  }

  /** Returns the partition if it is served. Otherwise calls `complete` with the error, and returns null. */
  #activeContext<R>(partition: number, complete: Completion<R>, nowMs: number): PartitionContext<S, U> | null {
    const context = this.#contexts.get(partition);
    const error = context?.availability ?? ErrorCode.NOT_COORDINATOR;
    if (context !== undefined && error === ErrorCode.NONE) return context;
    complete(error, null, nowMs);
    return null;
  }

  onAppended(partition: number, appendId: number, nextOffset: number, nowMs: number): void {
    this.#contexts.get(partition)?.onAppended(appendId, nextOffset, nowMs);
  }

  onAppendFailed(partition: number, appendId: number, error: ErrorCode, nowMs: number): void {
    this.#contexts.get(partition)?.onAppendFailed(appendId, error, nowMs);
  }

  onCommitted(partition: number, highWatermark: number, nowMs: number): void {
    this.#contexts.get(partition)?.onCommitted(highWatermark, nowMs);
  }

  onTimer(nowMs: number): void {
    for (const context of this.#contexts.values()) context.onTimer(nowMs);
  }

  onClockJump(byMs: number): void {
    for (const context of this.#contexts.values()) context.onClockJump(byMs);
  }

  nextDeadlineMs(): number | null {
    let deadlineMs: number | null = null;
    for (const context of this.#contexts.values()) deadlineMs = earliest(deadlineMs, context.nextDeadlineMs());
    return deadlineMs;
  }

  /** Hands the open batches to the host, except batches that still wait for their linger time to pass. */
  flush(): void {
    for (const context of this.#contexts.values()) context.flushUnlessLingering();
  }
}
