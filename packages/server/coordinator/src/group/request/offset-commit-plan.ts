/** Prepares an OffsetCommit for the coordinator. */
import { newOffsetCommitResponse, type OffsetCommitRequest, type OffsetCommitResponse } from '@skarab/protocol';
import { checkCommitTopics } from './commit-topics.ts';
import type { TopicPermission, TopicsView } from './topics-view.ts';

/** From this version on, requests identify topics by ID. */
const TOPIC_ID_MIN_VERSION = 10;

/** The request to forward to the coordinator, and a function that completes the coordinator's response. */
interface OffsetCommitPlan {
  /** The request for the coordinator; null if nothing is left to commit. */
  readonly forward: OffsetCommitRequest | null;
  /**
   * Adds the rejected partitions to the coordinator's response. `response` is null if no request was sent to the
   * coordinator.
   */
  finish(response: OffsetCommitResponse | null): OffsetCommitResponse;
}

/** Plans an OffsetCommit. The caller must already have checked that the client may read the group. */
export function planOffsetCommit(
  request: OffsetCommitRequest,
  apiVersion: number,
  view: TopicsView,
  mayRead: TopicPermission,
): OffsetCommitPlan {
  const topics = checkCommitTopics(request.topics, apiVersion >= TOPIC_ID_MIN_VERSION, view, mayRead);
  return {
    forward: topics.accepted.length === 0 ? null : { ...request, topics: topics.accepted },
    finish: (response) => newOffsetCommitResponse({ topics: topics.withRejected(response?.topics ?? []) }),
  };
}
