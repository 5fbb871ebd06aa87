/** The interfaces of a sink connector, which writes Kafka records to an external system. */
import type { PartitionOffset, SinkRecord, TopicPartition } from '../data/record.ts';
import type { PluginSettings } from '../settings/setting.ts';
import type { Connector, ConnectorContext } from './plugin.ts';

/** The context that a sink task receives. */
export interface SinkTaskContext<Table extends PluginSettings> extends ConnectorContext<Table> {
  /** The number of the task within its connector, from 0. */
  readonly taskId: number;
  /**
   * Reports a record of the current or an earlier `put` as bad, like Java's `ErrantRecordReporter`. With
   * `errors.tolerance=all`, the worker logs it or writes it to the dead letter queue (DLQ) before committing its
   * offset. Otherwise this throws, and the task must let the error propagate.
   */
  reject(record: SinkRecord, error: unknown): void;
  /**
   * Asks the worker to call `flush` soon, instead of after `offset.flush.interval.ms`. It may be called at any time,
   * also from a timer.
   */
  requestCommit(): void;
}

/** The return type of a method that may return offsets, synchronously or asynchronously. */
type OffsetsOrNothing =
  | void
  | Promise<void>
  | readonly PartitionOffset[]
  | Promise<readonly PartitionOffset[] | undefined>;

/**
 * A running sink task. The worker calls one method at a time. All partitions and offsets are the original ones, from
 * before any transform.
 */
export interface SinkTask {
  /**
   * Called when partitions are assigned, before their first records. A task that stores offsets in the external system
   * returns the offsets to resume from.
   */
  onAssigned?(partitions: readonly TopicPartition[]): OffsetsOrNothing;
  /**
   * Receives records, in order within each partition. The worker awaits the result, which provides backpressure.
   *
   * @throws RetriableError to have the worker call `put` again with the same records.
   */
  put(records: readonly SinkRecord[]): void | Promise<void>;
  /**
   * Makes records durable before the worker commits. Without this method, records count as durable when `put` has
   * finished.
   *
   * `offsets` are the positions after the last consumed records. `isLast` means that these partitions are about to be
   * revoked. Return nothing if all records are durable. Otherwise, return the offsets up to which they are durable.
   *
   * If the method throws a `RetriableError`, the worker revokes and reassigns all partitions. It then redelivers the
   * records since the last commit.
   */
  flush?(offsets: readonly PartitionOffset[], isLast: boolean): OffsetsOrNothing;
  /**
   * Called when partitions are revoked. The task should drop its buffered records of these partitions that are not
   * durable. If the partitions were lost, `flush` is not called first.
   */
  onRevoked?(partitions: readonly TopicPartition[]): void | Promise<void>;
  /** Releases the task's resources. It is called once, also after a failure. */
  close?(): void | Promise<void>;
}

/** The new offset of a partition, as a user requests it. */
export interface SinkOffsetChange extends TopicPartition {
  /** The new offset, or null to delete it. */
  readonly offset: number | null;
}

/** A connector that writes Kafka records to an external system. Create it with `defineSink`. */
export interface SinkConnector<Table extends PluginSettings = PluginSettings> extends Connector<Table> {
  /** Identifies the kind of plugin. */
  readonly kind: 'sink';
  /**
   * Called before a user alters or resets the offsets of the stopped connector. Throw to reject the change. Return true
   * if the connector guarantees that the change takes effect.
   */
  alterOffsets?(context: ConnectorContext<Table>, changes: readonly SinkOffsetChange[]): boolean | Promise<boolean>;
  /** Starts a task, which counts as RUNNING once this returns. If it throws, it must first release its resources. */
  start(context: SinkTaskContext<Table>): SinkTask | Promise<SinkTask>;
}

/**
 * Defines a sink connector. A package offers its plugins in an array that it exports as `plugins`.
 *
 * @example
 * const printer = defineSink({
 *   className: 'com.example.PrintSinkConnector',
 *   settings: { prefix: setting.string('The string before each value.', { default: '' }) },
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
