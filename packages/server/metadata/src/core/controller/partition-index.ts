/**
 * An index of the partitions in the newest image. It finds partitions by broker and by directory. It also lists the
 * partitions that may need an election, and the partitions that are being reassigned.
 *
 * The index is updated with each delta, and rebuilt after a snapshot or a revert. Invariant: it equals an index built
 * from the image.
 * Source: org.apache.kafka.controller.BrokersToIsrs, BrokersToElrs and the maps of ReplicationControlManager.
 */
import { getOrInsert, type Uuid } from '@skarab/base';
import type { TopicsDelta } from '../delta/topics-delta.ts';
import { isReservedDirectory } from '../directory-id.ts';
import type { TopicImage, TopicsImage } from '../image/topics-image.ts';
import {
  hasPreferredLeader,
  isReassigning,
  type PartitionRegistration,
} from '../registration/partition-registration.ts';
import { hasCollisionCharacters, unifyCollisionCharacters } from '../topic-name.ts';
import { PartitionSet, PartitionSets } from './partition-set.ts';

/** Lookups in the newest image. */
export class PartitionIndex {
  /** For each broker, the partitions whose ISR contains it. */
  readonly isr = new PartitionSets<number>();
  /** For each broker, the partitions whose ELR contains it. */
  readonly elr = new PartitionSets<number>();
  /** For each broker, the partitions that it leads. Leaderless partitions are under `NO_LEADER`. */
  readonly led = new PartitionSets<number>();
  /** For each log directory, the partitions that have a replica in it. */
  readonly directory = new PartitionSets<Uuid>();
  /** Partitions that are not led by their preferred leader. */
  readonly imbalanced = new PartitionSet();
  readonly reassigning = new PartitionSet();
  readonly #collidingNames = new Map<string, Set<string>>();

  /** Builds the index of `topics`. */
  static of(topics: TopicsImage): PartitionIndex {
    const index = new PartitionIndex();
    for (const topic of topics.byId.values()) index.#addTopic(topic);
    return index;
  }

  /**
   * Returns an existing topic that would have the same metric name as `name`, because the two names differ only in '.'
   * and '_'.
   */
  collidingTopic(name: string): string | undefined {
    if (!hasCollisionCharacters(name)) return undefined;
    return this.#collidingNames.get(unifyCollisionCharacters(name))?.values().next().value;
  }

  /** Applies a delta. */
  update(delta: TopicsDelta): void {
    for (const id of delta.deletedTopicIds) this.#removeTopic(delta.image.byId.get(id)!);
    for (const topicDelta of delta.changedTopics.values()) {
      const { id, name, partitions } = topicDelta.image;
      if (!delta.image.byId.has(id)) this.#addName(name);
      for (const [partition, after] of topicDelta.partitionChanges) {
        const before = partitions[partition];
        if (before !== undefined) this.#remove(id, partition, before);
        this.#add(id, partition, after);
      }
    }
  }

  #addTopic(topic: TopicImage): void {
    this.#addName(topic.name);
    for (const [partition, registration] of topic.partitions.entries()) this.#add(topic.id, partition, registration);
  }

  #removeTopic(topic: TopicImage): void {
    if (hasCollisionCharacters(topic.name)) {
      const unified = unifyCollisionCharacters(topic.name);
      const names = this.#collidingNames.get(unified);
      names?.delete(topic.name);
      if (names?.size === 0) this.#collidingNames.delete(unified);
    }
    for (const [partition, registration] of topic.partitions.entries()) this.#remove(topic.id, partition, registration);
  }

  #addName(name: string): void {
    if (!hasCollisionCharacters(name)) return;
    const unified = unifyCollisionCharacters(name);
    getOrInsert(this.#collidingNames, unified, () => new Set()).add(name);
  }

  #add(topicId: Uuid, partition: number, registration: PartitionRegistration): void {
    for (const id of registration.isr) this.isr.add(id, topicId, partition);
    for (const id of registration.elr) this.elr.add(id, topicId, partition);
    this.led.add(registration.leader, topicId, partition);
    for (const id of registration.directories) {
      if (!isReservedDirectory(id)) this.directory.add(id, topicId, partition);
    }
    if (!hasPreferredLeader(registration)) this.imbalanced.add(topicId, partition);
    if (isReassigning(registration)) this.reassigning.add(topicId, partition);
  }

  #remove(topicId: Uuid, partition: number, registration: PartitionRegistration): void {
    for (const id of registration.isr) this.isr.delete(id, topicId, partition);
    for (const id of registration.elr) this.elr.delete(id, topicId, partition);
    this.led.delete(registration.leader, topicId, partition);
    for (const id of registration.directories) this.directory.delete(id, topicId, partition);
    this.imbalanced.delete(topicId, partition);
    this.reassigning.delete(topicId, partition);
  }

  hasLeaderships(brokerId: number): boolean {
    return this.led.has(brokerId);
  }
}
