/**
 * Topics with their partitions, by name and by ID.
 *
 * An update shares all unchanged topics. The partitions of a topic are an array indexed by partition ID, without gaps.
 * Source: org.apache.kafka.image.TopicsImage, TopicImage.
 */
import type { Uuid } from '@skarab/base';
import { newTopicRecord } from '@skarab/protocol';
import { PersistentMap } from '../persistent-map.ts';
import type { MetadataRecord } from '../record/metadata-record.ts';
import {
  type ImageWriterOptions,
  type PartitionRegistration,
  partitionToRecord,
} from '../registration/partition-registration.ts';

export interface TopicImage {
  readonly name: string;
  readonly id: Uuid;
  /** Indexed by partition ID. */
  readonly partitions: readonly PartitionRegistration[];
}

export interface TopicsImage {
  readonly byName: PersistentMap<TopicImage>;
  readonly byId: PersistentMap<TopicImage>;
}

/** A partition identified by its topic's ID. */
export interface TopicIdPartition {
  readonly topicId: Uuid;
  readonly partition: number;
}

export const EMPTY_TOPICS: TopicsImage = { byName: PersistentMap.empty(), byId: PersistentMap.empty() };

/** Returns the topics with `topic` added or replaced. */
export function withTopic(topics: TopicsImage, topic: TopicImage): TopicsImage {
  return { byName: topics.byName.set(topic.name, topic), byId: topics.byId.set(topic.id, topic) };
}

/** Returns the record that creates a topic without partitions. */
export function topicRecord(name: string, topicId: Uuid): MetadataRecord {
  return { type: 'TopicRecord', version: 0, data: newTopicRecord({ name, topicId }) };
}

export function* topicRecords(topics: TopicsImage, options: ImageWriterOptions): Generator<MetadataRecord> {
  for (const topic of topics.byId.values()) {
    yield topicRecord(topic.name, topic.id);
    for (const [index, partition] of topic.partitions.entries()) {
      yield partitionToRecord(topic.id, index, partition, options);
    }
  }
}
