/** The contract of a connector that writes records of Kafka to another system. */
import type { PartitionOffset, SinkRecord, TopicPartition } from '../data/record.ts';
import type { PluginSettings } from '../settings/setting.ts';
import type { Connector, ConnectorContext } from './plugin.ts';

/** What a sink task receives. */
export interface SinkTaskContext<Table extends PluginSettings> extends ConnectorContext<Table> {
  /** The number of the task within its connector, from 0. */
  readonly taskId: number;
  /**
   * Gives up on a record of the current or an earlier `put`. With `errors.tolerance=all`, the worker logs it or writes it to the dead letter queue, before it
   * commits its offset. Otherwise this throws, and the task must let that error pass.
   */
  reject(record: SinkRecord, error: unknown): void;
  /** Has the worker call `flush` soon, instead of after `offset.flush.interval.ms`. It may be called at any time, also from a timer. */
  requestCommit(): void;
}

/** What a method returns that may have offsets to report. */
type OffsetsOrNothing =
  | void
  | Promise<void>
  | readonly PartitionOffset[]
  | Promise<readonly PartitionOffset[] | undefined>;

/** A running sink task. The worker calls one method at a time. All partitions and offsets are those from before the transforms. */
export interface SinkTask {
  /** Takes up partitions, before their first records. A task that keeps offsets in its own system returns where reading must continue. */
  onAssigned?(partitions: readonly TopicPartition[]): OffsetsOrNothing;
  /** Takes records, in the order of each partition. The worker waits for the promise, so a slow target slows it down. Errors: see `RetriableError`. */
  put(records: readonly SinkRecord[]): void | Promise<void>;
  /**
   * Makes records durable before the worker commits. `offsets` follow the last records that were consumed. Return nothing if all records are durable, and
   * otherwise the offsets up to which they are. `isLast` says that these partitions are about to be revoked. If it throws a `RetriableError`, the worker
   * revokes all partitions, assigns them again, and repeats the records since the last commit. Default: records are durable when `put` has ended.
   */
  flush?(offsets: readonly PartitionOffset[], isLast: boolean): OffsetsOrNothing;
  /** Gives up partitions, and drops their records that are not durable. If the partitions were lost, no `flush` comes before it. */
  onRevoked?(partitions: readonly TopicPartition[]): void | Promise<void>;
  /** Releases everything. It is called once, and also after a failure. */
  close?(): void | Promise<void>;
}

/** The new offset of a partition, as a user requests it. */
export interface SinkOffsetChange extends TopicPartition {
  /** Null deletes the offset. */
  readonly offset: number | null;
}

/** A connector that writes records of Kafka to another system. Create it with `defineSink`. */
export interface SinkConnector<Table extends PluginSettings = PluginSettings> extends Connector<Table> {
  /** Tells this plugin from other kinds. */
  readonly kind: 'sink';
  /** Checks a change of offsets while the connector is stopped, and throws to refuse it. Returns whether the connector knows that the change takes effect. */
  alterOffsets?(context: ConnectorContext<Table>, changes: readonly SinkOffsetChange[]): boolean | Promise<boolean>;
  /** Starts a task. The task counts as running once this has returned. If it throws, it must have released everything. */
  start(context: SinkTaskContext<Table>): SinkTask | Promise<SinkTask>;
}

/**
 * Defines a sink connector. A package offers its plugins in an array that it exports as `plugins`.
 *
 * @example
 * const printer = defineSink({
 *   className: 'com.example.PrintSinkConnector',
 *   settings: { prefix: setting.string('The text before each value.', { default: '' }) },
 *   start: ({ settings }) => ({
 *     put(records) {
 *       for (const { value } of records) console.log(settings.prefix, value);
 *     },
 *   }),
 * });
 * export const plugins = [printer];
 */
export function defineSink<Table extends PluginSettings>(
  sink: Omit<SinkConnector<Table>, 'kind'>,
): SinkConnector<Table> {
  return { kind: 'sink', ...sink };
}
