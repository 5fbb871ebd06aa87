/**
 * One partition of a coordinator: its state machine, the batch under construction, and the writes that await their
 * commit.
 *
 * A write takes these steps:
 * 1. A decider returns records.
 * 2. The records are replayed into the state, and added to the open batch.
 * 3. The batch goes to the host in an 'append' effect, and is then in flight.
 * 4. The host calls `onAppended`, and later `onCommitted`.
 * 5. The decision's `onWritten` is called, and the response is sent.
 *
 * If the host calls `onAppendFailed` instead, the state is reverted to the batch's base offset, and all writes that
 * depend on the batch fail.
 *
 * Invariant: if all appends in flight succeed, the newest state equals a replay of the log up to `timeline.nextOffset`.
 * After each append, the log's offsets are compared with the expected offsets. If they differ, the partition is
 * reloaded.
 *
 * Only `CoordinatorRuntime` uses this class.
 * Source: org.apache.kafka.coordinator.common.runtime.CoordinatorRuntime.CoordinatorContext.
 */
import { assert, type Logger, stackOf } from '@skarab/base';
import { ErrorCode } from '@skarab/protocol';
import type {
  CoordinatorRecordSerde,
  CoordinatorShard,
  ShardEnvironment,
  ShardTimers,
  TimerOperation,
} from './coordinator-shard.ts';
import type { Decision, Verdict, WriteListener } from './decision.ts';
import { DeferredWrites } from './deferred-writes.ts';
import type { BatchProducer, RuntimeEffect, TransactionEnd } from './effects.ts';
import { PartitionLoad } from './partition-load.ts';
import { type InFlightAppend, PendingBatch, sizeUpperBound } from './pending-batch.ts';
import { Timeline } from './timeline.ts';
import { TimerQueue } from './timer-queue.ts';

/** Options shared by all partitions of one coordinator. */
export interface ContextOptions<S extends CoordinatorShard<U>, U> {
  readonly createShard: (environment: ShardEnvironment<U>) => S;
  readonly serde: CoordinatorRecordSerde<U>;
  /** How long a write may wait for its commit before it fails with REQUEST_TIMED_OUT. */
  readonly writeTimeoutMs: number;
  /** How long a batch waits for more records. With -1, it only waits until the host calls `takeEffects`. */
  readonly appendLingerMs: number;
  /** Returns the current maximum batch size of the topic. */
  readonly maxBatchBytes: () => number;
  readonly nextAppendId: () => number;
  readonly emit: (effect: RuntimeEffect) => void;
  readonly logger: Logger;
}

/** Called with the response of a request, or with an error code and, if the decider gave one, an error message. */
export type Completion<R> = (error: ErrorCode, response: R | null, nowMs: number, message?: string | null) => void;

interface ShardTimer<U> {
  readonly retryBackoffMs: number | null;
  readonly operation: TimerOperation<U>;
}

type ContextState = 'loading' | 'active' | 'failed' | 'closed';

/** One partition of a coordinator. */
export class PartitionContext<S extends CoordinatorShard<U>, U> {
  readonly partition: number;
  leaderEpoch: number;
  readonly #options: ContextOptions<S, U>;
  readonly #timers = new TimerQueue<ShardTimer<U>>();
  #state: ContextState = 'closed';
  #timeline = new Timeline();
  #shard!: S;
  #deferred: DeferredWrites;
  #open: PendingBatch | null = null;
  #inFlight: InFlightAppend[] = [];
  #load: PartitionLoad | null = null;
  /** Append IDs below this one belong to an earlier load of the partition. */
  #firstAppendId = 0;

  constructor(partition: number, leaderEpoch: number, options: ContextOptions<S, U>) {
    this.partition = partition;
    this.leaderEpoch = leaderEpoch;
    this.#options = options;
    this.#deferred = new DeferredWrites(options.writeTimeoutMs);
  }

  get state(): ContextState {
    return this.#state;
  }

  /** NONE if requests are served, else the error to respond with. */
  get availability(): ErrorCode {
    if (this.#state === 'active') return ErrorCode.NONE;
    return this.#state === 'loading' ? ErrorCode.COORDINATOR_LOAD_IN_PROGRESS : ErrorCode.NOT_COORDINATOR;
  }

  /** The state machine. May be read only while the partition is active. */
  get shard(): S {
    assert(this.#state === 'active', `partition ${this.partition} is ${this.#state}`);
    return this.#shard;
  }

  /** Discards all state and asks the host to read the log. */
  startLoad(): void {
    this.#state = 'loading';
    this.#timeline = new Timeline();
    this.#deferred = new DeferredWrites(this.#options.writeTimeoutMs);
    this.#firstAppendId = this.#options.nextAppendId();

    const { createShard, serde, emit } = this.#options;
    const logger = this.#options.logger.child({ partition: this.partition });
    const timers = this.#shardTimers();
    this.#shard = createShard({
      partition: this.partition,
      leaderEpoch: () => this.leaderEpoch,
      timeline: this.#timeline,
      timers,
      logger,
    });

    const load = new PartitionLoad({
      shard: this.#shard,
      serde,
      timeline: this.#timeline,
      logger,
      onEnded: (isComplete, nowMs) => this.#onLoadEnded(isComplete, nowMs),
    });
    this.#load = load;
    emit({ type: 'load', partition: this.partition, leaderEpoch: this.leaderEpoch, load });
  }

  #onLoadEnded(isComplete: boolean, nowMs: number): void {
    this.#load = null;
    if (!isComplete) {
      this.#state = 'failed';
      return;
    }
    this.#activate(nowMs);
  }

  /**
   * Starts serving the partition once all loaded records are committed. Serving earlier could return older state than
   * clients have already seen, because this leader may not yet know which records the previous leader committed.
   */
  #activate(nowMs: number): void {
    if (this.#load !== null || this.#timeline.committedOffset < this.#timeline.nextOffset) return;
    this.#state = 'active';
    this.#shard.onLoaded(nowMs);
  }

  /** Drops all state; pending requests fail with NOT_COORDINATOR. */
  unload(nowMs: number): void {
    const wasActive = this.#state === 'active';
    this.#state = 'closed';
    this.#load?.cancel();
    this.#load = null;
    this.#open = null;
    this.#inFlight = [];
    this.#deferred.failFrom(-1, ErrorCode.NOT_COORDINATOR, nowMs);
    if (wasActive) this.#shard.onUnloaded(nowMs);
    this.#timers.clear();
  }

  /**
   * Runs a decider and appends its records. Calls `complete` when the records are committed. May be called only while
   * the partition is active. Records of a transactional `producer` get a batch of their own.
   * Code path: group-heartbeat, step 4 — runs the decider and collects its records into a batch.
   */
  write<R>(
    decide: (shard: S) => Verdict<R, U>,
    complete: Completion<R>,
    nowMs: number,
    producer: BatchProducer | null = null,
  ): void {
    let verdict: Verdict<R, U> | undefined;
    try {
      verdict = decide(this.shard);
      if (verdict.kind === 'decision' && verdict.records.length > 0) this.#append(verdict, nowMs, producer);
    } catch (fault) {
      this.#onFault(fault, 'decider threw');
      if (verdict?.kind === 'decision') {
        this.#revertOpenBatch(nowMs);
        this.#listenerOf(verdict, complete)(ErrorCode.UNKNOWN_SERVER_ERROR, nowMs);
      } else this.#complete(complete, ErrorCode.UNKNOWN_SERVER_ERROR, null, nowMs);
      return;
    }

    if (verdict.kind === 'rejection') {
      this.#complete(complete, verdict.error, null, nowMs, verdict.message);
      return;
    }

    this.#defer(verdict, complete, nowMs);
    this.#maybeFlush(nowMs);
  }

  /** Responds from the current state. May be called only while the partition is active. */
  read<R>(decide: (shard: S) => R, complete: Completion<R>, nowMs: number): void {
    let response: R;
    try {
      response = decide(this.shard);
    } catch (fault) {
      this.#onFault(fault, 'reader threw');
      this.#complete(complete, ErrorCode.UNKNOWN_SERVER_ERROR, null, nowMs);
      return;
    }
    this.#complete(complete, ErrorCode.NONE, response, nowMs);
  }

  /**
   * Calls `complete`. If `complete` throws, it is called again with an error code, and the exception does not affect
   * the requests that complete afterwards.
   */
  #complete<R>(
    complete: Completion<R>,
    error: ErrorCode,
    response: R | null,
    nowMs: number,
    message: string | null = null,
  ): void {
    try {
      complete(error, response, nowMs, message);
    } catch (fault) {
      this.#onFault(fault, 'completion callback threw');
      if (error !== ErrorCode.UNKNOWN_SERVER_ERROR)
        this.#complete(complete, ErrorCode.UNKNOWN_SERVER_ERROR, null, nowMs);
    }
  }

  /**
   * Logs an exception that is caused by a bug. Such an exception fails the request that triggered it, but not the
   * partition.
   */
  #onFault(fault: unknown, what: string): void {
    this.#options.logger.error({ partition: this.partition, error: stackOf(fault) }, what);
  }

  /**
   * Discards the open batch, and reverts every decision that depends on it. Otherwise a decision whose records were
   * only partly replayed would leave its changes in the state.
   */
  #revertOpenBatch(nowMs: number): void {
    if (this.#open === null) return;
    const { baseOffset } = this.#open;
    this.#open = null;
    this.#timeline.revertTo(baseOffset);
    this.#deferred.failFrom(baseOffset, ErrorCode.UNKNOWN_SERVER_ERROR, nowMs);
  }

  /**
   * Appends a transaction marker after all records decided so far. Calls `complete` when the marker is committed. May
   * be called only while the partition is active.
   */
  endTransaction(end: TransactionEnd, complete: Completion<null>, nowMs: number): void {
    this.flush();
    const { partition, leaderEpoch } = this;
    const baseOffset = this.#timeline.nextOffset;
    const marker = { appendId: this.#options.nextAppendId(), baseOffset, nextOffset: baseOffset + 1 };
    this.shard.replayEndTransactionMarker(end.producerId, end.isCommit);
    this.#timeline.advanceTo(marker.nextOffset);
    this.#inFlight.push(marker);
    this.#deferred.add(marker.nextOffset, nowMs, (error, endMs) => this.#complete(complete, error, null, endMs));
    this.#options.emit({ type: 'appendMarker', partition, leaderEpoch, appendId: marker.appendId, baseOffset, end });
  }

  #append<R>(decision: Decision<R, U>, nowMs: number, producer: BatchProducer | null): void {
    if (producer !== null) this.flush();
    const encoded = decision.records.map((record) => this.#options.serde.encode(record));
    if (decision.isAtomic) this.#makeRoomFor(sizeUpperBound(encoded));

    for (const [index, record] of decision.records.entries()) {
      const bytes = encoded[index]!;
      if (!decision.isAtomic) this.#makeRoomFor(sizeUpperBound([bytes]));
      const offset = this.#timeline.nextOffset;

      this.#open ??= new PendingBatch(
        this.#options.nextAppendId(),
        offset,
        this.#options.maxBatchBytes(),
        nowMs,
        producer,
      );
      if (decision.replayRecords) {
        this.#shard.replay(record, { offset, producerId: producer?.producerId ?? -1 });
      }

      this.#open.append(bytes, nowMs);
      this.#timeline.advanceTo(offset + 1);
    }

    if (producer !== null) this.flush();
  }

  #makeRoomFor(size: number): void {
    if (this.#open !== null && !this.#open.hasRoomFor(size)) this.flush();
  }

  /** Returns a listener that passes the outcome of the write to the decision's `onWritten`, then to the caller. */
  #listenerOf<R>(decision: Decision<R, U>, complete: Completion<R>): WriteListener {
    return (error, endMs) => {
      try {
        decision.onWritten?.(error, endMs);
      } catch (fault) {
        this.#onFault(fault, 'onWritten callback threw');
      }
      this.#complete(complete, error, error === ErrorCode.NONE ? decision.response : null, endMs);
    };
  }

  /** Completes a decision once all records written so far are committed, which may be immediately. */
  #defer<R>(decision: Decision<R, U>, complete: Completion<R>, nowMs: number): void {
    const listener = this.#listenerOf(decision, complete);
    const offset = this.#timeline.nextOffset;
    if (offset <= this.#timeline.committedOffset) listener(ErrorCode.NONE, nowMs);
    else this.#deferred.add(offset, nowMs, listener);
  }

  #maybeFlush(nowMs: number): void {
    const { appendLingerMs } = this.#options;
    if (this.#open === null) return;
    if (this.#open.isFull || (appendLingerMs >= 0 && nowMs - this.#open.createdMs >= appendLingerMs)) this.flush();
  }

  /** Hands the open batch to the host unless a linger is configured. */
  flushUnlessLingering(): void {
    if (this.#options.appendLingerMs < 0) this.flush();
  }

  /** Hands the open batch to the host. */
  flush(): void {
    const batch = this.#open;
    if (batch === null) return;
    this.#open = null;
    this.#inFlight.push(batch);
    const { partition, leaderEpoch } = this;
    const { appendId, baseOffset, records, producer } = batch;
    this.#options.emit({ type: 'append', partition, leaderEpoch, appendId, baseOffset, records, producer });
  }

  onAppended(appendId: number, nextOffset: number, nowMs: number): void {
    if (this.#state !== 'active' || appendId < this.#firstAppendId) return;
    const batch = this.#inFlight.shift();
    if (batch?.appendId === appendId && batch.nextOffset === nextOffset) return;
    this.#options.logger.error(
      { partition: this.partition, expected: batch?.nextOffset, found: nextOffset },
      'offsets of the coordinator and its log differ; reloading the partition',
    );
    this.unload(nowMs);
    this.startLoad();
  }

  onAppendFailed(appendId: number, error: ErrorCode, nowMs: number): void {
    if (this.#state !== 'active' || appendId < this.#firstAppendId) return;
    const index = this.#inFlight.findIndex((batch) => batch.appendId === appendId);
    // The batch is no longer in flight, because it was already reverted together with an earlier batch.
    if (index < 0) return;
    const { baseOffset } = this.#inFlight[index]!;
    this.#options.logger.warn(
      { partition: this.partition, baseOffset, errorCode: error },
      'append to the coordinator log failed',
    );
    this.#inFlight.splice(index);
    this.#open = null;
    this.#timeline.revertTo(baseOffset);
    this.#deferred.failFrom(baseOffset, error, nowMs);
  }

  /** Code path: group-heartbeat, step 8 — completes the requests whose records are now committed. */
  onCommitted(highWatermark: number, nowMs: number): void {
    if (this.#state === 'loading' && this.#load === null) {
      this.#timeline.commitTo(Math.min(highWatermark, this.#timeline.nextOffset));
      this.#activate(nowMs);
    }
    if (this.#state !== 'active') return;
    const offset = Math.min(highWatermark, this.#timeline.nextOffset);
    this.#timeline.commitTo(offset);
    this.#deferred.commitTo(offset, nowMs);
  }

  /**
   * Fires due timers and times out pending writes. Also hands the open batch to the host if its linger time has passed.
   */
  onTimer(nowMs: number): void {
    if (this.#state !== 'active') return;
    this.#deferred.expire(nowMs);
    for (;;) {
      const due = this.#timers.takeDue(nowMs);
      if (due === null) break;
      this.#fire(due.key, due.task, nowMs);
    }
    this.#maybeFlush(nowMs);
  }

  /** Shifts all deadlines after the wall clock has jumped by `byMs`, and ends the linger time of the open batch. */
  onClockJump(byMs: number): void {
    this.#timers.shift(byMs);
    this.#deferred.shift(byMs);
    this.flush();
  }

  #fire(key: string, timer: ShardTimer<U>, nowMs: number): void {
    const { operation, retryBackoffMs } = timer;
    const complete = (error: ErrorCode, _response: null, endMs: number): void => {
      if (error === ErrorCode.NONE || this.#state !== 'active') return;
      this.#options.logger.warn({ partition: this.partition, timer: key, error }, 'write of a timer failed');
      if (retryBackoffMs !== null) this.#timers.schedule(key, endMs + retryBackoffMs, timer);
    };
    this.write(() => operation(nowMs), complete, nowMs);
  }

  nextDeadlineMs(): number | null {
    if (this.#state !== 'active') return null;
    const linger = this.#options.appendLingerMs;
    const lingerEndMs = this.#open === null || linger < 0 ? null : this.#open.createdMs + linger;
    return earliest(earliest(this.#timers.nextDeadlineMs(), this.#deferred.nextDeadlineMs()), lingerEndMs);
  }

  #shardTimers(): ShardTimers<U> {
    return {
      schedule: (key, deadlineMs, retryBackoffMs, operation) =>
        this.#timers.schedule(key, deadlineMs, { retryBackoffMs, operation }),
      cancel: (key) => this.#timers.cancel(key),
      isScheduled: (key) => this.#timers.isScheduled(key),
    };
  }
}

/** Returns the earlier of two deadlines. Null means that there is no deadline. */
export function earliest(a: number | null, b: number | null): number | null {
  if (a === null) return b;
  return b === null || a <= b ? a : b;
}
