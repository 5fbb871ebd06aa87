/**
 * The log that backs the config, status and offset stores. It is a compacted topic. A standalone worker keeps it in
 * memory instead.
 */
import { type Clock, type Logger, StateError } from '@skarab/base';
import type { Admin, Kafka } from '@skarab/client';
import { type InternalTopic, prepareTopic, TopicLog } from '@skarab/service';
import type { StringRecord } from '../core/config-records.ts';
import { ConnectError } from '../core/connect-error.ts';

export type ApplyRecord = (key: string, value: string | null, offset: number) => void;

export interface RecordLog {
  /** Resolves when the records are stored. This worker may not have read them back yet. */
  append(records: readonly StringRecord[]): Promise<void>;
  /** Resolves when all records stored before the call have been applied. It waits for open transactions to end. */
  readToEnd(): Promise<void>;
  close(): Promise<void>;
}

export class MemoryLog implements RecordLog {
  readonly #apply: ApplyRecord;
  #offset = 0;

  constructor(apply: ApplyRecord) {
    this.#apply = apply;
  }

  async append(records: readonly StringRecord[]): Promise<void> {
    for (const [key, value] of records) this.#apply(key, value, this.#offset++);
  }

  async readToEnd(): Promise<void> {}

  async close(): Promise<void> {}
}

export interface LogClients {
  readonly kafka: Kafka;
  readonly admin: Admin;
  readonly clock: Clock;
  readonly logger: Logger;
}

export type TopicSpec = Omit<InternalTopic, 'from'>;

const STALL_MS = 10_000;

export class KafkaLog implements RecordLog {
  readonly log: TopicLog;
  readonly #admin: Admin;
  readonly #partitions: readonly number[];

  private constructor(log: TopicLog, admin: Admin, partitions: readonly number[]) {
    this.log = log;
    this.#admin = admin;
    this.#partitions = partitions;
  }

  /**
   * Creates the topic if it is missing, and begins to read it.
   *
   * @throws AdminError
   * @throws StateError if the topic is not compacted.
   */
  static async open(
    topic: TopicSpec,
    { kafka, admin, clock, logger }: LogClients,
    apply: ApplyRecord,
  ): Promise<KafkaLog> {
    const prepared = await prepareTopic(admin, { ...topic, mayBeUnchecked: true, from: 'earliest' }, clock);
    const log = new TopicLog(prepared, {
      kafka,
      clock,
      logger,
      isolationLevel: 'read_committed',
      apply: ({ key, value, offset }) => {
        if (key === null) throw new StateError('the record has no key');
        apply(key, value, offset);
      },
    });
    const partitions = prepared.starts.map(({ partition }) => partition);
    return new KafkaLog(log, admin, partitions);
  }

  async append(records: readonly StringRecord[]): Promise<void> {
    await Promise.all(records.map(([key, value]) => this.log.append(undefined, key, value)));
  }

  /**
   * Reads up to the high watermark by default, because a committed record may follow another task's open transaction.
   * With `read_committed`, it reads only to the last stable offset.
   *
   * @throws AdminError
   * @throws ConnectError, which is retriable, if there is no progress for 10 s.
   */
  async readToEnd(isolationLevel: 'read_committed' | 'read_uncommitted' = 'read_uncommitted'): Promise<void> {
    const { topic } = this.log;
    const queries = this.#partitions.map((partition) => ({ topic, partition, at: 'latest' as const }));
    for (const { partition, offset } of await this.#admin.listOffsets(queries, { isolationLevel }))
      if (offset > 0 && !(await this.log.reaches(partition, offset, STALL_MS))) {
        const message = `Cannot read to the end of ${topic}-${partition}. A broker may be unavailable, or a transaction may still be open.`;
        throw new ConnectError(500, message, { retriable: true });
      }
  }

  close(): Promise<void> {
    return this.log.close();
  }
}
