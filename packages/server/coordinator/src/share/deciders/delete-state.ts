/**
 * Decides the deletion of states: DeleteShareGroupState for one partition, and the cleanup after topics were deleted.
 *
 * Source: ShareCoordinatorShard.deleteState, maybeCleanupShareState.
 */
import type { Uuid } from '@skarab/base';
import { ErrorCode } from '@skarab/protocol';
import { type Decision, decided } from '../../runtime/decision.ts';
import { type ShareRecord, shareStateTombstone } from '../records/share-record.ts';
import type { SharePartitionKey } from '../share-partition-key.ts';
import type { ShareStateShard } from '../share-state-shard.ts';
import { checkExists, checkNotNegative, rejectedWith, type StateResult } from './state-result.ts';

/** Decides the deletion of one share state. If the state does not exist, succeeds without writing a record. */
export function deleteState(shard: ShareStateShard, key: SharePartitionKey): Decision<StateResult, ShareRecord> {
  const wrong = checkNotNegative(key) ?? checkExists(shard, key);
  if (wrong !== null) return rejectedWith(key, wrong);
  const records = shard.get(key) === undefined ? [] : [shareStateTombstone(key)];
  return decided(records, { partition: key.partition, errorCode: ErrorCode.NONE, errorMessage: null });
}

/** Decides the deletion of all states of the topics. */
export function deleteTopicStates(shard: ShareStateShard, topicIds: ReadonlySet<Uuid>): Decision<null, ShareRecord> {
  const keys = [...shard.states()].map(({ key }) => key).filter(({ topicId }) => topicIds.has(topicId));
  return decided(keys.map(shareStateTombstone), null);
}
