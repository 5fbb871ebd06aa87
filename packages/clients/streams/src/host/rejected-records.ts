/**
 * Routes a record that the broker rejected to the error handler, together with the input record that caused it.
 *
 * The rejection arrives long after the task sent the record, and it aborts the transaction. Tracking every record all
 * the time would be slow, so this takes three attempts:
 *
 * 1. The first attempt fails without knowing the record. Per-record tracking is switched on.
 * 2. The second attempt fails again, and remembers the fingerprint of the rejected record.
 * 3. The third attempt recognizes the record when the task sends it, and fails it synchronously.
 */
import { Buffer } from 'node:buffer';
import { crypto, KafkaError } from '@skarab/base';
import { ClientError } from '@skarab/client';
import type { OutgoingRecord } from '../core/task/task-ports.ts';

/** The producer reports these errors only after it has split the batch down to a single record. */
const TOO_LARGE = ['MESSAGE_TOO_LARGE', 'RECORD_LIST_TOO_LARGE'];
/** With these errors, the broker's response says which records of the batch are invalid. */
const INVALID = ['INVALID_RECORD', 'INVALID_TIMESTAMP'];
const MAX_KNOWN = 10_000;
/**
 * The maximum number of retries in which no rejected record is recognized. The limit is needed because a record that
 * differs in each attempt, for example by a random ID, is never recognized.
 */
const MAX_ATTEMPTS_WITHOUT_PROGRESS = 4;

export function isRejection(error: unknown): error is KafkaError {
  return error instanceof KafkaError && (TOO_LARGE.includes(error.code) || INVALID.includes(error.code));
}

/**
 * Returns true if this record caused the error, and false if it only failed along with its batch. There are two ways to
 * tell:
 *
 * - If the broker names invalid records, the producer gives a wrapped error only to those records.
 * - After a size error, the first record to fail is the cause.
 */
export function causedError(error: KafkaError, isFirst: boolean): boolean {
  return INVALID.includes(error.code) ? error.cause instanceof ClientError : TOO_LARGE.includes(error.code) && isFirst;
}

function computeFingerprint({ topic, key, value, timestamp }: OutgoingRecord): string {
  const hash = crypto().createHash('sha256').update(`${topic} ${timestamp}`);
  for (const field of [key, value])
    hash.update(` ${field === null ? -1 : Buffer.byteLength(field)} `).update(field ?? '');
  return hash.digest('base64');
}

export class RejectedRecords {
  /** Whether the collector must track the outcome of each record. It is set after the first rejection. */
  isTracking = false;
  readonly #errors = new Map<string, KafkaError>();
  readonly #topics = new Set<string>();
  readonly #unmatched = new Set<string>();
  #attemptsWithoutProgress = 0;

  /** Returns the broker's error if an identical record was rejected in an earlier attempt. */
  errorOf(record: OutgoingRecord): KafkaError | undefined {
    if (!this.#topics.has(record.topic)) return undefined;
    const fingerprint = computeFingerprint(record);
    if (this.#unmatched.delete(fingerprint)) this.#attemptsWithoutProgress = 0;
    return this.#errors.get(fingerprint);
  }

  add(record: OutgoingRecord, error: KafkaError): void {
    const fingerprint = computeFingerprint(record);
    this.#topics.add(record.topic);
    this.#errors.set(fingerprint, error);
    this.#unmatched.add(fingerprint);
    if (this.#errors.size <= MAX_KNOWN) return;
    const [oldest] = this.#errors.keys();
    this.#errors.delete(oldest!);
    this.#unmatched.delete(oldest!);
  }

  /**
   * Call this after a rejection. It enables per-record tracking, and returns false once too many retries have made no
   * progress.
   */
  mayRetry(): boolean {
    this.isTracking = true;
    return ++this.#attemptsWithoutProgress < MAX_ATTEMPTS_WITHOUT_PROGRESS;
  }
}
