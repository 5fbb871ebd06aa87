/**
 * Appends records to the topic `_schemas`, and applies all records in the topic to the state, including the records of other nodes.
 *
 * A change is visible in the state once `append` has resolved.
 */

import { type Clock, type Logger, StateError, type Timer } from '@skarab/base';
import { type Admin, ClientError, type Consumer, type Kafka, text } from '@skarab/client';
import type { RecordSequence } from '../core/record-sequence.ts';
import { decodeRecord, type RegistryRecord } from '../core/registry-record.ts';
import type { RegistryState } from '../core/registry-state.ts';
import { TopicAppender } from './topic-appender.ts';

export interface SchemaLogOptions {
  readonly kafka: Kafka;
  readonly topic: string;
  readonly state: RegistryState;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface Waiter {
  readonly offset: number;
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
}

/** The topic has lost records, after an unclean election or because it was recreated. The state contains the lost records and may lack new records. */
export class LostRecordsError extends StateError {
  constructor(topic: string) {
    super(`${topic} has lost records that this node has read`);
  }
}

/** How long a write may take. */
export const WRITE_TIMEOUT_MS = 5000;
/** The longest time without progress while the node waits to read a record that it has appended. */
const READ_TIMEOUT_MS = 10_000;
/** How long `refresh` waits for the topic's last record before it appends a NOOP record instead. */
const ARRIVAL_TIMEOUT_MS = 200;
const CLOSE_TIMEOUT_MS = 1000;
/** Keeps the batch of a large deletion below `max.message.bytes`. */
const BATCH_RECORDS = 1000;

export class SchemaLog {
  /** Rejects when this log stops reading the topic. A `LostRecordsError` means that a new log can recover by reading from the start. */
  readonly failed: Promise<never>;
  /** The ID of the Kafka cluster. */
  readonly clusterId: string;
  readonly #options: SchemaLogOptions;
  readonly #appender: TopicAppender;
  readonly #consumer: Consumer<string, string>;
  readonly #waiters = new Set<Waiter>();
  /** The offset of the last record in the state. */
  #appliedOffset = -1;
  /** The offset of the last record that `append` has written. */
  #writtenOffset = -1;
  /** The error that ended the reading of the topic. */
  #error: Error | undefined;

  /** Creates the topic if it is missing, and resolves when all of its records have been read. Errors: ClientError, StateError. */
  static async open(options: SchemaLogOptions): Promise<SchemaLog> {
    const admin = options.kafka.admin();
    let clusterId: string;
    let offset: number;
    try {
      await prepareTopic(admin, options.topic);
      ({ clusterId } = await admin.describeCluster());
      ({ offset } = await admin.listOffsets({ topic: options.topic, partition: 0, at: 'earliest' }));
    } finally {
      await admin.close();
    }
    const log = new SchemaLog(options, clusterId, offset);
    try {
      await log.catchUp();
      return log;
    } catch (error) {
      await log.close();
      throw error;
    }
  }

  private constructor(options: SchemaLogOptions, clusterId: string, startOffset: number) {
    const { kafka } = options;
    this.clusterId = clusterId;
    this.#options = options;
    this.#appender = new TopicAppender(kafka, options.topic);
    this.#consumer = kafka.consumer({
      // Without an offset reset, the consumer fails when records are lost, so the loss is detected.
      key: text,
      value: text,
      autoOffsetReset: 'none',
      // A broker would create the topic without compaction.
      allowAutoTopicCreation: false,
    });
    this.#consumer.assign([{ topic: options.topic, partition: 0, offset: startOffset }]);
    this.failed = this.#read();
    this.failed.catch(() => {});
  }

  /**
   * Appends a leader's records in order. Resolves with the last appended offset once the state contains these and all earlier records.
   * Errors: ApiError or TransportError if appending failed or its outcome is unknown; StateError if the records cannot be read back in time.
   */
  async append(records: readonly RegistryRecord[], sequence: RecordSequence): Promise<number> {
    for (let start = 0; start < records.length; start += BATCH_RECORDS) {
      const batch = records.slice(start, start + BATCH_RECORDS);
      this.#writtenOffset = await this.#appender.append(batch, WRITE_TIMEOUT_MS, sequence);
    }
    await this.#applied(this.#writtenOffset);
    return this.#writtenOffset;
  }

  /** Appends a NOOP record, and resolves with its offset once the state contains all earlier records. Errors: the same as for `append`. */
  async catchUp(): Promise<number> {
    const appliedOffset = this.#appliedOffset;
    const offset = await this.#appender.append([{ keytype: 'NOOP' }], WRITE_TIMEOUT_MS);
    if (offset <= appliedOffset) throw new LostRecordsError(this.topic);
    await this.#applied(offset);
    return offset;
  }

  /** Like `catchUp`, but looks up the end offset, and appends a NOOP record only if the topic's last record does not arrive soon. */
  async refresh(): Promise<void> {
    const late = Promise.withResolvers<never>();
    const timer = this.#options.clock.after(WRITE_TIMEOUT_MS, () =>
      late.reject(new StateError(`cannot look up the end of ${this.#options.topic} in time`)),
    );
    try {
      const ends = await Promise.race([this.#consumer.offsetsAt('latest'), late.promise]);
      await this.#reach(Math.max(...ends.map(({ offset }) => offset - 1)));
    } finally {
      timer.cancel();
    }
  }

  get topic(): string {
    return this.#options.topic;
  }

  async close(): Promise<void> {
    await Promise.all([this.#consumer.close({ timeoutMs: CLOSE_TIMEOUT_MS }), this.#appender.close()]);
  }

  /** Waits briefly for the record at `offset`, and then falls back on `catchUp`, because compaction may have removed that record. */
  async #reach(offset: number): Promise<void> {
    if (offset <= this.#appliedOffset) return;
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const waiter = { offset, resolve, reject };
    this.#waiters.add(waiter);
    const timer = this.#options.clock.after(ARRIVAL_TIMEOUT_MS, resolve);
    try {
      await promise;
    } finally {
      timer.cancel();
      this.#waiters.delete(waiter);
    }
    if (offset > this.#appliedOffset) await this.catchUp();
  }

  /** Walk: registration 8 — on every node, consumes the records and applies them to the state. The leader then responds. */
  async #read(): Promise<never> {
    try {
      for await (const { records } of this.#consumer.batches()) {
        for (const { key, value, offset, timestamp } of records) {
          if (offset <= this.#appliedOffset) throw new LostRecordsError(this.topic);
          this.#apply(key, value, offset, timestamp);
          this.#appliedOffset = offset;
        }
        for (const waiter of this.#waiters) if (waiter.offset <= this.#appliedOffset) waiter.resolve();
      }
      throw new StateError('the registry was closed');
    } catch (error) {
      this.#error = isLoss(error) ? new LostRecordsError(this.topic) : (error as Error);
      for (const { reject } of this.#waiters) reject(this.#error);
      throw this.#error;
    }
  }

  #apply(key: string | null, value: string | null, offset: number, timestampMs: number): void {
    try {
      const record = key === null ? undefined : decodeRecord(key, value);
      if (record !== undefined) this.#options.state.apply(record, timestampMs);
    } catch (error) {
      // One bad record must not keep clients from all other schemas.
      this.#options.logger.error({ offset, key, error }, 'skipping a malformed record');
    }
  }

  async #applied(offset: number): Promise<void> {
    if (this.#error !== undefined) throw this.#error;
    if (offset <= this.#appliedOffset) return;
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const waiter = { offset, resolve, reject };
    this.#waiters.add(waiter);
    const timer = this.#limitPauses(reject);
    try {
      await promise;
    } finally {
      timer.cancel();
      this.#waiters.delete(waiter);
    }
  }

  /** Calls `onStalled` if no record arrives for `READ_TIMEOUT_MS`. There is no limit on the total time, because a starting node may read a large topic. */
  #limitPauses(onStalled: (error: StateError) => void): Timer {
    const { clock, topic } = this.#options;
    const limit = (from: number): Timer =>
      clock.after(READ_TIMEOUT_MS, () => {
        if (this.#appliedOffset > from) timer = limit(this.#appliedOffset);
        else onStalled(new StateError(`a record of ${topic} was written, but could not be read in time`));
      });
    let timer = limit(this.#appliedOffset);
    return { cancel: () => timer.cancel() };
  }
}

/** Returns whether the consumer's position is no longer in the log, or the log has diverged from the records that the consumer read. */
const isLoss = (error: unknown): boolean =>
  error instanceof ClientError && (error.code === 'LOG_TRUNCATION' || error.code === 'STATE');

async function prepareTopic(admin: Admin, topic: string): Promise<void> {
  const settings = { partitions: 1, configs: { 'cleanup.policy': 'compact' } };
  const { partitions } = await admin.ensureTopic({ name: topic, ...settings });
  // The state depends on the order of all records, which only a single partition preserves.
  if (partitions.length > 1)
    throw new StateError(`the topic ${topic} has ${partitions.length} partitions, but schemas need a topic with one`);
  const { configs } = await admin.describeConfigs({ type: 'TOPIC', name: topic, configs: ['cleanup.policy'] });
  const policy = configs[0]?.value;
  if (policy !== 'compact')
    throw new StateError(
      `the topic ${topic} has cleanup.policy=${policy}, with which brokers delete schemas that are in use: set it to compact`,
    );
}
