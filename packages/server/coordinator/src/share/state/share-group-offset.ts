/**
 * The persisted state of one partition for one share group, and how snapshot and update records change it.
 *
 * Source: org.apache.kafka.coordinator.share.ShareGroupOffset, ShareCoordinatorShard.merge.
 */
import type { ShareSnapshotValue, ShareUpdateValue } from '@skarab/protocol';
import { combineStateBatches } from './combine-state-batches.ts';
import { type StateBatch, stateBatchOf } from './state-batch.ts';

/** A start offset or count that has not been set. */
export const UNINITIALIZED = -1;
/** The value of an epoch before any leader or group has set it. */
export const UNINITIALIZED_EPOCH = 0;

/** The persisted state of one share partition. Immutable. */
export interface ShareGroupOffset {
  readonly snapshotEpoch: number;
  readonly stateEpoch: number;
  readonly leaderEpoch: number;
  /** The start offset; -1 until the partition is first read. */
  readonly startOffset: bigint;
  /** The number of completed records at or after the start offset; -1 if unknown. */
  readonly deliveryCompleteCount: number;
  readonly stateBatches: readonly StateBatch[];
  /** The wall-clock time, in milliseconds, at which a request last wrote the whole state. */
  readonly createTimestampMs: bigint;
  /**
   * When the snapshot was written. This is later than `createTimestampMs` if the coordinator has rewritten the snapshot
   * of an idle partition.
   */
  readonly writeTimestampMs: bigint;
}

export function offsetFromSnapshot(value: ShareSnapshotValue): ShareGroupOffset {
  return {
    snapshotEpoch: value.snapshotEpoch,
    stateEpoch: value.stateEpoch,
    leaderEpoch: value.leaderEpoch,
    startOffset: value.startOffset,
    deliveryCompleteCount: value.deliveryCompleteCount,
    stateBatches: value.stateBatches.map(stateBatchOf),
    createTimestampMs: value.createTimestamp,
    writeTimestampMs: value.writeTimestamp,
  };
}

/** Returns the state after an update record. `before` is undefined if no snapshot precedes the update in the log. */
export function offsetAfterUpdate(before: ShareGroupOffset | undefined, value: ShareUpdateValue): ShareGroupOffset {
  const { leaderEpoch, startOffset, deliveryCompleteCount } = value;
  if (before === undefined)
    return {
      snapshotEpoch: value.snapshotEpoch,
      stateEpoch: UNINITIALIZED_EPOCH,
      leaderEpoch,
      startOffset,
      deliveryCompleteCount,
      stateBatches: value.stateBatches.map(stateBatchOf),
      createTimestampMs: 0n,
      writeTimestampMs: 0n,
    };

  const newStartOffset = startOffset === -1n ? before.startOffset : startOffset;
  return {
    ...before,
    startOffset: newStartOffset,
    deliveryCompleteCount,
    leaderEpoch: leaderEpoch === -1 ? before.leaderEpoch : leaderEpoch,
    stateBatches: combineStateBatches(before.stateBatches, value.stateBatches, newStartOffset),
  };
}
