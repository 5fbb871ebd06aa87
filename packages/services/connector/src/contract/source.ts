/** The contract of a connector that reads another system into Kafka. */
import type { PartitionOffset, SourceKey, SourcePosition, SourceRecord } from '../data/record.ts';
import type { PluginSettings, SettingsOf } from '../settings/setting.ts';
import type { Connector, ConnectorContext } from './plugin.ts';

/** Ends a transaction of Kafka after the items before it. The worker ignores it unless `transaction.boundary=connector` applies. */
export interface TransactionEnd {
  /** An abort discards the records and positions since the last end. */
  readonly transaction: 'commit' | 'abort';
}

/**
 * A whole record batch in Kafka's format v2, which the worker writes without decoding it. A task may yield one only if its context `acceptsBatches`. The worker
 * treats it as one record: `onWritten` is called once, with the place of its first record.
 */
export interface SourceBatch extends SourceRecord {
  /** The partition that the batch goes to. */
  readonly partition: number;
  /** The batch, with consecutive offsets and the producer's timestamps. The worker changes its header. */
  readonly value: Uint8Array;
  /** The number of its records. It tells a batch from a record. */
  readonly recordCount: number;
}

/** What a source task yields. A position without a record moves the stored offset on, once all earlier records are in Kafka. */
export type SourceItem = SourceRecord | SourceBatch | SourcePosition | TransactionEnd;

/** What a source task receives. */
export interface SourceTaskContext<Table extends PluginSettings> extends ConnectorContext<Table> {
  /** The number of the task within its connector, from 0. */
  readonly taskId: number;
  /** Whether the worker writes records and offsets in transactions (KIP-618). */
  readonly isExactlyOnce: boolean;
  /** Whether the task may yield a `SourceBatch`. That requires ByteArrayConverter for keys, values and headers, no transforms, and `errors.tolerance=none`. */
  readonly acceptsBatches: boolean;
  /** Returns the stored offset of each source partition, or undefined for one that has none. */
  storedOffsets(partitions: readonly SourceKey[]): Promise<(SourceKey | undefined)[]>;
  /** Has the worker store the offsets soon, instead of after `offset.flush.interval.ms`. */
  requestCommit(): void;
}

/** A running source task. */
export interface SourceTask {
  /**
   * Yields what the task reads, in order, until the signal is aborted. The worker asks for the next batch only when it has room, and not at all while the
   * connector is paused. Keep a batch small enough to be computed in a few milliseconds. A task whose batches have ended stays running.
   */
  batches(): AsyncIterable<readonly SourceItem[]>;
  /** Called when Kafka has stored a record, with its place. The place is undefined if a transform or `errors.tolerance` has dropped the record. */
  onWritten?(record: SourceRecord, place: PartitionOffset | undefined): void;
  /** Called when offsets have been stored, with the latest of each partition that has moved. Only now may the task confirm them to its source. */
  onCommitted?(positions: readonly SourcePosition[]): void | Promise<void>;
  /** Releases everything. It is called once, after the last `onCommitted`, and also after a failure. */
  close?(): void | Promise<void>;
}

/** The new offset of a source partition, as a user requests it. */
export interface SourceOffsetChange {
  /** The part of the source system. */
  readonly sourcePartition: SourceKey;
  /** Null deletes the offset. */
  readonly sourceOffset: SourceKey | null;
}

/** A connector that reads another system into Kafka. Create it with `defineSource`. */
export interface SourceConnector<Table extends PluginSettings = PluginSettings> extends Connector<Table> {
  /** Tells this plugin from other kinds. */
  readonly kind: 'source';
  /** Returns whether a task that resumes from a stored offset yields exactly the records after it. If it is missing, that is unknown. */
  isExactlyOnce?(settings: SettingsOf<Table>): boolean;
  /** Returns whether its tasks yield `TransactionEnd`s. Default: false. */
  definesTransactions?(settings: SettingsOf<Table>): boolean;
  /** Checks a change of offsets while the connector is stopped, and throws to refuse it. Returns whether the connector knows that the change takes effect. */
  alterOffsets?(context: ConnectorContext<Table>, changes: readonly SourceOffsetChange[]): boolean | Promise<boolean>;
  /** Starts a task. The task counts as running once this has returned. If it throws, it must have released everything. */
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
