import type { ShareAcknowledgeRequest } from '@skarab/protocol';
import type { ShareConsumers } from '../share/share-consumers.ts';

export function parseAcknowledgements(consumers: ShareConsumers, { topics }: Pick<ShareAcknowledgeRequest, 'topics'>) {
  return topics.flatMap(({ topicId, partitions }) =>
    partitions.map(({ partitionIndex, acknowledgementBatches }) => ({
      at: consumers.topicIdPartition(topicId, partitionIndex),
      batches: acknowledgementBatches,
    })),
  );
}
