/**
 * The result of a share coordinator decider for one partition, and the validations that the deciders share.
 */
import { defaultErrorMessage, ErrorCode } from '@skarab/protocol';
import { answered, type Decision } from '../../runtime/decision.ts';
import { NEGATIVE_LEADER_EPOCH, NEGATIVE_PARTITION, NEGATIVE_STATE_EPOCH } from '../error-messages.ts';
import type { ShareRecord } from '../records/share-record.ts';
import type { SharePartitionKey } from '../share-partition-key.ts';
import type { SharePartitionState, ShareStateShard } from '../share-state-shard.ts';

/** The fields that every kind of partition result has. All other fields of a result keep their defaults. */
export interface StateResult {
  readonly partition: number;
  readonly errorCode: ErrorCode;
  readonly errorMessage: string | null;
}

/** Why the request for one partition is rejected. */
export interface StateProblem {
  readonly error: ErrorCode;
  readonly text: string | null;
}

/** Returns a problem with Kafka's default message for the error. */
function problem(error: ErrorCode): StateProblem {
  return { error, text: defaultErrorMessage(error) };
}

/** Responds with an error once earlier writes are committed; appends nothing. */
export function rejectedWith(
  key: SharePartitionKey,
  { error, text }: StateProblem,
): Decision<StateResult, ShareRecord> {
  return answered({ partition: key.partition, errorCode: error, errorMessage: text });
}

/** Returns a problem if the partition number or one of the given epochs is negative. */
export function checkNotNegative(
  { partition }: SharePartitionKey,
  { leaderEpoch = 0, stateEpoch = 0 }: { readonly leaderEpoch?: number; readonly stateEpoch?: number } = {},
): StateProblem | null {
  const error = ErrorCode.INVALID_REQUEST;
  if (partition < 0) return { error, text: NEGATIVE_PARTITION };
  if (leaderEpoch < 0) return { error, text: NEGATIVE_LEADER_EPOCH };
  return stateEpoch < 0 ? { error, text: NEGATIVE_STATE_EPOCH } : null;
}

/** Returns a problem if the request's leader epoch is stale. */
export function checkLeaderEpoch(state: SharePartitionState, leaderEpoch: number): StateProblem | null {
  return state.leaderEpoch > leaderEpoch ? problem(ErrorCode.FENCED_LEADER_EPOCH) : null;
}

/** Returns a problem if the request's state epoch is stale. */
export function checkStateEpoch(state: SharePartitionState | undefined, stateEpoch: number): StateProblem | null {
  return (state?.stateEpoch ?? stateEpoch) > stateEpoch ? problem(ErrorCode.FENCED_STATE_EPOCH) : null;
}

/** Returns a problem if the cluster does not have the partition. */
export function checkExists(shard: ShareStateShard, { topicId, partition }: SharePartitionKey): StateProblem | null {
  const count = shard.topics.partitionCountOf(topicId);
  return count === null || count <= partition ? problem(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) : null;
}
