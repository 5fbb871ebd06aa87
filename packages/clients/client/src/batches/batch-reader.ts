/** Fetches whole batches from assigned partitions. It has no group, and never moves a position by itself. */
import type { TopicPartition, Uuid } from '@skarab/base';
import type { RecordBatch } from '@skarab/records';
import type { ClientError } from '../client-error.ts';
import type { CallLimits } from '../cluster/call-limits.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { type ConsumerOptions, EARLIEST } from '../consumer/consumer-config.ts';
import { PartitionReader } from '../consumer/partition-reader.ts';
import type { AssignedPartition } from '../core/consumer/assigned-partition.ts';
import type { LastRecord } from '../core/consumer/last-record.ts';

/** The batches of one partition in one response. */
export interface FetchedBatches extends TopicPartition {
  readonly kind: 'batches';
  /** The zero ID if the broker is too old to report one. */
  readonly topicId: Uuid;
  /**
   * The reader's position before it read these batches. The first batch may begin with records below this offset, which
   * the caller must skip.
   */
  readonly offset: number;
  /**
   * The offset at which to continue reading. It lies after these batches, and after any transaction markers and aborted
   * batches that follow them.
   */
  readonly nextOffset: number;
  /** The leader epoch of the record or marker before `nextOffset`, or -1. */
  readonly nextEpoch: number;
  /** The high watermark, or the last stable offset with read_committed. */
  readonly endOffset: number;
  /**
   * The batches, as views into the response's bytes. Control batches and empty batches are left out. With
   * read_committed, aborted batches are left out too.
   *
   * Iterate only once, because every iteration verifies the checksums again.
   *
   * @throws CorruptDataError
   */
  readonly batches: Iterable<RecordBatch>;
}

/**
 * Reports that the reader's position is no longer in the partition's log. The partition is not fetched until the caller
 * seeks.
 */
export interface Discontinuity extends TopicPartition {
  /**
   * `truncated` means that an unclean leader election has removed the records from offset `truncatedTo` onward.
   * `replaced` means that the log has a newer record at the offset of the last one, as after a restore from a backup.
   */
  readonly kind: 'outOfRange' | 'recreated' | 'truncated' | 'replaced';
  /** The reader's position, which is no longer in the log. */
  readonly offset: number;
  readonly truncatedTo?: number;
}

/**
 * Reads batches without decompressing them. It prefetches the next batches of each partition while the caller processes
 * the previous ones.
 *
 * @example
 * await using reader = new BatchReader(kafka, { isolationLevel: 'read_committed' });
 * reader.seek({ topic: 'orders', partition: 0 }, 0);
 * while (await reader.ready()) for (const fetched of reader.take()) handle(fetched);
 */
export class BatchReader implements AsyncDisposable {
  readonly #reader: PartitionReader;
  readonly #given: ConsumerOptions<never, never>;
  readonly #discontinuities: Discontinuity[] = [];
  #error: ClientError | undefined;
  #changed = Promise.withResolvers<void>();
  #isWoken = false;
  #closing: Promise<void> | undefined;

  /**
   * Only the connection and fetch options apply. With `onFailed`, a partition that cannot be read does not stop the
   * others. It is fetched again after a `seek`.
   *
   * @throws ConfigError
   */
  constructor(
    cluster: Cluster,
    options: ConsumerOptions<never, never> = {},
    onFailed?: (partition: TopicPartition, error: ClientError) => void,
  ) {
    this.#given = cluster.withDefaults(options);
    this.#reader = new PartitionReader(cluster, options, {
      onError: (partition, error) => {
        partition.hasFailed = true;
        if (onFailed === undefined) this.#error ??= error;
        else onFailed(partition, error);
      },
      onOutOfRange: (partition) => this.#halt(partition, { kind: 'outOfRange' }),
      onRecreated: (partition) => this.#halt(partition, { kind: 'recreated' }),
      onTruncated: (partition, to) => this.#halt(partition, { kind: 'truncated', truncatedTo: to.offset }),
      onReplaced: (partition) => this.#halt(partition, { kind: 'replaced' }),
      onStepped: () => this.#signalChange(),
    });
  }

  /**
   * Starts reading a partition at an offset. If you pass the ID that the topic had when the offset was obtained, the
   * reader notices when the topic has been recreated. With the leader epoch of the record before the offset, it notices
   * a truncation (KIP-320), and with `lastRecord` a restore from a backup.
   */
  seek(partition: TopicPartition, offset: number, topicId?: Uuid, leaderEpoch?: number, lastRecord?: LastRecord): void {
    this.#reader.seek(partition, offset, topicId, leaderEpoch, lastRecord).hasFailed = false;
  }

  /** Discards the buffered batches of a partition, and stops fetching it until the next `seek`. */
  stop(partition: TopicPartition): void {
    this.#reader.assignment.get(partition)?.restart(EARLIEST);
  }

  /** Makes the pending or next call of `ready` resolve with true, even if there is no result. */
  wake(): void {
    this.#isWoken = true;
    this.#signalChange();
  }

  /**
   * Sets the default of `fetchMaxBytes` and `maxPartitionFetchBytes` for later requests. Values in the reader's options
   * take precedence.
   */
  setDefaultFetchBytes(size: number): void {
    const { fetchMaxBytes, maxPartitionFetchBytes } = this.#given;
    const { sizes } = this.#reader;
    sizes.maxPartitionFetchBytes = maxPartitionFetchBytes ?? size;
    sizes.fetchMaxBytes = fetchMaxBytes ?? Math.max(size, sizes.maxPartitionFetchBytes);
  }

  /**
   * Looks up the earliest or latest offset of each partition. Returns the offsets in the order of `partitions`.
   *
   * @throws ClientError
   * @throws the signal's abort reason.
   */
  offsetsAt(end: 'earliest' | 'latest', partitions: readonly TopicPartition[], limits?: CallLimits): Promise<number[]> {
    return this.#reader.offsetsAt(end, partitions, limits);
  }

  /**
   * Resolves with true when `take` has a result, and with false once the reader is closed.
   *
   * @throws ClientError if a partition cannot be read.
   */
  async ready(): Promise<boolean> {
    while (this.#closing === undefined) {
      if (this.#error !== undefined) throw this.#error;
      const isDue = this.#isWoken || this.#discontinuities.length > 0;
      this.#isWoken = false;
      if (isDue) return true;
      for (const { hasRecords } of this.#reader.assignment.active) if (hasRecords) return true;
      await this.#changed.promise;
    }
    return false;
  }

  /** Removes and returns all buffered results. The results of each partition are in order. */
  take(): (FetchedBatches | Discontinuity)[] {
    const results: (FetchedBatches | Discontinuity)[] = this.#discontinuities.splice(0);
    for (const assigned of this.#reader.assignment.active)
      while (assigned.hasRecords) {
        const { topic, partition, topicId, endOffset, position } = assigned;
        const response = assigned.takeResponse()!;
        const offsets = {
          offset: position!.offset,
          nextOffset: response.end.offset,
          nextEpoch: response.end.epoch,
          endOffset,
        };
        results.push({ kind: 'batches', topic, partition, topicId: topicId!, ...offsets, batches: response.batches() });
      }
    this.#reader.schedule();
    return results;
  }

  /** Closes the connections. A pending `ready` call resolves with false. */
  close(): Promise<void> {
    this.#closing ??= this.#reader.close();
    this.#changed.resolve();
    return this.#closing;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #signalChange(): void {
    this.#changed.resolve();
    this.#changed = Promise.withResolvers();
  }

  #halt(assigned: AssignedPartition, cause: Pick<Discontinuity, 'kind' | 'truncatedTo'>): void {
    const { topic, partition, fetchPosition } = assigned;
    this.#discontinuities.push({ ...cause, topic, partition, offset: fetchPosition.offset });
    assigned.restart(EARLIEST);
  }
}
