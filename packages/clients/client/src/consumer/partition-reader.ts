/**
 * Runs the consumer's `Fetcher` for a caller that seeks and takes the records itself. It has no group, and never resets
 * a position.
 */
import { partitionName, type TopicPartition, type Uuid } from '@skarab/base';
import type { CallLimits } from '../cluster/call-limits.ts';
import type { ClientContext } from '../cluster/client-context.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { KeepAlive } from '../cluster/keep-alive.ts';
import { AssignedPartition } from '../core/consumer/assigned-partition.ts';
import { Assignment } from '../core/consumer/assignment.ts';
import { type FetchEvents, Fetcher } from '../core/consumer/fetcher.ts';
import type { LastRecord } from '../core/consumer/last-record.ts';
import { bytes } from '../serde/serdes.ts';
import type { ConsumerSettings } from '../settings/consumer-settings.ts';
import { ConsumeLoop } from './consume-loop.ts';
import { type ConsumerOptions, consumerConfig, EARLIEST, LATEST } from './consumer-config.ts';
import { OffsetLookup } from './offset-lookup.ts';

export interface ReaderEvents extends FetchEvents {
  /** Called after each step, when records may have arrived or an end offset may have changed. */
  onStepped(): void;
}

export class PartitionReader {
  readonly assignment: Assignment = new Assignment();
  readonly context: ClientContext;
  readonly settings: ConsumerSettings;
  /** The fetcher's own settings, which it reads for each request. */
  readonly sizes: { fetchMaxBytes: number; maxPartitionFetchBytes: number };
  readonly #events: ReaderEvents;
  readonly #loop: ConsumeLoop;
  readonly #fetcher: Fetcher;
  readonly #keepAlive: KeepAlive;
  #closing: Promise<void> | undefined;

  /**
   * Only the connection and fetch options apply.
   *
   * @throws ConfigError
   */
  constructor(cluster: Cluster, options: ConsumerOptions<never, never>, events: ReaderEvents) {
    const context = cluster.open(options, false, 'consumer');
    const { settings, fetcher } = consumerConfig(cluster.withDefaults(options), context.settings);
    this.context = context;
    this.settings = settings;
    this.sizes = fetcher;
    this.#events = events;
    this.#keepAlive = new KeepAlive(context.clock);
    this.#loop = new ConsumeLoop(context, settings.defaultApiTimeoutMs, (nowMs) => this.#step(nowMs));
    this.#fetcher = new Fetcher(fetcher, context.cluster.metadata, this.assignment, context.random, events);
  }

  /**
   * Starts reading a partition at an offset. If you pass the ID that the topic had when the offset was obtained, the
   * reader notices when the topic has been recreated. With the leader epoch of the record before the offset, it notices
   * a truncation, and with `lastRecord` a restore from a backup.
   */
  seek(
    { topic, partition }: TopicPartition,
    offset: number,
    topicId?: Uuid,
    leaderEpoch = -1,
    lastRecord?: LastRecord,
  ): AssignedPartition {
    const context = { topic, isKey: false };
    const source = { topic, partition, key: bytes, value: bytes, keyContext: context, valueContext: context };
    const assigned = this.assignment.get(source) ?? new AssignedPartition(source);
    this.assignment.add(assigned);
    assigned.resume({ offset, epoch: leaderEpoch }, topicId, lastRecord);
    this.context.cluster.useTopic(topic);
    if (this.#closing === undefined) this.#keepAlive.start();
    this.#loop.schedule();
    return assigned;
  }

  /** Schedules the fetcher's next step. Call this after taking records, and after pausing or resuming a partition. */
  schedule(): void {
    this.#loop.schedule();
  }

  /**
   * Looks up the earliest or latest offset of each partition. Returns the offsets in the order of `partitions`.
   *
   * @throws ClientError
   * @throws the signal's abort reason.
   */
  async offsetsAt(
    end: 'earliest' | 'latest',
    partitions: readonly TopicPartition[],
    limits?: CallLimits,
    isolationLevel: ConsumerSettings['isolationLevel'] = this.settings.isolationLevel,
  ): Promise<number[]> {
    const lookup = new OffsetLookup(this.context, { isolationLevel, timeoutMs: this.settings.defaultApiTimeoutMs });
    const found = await lookup.find(partitions, end === 'latest' ? LATEST : EARLIEST, limits);
    return partitions.map((partition) => found.get(partitionName(partition))!.offset);
  }

  /** Closes the connections. Never rejects. */
  close(): Promise<void> {
    this.#keepAlive.stop();
    this.#loop.close();
    this.#closing ??= this.context.close();
    return this.#closing;
  }

  #step(nowMs: number): number {
    const { calls, wakeAtMs, needsMetadata } = this.#fetcher.step(nowMs);
    for (const call of calls) void this.#loop.fetch(call);
    if (needsMetadata || this.context.cluster.isMetadataOld) this.#loop.refreshMetadata();
    this.#events.onStepped();
    return wakeAtMs;
  }
}
