/**
 * Access to the running brokers in this process, and to the committed metadata of their cluster.
 */

import { nearest } from '@skarab/base';
import type { BrokerServer, LocalClient } from '@skarab/broker';
import type { MetadataImage, TopicImage } from '@skarab/metadata';

export interface LocalBrokers {
  readonly image: () => MetadataImage;
  /** The time of the brokers, which a test can advance. */
  readonly nowMs: () => number;
  /**
   * Returns the running brokers, keyed by broker ID.
   *
   * @throws Error if no broker is running.
   */
  readonly servers: () => ReadonlyMap<number, BrokerServer>;
}

export function topicOf({ image }: LocalBrokers, topic: string): TopicImage | undefined {
  return image().topics.byName.get(topic);
}

/** Returns the client of the broker that leads a partition; undefined if the partition has no running leader. */
export function leaderOf({ servers }: LocalBrokers, topic: TopicImage, partition: number): LocalClient | undefined {
  return servers().get(topic.partitions[partition]?.leader ?? -1)?.localClient;
}

/** Returns the error message for a missing topic. It lists the existing topics and suggests a similar name. */
export function describeMissingTopic({ image }: LocalBrokers, topic: string): string {
  const names = [...image().topics.byName.keys()].filter((name) => !name.startsWith('__')).sort();
  const near = nearest(topic, names);
  const suggestion = near === undefined ? '' : `; did you mean '${near}'?`;
  return `topic '${topic}' does not exist${suggestion} (${names.length === 0 ? 'there are no topics' : `topics: ${names.join(', ')}`})`;
}
