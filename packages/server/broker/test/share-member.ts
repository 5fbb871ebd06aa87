/** A member of a share group that fetches one partition with raw requests. */
import {
  ApiKey,
  ErrorCode,
  type FindCoordinatorResponse,
  type InitializeShareGroupStateResponse,
  newFindCoordinatorRequest,
  newInitializeShareGroupStateRequest,
  newShareFetchRequest,
  newShareFetchRequestFetchPartition,
  newShareFetchRequestFetchTopic,
  type ShareFetchResponse,
} from '@skarab/protocol';
import type { Recorder } from './transcript/recorder.ts';

const GROUP = 'readers';

/** Creates the state of a share group for partition 0, which starts with the first record. */
export async function initializeShareGroup(recorder: Recorder, topicId: string): Promise<void> {
  await recorder.prepare<FindCoordinatorResponse>(
    ApiKey.FIND_COORDINATOR,
    6,
    newFindCoordinatorRequest({ keyType: 2, coordinatorKeys: [`${GROUP}:${topicId}:0`] }),
    ({ coordinators }) => coordinators[0]?.errorCode === ErrorCode.NONE,
  );
  const partitions = [{ partition: 0, stateEpoch: 1, startOffset: 0n }];
  await recorder.prepare<InitializeShareGroupStateResponse>(
    ApiKey.INITIALIZE_SHARE_GROUP_STATE,
    0,
    newInitializeShareGroupStateRequest({ groupId: GROUP, topics: [{ topicId, partitions }] }),
    ({ results }) => results[0]?.partitions[0]?.errorCode === ErrorCode.NONE,
  );
}

/** `epoch` counts the fetches of the member. */
export function shareFetch(
  recorder: Recorder,
  topicId: string,
  epoch: number,
  maxRecords: number,
): Promise<ShareFetchResponse> {
  const partitions = [newShareFetchRequestFetchPartition({ partitionIndex: 0 })];
  const request = newShareFetchRequest({
    groupId: GROUP,
    memberId: 'anna',
    shareSessionEpoch: epoch,
    maxWaitMs: 2000,
    minBytes: 1,
    maxBytes: 1_000_000,
    maxRecords,
    batchSize: maxRecords,
    topics: [newShareFetchRequestFetchTopic({ topicId, partitions })],
  });
  return recorder.prepare<ShareFetchResponse>(ApiKey.SHARE_FETCH, 2, request);
}
