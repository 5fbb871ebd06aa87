/**
 * Tracks a sink task's position in each partition, and which offsets it may commit. All partitions and offsets are the
 * original ones, from before any transform.
 */
import { partitionName } from '@skarab/base';
import type { LogPosition, PartitionOffset, TopicPartition } from '@skarab/connector';

interface Progress extends TopicPartition {
  /** The offset after the last record passed to `put`, or undefined if no record has been passed yet. */
  position: number | undefined;
  /** The first offset that may not be durable in the target system. A rewind seeks here. */
  safe: number | undefined;
  committed: number | undefined;
  /** The topic ID and leader epoch that belong to `position`. */
  log?: Pick<LogPosition, 'topicId' | 'leaderEpoch'>;
}

export class SinkProgress {
  readonly #partitions = new Map<string, Progress>();

  /** Returns the assigned partitions, optionally only those among `partitions`. */
  assigned(partitions?: readonly TopicPartition[]): TopicPartition[] {
    return this.#chosen(partitions).map(({ topic, partition }) => ({ topic, partition }));
  }

  assign(partitions: readonly TopicPartition[]): void {
    for (const { topic, partition } of partitions) {
      const progress = { topic, partition, position: undefined, safe: undefined, committed: undefined };
      this.#partitions.set(partitionName(progress), progress);
    }
  }

  revoke(partitions: readonly TopicPartition[]): void {
    for (const partition of partitions) this.#partitions.delete(partitionName(partition));
  }

  /** Call this when the consumer seeks to another offset. */
  onSeek(target: LogPosition): void {
    const [progress] = this.#chosen([target]);
    if (progress === undefined) return;
    progress.position = target.offset;
    progress.safe = target.offset;
    progress.log = logOf(target);
  }

  /**
   * Call this when `put` has accepted the records from `firstOffset` up to `next`, or when they were filtered out or
   * skipped.
   */
  onPut(firstOffset: number, next: LogPosition): void {
    const progress = this.#partitions.get(partitionName(next));
    if (progress === undefined) return;
    progress.safe ??= firstOffset;
    progress.position = next.offset;
    progress.log = logOf(next);
  }

  /** Returns each partition's position after the last record passed to `put`. */
  positions(partitions?: readonly TopicPartition[]): LogPosition[] {
    return this.#offsets('position', partitions).map((one) => ({
      ...one,
      ...this.#partitions.get(partitionName(one))!.log,
    }));
  }

  /** Returns the offsets to rewind to if the task loses the records that it has not made durable yet. */
  safeOffsets(): PartitionOffset[] {
    return this.#offsets('safe', undefined);
  }

  /**
   * Filters the offsets that the task reported as durable. An offset is dropped in these cases:
   *
   * - It is already committed.
   * - Its partition is not assigned.
   * - It is past what the task has received.
   */
  committable(durable: readonly LogPosition[]): LogPosition[] {
    return durable.flatMap(({ topic, partition, offset, metadata }) => {
      const { position = -1, committed, log } = this.#partitions.get(partitionName({ topic, partition })) ?? {};
      if (offset < 0 || offset > position || offset === committed) return [];
      // With the leader epoch, the next owner of the partition detects a truncation.
      const leaderEpoch = offset === position ? log?.leaderEpoch : undefined;
      return {
        topic,
        partition,
        offset,
        ...(leaderEpoch !== undefined && { leaderEpoch }),
        ...(metadata && { metadata }),
      };
    });
  }

  onCommitted(offsets: readonly PartitionOffset[]): void {
    for (const target of offsets)
      for (const progress of this.#chosen([target])) {
        progress.committed = target.offset;
        progress.safe = target.offset;
      }
  }

  #offsets(field: 'position' | 'safe', partitions: readonly TopicPartition[] | undefined): PartitionOffset[] {
    return this.#chosen(partitions).flatMap(({ topic, partition, [field]: offset }) =>
      offset === undefined ? [] : [{ topic, partition, offset }],
    );
  }

  #chosen(partitions: readonly TopicPartition[] | undefined): Progress[] {
    return (
      partitions?.flatMap((one) => this.#partitions.get(partitionName(one)) ?? []) ?? [...this.#partitions.values()]
    );
  }
}

const logOf = ({ topicId, leaderEpoch }: LogPosition): NonNullable<Progress['log']> => ({
  ...(topicId !== undefined && { topicId }),
  ...(leaderEpoch !== undefined && leaderEpoch >= 0 && { leaderEpoch }),
});
