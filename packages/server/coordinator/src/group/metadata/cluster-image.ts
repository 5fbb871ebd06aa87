/**
 * The interface through which groups read the cluster's topic metadata.
 *
 * Source: org.apache.kafka.coordinator.common.runtime.CoordinatorMetadataImage, CoordinatorMetadataDelta.
 */
import type { Uuid } from '@skarab/base';

export interface TopicMetadata {
  readonly id: Uuid;
  readonly name: string;
  /** Partitions are numbered from 0. */
  readonly partitionCount: number;
  /** Returns the racks of a partition's replicas. Replicas with an unknown rack are left out. */
  racksOf(partition: number): readonly string[];
}

/** A snapshot of the topics; immutable. */
export interface ClusterImage {
  /** Offset of the metadata log; increases with every change. */
  readonly version: number;
  topicByName(name: string): TopicMetadata | undefined;
  topicById(id: Uuid): TopicMetadata | undefined;
  topicNames(): Iterable<string>;
}

/** Names the topics that have changed between the previous image and the new one. */
export interface ClusterChange {
  readonly hasCreatedTopics: boolean;
  /** Created topics, and topics whose partitions have changed in any way. */
  readonly changedTopics: readonly string[];
  readonly deletedTopics: readonly string[];
}

export const EMPTY_CLUSTER: ClusterImage = {
  version: -1,
  topicByName: () => undefined,
  topicById: () => undefined,
  topicNames: () => [],
};
