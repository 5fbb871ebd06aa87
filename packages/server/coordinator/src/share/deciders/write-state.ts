/**
 * Decides WriteShareGroupState for one partition. It usually writes an update record. After a configured number of
 * updates, it writes a snapshot instead.
 *
 * Source: ShareCoordinatorShard.writeState, generateShareStateRecord.
 */
import { ErrorCode, type WriteShareGroupStateRequestPartitionData } from '@skarab/protocol';
import { type Decision, decided } from '../../runtime/decision.ts';
import { WRITE_UNINITIALIZED } from '../error-messages.ts';
import { type ShareRecord, shareSnapshotRecord, shareUpdateRecord } from '../records/share-record.ts';
import type { SharePartitionKey } from '../share-partition-key.ts';
import type { SharePartitionState, ShareStateShard } from '../share-state-shard.ts';
import { combineStateBatches } from '../state/combine-state-batches.ts';
import type { StateBatch } from '../state/state-batch.ts';
import {
  checkExists,
  checkLeaderEpoch,
  checkPartition,
  checkStateEpoch,
  rejectedWith,
  type StateResult,
} from './state-result.ts';

/** Decides a write by the partition's leader. */
export function writeState(
  shard: ShareStateShard,
  key: SharePartitionKey,
  data: WriteShareGroupStateRequestPartitionData,
  nowMs: number,
): Decision<StateResult, ShareRecord> {
  const negative = checkPartition(key);
  if (negative !== null) return rejectedWith(key, negative);
  const state = shard.get(key);
  if (state === undefined) return rejectedWith(key, { error: ErrorCode.INVALID_REQUEST, text: WRITE_UNINITIALIZED });
  const wrong =
    checkLeaderEpoch(state, data.leaderEpoch) ?? checkStateEpoch(state, data.stateEpoch) ?? checkExists(shard, key);
  if (wrong !== null) return rejectedWith(key, wrong);
  // The request's leader epoch is used only to fence stale writes, and is not stored. The stored epoch is raised when a
  // new leader reads the state.
  const record = stateChangeRecord(shard, state, { ...data, leaderEpoch: state.offset.leaderEpoch }, nowMs);
  return decided([record], { partition: key.partition, errorCode: ErrorCode.NONE, errorMessage: null });
}

/** The fields of a state that an update changes. */
export interface StateChange {
  readonly leaderEpoch: number;
  /** The new start offset; -1 keeps the current start offset. */
  readonly startOffset: bigint;
  readonly deliveryCompleteCount: number;
  readonly stateBatches: readonly StateBatch[];
}

/** Returns the update or snapshot record for a change. */
export function stateChangeRecord(
  shard: ShareStateShard,
  { key, offset, updateCount }: SharePartitionState,
  { leaderEpoch, startOffset, deliveryCompleteCount, stateBatches }: StateChange,
  nowMs: number,
): ShareRecord {
  if (updateCount < shard.config.snapshotUpdateRecordsPerSnapshot)
    return shareUpdateRecord(key, {
      snapshotEpoch: offset.snapshotEpoch,
      leaderEpoch,
      startOffset,
      deliveryCompleteCount,
      stateBatches: combineStateBatches([], stateBatches, startOffset),
    });

  const newStartOffset = startOffset === -1n ? offset.startOffset : startOffset;
  return shareSnapshotRecord(key, {
    snapshotEpoch: offset.snapshotEpoch + 1,
    stateEpoch: offset.stateEpoch,
    leaderEpoch,
    startOffset: newStartOffset,
    deliveryCompleteCount,
    stateBatches: combineStateBatches(offset.stateBatches, stateBatches, newStartOffset),
    createTimestampMs: BigInt(nowMs),
    writeTimestampMs: BigInt(nowMs),
  });
}
