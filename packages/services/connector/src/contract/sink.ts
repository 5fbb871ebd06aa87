/** The interfaces of a sink connector, which writes Kafka records to an external system. */
import type { TopicPartition } from '@skarab/base';
import type { LogPosition, PartitionOffset, SinkRecord } from '../data/record.ts';
import type { PluginSettings, Properties } from '../settings/setting.ts';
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
  /**
   * Asks the worker to revoke and reassign all partitions without a flush, so that `onAssigned` can choose their
   * offsets again. By default, the records since the last commit are redelivered. It may be called at any time.
   */
  requestRewind(): void;
  /**
   * Resolves when the dead letter queue has all rejected records. A task that stores offsets in the external system
   * must await it first, or a crash could lose a dead letter.
   */
  flushDeadLetters(): Promise<void>;
  /** Resolves with the ID of the Kafka cluster that the records come from. */
  clusterId(): Promise<string>;
  /**
   * Resolves with the offsets of the consumer group, for those of the partitions that have one. An offset that a task
   * has committed has a leader epoch, and one that a tool has set has none.
   */
  committedOffsets(partitions: readonly TopicPartition[]): Promise<LogPosition[]>;
  /** Resolves with a partition's earliest offset and its topic ID, or with undefined if the topic does not exist. */
  logStart(partition: TopicPartition): Promise<LogPosition | undefined>;
  /** Resolves with the number of a topic's partitions, including those of other tasks. */
  partitionCount(topic: string): Promise<number>;
}

/** A position that is no longer in its log. `offset` is the position before the reset. */
export interface PositionReset extends PartitionOffset {
  /**
   * What has happened. `truncated` means that an unclean election or a restore has removed records that the task had
   * received. `out-of-range` usually means that retention has deleted records that it had not received.
   */
  readonly reason: 'recreated' | 'truncated' | 'out-of-range';
}

/** The return type of a method that may return offsets, synchronously or asynchronously. */
type OffsetsOrNothing = void | Promise<void> | readonly LogPosition[] | Promise<readonly LogPosition[] | undefined>;

/**
 * A running sink task. The worker calls one method at a time. All partitions and offsets are the original ones, from
 * before any transform.
 */
export interface SinkTask {
  /**
   * Called when partitions are assigned, before their first records. A task that stores offsets in the external system
   * returns the offsets to resume from. The worker checks their topic ID, leader epoch and last record.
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
  flush?(offsets: readonly LogPosition[], isLast: boolean): OffsetsOrNothing;
  /**
   * Called when partitions are revoked. The task should drop its buffered records of these partitions that are not
   * durable. If the partitions were lost, `flush` is not called first.
   */
  onRevoked?(partitions: readonly TopicPartition[]): void | Promise<void>;
  /**
   * Called when the position in a partition is no longer in the log, before the records from the new position. Throw if
   * the external system must not get these records.
   */
  onReset?(reset: PositionReset): void | Promise<void>;
  /**
   * Called if a converter or a transform has failed for a record of this partition, and `errors.tolerance=all` has
   * skipped it. The call comes before the `flush` that covers the record.
   */
  onSkipped?(partition: TopicPartition): void;
  /**
   * Returns whether an error concerns only the partition whose records or reset caused it. The worker then pauses that
   * partition, shows the error in the status, and continues with the others. It keeps retrying after a
   * `RetriableError`. After another error, the status is FAILED, and the partition waits for a restart. Without this
   * method, every error concerns the whole task.
   */
  isConfined?(error: unknown): boolean;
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
  /** Default properties of the tasks' consumers. The worker's `consumer.*` and the connector's overrides win. */
  readonly consumerDefaults?: Properties;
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
