/** Fetches whole batches from assigned partitions. It runs the consumer's `Fetcher`, but has no group, and never moves a position by itself. */
import type { Uuid } from '@skarab/base';
import type { RecordBatch } from '@skarab/records';
import type { ClientError } from '../client-error.ts';
import type { CallLimits } from '../cluster/call-limits.ts';
import type { ClientContext } from '../cluster/client-context.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { KeepAlive } from '../cluster/keep-alive.ts';
import { ConsumeLoop } from '../consumer/consume-loop.ts';
import { type ConsumerOptions, consumerConfig, EARLIEST, LATEST } from '../consumer/consumer-config.ts';
import { OffsetLookup } from '../consumer/offset-lookup.ts';
import { AssignedPartition } from '../core/consumer/assigned-partition.ts';
import { Assignment, nameOf, type TopicPartition } from '../core/consumer/assignment.ts';
import { Fetcher } from '../core/consumer/fetcher.ts';
import { bytes } from '../serde/serdes.ts';

/** The batches of one partition in one response. */
export interface FetchedBatches extends TopicPartition {
  readonly kind: 'batches';
  /** The zero ID if the broker is too old to report one. */
  readonly topicId: Uuid;
  /** The position before these batches. The first batch may have earlier records, which the caller must skip. */
  readonly offset: number;
  /** The position after these batches, and after the markers and aborted batches that follow them. */
  readonly nextOffset: number;
  /** The high watermark, or the last stable offset with read_committed. */
  readonly endOffset: number;
  /**
   * Views of the response. Control batches, empty batches and, with read_committed, aborted batches are left out. Iterate once: each step verifies a checksum.
   * Errors: CorruptDataError.
   */
  readonly batches: Iterable<RecordBatch>;
}

/** The position is no longer in the log. The partition is not fetched until the caller seeks. */
export interface Discontinuity extends TopicPartition {
  /** `truncated` means that the log has lost the records from `truncatedTo` on, in an unclean election. */
  readonly kind: 'outOfRange' | 'recreated' | 'truncated';
  /** The position that was lost. */
  readonly offset: number;
  readonly truncatedTo?: number;
}

/**
 * Reads batches without decompressing them. It fetches the next response of each partition while the caller works on the last one.
 *
 * @example
 * await using reader = new BatchReader(kafka, { isolationLevel: 'read_committed' });
 * reader.seek({ topic: 'orders', partition: 0 }, 0);
 * while (await reader.ready()) for (const fetched of reader.take()) handle(fetched);
 */
export class BatchReader implements AsyncDisposable {
  readonly #context: ClientContext;
  readonly #assignment = new Assignment();
  readonly #loop: ConsumeLoop;
  readonly #fetcher: Fetcher;
  readonly #given: Readonly<Record<string, unknown>>;
  /** The fetcher's own settings, which it reads for each request. */
  readonly #sizes: { fetchMaxBytes: number; maxPartitionFetchBytes: number };
  readonly #lookup: OffsetLookup;
  readonly #keepAlive: KeepAlive;
  readonly #discontinuities: Discontinuity[] = [];
  #error: ClientError | undefined;
  #changed = Promise.withResolvers<void>();
  #closing: Promise<void> | undefined;

  /** Of the options, those for connections and fetching apply. Errors: ConfigError. */
  constructor(cluster: Cluster, options: ConsumerOptions<never, never> = {}) {
    const context = cluster.open(options, false, 'consumer');
    this.#given = cluster.withDefaults(options);
    const { settings, fetcher } = consumerConfig(this.#given, context.settings);
    this.#sizes = fetcher;
    const { isolationLevel, defaultApiTimeoutMs: timeoutMs } = settings;
    this.#context = context;
    this.#keepAlive = new KeepAlive(context.clock);
    this.#loop = new ConsumeLoop(context, timeoutMs, (nowMs) => this.#step(nowMs));
    this.#lookup = new OffsetLookup(context, { isolationLevel, timeoutMs });
    this.#fetcher = new Fetcher(fetcher, context.cluster.metadata, this.#assignment, context.random, {
      onError: (partition, error) => {
        partition.hasFailed = true;
        this.#error ??= error;
      },
      onOutOfRange: (partition) => this.#halt(partition, { kind: 'outOfRange' }),
      onRecreated: (partition) => this.#halt(partition, { kind: 'recreated' }),
      onTruncated: (partition, to) => this.#halt(partition, { kind: 'truncated', truncatedTo: to.offset }),
    });
  }

  /** Reads a partition from an offset on. With the ID of the topic that the offset belongs to, the reader notices if the topic was recreated since. */
  seek({ topic, partition }: TopicPartition, offset: number, topicId?: Uuid): void {
    const context = { topic, isKey: false };
    const source = { topic, partition, key: bytes, value: bytes, keyContext: context, valueContext: context };
    const assigned = this.#assignment.get(source) ?? new AssignedPartition(source);
    this.#assignment.add(assigned);
    assigned.seek({ offset, epoch: -1 });
    assigned.topicId = topicId;
    this.#context.cluster.useTopic(topic);
    this.#keepAlive.start();
    this.#loop.schedule();
  }

  /** Sets `fetchMaxBytes` and `maxPartitionFetchBytes` for later requests, except where the options have them. */
  setDefaultFetchBytes(size: number): void {
    const { fetchMaxBytes, maxPartitionFetchBytes } = this.#given as ConsumerOptions;
    this.#sizes.maxPartitionFetchBytes = maxPartitionFetchBytes ?? size;
    this.#sizes.fetchMaxBytes = fetchMaxBytes ?? Math.max(size, this.#sizes.maxPartitionFetchBytes);
  }

  /** Looks up one end of each partition, and returns the offsets in the same order. Errors: ClientError; the reason of the signal. */
  async offsetsAt(
    end: 'earliest' | 'latest',
    partitions: readonly TopicPartition[],
    limits?: CallLimits,
  ): Promise<number[]> {
    const found = await this.#lookup.find(partitions, end === 'latest' ? LATEST : EARLIEST, limits);
    return partitions.map((partition) => found.get(nameOf(partition))!.offset);
  }

  /** Resolves with true when `take` has a result, and with false once the reader is closed. Errors: ClientError if a partition cannot be read. */
  async ready(): Promise<boolean> {
    while (this.#closing === undefined) {
      if (this.#error !== undefined) throw this.#error;
      if (this.#discontinuities.length > 0) return true;
      for (const { hasRecords } of this.#assignment) if (hasRecords) return true;
      await this.#changed.promise;
    }
    return false;
  }

  /** Removes and returns all that has arrived. The results of one partition are in order. */
  take(): (FetchedBatches | Discontinuity)[] {
    const results: (FetchedBatches | Discontinuity)[] = this.#discontinuities.splice(0);
    for (const assigned of this.#assignment)
      while (assigned.hasRecords) {
        const { topic, partition, topicId, endOffset, position } = assigned;
        const response = assigned.takeResponse()!;
        const offsets = { offset: position!.offset, nextOffset: response.end.offset, endOffset };
        results.push({ kind: 'batches', topic, partition, topicId: topicId!, ...offsets, batches: response.batches() });
      }
    this.#loop.schedule();
    return results;
  }

  /** Closes the connections, and ends a wait in `ready`. */
  close(): Promise<void> {
    this.#keepAlive.stop();
    this.#loop.close();
    this.#closing ??= this.#context.close();
    this.#changed.resolve();
    return this.#closing;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #halt(assigned: AssignedPartition, cause: Pick<Discontinuity, 'kind' | 'truncatedTo'>): void {
    const { topic, partition, fetchPosition } = assigned;
    this.#discontinuities.push({ ...cause, topic, partition, offset: fetchPosition.offset });
    assigned.restart(EARLIEST);
  }

  #step(nowMs: number): number {
    const { calls, wakeAtMs, needsMetadata } = this.#fetcher.step(nowMs);
    for (const call of calls) void this.#loop.fetch(call);
    if (needsMetadata || this.#context.cluster.isMetadataOld) this.#loop.refreshMetadata();
    this.#changed.resolve();
    this.#changed = Promise.withResolvers();
    return wakeAtMs;
  }
}
