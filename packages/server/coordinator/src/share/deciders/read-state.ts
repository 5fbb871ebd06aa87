/**
 * Decides ReadShareGroupState and ReadShareGroupStateSummary for one partition.
 *
 * When a leader with a new epoch reads the state, the coordinator stores that epoch, which fences the writes of earlier
 * leaders.
 * Source: ShareCoordinatorShard.readStateAndMaybeUpdateLeaderEpoch, readStateSummary.
 */
import {
  ErrorCode,
  newReadShareGroupStateResponsePartitionResult,
  newReadShareGroupStateSummaryResponsePartitionResult,
  type ReadShareGroupStateRequestPartitionData,
  type ReadShareGroupStateResponsePartitionResult,
  type ReadShareGroupStateSummaryResponsePartitionResult,
} from '@skarab/protocol';
import { answered, type Decision, decided } from '../../runtime/decision.ts';
import { READ_UNINITIALIZED } from '../error-messages.ts';
import type { ShareRecord } from '../records/share-record.ts';
import type { SharePartitionKey } from '../share-partition-key.ts';
import type { ShareStateShard } from '../share-state-shard.ts';
import { UNINITIALIZED, UNINITIALIZED_EPOCH } from '../state/share-group-offset.ts';
import { checkExists, checkLeaderEpoch, checkNotNegative, rejectedWith, type StateResult } from './state-result.ts';
import { stateChangeRecord } from './write-state.ts';

/** Decides a read by the partition's leader. */
export function readState(
  shard: ShareStateShard,
  key: SharePartitionKey,
  { leaderEpoch }: ReadShareGroupStateRequestPartitionData,
  nowMs: number,
): Decision<StateResult | ReadShareGroupStateResponsePartitionResult, ShareRecord> {
  const negative = checkNotNegative(key, { leaderEpoch });
  if (negative !== null) return rejectedWith(key, negative);

  const state = shard.get(key);
  if (state === undefined) return rejectedWith(key, { error: ErrorCode.INVALID_REQUEST, text: READ_UNINITIALIZED });
  const wrong = checkLeaderEpoch(state, leaderEpoch) ?? checkExists(shard, key);
  if (wrong !== null) return rejectedWith(key, wrong);

  const { startOffset, stateEpoch, deliveryCompleteCount, stateBatches } = state.offset;
  const result = newReadShareGroupStateResponsePartitionResult({
    partition: key.partition,
    startOffset,
    stateEpoch,
    stateBatches: [...stateBatches],
  });
  if (leaderEpoch === state.leaderEpoch) return answered(result);

  const change = { leaderEpoch, startOffset, deliveryCompleteCount, stateBatches: [] };
  return decided([stateChangeRecord(shard, state, change, nowMs)], result);
}

/**
 * Decides ReadShareGroupStateSummary, which reads the group's progress. Unlike `readState`, it does not update the
 * leader epoch.
 */
export function readStateSummary(
  shard: ShareStateShard,
  key: SharePartitionKey,
): Decision<StateResult | ReadShareGroupStateSummaryResponsePartitionResult, ShareRecord> {
  const wrong = checkNotNegative(key) ?? checkExists(shard, key);
  if (wrong !== null) return rejectedWith(key, wrong);

  const offset = shard.get(key)?.offset;
  const { partition } = key;
  if (offset === undefined)
    return answered(
      newReadShareGroupStateSummaryResponsePartitionResult({
        partition,
        startOffset: BigInt(UNINITIALIZED),
        deliveryCompleteCount: UNINITIALIZED,
        leaderEpoch: UNINITIALIZED_EPOCH,
        stateEpoch: UNINITIALIZED_EPOCH,
      }),
    );

  const { startOffset, deliveryCompleteCount, leaderEpoch, stateEpoch } = offset;
  return answered(
    newReadShareGroupStateSummaryResponsePartitionResult({
      partition,
      startOffset,
      deliveryCompleteCount,
      leaderEpoch,
      stateEpoch,
    }),
  );
}
