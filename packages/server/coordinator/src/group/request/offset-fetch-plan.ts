/**
 * Prepares an OffsetFetch for the coordinator, and converts the responses of its groups to the client's version.
 *
 * The request has three forms:
 * - Versions 1 to 7 name one group and its topics. From version 2 on, a null list means all topics.
 * - Versions 8 and 9 name several groups, with topic names.
 * - Version 10 names several groups, with topic IDs.
 *
 * Source: KafkaApis.handleOffsetFetchRequest, OffsetFetchRequest.groups, OffsetFetchResponse.Builder.
 */
import { ZERO_UUID } from '@skarab/base';
import {
  ErrorCode,
  newOffsetFetchRequestGroup,
  newOffsetFetchRequestTopics,
  newOffsetFetchResponse,
  newOffsetFetchResponsePartition,
  newOffsetFetchResponsePartitions,
  newOffsetFetchResponseTopics,
  type OffsetFetchRequest,
  type OffsetFetchRequestGroup,
  type OffsetFetchRequestTopics,
  type OffsetFetchResponse,
  type OffsetFetchResponseGroup,
  type OffsetFetchResponseTopics,
} from '@skarab/protocol';
import type { TopicPermission, TopicsView } from './topics-view.ts';

/** From this version on, requests have several groups. */
const BATCH_MIN_VERSION = 8;
/** From this version on, requests identify topics by ID. */
const TOPIC_ID_MIN_VERSION = 10;

/** Returns the groups of a request of any version. */
export function offsetFetchGroups(request: OffsetFetchRequest, apiVersion: number): OffsetFetchRequestGroup[] {
  if (apiVersion >= BATCH_MIN_VERSION) return request.groups;
  const topics = request.topics?.map(({ name, partitionIndexes }) =>
    newOffsetFetchRequestTopics({ name, partitionIndexes }),
  );
  return [newOffsetFetchRequestGroup({ groupId: request.groupId, topics: topics ?? null })];
}

/** Builds the response from the responses of the groups. Before version 8, there is exactly one group. */
export function offsetFetchResponse(
  groups: readonly OffsetFetchResponseGroup[],
  apiVersion: number,
): OffsetFetchResponse {
  if (apiVersion >= BATCH_MIN_VERSION) return newOffsetFetchResponse({ groups: [...groups] });
  const { errorCode, topics } = groups[0]!;
  return newOffsetFetchResponse({
    errorCode,
    topics: topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map((it) => newOffsetFetchResponsePartition(it)),
    })),
  });
}

/**
 * The request to forward to the coordinator for one group, and a function that completes the coordinator's response.
 */
interface OffsetFetchPlan {
  readonly forward: OffsetFetchRequestGroup;
  /** Adds the rejected topics to the coordinator's response, and removes the topics that the client may not see. */
  finish(response: OffsetFetchResponseGroup): OffsetFetchResponseGroup;
}

/** Plans the OffsetFetch for one group. The caller must already have checked that the client may describe the group. */
export function planOffsetFetch(
  group: OffsetFetchRequestGroup,
  apiVersion: number,
  view: TopicsView,
  mayDescribe: TopicPermission,
): OffsetFetchPlan {
  const hasTopicIds = apiVersion >= TOPIC_ID_MIN_VERSION;
  return group.topics === null
    ? planAllTopics(group, hasTopicIds, view, mayDescribe)
    : planSomeTopics(group, group.topics, hasTopicIds, view, mayDescribe);
}

/**
 * Plans a fetch of all topics. The response omits topics for which the client is not authorized. In versions with topic
 * IDs, it also omits topics that no longer exist.
 */
function planAllTopics(
  group: OffsetFetchRequestGroup,
  hasTopicIds: boolean,
  view: TopicsView,
  mayDescribe: TopicPermission,
): OffsetFetchPlan {
  const identify = (topic: OffsetFetchResponseTopics): OffsetFetchResponseTopics =>
    hasTopicIds && topic.topicId === ZERO_UUID ? { ...topic, topicId: view.topicId(topic.name) ?? ZERO_UUID } : topic;
  return {
    forward: group,
    finish: (response) => {
      if (response.errorCode !== ErrorCode.NONE) return response;
      const topics = response.topics.filter(({ name }) => mayDescribe(name)).map(identify);
      return { ...response, topics: topics.filter(({ topicId }) => !hasTopicIds || topicId !== ZERO_UUID) };
    },
  };
}

function planSomeTopics(
  group: OffsetFetchRequestGroup,
  requested: readonly OffsetFetchRequestTopics[],
  hasTopicIds: boolean,
  view: TopicsView,
  mayDescribe: TopicPermission,
): OffsetFetchPlan {
  const topics: OffsetFetchRequestTopics[] = [];
  const rejected: OffsetFetchResponseTopics[] = [];
  for (const topic of requested) {
    const name = hasTopicIds ? (view.topicName(topic.topicId) ?? '') : topic.name;
    if (hasTopicIds && name === '') rejected.push(reject(topic, ErrorCode.UNKNOWN_TOPIC_ID));
    else if (!mayDescribe(name)) rejected.push(reject({ ...topic, name }, ErrorCode.TOPIC_AUTHORIZATION_FAILED));
    else topics.push({ ...topic, name });
  }

  return {
    forward: { ...group, topics },
    finish: (response) =>
      response.errorCode === ErrorCode.NONE ? { ...response, topics: [...response.topics, ...rejected] } : response,
  };
}

function reject(
  { topicId, name, partitionIndexes }: OffsetFetchRequestTopics,
  errorCode: ErrorCode,
): OffsetFetchResponseTopics {
  const partitions = partitionIndexes.map((partitionIndex) =>
    newOffsetFetchResponsePartitions({ partitionIndex, committedOffset: -1n, errorCode }),
  );
  return newOffsetFetchResponseTopics({ topicId, name, partitions });
}
