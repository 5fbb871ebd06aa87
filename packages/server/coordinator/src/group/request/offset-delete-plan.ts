/**
 * Prepares an OffsetDelete for the coordinator: removes partitions that are unknown or not authorized.
 *
 * Source: KafkaApis.handleOffsetDeleteRequest, OffsetDeleteResponse.Builder.
 */
import {
  ErrorCode,
  newOffsetDeleteResponse,
  newOffsetDeleteResponseTopic,
  type OffsetDeleteRequest,
  type OffsetDeleteRequestPartition,
  type OffsetDeleteRequestTopic,
  type OffsetDeleteResponse,
  type OffsetDeleteResponseTopic,
} from '@skarab/protocol';
import { mergeTopic } from './merge-topic.ts';
import type { TopicPermission, TopicsView } from './topics-view.ts';

/** The request to forward to the coordinator, and a function that completes the coordinator's response. */
interface OffsetDeletePlan {
  /**
   * The request for the coordinator. It is forwarded even if no partition is left, because the coordinator must still
   * validate the group.
   */
  readonly forward: OffsetDeleteRequest;
  /** Adds the rejected partitions to the coordinator's response. */
  finish(response: OffsetDeleteResponse): OffsetDeleteResponse;
}

/** Plans an OffsetDelete. The caller must already have checked that the client may delete the group. */
export function planOffsetDelete(
  request: OffsetDeleteRequest,
  view: TopicsView,
  mayRead: TopicPermission,
): OffsetDeletePlan {
  const forwarded: OffsetDeleteRequestTopic[] = [];
  const responseTopics = new Map<string, OffsetDeleteResponseTopic>();
  const reject = (name: string, rejected: readonly OffsetDeleteRequestPartition[], errorCode: ErrorCode): void => {
    if (rejected.length === 0) return;
    const partitions = rejected.map(({ partitionIndex }) => ({ partitionIndex, errorCode }));
    mergeTopic(responseTopics, name, newOffsetDeleteResponseTopic({ name, partitions }));
  };

  for (const { name, partitions } of request.topics) {
    const count = view.partitionCount(name) ?? 0;
    const exists = ({ partitionIndex }: OffsetDeleteRequestPartition) => partitionIndex >= 0 && partitionIndex < count;
    if (!mayRead(name)) reject(name, partitions, ErrorCode.TOPIC_AUTHORIZATION_FAILED);
    else {
      reject(
        name,
        partitions.filter((partition) => !exists(partition)),
        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
      );
      const known = partitions.filter(exists);
      if (known.length > 0) forwarded.push({ name, partitions: known });
    }
  }

  return {
    forward: { ...request, topics: forwarded },
    finish: (response) => {
      if (response.errorCode !== ErrorCode.NONE) return response;
      for (const topic of response.topics) mergeTopic(responseTopics, topic.name, topic);
      return newOffsetDeleteResponse({ topics: [...responseTopics.values()] });
    },
  };
}
