/**
 * The statuses of all connectors and tasks. This worker's updates are written in the background, and retried after
 * retriable errors.
 */
import { type Clock, type Logger, messageOf, sleep, withDeadline } from '@skarab/base';
import type { StringRecord } from '../core/config-records.ts';
import { isRetriable } from '../core/connect-error.ts';
import type { Job } from '../core/job.ts';
import { type Status, type StatusTable, statusRecord, topicRecord } from '../core/status-table.ts';
import type { RecordLog } from './record-log.ts';

const RETRY_MS = 1000;
const FLUSH_TIMEOUT_MS = 2000;

export class StatusStore {
  readonly table: StatusTable;
  readonly #log: RecordLog;
  readonly #clock: Clock;
  readonly #logger: Logger;
  /** The updates that are waiting to be written. Only the latest one per key is kept. */
  readonly #pending = new Map<string, string | null>();
  readonly #closed = new AbortController();
  #writing: Promise<void> | undefined;

  constructor(table: StatusTable, log: RecordLog, clock: Clock, logger: Logger) {
    this.table = table;
    this.#log = log;
    this.#clock = clock;
    this.#logger = logger;
  }

  /** Queues a status update. An undefined status removes the job's status. */
  put(job: Job, status: Status | undefined): void {
    this.#write(statusRecord(job, status));
  }

  addTopic({ connector, task }: Job, topic: string): void {
    if (!this.table.topicsOf(connector).has(topic))
      this.#write(topicRecord(connector, topic, { task, nowMs: this.#clock.nowMs() }));
  }

  clearTopics(connector: string): void {
    for (const topic of [...this.table.topicsOf(connector)]) this.#write(topicRecord(connector, topic));
  }

  /** Resolves when the queued updates are stored, or after `FLUSH_TIMEOUT_MS`. */
  async flush(): Promise<void> {
    if (this.#writing !== undefined) await withDeadline(this.#clock, FLUSH_TIMEOUT_MS, this.#writing, () => {});
  }

  async close(): Promise<void> {
    await this.flush();
    this.#closed.abort();
  }

  #write([key, value]: StringRecord): void {
    this.#pending.set(key, value);
    this.#writing ??= Promise.resolve().then(() => this.#writeAll());
  }

  async #writeAll(): Promise<void> {
    const { signal } = this.#closed;
    while (this.#pending.size > 0 && !signal.aborted) {
      const records = [...this.#pending];
      this.#pending.clear();
      try {
        await this.#log.append(records);
      } catch (error) {
        if (signal.aborted) break;
        this.#logger.error({ error: messageOf(error) }, 'cannot store the states of connectors and tasks');
        if (isRetriable(error))
          for (const [key, value] of records) if (!this.#pending.has(key)) this.#pending.set(key, value);
        await sleep(this.#clock, RETRY_MS, signal);
      }
    }
    this.#writing = undefined;
  }
}
