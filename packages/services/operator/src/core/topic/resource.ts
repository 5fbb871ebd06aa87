/** The resource KafkaTopic. */
import type { ConfigValues } from '../config-values.ts';
import { type FieldSupportMap, supported } from '../field-support.ts';
import { STRIMZI_API } from '../kinds.ts';
import { annotationOf, defineKind, type Resource } from '../objects.ts';

export interface TopicSpec {
  readonly topicName?: string;
  readonly partitions?: number;
  readonly replicas?: number;
  readonly config?: ConfigValues;
}

export interface ReplicasChange {
  readonly state: 'pending' | 'ongoing';
  readonly targetReplicas: number;
  readonly sessionId?: string;
  readonly message?: string;
}

export interface TopicStatus {
  readonly topicName?: string | undefined;
  readonly topicId?: string | undefined;
  readonly replicasChange?: ReplicasChange | undefined;
}

export type TopicResource = Resource<TopicSpec, TopicStatus>;

export const TOPIC = defineKind<TopicResource>(STRIMZI_API, 'KafkaTopic');

export const TOPIC_FIELDS: FieldSupportMap = {
  topicName: supported('It cannot change later.'),
  partitions: supported('It can only grow.'),
  replicas: supported('A change needs spec.cruiseControl in the Kafka. The built-in rebalancer makes it.'),
  config: supported('Configurations that are not listed are removed from the topic, except replication throttles.'),
};

export const topicNameOf = ({ spec, metadata }: TopicResource): string => spec?.topicName ?? metadata.name;

/** A mistyped value of the annotation counts as `false`, so that it never causes the deletion of a topic. */
export const isManaged = (resource: TopicResource): boolean =>
  (annotationOf(resource, 'strimzi.io/managed') ?? 'true').toLowerCase() === 'true';
