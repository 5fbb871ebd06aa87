/** Prepares a TxnOffsetCommit for the coordinator. */
import {
  ErrorCode,
  newTxnOffsetCommitResponse,
  type TxnOffsetCommitRequest,
  type TxnOffsetCommitResponse,
  type TxnOffsetCommitResponseTopic,
} from '@skarab/protocol';
import { checkCommitTopics } from './commit-topics.ts';
import type { TopicPermission, TopicsView } from './topics-view.ts';

/** Producers before this version do not know COORDINATOR_LOAD_IN_PROGRESS. */
const LOADING_ERROR_MIN_VERSION = 2;
/** From this version on, requests identify topics by ID (KIP-1319). */
const TOPIC_ID_MIN_VERSION = 6;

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
  const checked = checkCommitTopics(request.topics, apiVersion >= TOPIC_ID_MIN_VERSION, view, mayRead);
  return {
    forward: checked.accepted.length === 0 ? null : { ...request, topics: checked.accepted },
    finish: (response) => {
      const topics = checked.withRejected(response?.topics ?? []);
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
