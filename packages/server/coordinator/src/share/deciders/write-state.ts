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
  checkNotNegative,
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
  const negative = checkNotNegative(key, data);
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
  /** The new start offset. A value below the current one, such as -1, is ignored. */
  readonly startOffset: bigint;
  readonly deliveryCompleteCount: number;
  readonly stateBatches: readonly StateBatch[];
}

/** Returns the update or snapshot record for a change. */
export function stateChangeRecord(
  shard: ShareStateShard,
  { key, offset, updateCount }: SharePartitionState,
  change: StateChange,
  nowMs: number,
): ShareRecord {
  const { leaderEpoch, stateBatches } = change;
  const { startOffset, deliveryCompleteCount } = furthest(offset, change);
  if (updateCount < shard.config.snapshotUpdateRecordsPerSnapshot)
    return shareUpdateRecord(key, {
      snapshotEpoch: offset.snapshotEpoch,
      leaderEpoch,
      startOffset,
      deliveryCompleteCount,
      stateBatches: combineStateBatches([], stateBatches, startOffset),
    });

  return shareSnapshotRecord(key, {
    snapshotEpoch: offset.snapshotEpoch + 1,
    stateEpoch: offset.stateEpoch,
    leaderEpoch,
    startOffset,
    deliveryCompleteCount,
    stateBatches: combineStateBatches(offset.stateBatches, stateBatches, startOffset),
    createTimestampMs: BigInt(nowMs),
    writeTimestampMs: BigInt(nowMs),
  });
}

type Progress = Pick<StateChange, 'startOffset' | 'deliveryCompleteCount'>;

/** Writes can arrive out of order, and a late one must not take back the progress of the group. */
function furthest(a: Progress, b: Progress): Progress {
  if (a.startOffset !== b.startOffset) return a.startOffset > b.startOffset ? a : b;
  return a.deliveryCompleteCount > b.deliveryCompleteCount ? a : b;
}
