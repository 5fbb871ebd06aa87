/**
 * The partitions that the application has paused. They stay paused when the group assigns them again, until the run ends.
 */
export interface TopicPartition {
  topic: string;
  partition: number;
}

export interface TopicPartitions {
  topic: string;
  partitions: number[];
}

/** Without `partitions`, all of the topic, including those that are assigned later. */
export interface TopicSelection {
  topic: string;
  partitions?: number[];
}

interface PausedTopic {
  readonly isWhole: boolean;
  /** Partitions that differ from `isWhole`. */
  readonly exceptions: Set<number>;
}

export class PausedPartitions {
  readonly #topics = new Map<string, PausedTopic>();

  set(selection: readonly TopicSelection[], isPaused: boolean): void {
    for (const { topic, partitions } of selection) {
      if (partitions === undefined) this.#topics.set(topic, { isWhole: isPaused, exceptions: new Set() });
      else {
        const known = this.#topics.get(topic) ?? { isWhole: false, exceptions: new Set() };
        this.#topics.set(topic, known);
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
