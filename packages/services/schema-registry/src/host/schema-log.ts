/**
 * Appends records to the topic `_schemas`, and applies all records in the topic to the state, including the records of
 * other nodes.
 *
 * A change is visible in the state once `append` has resolved.
 */

import { type Clock, type Logger, StateError, withDeadline } from '@skarab/base';
import type { Kafka } from '@skarab/client';
import { LostRecordsError, prepareTopic, TopicLog } from '@skarab/service';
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

/** How long a write may take. */
export const WRITE_TIMEOUT_MS = 5000;
/** How long `refresh` waits for the topic's last record before it appends a NOOP record instead. */
const ARRIVAL_TIMEOUT_MS = 200;
/** The maximum number of records in one batch, which keeps a large deletion below `max.message.bytes`. */
const BATCH_RECORDS = 1000;
const TOPIC = { partitions: 1, configs: { 'cleanup.policy': 'compact' }, isOrdered: true, from: 'earliest' } as const;

export class SchemaLog {
  /** The ID of the Kafka cluster. */
  readonly clusterId: string;
  readonly #log: TopicLog;
  readonly #appender: TopicAppender;
  readonly #clock: Clock;
  /** The offset of the last record that `append` has written. */
  #writtenOffset = -1;

  /**
   * Creates the topic if it is missing, and resolves when all of its records have been read.
   *
   * @throws ClientError
   * @throws StateError
   */
  static async open(options: SchemaLogOptions): Promise<SchemaLog> {
    const log = await SchemaLog.#create(options);
    try {
      await log.catchUp();
      return log;
    } catch (error) {
      await log.close();
      throw error;
    }
  }

  static async #create({ kafka, topic, state, clock, logger }: SchemaLogOptions): Promise<SchemaLog> {
    await using admin = kafka.admin();
    const prepared = await prepareTopic(admin, { ...TOPIC, name: topic }, clock);
    const { clusterId } = await admin.describeCluster();
    const log = new TopicLog(prepared, {
      kafka,
      clock,
      logger,
      failsOnLoss: true,
      apply: ({ key, value, timestamp }) => {
        const record = key === null ? undefined : decodeRecord(key, value);
        if (record !== undefined) state.apply(record, timestamp);
      },
    });
    return new SchemaLog(clusterId, log, new TopicAppender(kafka, topic), clock);
  }

  private constructor(clusterId: string, log: TopicLog, appender: TopicAppender, clock: Clock) {
    this.clusterId = clusterId;
    this.#log = log;
    this.#appender = appender;
    this.#clock = clock;
  }

  /**
   * Rejects when this log stops reading the topic. A `LostRecordsError` means that a new log can recover by reading
   * from the start.
   */
  get failed(): Promise<never> {
    return this.#log.failed;
  }

  /** The offset before which all records are in the state. */
  get position(): number {
    return this.#log.positionOf(0);
  }

  /**
   * Appends a leader's records in order. Resolves with the last appended offset once the state contains these and all
   * earlier records.
   *
   * @throws ApiError or TransportError if appending failed or its outcome is unknown.
   * @throws StateError if the records cannot be read back in time.
   */
  async append(records: readonly RegistryRecord[], sequence: RecordSequence): Promise<number> {
    for (let start = 0; start < records.length; start += BATCH_RECORDS) {
      const batch = records.slice(start, start + BATCH_RECORDS);
      this.#writtenOffset = await this.#appender.append(batch, WRITE_TIMEOUT_MS, sequence);
    }
    await this.#log.readTo(0, this.#writtenOffset + 1);
    return this.#writtenOffset;
  }

  /**
   * Appends a NOOP record, and resolves with its offset once the state contains all earlier records.
   *
   * @throws the same errors as `append`.
   */
  async catchUp(): Promise<number> {
    const { position } = this;
    const offset = await this.#appender.append([{ keytype: 'NOOP' }], WRITE_TIMEOUT_MS);
    if (offset < position) throw new LostRecordsError(this.#log.topic);
    await this.#log.readTo(0, offset + 1);
    return offset;
  }

  /**
   * Like `catchUp`, but usually appends nothing. It looks up the end offset, and waits for the last record. If that
   * record does not arrive soon, as after a compaction, it appends a NOOP record.
   */
  async refresh(): Promise<void> {
    const end = await withDeadline(this.#clock, WRITE_TIMEOUT_MS, this.#log.endOf(0), (): never => {
      throw new StateError(`cannot look up the end of ${this.#log.topic} in time`);
    });
    if (!(await this.#log.reaches(0, end, ARRIVAL_TIMEOUT_MS))) await this.catchUp();
  }

  async close(): Promise<void> {
    await Promise.all([this.#log.close(), this.#appender.close()]);
  }
}
