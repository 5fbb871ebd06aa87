/** The interfaces of a source connector, which reads an external system into Kafka. */
import type { PartitionOffset, SourceKey, SourcePosition, SourceRecord } from '../data/record.ts';
import type { PluginSettings, SettingsOf } from '../settings/setting.ts';
import type { Connector, ConnectorContext } from './plugin.ts';

/**
 * Ends the Kafka transaction after the preceding items. The worker ignores it unless `transaction.boundary=connector`.
 */
export interface TransactionEnd {
  /** Whether to commit or abort. An abort discards the records and offsets since the previous boundary. */
  readonly transaction: 'commit' | 'abort';
}

/**
 * A whole record batch in Kafka's v2 format, which the worker produces without decoding it. A task may yield batches
 * only if `acceptsBatches` is true in its context. The worker treats a batch as one record: `onWritten` is called once,
 * with the offset of the batch's first record.
 */
export interface SourceBatch extends SourceRecord {
  /** The partition that the batch goes to. */
  readonly partition: number;
  /** The batch's bytes, with consecutive offsets and CreateTime timestamps. The worker modifies its header. */
  readonly value: Uint8Array;
  /** The number of records in the batch. This property distinguishes a batch from a record. */
  readonly recordCount: number;
}

/**
 * What a source task yields. A task may yield a position without a record. The stored offset then advances to that
 * position once all earlier records are in Kafka.
 */
export type SourceItem = SourceRecord | SourceBatch | SourcePosition | TransactionEnd;

/** The identity and size of a topic. */
export interface TopicState {
  /** The ID of the Kafka cluster. */
  readonly clusterId: string;
  /** The name of the topic, after any transforms. */
  readonly name: string;
  /** The ID of the topic, which changes if it is deleted and created again. */
  readonly topicId: string;
  /** The number of its partitions. */
  readonly partitionCount: number;
}

/** The context that a source task receives. */
export interface SourceTaskContext<Table extends PluginSettings> extends ConnectorContext<Table> {
  /** The number of the task within its connector, from 0. */
  readonly taskId: number;
  /** Whether the worker writes records and offsets in transactions (KIP-618). */
  readonly isExactlyOnce: boolean;
  /**
   * Whether the task may yield a `SourceBatch`. That requires ByteArrayConverter for keys, values and headers, no
   * transforms, and `errors.tolerance=none`.
   */
  readonly acceptsBatches: boolean;
  /** Returns the stored offset of each source partition, or undefined for a partition without a stored offset. */
  storedOffsets(partitions: readonly SourceKey[]): Promise<(SourceKey | undefined)[]>;
  /**
   * Describes the topics of the task's records, with undefined for one that does not exist. Once a transform has routed
   * a topic's record elsewhere, the result describes that destination. It rejects if Kafka does not respond in ten
   * seconds.
   */
  describeTopics(topics: readonly string[]): Promise<(TopicState | undefined)[]>;
  /** Asks the worker to store the offsets soon, instead of after `offset.flush.interval.ms`. */
  requestCommit(): void;
  /** Ends the task as a retriable error does: the worker stores its offsets, and starts it again after a backoff. */
  restart(reason: string): void;
}

/** A Kafka transaction whose records have all been acknowledged, and which is about to commit. */
export interface SourceTransaction {
  /** Each record with its topic, partition and offset, or with undefined if it was dropped. */
  readonly written: readonly (readonly [SourceRecord, PartitionOffset | undefined])[];
  /** Adds a record to the transaction. It passes no transform and no converter. */
  write(record: {
    readonly topic: string;
    readonly partition: number;
    readonly key: Uint8Array;
    readonly value: Uint8Array;
  }): void;
}

/** A running source task. */
export interface SourceTask {
  /**
   * Yields what the task reads, in order, until the signal aborts. The worker asks for the next batch only when the
   * producer has room, and never while the connector is paused. Keep a batch small enough to compute in a few
   * milliseconds. If the iteration ends, the task stays RUNNING.
   */
  batches(): AsyncIterable<readonly SourceItem[]>;
  /**
   * Called when Kafka has acknowledged a record. `metadata` has the record's topic, partition and offset. It is
   * undefined if a transform or `errors.tolerance` dropped the record.
   */
  onWritten?(record: SourceRecord, metadata: PartitionOffset | undefined): void;
  /**
   * Called when Kafka rejects a record for its own sake, such as for its size, and `errors.tolerance` does not skip it.
   * The worker stores the returned position, and restarts the task. Without this method, the task fails.
   */
  onRejected?(record: SourceRecord, error: Error): SourcePosition;
  /**
   * Called before source offsets are stored, so that the task can store state that belongs to them. With exactly-once,
   * it gets the transaction; that costs a round trip to Kafka, and needs `onWritten`.
   */
  beforeCommit?(transaction: SourceTransaction | undefined): void | Promise<void>;
  /**
   * Called after source offsets are stored, with the latest offset of each source partition that advanced. Only now may
   * the task acknowledge them to the external system.
   */
  onCommitted?(positions: readonly SourcePosition[]): void | Promise<void>;
  /**
   * Returns how long ago the oldest change that the task has not yielded yet was made, in milliseconds. It returns 0 if
   * the task has caught up, and undefined if it does not know. The worker calls it for each scrape of its metrics.
   */
  lagMs?(): number | undefined;
  /** Releases the task's resources. It is called once, after the last `onCommitted`, and also after a failure. */
  close?(): void | Promise<void>;
}

/** The new offset of a source partition, as a user requests it. */
export interface SourceOffsetChange {
  /** The source partition whose offset changes. */
  readonly sourcePartition: SourceKey;
  /** The new offset, or null to delete it. */
  readonly sourceOffset: SourceKey | null;
}

/** A connector that reads an external system into Kafka. Create it with `defineSource`. */
export interface SourceConnector<Table extends PluginSettings = PluginSettings> extends Connector<Table> {
  /** Identifies the kind of plugin. */
  readonly kind: 'source';
  /** The header converter for connectors that name none. Default: the worker's. */
  readonly headerConverter?: string;
  /**
   * Whether the connector supports exactly-once: a task that resumes from a stored offset yields exactly the records
   * after it. Without this method, support is unknown.
   */
  isExactlyOnce?(settings: SettingsOf<Table>): boolean;
  /** Returns whether its tasks yield `TransactionEnd`s. Default: false. */
  definesTransactions?(settings: SettingsOf<Table>): boolean;
  /**
   * Called before a user alters or resets the offsets of the stopped connector. Throw to reject the change. Return true
   * if the connector guarantees that the change takes effect.
   */
  alterOffsets?(context: ConnectorContext<Table>, changes: readonly SourceOffsetChange[]): boolean | Promise<boolean>;
  /** Starts a task, which counts as RUNNING once this returns. If it throws, it must first release its resources. */
  start(context: SourceTaskContext<Table>): SourceTask | Promise<SourceTask>;
}

/**
 * Defines a source connector. A package offers its plugins in an array that it exports as `plugins`.
 *
 * @example
 * const counter = defineSource({
 *   className: 'com.example.CounterSourceConnector',
 *   settings: { topic: setting.string('The topic to write to.') },
 *   start: ({ settings, storedOffsets, signal }) => ({
 *     async *batches() {
 *       const [stored] = await storedOffsets([{ name: 'counter' }]);
 *       for (let count = Number(stored?.['count'] ?? 0) + 1; !signal.aborted; count++)
 *         yield [{ topic: settings.topic, value: count, sourcePartition: { name: 'counter' }, sourceOffset: { count } }];
 *     },
 *   }),
 * });
 * export const plugins = [counter];
 */
export function defineSource<Table extends PluginSettings>(
  source: Omit<SourceConnector<Table>, 'kind'>,
): SourceConnector<Table> {
  return { kind: 'source', ...source };
}
