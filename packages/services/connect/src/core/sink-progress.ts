/** How far a sink task has come in each of its partitions, and which offsets it may commit. All of them are those from before the transforms. */
import type { PartitionOffset, TopicPartition } from '@skarab/connector';

interface Progress extends TopicPartition {
  /** The offset after the records that the task has taken. It is undefined before the first ones. */
  position: number | undefined;
  /** Where the records begin that may not be durable. */
  safe: number | undefined;
  committed: number | undefined;
}

const keyOf = ({ topic, partition }: TopicPartition): string => `${partition} ${topic}`;

export class SinkProgress {
  readonly #partitions = new Map<string, Progress>();

  /** Returns those of the partitions that are assigned. Default: all. */
  assigned(partitions?: readonly TopicPartition[]): TopicPartition[] {
    return this.#chosen(partitions).map(({ topic, partition }) => ({ topic, partition }));
  }

  assign(partitions: readonly TopicPartition[]): void {
    for (const { topic, partition } of partitions) {
      const progress = { topic, partition, position: undefined, safe: undefined, committed: undefined };
      this.#partitions.set(keyOf(progress), progress);
    }
  }

  revoke(partitions: readonly TopicPartition[]): void {
    for (const partition of partitions) this.#partitions.delete(keyOf(partition));
  }

  /** Call this when reading continues at another offset. */
  onSeek(place: PartitionOffset): void {
    const [progress] = this.#chosen([place]);
    if (progress === undefined) return;
    progress.position = place.offset;
    progress.safe = place.offset;
  }

  /** Call this when the task has taken the records from `firstOffset` to `lastOffset`, or when they were dropped on purpose. */
  onPut(partition: TopicPartition, firstOffset: number, lastOffset: number): void {
    const progress = this.#partitions.get(keyOf(partition));
    if (progress === undefined) return;
    progress.safe ??= firstOffset;
    progress.position = lastOffset + 1;
  }

  /** Returns the offsets after the records that the task has taken. */
  positions(partitions?: readonly TopicPartition[]): PartitionOffset[] {
    return this.#offsets('position', partitions);
  }

  /** Returns where reading must continue if the task has lost the records that are not durable. */
  safeOffsets(): PartitionOffset[] {
    return this.#offsets('safe', undefined);
  }

  /** Returns those offsets that are new. A task cannot vouch for a partition that it does not have, or for records that it has not taken. */
  committable(durable: readonly PartitionOffset[]): PartitionOffset[] {
    return durable.flatMap(({ topic, partition, offset }) => {
      const { position = -1, committed } = this.#partitions.get(keyOf({ topic, partition })) ?? {};
      return offset >= 0 && offset <= position && offset !== committed ? [{ topic, partition, offset }] : [];
    });
  }

  onCommitted(offsets: readonly PartitionOffset[]): void {
    for (const place of offsets)
      for (const progress of this.#chosen([place])) {
        progress.committed = place.offset;
        progress.safe = place.offset;
      }
  }

  #offsets(field: 'position' | 'safe', partitions: readonly TopicPartition[] | undefined): PartitionOffset[] {
    return this.#chosen(partitions).flatMap(({ topic, partition, [field]: offset }) =>
      offset === undefined ? [] : [{ topic, partition, offset }],
    );
  }

  #chosen(partitions: readonly TopicPartition[] | undefined): Progress[] {
    return partitions?.flatMap((one) => this.#partitions.get(keyOf(one)) ?? []) ?? [...this.#partitions.values()];
  }
}
