/**
 * Converts metadata images and deltas to the group coordinator's view of the cluster, which consists of the topics and
 * the racks of their replicas.
 *
 * Source: org.apache.kafka.coordinator.common.runtime.KRaftCoordinatorMetadataImage, KRaftCoordinatorMetadataDelta.
 */
import type { ClusterChange, ClusterImage, TopicMetadata } from '@skarab/coordinator';
import type { MetadataDelta, MetadataImage, TopicImage } from '@skarab/metadata';

export function buildClusterImage({ topics, cluster, provenance }: MetadataImage): ClusterImage {
  const metadataOf = (topic: TopicImage | undefined): TopicMetadata | undefined =>
    topic && {
      id: topic.id,
      name: topic.name,
      partitionCount: topic.partitions.length,
      racksOf: (partition) =>
        (topic.partitions[partition]?.replicas ?? []).flatMap((id) => cluster.brokers.get(id)?.rack ?? []),
    };
  return {
    version: provenance.lastContainedOffset,
    topicByName: (name) => metadataOf(topics.byName.get(name)),
    topicById: (id) => metadataOf(topics.byId.get(id)),
    topicNames: () => topics.byName.keys(),
  };
}

/** Returns the topic changes in a metadata delta. `image` is the metadata image after the delta has been applied. */
export function buildClusterChange({ topics, image: previous }: MetadataDelta, image: MetadataImage): ClusterChange {
  if (topics === null) return { hasCreatedTopics: false, changedTopics: [], deletedTopics: [] };
  const [created] = topics.createdTopicIds;
  return {
    hasCreatedTopics: created !== undefined,
    changedTopics: [...topics.changedTopics.keys()].flatMap((id) => image.topics.byId.get(id)?.name ?? []),
    deletedTopics: [...topics.deletedTopicIds].flatMap((id) => previous.topics.byId.get(id)?.name ?? []),
  };
}
