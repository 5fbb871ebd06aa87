/**
 * The topics in which services keep their state, and which they create themselves.
 */
import { KafkaError } from '@skarab/base';
import type { AdminCluster } from './admin-cluster.ts';
import { onlyResult } from './outcomes.ts';
import { createTopics, describeTopics, type NewTopic, type TopicDescription } from './topics.ts';

const MAX_REPLICAS = 3;

/** Describes the topic, and creates it first if it is missing. An existing topic is not changed. */
export async function ensureTopic(access: AdminCluster, topic: NewTopic): Promise<TopicDescription> {
  const describe = async (): Promise<TopicDescription> => onlyResult(await describeTopics(access, [topic.name]));
  try {
    return await describe();
  } catch (error) {
    if (!(error instanceof KafkaError && error.code === 'UNKNOWN_TOPIC_OR_PARTITION')) throw error;
  }
  const { brokers } = await access.describeCluster();
  const replicationFactor = Math.min(MAX_REPLICAS, brokers.length);
  const [outcome] = (await createTopics(access, [{ replicationFactor, ...topic }])).values();
  // Ignore TOPIC_ALREADY_EXISTS, because another node of the service may have created the topic first.
  if (outcome instanceof KafkaError && outcome.code !== 'TOPIC_ALREADY_EXISTS') throw outcome;
  // Retry the description, because some brokers learn about a new topic only a moment after its creation.
  return access.repeat(describe);
}
