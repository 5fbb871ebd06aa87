/**
 * Checks the topics of an OffsetCommit or TxnOffsetCommit: adds their IDs or names, and removes the partitions that are
 * unknown or not authorized. The coordinator itself does not check that topics and partitions exist.
 *
 * Source: KafkaApis.handleOffsetCommitRequest and handleTxnOffsetCommitRequest, with the builders of their responses.
 */
import { type Uuid, ZERO_UUID } from '@skarab/base';
import { ErrorCode } from '@skarab/protocol';
import { mergeTopic } from './merge-topic.ts';
import type { TopicPermission, TopicsView } from './topics-view.ts';

interface Topic<Partition> {
  topicId: Uuid;
  name: string;
  partitions: Partition[];
}

type TopicResult = Topic<{ partitionIndex: number; errorCode: ErrorCode }>;

interface CheckedTopics<Partition> {
  /** The topics for the coordinator, each with its ID and its name. */
  readonly accepted: Topic<Partition>[];
  /** Returns the results of the rejected partitions together with those of the coordinator. */
  withRejected(committed: readonly TopicResult[]): TopicResult[];
}

/** `hasTopicIds` is true if the request identifies its topics by ID. */
export function checkCommitTopics<Partition extends { partitionIndex: number }>(
  topics: readonly Topic<Partition>[],
  hasTopicIds: boolean,
  view: TopicsView,
  mayRead: TopicPermission,
): CheckedTopics<Partition> {
  const accepted: Topic<Partition>[] = [];
  const results = new Map<string, TopicResult>();
  const add = (topic: TopicResult): void => mergeTopic(results, hasTopicIds ? topic.topicId : topic.name, topic);
  const reject = ({ topicId, name }: Topic<Partition>, rejected: readonly Partition[], errorCode: ErrorCode): void =>
    add({ topicId, name, partitions: rejected.map(({ partitionIndex }) => ({ partitionIndex, errorCode })) });

  for (const requested of topics) {
    const topic = hasTopicIds
      ? { ...requested, name: view.topicName(requested.topicId) ?? '' }
      : { ...requested, topicId: view.topicId(requested.name) ?? ZERO_UUID };
    const error = topicError(topic, hasTopicIds, mayRead);
    if (error !== ErrorCode.NONE) {
      reject(topic, topic.partitions, error);
      continue;
    }

    const count = view.partitionCount(topic.name) ?? 0;
    const exists = ({ partitionIndex }: Partition) => partitionIndex >= 0 && partitionIndex < count;
    const unknown = topic.partitions.filter((partition) => !exists(partition));
    if (unknown.length > 0) reject(topic, unknown, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    const partitions = topic.partitions.filter(exists);
    if (partitions.length > 0) accepted.push({ ...topic, partitions });
  }

  return {
    accepted,
    withRejected: (committed) => {
      // As in Kafka, a topic that the request repeats is repeated in the response unless something was rejected.
      if (results.size === 0) return [...committed];
      for (const topic of committed) add(topic);
      return [...results.values()];
    },
  };
}

function topicError(topic: Topic<unknown>, hasTopicIds: boolean, mayRead: TopicPermission): ErrorCode {
  if (hasTopicIds && topic.name === '') return ErrorCode.UNKNOWN_TOPIC_ID;
  if (!mayRead(topic.name)) return ErrorCode.TOPIC_AUTHORIZATION_FAILED;
  return topic.topicId === ZERO_UUID ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : ErrorCode.NONE;
}
