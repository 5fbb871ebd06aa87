/**
 * The partitions that the application has paused. A pause survives rebalances, and lasts at most until the run ends.
 */
import { getOrInsert } from '@skarab/base';

/** Identifies a partition by its topic and its number. */
export interface TopicPartition {
  topic: string;
  partition: number;
}

/** Some partitions of one topic. */
export interface TopicPartitions {
  topic: string;
  partitions: number[];
}

/**
 * The partitions to pause or resume. Without `partitions`, it selects the whole topic, including partitions that are
 * assigned later.
 */
export interface TopicSelection {
  topic: string;
  partitions?: number[];
}

interface PausedTopic {
  readonly isWhole: boolean;
  /**
   * The partitions that differ from the rest of the topic. They are resumed if `isWhole` is true, and paused if it is
   * false.
   */
  readonly exceptions: Set<number>;
}

export class PausedPartitions {
  readonly #topics = new Map<string, PausedTopic>();

  set(selection: readonly TopicSelection[], isPaused: boolean): void {
    for (const { topic, partitions } of selection) {
      if (partitions === undefined) this.#topics.set(topic, { isWhole: isPaused, exceptions: new Set() });
      else {
        const known = getOrInsert(this.#topics, topic, () => ({ isWhole: false, exceptions: new Set<number>() }));
        for (const partition of partitions.map(Number))
          if (known.isWhole === isPaused) known.exceptions.delete(partition);
          else known.exceptions.add(partition);
      }
    }
  }

  has(topic: string, partition: number): boolean {
    const known = this.#topics.get(topic);
    return known !== undefined && known.isWhole !== known.exceptions.has(partition);
  }
}

/** Groups partitions by topic. */
export function byTopic(
  partitions: readonly { readonly topic: string; readonly partition: number }[],
): TopicPartitions[] {
  const groups = Map.groupBy(partitions, ({ topic }) => topic);
  return [...groups].map(([topic, those]) => ({
    topic,
    partitions: those.map(({ partition }) => partition).sort((a, b) => a - b),
  }));
}
