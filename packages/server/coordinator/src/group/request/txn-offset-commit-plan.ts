/**
 * Prepares a TxnOffsetCommit for the coordinator: removes partitions that are unknown or not authorized.
 *
 * Source: KafkaApis.handleTxnOffsetCommitRequest, TxnOffsetCommitResponse.Builder.
 */
import {
  ErrorCode,
  newTxnOffsetCommitResponse,
  type TxnOffsetCommitRequest,
  type TxnOffsetCommitRequestPartition,
  type TxnOffsetCommitRequestTopic,
  type TxnOffsetCommitResponse,
  type TxnOffsetCommitResponseTopic,
} from '@skarab/protocol';
import { mergeTopic } from './merge-topic.ts';
import type { TopicPermission, TopicsView } from './topics-view.ts';

/** Producers before this version do not know COORDINATOR_LOAD_IN_PROGRESS. */
const LOADING_ERROR_MIN_VERSION = 2;

/** The request to forward to the coordinator, and a function that completes the coordinator's response. */
interface TxnOffsetCommitPlan {
  /** The request for the coordinator; null if nothing is left to commit. */
  readonly forward: TxnOffsetCommitRequest | null;
  /**
   * Adds the rejected partitions to the coordinator's response. `response` is null if no request was sent to the
   * coordinator.
   */
  finish(response: TxnOffsetCommitResponse | null): TxnOffsetCommitResponse;
}

/**
 * Plans a TxnOffsetCommit. The caller must already have checked that the client may write to the transactional ID and
 * read the group.
 */
export function planTxnOffsetCommit(
  request: TxnOffsetCommitRequest,
  apiVersion: number,
  view: TopicsView,
  mayRead: TopicPermission,
): TxnOffsetCommitPlan {
  const forwarded: TxnOffsetCommitRequestTopic[] = [];
  const responseTopics = new Map<string, TxnOffsetCommitResponseTopic>();
  const reject = (name: string, rejected: readonly TxnOffsetCommitRequestPartition[], errorCode: ErrorCode): void => {
    const partitions = rejected.map(({ partitionIndex }) => ({ partitionIndex, errorCode }));
    mergeTopic(responseTopics, name, { name, partitions });
  };

  for (const { name, partitions } of request.topics) {
    const count = view.partitionCount(name) ?? 0;
    const exists = ({ partitionIndex }: TxnOffsetCommitRequestPartition): boolean =>
      partitionIndex >= 0 && partitionIndex < count;
    const known = partitions.filter(exists);
    if (!mayRead(name)) {
      reject(name, partitions, ErrorCode.TOPIC_AUTHORIZATION_FAILED);
      continue;
    }
    const unknown = partitions.filter((partition) => !exists(partition));
    if (unknown.length > 0) reject(name, unknown, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    if (known.length > 0) forwarded.push({ name, partitions: known });
  }

  return {
    forward: forwarded.length === 0 ? null : { ...request, topics: forwarded },
    finish: (response) => {
      const committed = response?.topics ?? [];
      if (responseTopics.size > 0) for (const topic of committed) mergeTopic(responseTopics, topic.name, topic);
      const topics = responseTopics.size > 0 ? [...responseTopics.values()] : committed;
      return newTxnOffsetCommitResponse({
        topics: apiVersion < LOADING_ERROR_MIN_VERSION ? topics.map(withoutLoadingError) : topics,
      });
    },
  };
}

function withoutLoadingError(topic: TxnOffsetCommitResponseTopic): TxnOffsetCommitResponseTopic {
  const partitions = topic.partitions.map((partition) =>
    partition.errorCode === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS
      ? { ...partition, errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE }
      : partition,
  );
  return { ...topic, partitions };
}
