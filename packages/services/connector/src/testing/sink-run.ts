/** Runs a sink task without a worker and without Kafka. */
import { partitionName, type TopicPartition } from '@skarab/base';
import type { SinkConnector, SinkTask } from '../contract/sink.ts';
import type { ConnectRecord, LogPosition, PartitionOffset, SinkRecord } from '../data/record.ts';
import type { PluginSettings, Properties } from '../settings/setting.ts';
import { connectorContext, type KitOptions, type MetricReaders, type ReportedStalls } from './contexts.ts';

/** A record for a sink under test. Its partition defaults to 0. */
export interface TestRecord extends ConnectRecord, Pick<LogPosition, 'topicId' | 'leaderEpoch'> {
  /** The record's offset. Default: the offset after the previous record of its partition, or 0. */
  readonly offset?: number;
}

/**
 * A sink task under test.
 *
 * @example
 * await using run = await SinkRun.start(printer, { prefix: '>' });
 * await run.put([{ topic: 'orders', value: 'tea' }]);
 * assert.deepEqual(await run.flush(), [{ topic: 'orders', partition: 0, offset: 1 }]);
 */
export class SinkRun implements AsyncDisposable {
  /** The records that the task has rejected. Without `errors.tolerance=all`, a rejection throws instead. */
  readonly rejected: { readonly record: SinkRecord; readonly error: unknown }[] = [];
  /** The functions that read the task's metrics, by name. */
  readonly metrics: MetricReaders = new Map();
  /** The current stalls that the task has reported, by cause. */
  readonly stalls: ReportedStalls = new Map();
  /** Whether the task has requested a commit since the last `flush`. */
  wantsCommit = false;
  /** Whether the task has requested a rewind since the last `revoke`. */
  wantsRewind = false;
  readonly #stop = new AbortController();
  readonly #positions = new Map<string, PartitionOffset>();
  #task!: SinkTask;
  #closing: Promise<void> | undefined;

  private constructor() {}

  /**
   * Starts a task from a task configuration.
   *
   * @throws ConfigError
   * @throws the errors of the connector's `start`.
   */
  static async start<Table extends PluginSettings>(
    connector: SinkConnector<Table>,
    properties: Properties,
    options: KitOptions & {
      /** The number of partitions of each topic. Default: 1. */ readonly partitionCount?: number;
      /** The earliest offset of each partition. Default: 0. */ readonly logStartOffset?: number;
      /** The offsets of the consumer group. Default: none. */ readonly committed?: readonly LogPosition[];
    } = {},
  ): Promise<SinkRun> {
    const run = new SinkRun();
    run.#task = await connector.start({
      ...connectorContext(connector, properties, options, run.#stop.signal, run.metrics, run.stalls),
      taskId: 0,
      flushDeadLetters: async () => {},
      clusterId: async () => 'test',
      committedOffsets: async (partitions) =>
        options.committed?.filter((one) => partitions.map(partitionName).includes(partitionName(one))) ?? [],
      logStart: async ({ topic, partition }) => ({ topic, partition, offset: options.logStartOffset ?? 0 }),
      partitionCount: async () => options.partitionCount ?? 1,
      reject: (record, error) => {
        if (properties['errors.tolerance'] !== 'all') throw error;
        run.rejected.push({ record, error });
      },
      requestRewind: () => {
        run.wantsRewind = true;
      },
      requestCommit: () => {
        run.wantsCommit = true;
      },
    });
    return run;
  }

  /**
   * Assigns partitions, and returns the offsets from which the task wants to resume. `put` assigns partitions
   * automatically.
   */
  async assign(partitions: readonly TopicPartition[]): Promise<readonly PartitionOffset[]> {
    const wanted = (await this.#task.onAssigned?.(partitions)) ?? [];
    for (const { topic, partition } of partitions)
      this.#positions.set(partitionName({ topic, partition }), { topic, partition, offset: 0 });
    for (const position of wanted) this.#positions.set(partitionName(position), position);
    return wanted;
  }

  /**
   * Passes records to the task.
   *
   * @throws the errors of the task. After an error, the next call reuses the same offsets, like a retry.
   */
  async put(records: readonly TestRecord[]): Promise<void> {
    const after = new Map<string, PartitionOffset>();
    const batch: SinkRecord[] = [];
    for (const { offset: given, partition = 0, topicId, leaderEpoch, ...record } of records) {
      const { topic } = record;
      const key = partitionName({ topic, partition });
      if (!this.#positions.has(key)) await this.assign([{ topic, partition }]);
      const offset = given ?? (after.get(key) ?? this.#positions.get(key)!).offset;
      const log = { ...(topicId !== undefined && { topicId }), ...(leaderEpoch !== undefined && { leaderEpoch }) };
      after.set(key, { topic, partition, offset: offset + 1, ...log });
      batch.push({ ...record, partition, origin: { topic, partition, offset, ...log }, timestampType: 'CreateTime' });
    }
    await this.#task.put(batch);
    for (const [key, position] of after) this.#positions.set(key, position);
  }

  /** Calls the task's `flush`, and returns the offsets that a worker would commit. */
  async flush(isLast = false): Promise<readonly PartitionOffset[]> {
    this.wantsCommit = false;
    const offsets = [...this.#positions.values()];
    return (await this.#task.flush?.(offsets, isLast)) ?? offsets;
  }

  /** Revokes all partitions, without a flush. */
  async revoke(): Promise<void> {
    const partitions = [...this.#positions.values()].map(({ topic, partition }) => ({ topic, partition }));
    this.#positions.clear();
    this.wantsRewind = false;
    await this.#task.onRevoked?.(partitions);
  }

  /** Stops the task, without a flush. */
  close(): Promise<void> {
    this.#stop.abort();
    this.#closing ??= Promise.resolve(this.#task.close?.());
    return this.#closing;
  }

  /** Calls `close`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
