/**
 * Commits the offsets of messages that a handler has processed.
 */
import { type Clock, partitionName } from '@skarab/base';
import type { Consumer, OffsetToCommit, TopicPartition } from '@skarab/client';
import type { TopicOffsets } from '../producer/transaction.ts';
import type { ConsumerRunConfig, OffsetsByTopicPartition } from './consumer-config.ts';

export interface CommitNotice {
  readonly topics: { readonly topic: string; readonly partitions: { partition: number | string; offset: string }[] }[];
}

export class OffsetCommits {
  readonly #consumer: Consumer;
  readonly #config: ConsumerRunConfig;
  readonly #onCommitted: (notice: CommitNotice) => void;
  /**
   * The last committed offset of each partition in which messages have been processed. It is -1 before the first
   * commit.
   */
  readonly #committed = new Map<string, number>();
  readonly #clock: Clock;
  #lastMs: number;
  #resolvedCount = 0;

  constructor(
    consumer: Consumer,
    config: ConsumerRunConfig,
    clock: Clock,
    onCommitted: (notice: CommitNotice) => void,
  ) {
    this.#consumer = consumer;
    this.#config = config;
    this.#clock = clock;
    this.#lastMs = clock.monotonicMs();
    this.#onCommitted = onCommitted;
  }

  /** Call this when messages have been processed. */
  onResolved(partition: TopicPartition, count: number): void {
    const name = partitionName(partition);
    if (!this.#committed.has(name)) this.#committed.set(name, -1);
    this.#resolvedCount += count;
  }

  /** Call this when partitions go to other members. */
  forget(partitions: readonly TopicPartition[]): void {
    for (const partition of partitions) this.#committed.delete(partitionName(partition));
  }

  uncommitted(): OffsetsByTopicPartition {
    const groups = Map.groupBy(this.#pending(), ({ topic }) => topic);
    const topics = [...groups].map(([topic, those]): TopicOffsets => {
      // Convert the numbers to strings, as kafkajs does.
      return {
        topic,
        partitions: those.map(({ partition, offset }) => ({
          partition: String(partition) as unknown as number,
          offset: String(offset),
        })),
      };
    });
    return { topics };
  }

  /** Commits if `autoCommitInterval` has passed or `autoCommitThreshold` is reached. */
  async commitIfDue(): Promise<void> {
    const { autoCommitInterval, autoCommitThreshold } = this.#config;
    const isLate = autoCommitInterval != null && this.#clock.monotonicMs() - this.#lastMs >= autoCommitInterval;
    const isMany = autoCommitThreshold != null && this.#resolvedCount >= autoCommitThreshold;
    if (isLate || isMany) await this.commit();
  }

  /** Commits all processed messages. */
  async commit(): Promise<void> {
    const pending = this.#pending();
    this.#lastMs = this.#clock.monotonicMs();
    this.#resolvedCount = 0;
    if (pending.length === 0) return;
    const notice = this.uncommitted();
    await this.#consumer.commit(pending);
    this.onStored(pending);
    this.#onCommitted(notice);
  }

  /** Commits the given offsets. */
  async commitOffsets(offsets: readonly OffsetToCommit[]): Promise<void> {
    await this.#consumer.commit(offsets);
    this.onStored(offsets);
    const groups = Map.groupBy(offsets, ({ topic }) => topic);
    const topics = [...groups].map(([topic, those]) => ({
      topic,
      partitions: those.map(({ partition, offset }) => ({ partition, offset: String(offset) })),
    }));
    this.#onCommitted({ topics });
  }

  /** Call this when these offsets have been committed for the group, for example by a transaction. */
  onStored(offsets: readonly OffsetToCommit[]): void {
    for (const offset of offsets)
      if (this.#committed.has(partitionName(offset))) this.#committed.set(partitionName(offset), offset.offset);
  }

  #pending(): OffsetToCommit[] {
    return this.#consumer.positions().filter((position) => {
      const committed = this.#committed.get(partitionName(position));
      return committed !== undefined && committed !== position.offset;
    });
  }
}
