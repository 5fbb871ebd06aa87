/** Adapts the metadata cache to the coordinators' `TopicsView` port. */
import type { TopicsView } from '@skarab/coordinator';
import type { MetadataCache } from './metadata-cache.ts';

/** Returns a view that always reads the current image. */
export function cacheTopicsView(metadata: MetadataCache): TopicsView {
  return {
    topicId: (name) => metadata.topic(name)?.id ?? null,
    topicName: (id) => metadata.topicById(id)?.name ?? null,
    partitionCount: (name) => metadata.topic(name)?.partitions.length ?? null,
  };
}
