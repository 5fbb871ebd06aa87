/**
 * Prepares an OffsetCommit for the coordinator: adds the IDs or names of topics, and removes partitions that are
 * unknown or not authorized.
 *
 * The coordinator itself does not check that topics and partitions exist. Source: KafkaApis.handleOffsetCommitRequest,
 * OffsetCommitResponse.Builder.
 */
import { ZERO_UUID } from '@skarab/base';
import {
  ErrorCode,
  newOffsetCommitResponse,
  newOffsetCommitResponseTopic,
  type OffsetCommitRequest,
  type OffsetCommitRequestPartition,
  type OffsetCommitRequestTopic,
  type OffsetCommitResponse,
  type OffsetCommitResponseTopic,
} from '@skarab/protocol';
import { mergeTopic } from './merge-topic.ts';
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
  const hasTopicIds = apiVersion >= TOPIC_ID_MIN_VERSION;
  const forwarded: OffsetCommitRequestTopic[] = [];
  const responseTopics = new Map<string, OffsetCommitResponseTopic>();
  const add = (topic: OffsetCommitResponseTopic): void =>
    mergeTopic(responseTopics, hasTopicIds ? topic.topicId : topic.name, topic);

  const reject = (
    { topicId, name }: OffsetCommitRequestTopic,
    rejected: readonly OffsetCommitRequestPartition[],
    errorCode: ErrorCode,
  ): void => {
    const partitions = rejected.map(({ partitionIndex }) => ({ partitionIndex, errorCode }));
    add(newOffsetCommitResponseTopic({ topicId, name, partitions }));
  };

  for (const requested of request.topics) {
    const topic = hasTopicIds
      ? { ...requested, name: view.topicName(requested.topicId) ?? '' }
      : { ...requested, topicId: view.topicId(requested.name) ?? ZERO_UUID };
    const error = topicError(topic, hasTopicIds, mayRead);
    if (error !== ErrorCode.NONE) {
      reject(topic, topic.partitions, error);
      continue;
    }

    const count = view.partitionCount(topic.name) ?? 0;
    const exists = ({ partitionIndex }: OffsetCommitRequestPartition) => partitionIndex >= 0 && partitionIndex < count;
    const unknown = topic.partitions.filter((partition) => !exists(partition));
    if (unknown.length > 0) reject(topic, unknown, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    const partitions = topic.partitions.filter(exists);
    if (partitions.length > 0) forwarded.push({ ...topic, partitions });
  }

  return {
    forward: forwarded.length === 0 ? null : { ...request, topics: forwarded },
    finish: (response) => {
      for (const topic of response?.topics ?? []) add(topic);
      return newOffsetCommitResponse({ topics: [...responseTopics.values()] });
    },
  };
}

function topicError(topic: OffsetCommitRequestTopic, hasTopicIds: boolean, mayRead: TopicPermission): ErrorCode {
  if (hasTopicIds && topic.name === '') return ErrorCode.UNKNOWN_TOPIC_ID;
  if (!mayRead(topic.name)) return ErrorCode.TOPIC_AUTHORIZATION_FAILED;
  return topic.topicId === ZERO_UUID ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : ErrorCode.NONE;
}
