/**
 * The contract between the runtime and the state machine of one partition.
 *
 * Source: org.apache.kafka.coordinator.common.runtime.CoordinatorShard, CoordinatorTimer, CoordinatorRecordSerde.
 */
import type { Logger } from '@skarab/base';
import type { Verdict } from './decision.ts';
import type { Timeline } from './timeline.ts';

/** The position and the producer of a replayed record. */
export interface ReplaySource {
  readonly offset: number;
  /** -1 unless the record is part of a transaction. */
  readonly producerId: number;
}

/** A state machine whose persistent state is rebuilt by replaying its log. `U` is its record type. */
export interface CoordinatorShard<U> {
  /** Applies one record. Persisted state must change only in this method. */
  replay(record: U, source: ReplaySource): void;
  /** Called when the marker that ends a producer's transaction is in the log. */
  replayEndTransactionMarker(producerId: number, isCommit: boolean): void;
  /** Called after the whole log has been replayed; schedules timers. */
  onLoaded(nowMs: number): void;
  /** Called when this broker no longer leads the partition. Must respond to all requests that are still waiting. */
  onUnloaded(nowMs: number): void;
}

export interface EncodedRecord {
  readonly key: Uint8Array;
  readonly value: Uint8Array | null;
}

/** Encodes and decodes records. */
export interface CoordinatorRecordSerde<U> {
  encode(record: U): EncodedRecord;
  /**
   * Returns the decoded record. If this version does not know the record's type, returns the type number instead.
   *
   * @throws CorruptDataError if the key or the value is malformed.
   */
  decode(key: Uint8Array, value: Uint8Array | null): U | number;
}

/** The write that a timer performs when it fires. */
export type TimerOperation<U> = (nowMs: number) => Verdict<null, U>;

/** The timers of one shard; unloading the shard cancels them all. */
export interface ShardTimers<U> {
  /**
   * Schedules `operation`, replacing any previous timer with this key. If the operation's write fails, the operation is
   * retried after `retryBackoffMs`, unless that is null.
   */
  schedule(key: string, deadlineMs: number, retryBackoffMs: number | null, operation: TimerOperation<U>): void;
  cancel(key: string): void;
  isScheduled(key: string): boolean;
}

/** The services that the runtime provides to a shard. */
export interface ShardEnvironment<U> {
  readonly partition: number;
  /** Returns the epoch in which this broker currently leads the partition. */
  readonly leaderEpoch: () => number;
  readonly timeline: Timeline;
  readonly timers: ShardTimers<U>;
  readonly logger: Logger;
}
