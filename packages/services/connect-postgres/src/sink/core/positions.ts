/** The sink task's view of the positions that the database has stored for its partitions. */
import { partitionName } from '@skarab/base';
import type { LogPosition, TopicPartition } from '@skarab/connector';

export interface StoredPosition extends LogPosition {
  /** The highest `source.lsn` so far. A change at or below it may be one that the source has sent again. */
  readonly sourceLsn?: bigint | undefined;
}

interface Known extends TopicPartition {
  stored: StoredPosition | undefined;
  /** The first record that this task has received. The task returns to it if the database loses the whole position. */
  first?: LogPosition;
  /** Whether the consumer has been reset since `stored`, so that offsets cannot be compared with it. */
  isReset?: boolean;
}

export class Positions {
  readonly #known = new Map<string, Known>();

  get partitions(): TopicPartition[] {
    return [...this.#known.values()];
  }

  assign(partitions: readonly TopicPartition[], stored: readonly StoredPosition[]): void {
    for (const { topic, partition } of partitions)
      this.#known.set(partitionName({ topic, partition }), { topic, partition, stored: undefined });
    for (const position of stored) this.onStored(position);
  }

  revoke(partitions: readonly TopicPartition[]): void {
    for (const partition of partitions) this.#known.delete(partitionName(partition));
  }

  get(partition: TopicPartition): StoredPosition | undefined {
    return this.#known.get(partitionName(partition))?.stored;
  }

  /** Returns what a position keeps from the stored one if only records without rows lie between them. */
  inheritedBy(next: TopicPartition): Pick<StoredPosition, 'sourceLsn' | 'lastRecord'> {
    const { stored, isReset } = this.#known.get(partitionName(next)) ?? {};
    return { sourceLsn: stored?.sourceLsn, lastRecord: isReset ? undefined : stored?.lastRecord };
  }

  onReceived(origin: LogPosition): void {
    const known = this.#known.get(partitionName(origin));
    if (known !== undefined) known.first ??= origin;
  }

  onStored(stored: StoredPosition): void {
    Object.assign(this.#known.get(partitionName(stored)) ?? {}, { stored, isReset: false });
  }

  onReset(partition: TopicPartition): void {
    Object.assign(this.#known.get(partitionName(partition)) ?? {}, { isReset: true, first: undefined });
  }

  /** Whether the record at this position is already in the database. */
  covers(origin: LogPosition): boolean {
    const { stored, isReset } = this.#known.get(partitionName(origin)) ?? {};
    if (stored === undefined || isReset || origin.offset >= stored.offset) return false;
    return origin.topicId === stored.topicId && (origin.leaderEpoch ?? -1) <= (stored.leaderEpoch ?? Infinity);
  }

  /**
   * Compares the known positions with those in the database. It adopts a position that is further ahead, as after a
   * commit whose response was lost. For the other differences, it returns the positions to read again from.
   */
  reconcile(found: readonly StoredPosition[]): LogPosition[] {
    const byKey = new Map(found.map((position) => [partitionName(position), position]));
    return [...this.#known].flatMap(([key, { stored, first, isReset }]) => {
      const actual = byKey.get(key);
      if (actual === undefined) return stored === undefined ? [] : (first ?? stored);
      const isSameLog = stored === undefined || stored.topicId === actual.topicId;
      if (isSameLog && actual.offset === stored?.offset && actual.leaderEpoch === stored.leaderEpoch) return [];
      if (!isSameLog || isReset || actual.offset < (stored?.offset ?? 0)) return actual;
      this.onStored(actual);
      return [];
    });
  }
}
