/**
 * The topic information of one shard: the cluster image, the hashes of topics, and the groups that subscribe to each
 * topic.
 *
 * The subscriptions are on the timeline, so they are reverted if a write fails. The hashes are only a cache.
 * Source: GroupMetadataManager (metadataImage, topicHashCache, groupsByTopics, onMetadataUpdate).
 */
import { getOrInsert } from '@skarab/base';
import type { Timeline } from '../../runtime/timeline.ts';
import { TimelineMap } from '../../runtime/timeline-map.ts';
import { type ClusterChange, type ClusterImage, EMPTY_CLUSTER } from './cluster-image.ts';
import { groupHash, topicHash } from './topic-hash.ts';

/** A group that subscribes to topics. */
interface SubscribedGroup {
  readonly groupId: string;
  readonly subscriptions: { topics(): Iterable<string> };
}

export class SubscribedTopicsIndex {
  readonly #timeline: Timeline;
  readonly #groupsByTopic: TimelineMap<string, TimelineMap<string, true>>;
  readonly #hashes = new Map<string, bigint>();
  #image = EMPTY_CLUSTER;
  #lastVersionWithNewTopics = -1;

  constructor(timeline: Timeline) {
    this.#timeline = timeline;
    this.#groupsByTopic = new TimelineMap(timeline);
  }

  get image(): ClusterImage {
    return this.#image;
  }

  /** The version of the latest cluster image that brought a topic that was new to this shard. */
  get lastVersionWithNewTopics(): number {
    return this.#lastVersionWithNewTopics;
  }

  /** Switches to a newer image; returns the groups that subscribe to a changed topic. */
  update(image: ClusterImage, { hasCreatedTopics, changedTopics, deletedTopics }: ClusterChange): Set<string> {
    this.#image = image;
    if (this.#lastVersionWithNewTopics === -1 || hasCreatedTopics) this.#lastVersionWithNewTopics = image.version;
    const groups = new Set<string>();
    for (const topics of [changedTopics, deletedTopics])
      for (const topic of topics) {
        this.#hashes.delete(topic);
        for (const groupId of this.#groupsByTopic.get(topic)?.keys() ?? []) groups.add(groupId);
      }
    return groups;
  }

  /** Runs `change`, and then updates the index if the group's subscribed topics have changed. */
  trackChange(group: SubscribedGroup, change: () => void): void {
    const before = new Set(group.subscriptions.topics());
    change();
    this.onSubscriptionChanged(group.groupId, before, new Set(group.subscriptions.topics()));
  }

  /** Updates the index after the topics that a group subscribes to have changed. */
  onSubscriptionChanged(groupId: string, before: ReadonlySet<string>, after: ReadonlySet<string>): void {
    for (const topic of before) if (!after.has(topic)) this.#unsubscribe(groupId, topic);
    for (const topic of after) if (!before.has(topic)) this.#subscribe(groupId, topic);
  }

  #subscribe(groupId: string, topic: string): void {
    getOrInsert(this.#groupsByTopic, topic, () => new TimelineMap(this.#timeline)).set(groupId, true);
  }

  #unsubscribe(groupId: string, topic: string): void {
    const groups = this.#groupsByTopic.get(topic);
    if (groups === undefined || !groups.delete(groupId) || groups.size > 0) return;
    this.#groupsByTopic.delete(topic);
    this.#hashes.delete(topic);
  }

  /** Returns the combined hash of the given topics. Topics that do not exist are ignored. */
  hashOf(topics: Iterable<string>): bigint {
    const hashes = new Map<string, bigint>();
    for (const name of topics) {
      const topic = this.#image.topicByName(name);
      if (topic === undefined) continue;
      const hash = getOrInsert(this.#hashes, name, () => topicHash(topic));
      hashes.set(name, hash);
    }
    return groupHash(hashes);
  }
}
