/**
 * The port to the state machine that applies the metadata log.
 *
 * Source: org.apache.kafka.raft.RaftClient.Listener.
 */
import type { Steps } from '@skarab/base';
import type { CommittedBatch } from '../core/committed-batch.ts';
import type { OffsetAndEpoch } from '../core/offset-and-epoch.ts';

/** The leader of an epoch. */
export interface LeaderAndEpoch {
  /** Null if the epoch has no known leader. */
  readonly leaderId: number | null;
  readonly epoch: number;
}

/** A snapshot that replaces everything delivered before. */
export interface SnapshotContents {
  readonly id: OffsetAndEpoch;
  readonly lastContainedLogTimestampMs: number;
  /** The snapshot's batches, which are read on demand. Batches without values may be left out. */
  readonly batches: Iterable<CommittedBatch>;
}

/**
 * The state machine that applies the log. Its methods are called in log order and must not throw. `handleSnapshot` and
 * `handleBatches` may yield to the event loop, and the next call waits until they have finished.
 */
export interface RaftListener {
  /** Replaces the state by a snapshot. */
  handleSnapshot(snapshot: SnapshotContents): Steps<void>;
  /**
   * Applies the next committed batches. While this node is the leader, two special rules apply:
   * - Batches that the listener has appended itself are not delivered to it.
   * - Control batches are delivered immediately, before they are committed.
   */
  handleBatches(batches: readonly CommittedBatch[]): Steps<void>;
  /**
   * Called when all records before `offset` are committed. The listener already has them: they were either delivered to
   * it, or appended by it.
   */
  handleHighWatermark(offset: number): void;
  /**
   * Called when the leader has changed. If this node is the new leader, everything committed before its epoch has
   * already been delivered.
   */
  handleLeaderChange(leader: LeaderAndEpoch): void;
  /** The first offset that the listener has not applied. The node reads it when it stops being the leader. */
  readonly nextOffset: number;
}
