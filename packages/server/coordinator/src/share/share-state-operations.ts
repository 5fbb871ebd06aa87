/** For each kind of share coordinator request, defines how one partition is decided and how its result is built. */
import {
  defaultErrorMessage,
  type ErrorCode,
  newDeleteShareGroupStateResponsePartitionResult,
  newInitializeShareGroupStateResponsePartitionResult,
  newReadShareGroupStateResponsePartitionResult,
  newReadShareGroupStateSummaryResponsePartitionResult,
  newWriteShareGroupStateResponsePartitionResult,
} from '@skarab/protocol';
import type { Decision } from '../runtime/decision.ts';
import { deleteState } from './deciders/delete-state.ts';
import { initializeState } from './deciders/initialize-state.ts';
import { readState, readStateSummary } from './deciders/read-state.ts';
import type { StateResult } from './deciders/state-result.ts';
import { writeState } from './deciders/write-state.ts';
import type { ShareRecord } from './records/share-record.ts';
import type {
  SharePartitionRequest,
  SharePartitionResult,
  ShareStateRequest,
  ShareStateRequestKind,
  ShareStateResponse,
} from './share-coordinator-requests.ts';
import type { SharePartitionKey } from './share-partition-key.ts';
import type { ShareStateShard } from './share-state-shard.ts';

export interface ShareStateOperation<K extends ShareStateRequestKind> {
  /** Kafka's prefix for the message of a failed write. */
  readonly description: string;
  /**
   * Whether topics without partitions are skipped. If false, a single topic without partitions makes the whole response
   * empty.
   */
  readonly skipsEmptyTopics: boolean;
  decide(
    shard: ShareStateShard,
    key: SharePartitionKey,
    data: SharePartitionRequest<K>,
    nowMs: number,
  ): Decision<StateResult, ShareRecord>;
  newResult(fields: StateResult): SharePartitionResult<K>;
}

export const shareStateOperations: { readonly [K in ShareStateRequestKind]: ShareStateOperation<K> } = {
  initialize: {
    description: 'Unable to initialize share group state',
    skipsEmptyTopics: true,
    decide: initializeState,
    newResult: newInitializeShareGroupStateResponsePartitionResult,
  },
  read: {
    description: 'Unable to read share group state',
    skipsEmptyTopics: false,
    decide: readState,
    newResult: newReadShareGroupStateResponsePartitionResult,
  },
  write: {
    description: 'Unable to write share group state',
    skipsEmptyTopics: false,
    decide: writeState,
    newResult: newWriteShareGroupStateResponsePartitionResult,
  },
  delete: {
    description: 'Unable to delete share group state',
    skipsEmptyTopics: false,
    decide: deleteState,
    newResult: newDeleteShareGroupStateResponsePartitionResult,
  },
  readSummary: {
    description: 'Unable to read share group state summary',
    skipsEmptyTopics: false,
    decide: readStateSummary,
    newResult: newReadShareGroupStateSummaryResponsePartitionResult,
  },
};

/**
 * Splits a request into pieces of at most `size` partitions, so that a large request does not block the event loop.
 * Returns the request itself if it has no more than `size` partitions. The pieces keep the order of the partitions, so
 * their responses can simply be concatenated.
 */
export function shareStatePieces<K extends ShareStateRequestKind>(
  kind: K,
  request: ShareStateRequest<K>,
  size: number,
): ShareStateRequest<K>[] {
  const { groupId, topics } = request;
  const count = topics.reduce((sum, { partitions }) => sum + partitions.length, 0);
  const isRejected =
    !shareStateOperations[kind].skipsEmptyTopics && topics.some(({ partitions }) => partitions.length === 0);
  if (count <= size || isRejected) return [request];
  return topics.flatMap(({ topicId, partitions }) =>
    Array.from({ length: Math.ceil(partitions.length / size) }, (_, i) => {
      const piece = { topicId, partitions: partitions.slice(i * size, (i + 1) * size) };
      return { groupId, topics: [piece] } as unknown as ShareStateRequest<K>;
    }),
  );
}

/** Returns the response that fails every partition of a request; `text` defaults to Kafka's message for the error. */
export function shareStateErrorResponse<K extends ShareStateRequestKind>(
  kind: K,
  request: ShareStateRequest<K>,
  error: ErrorCode,
  text: string | null = defaultErrorMessage(error),
): ShareStateResponse<K> {
  const { newResult } = shareStateOperations[kind];
  const results = request.topics.map(({ topicId, partitions }) => ({
    topicId,
    partitions: partitions.map(({ partition }) => newResult({ partition, errorCode: error, errorMessage: text })),
  }));
  return { results } as ShareStateResponse<K>;
}
