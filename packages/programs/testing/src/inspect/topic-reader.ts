/**
 * Reads the messages of a topic step by step. Starts again if the topic is deleted and recreated.
 */
import type { TopicImage } from '@skarab/metadata';
import { ApiError } from '@skarab/protocol';
import { type LocalBrokers, leaderOf, topicOf } from './local-brokers.ts';
import { type IsolationLevel, PartitionReader } from './partition-reader.ts';
import type { StoredMessage } from './stored-message.ts';

export class TopicReader {
  readonly #brokers: LocalBrokers;
  readonly #topic: string;
  #topicId: string | undefined;
  #partitions: PartitionReader[] = [];
  /** The messages that have been read so far, indexed by partition. */
  #messages: StoredMessage[][] = [];

  constructor(brokers: LocalBrokers, topic: string) {
    this.#brokers = brokers;
    this.#topic = topic;
  }

  /** All messages that have been read so far, sorted by partition and offset. */
  get messages(): StoredMessage[] {
    return this.#messages.flat();
  }

  /** Returns the number of messages in a partition from an offset on. */
  countFrom(partition: number, offset: number): number {
    const messages = this.#messages[partition] ?? [];
    return messages.length - 1 - messages.findLastIndex((message) => message.offset < offset);
  }

  /**
   * Reads up to the end of the topic, or up to the first open transaction of each partition.
   * Returns false if the topic is missing or a partition has no leader now.
   */
  async read(isolationLevel: IsolationLevel = 'read_committed'): Promise<boolean> {
    const topic = topicOf(this.#brokers, this.#topic);
    if (topic?.id !== this.#topicId) {
      this.#topicId = topic?.id;
      this.#partitions = [];
      this.#messages = [];
    }
    if (topic === undefined) return false;
    let isComplete = true;
    for (const index of topic.partitions.keys()) {
      this.#messages[index] ??= [];
      const messages = await this.#readPartition(topic, index, isolationLevel);
      for (const message of messages ?? []) this.#messages[index].push(message);
      isComplete &&= messages !== undefined;
    }
    return isComplete;
  }

  /**
   * Returns how many messages `read` has left out because of open transactions. The reader must not be used afterwards.
   */
  async countUncommitted(): Promise<number> {
    const topic = topicOf(this.#brokers, this.#topic);
    let count = 0;
    for (const index of topic?.partitions.keys() ?? [])
      count += (await this.#readPartition(topic!, index, 'read_uncommitted'))?.length ?? 0;
    return count;
  }

  /** Returns undefined if the partition has no leader now. */
  async #readPartition(
    topic: TopicImage,
    index: number,
    isolationLevel: IsolationLevel,
  ): Promise<StoredMessage[] | undefined> {
    this.#partitions[index] ??= new PartitionReader(topic, index);
    const reader = this.#partitions[index];
    const leader = leaderOf(this.#brokers, topic, index);
    if (leader === undefined) return undefined;

    try {
      const messages: StoredMessage[] = [];
      for (;;) {
        const next = await reader.read(leader, isolationLevel);
        if (next.length === 0) return messages;
        for (const message of next) messages.push(message);
      }
    } catch (error) {
      if (error instanceof ApiError && error.retriable) return undefined;
      throw error;
    }
  }
}
