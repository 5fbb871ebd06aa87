/** Converts an existing topic into a KafkaTopic that can be applied without changing the topic. */
import { digestOf, type StringMap } from '../objects.ts';
import { CLUSTER_LABEL } from '../ownership.ts';
import { isThrottle } from './decide.ts';
import { TOPIC, type TopicResource } from './resource.ts';

export interface ExistingTopic {
  readonly name: string;
  /** The number of replicas of each partition. */
  readonly factors: readonly number[];
  readonly configs: StringMap;
}

const OBJECT_NAME = /^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$/;

/**
 * Returns a valid Kubernetes name for a topic. If the topic name has to be changed, a digest is appended, so that
 * `Orders` and `orders_` do not collide.
 */
function objectName(topic: string): string {
  if (OBJECT_NAME.test(topic)) return topic;
  const words =
    topic
      .slice(0, 200)
      .toLowerCase()
      .match(/[a-z0-9]+/g) ?? [];
  return [...words, digestOf(topic)].join('-');
}

export function exportedTopic({ name, factors, configs }: ExistingTopic, cluster: string): TopicResource {
  const config = Object.entries(configs).filter(([key]) => !isThrottle(key));
  return {
    apiVersion: TOPIC.apiVersion,
    kind: TOPIC.kind,
    metadata: { name: objectName(name), labels: { [CLUSTER_LABEL]: cluster } },
    spec: {
      ...(objectName(name) !== name && { topicName: name }),
      partitions: factors.length,
      ...(new Set(factors).size === 1 && { replicas: factors[0]! }),
      ...(config.length > 0 && { config: Object.fromEntries(config) }),
    },
  };
}
