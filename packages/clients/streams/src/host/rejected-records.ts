/**
 * Routes a record that the broker rejected to the error handler, together with the input record that caused it.
 *
 * The rejection arrives long after the task sent the record, and it aborts the transaction. Tracking every record all
 * the time would be slow, so this takes three attempts:
 *
 * 1. The first attempt fails without knowing the record. Per-record tracking is switched on.
 * 2. The second attempt fails again, and remembers the fingerprint of the rejected record.
 * 3. The third attempt recognizes the record when the task sends it, and fails it synchronously.
 *
 * A changelog record cannot be skipped, and a dead letter differs in each attempt. From their rejections, the member
 * learns limits instead, which the tasks check before they change a store.
 */
import { Buffer } from 'node:buffer';
import { type Clock, crypto, KafkaError } from '@skarab/base';
import { ClientError } from '@skarab/client';
import { sizeOf } from '@skarab/client/internal';
import type { OutgoingRecord } from '../core/task/task-ports.ts';
import { WriteLimits } from '../core/task/write-limits.ts';

/** The producer reports these errors only after it has split the batch down to a single record. */
const TOO_LARGE = ['MESSAGE_TOO_LARGE', 'RECORD_LIST_TOO_LARGE'];
/** With these errors, the broker's response says which records of the batch are invalid. */
const INVALID = ['INVALID_RECORD', 'INVALID_TIMESTAMP'];
const MAX_KNOWN = 10_000;
/** The maximum number of retries that neither recognize a rejected record nor learn a limit. */
const MAX_ATTEMPTS_WITHOUT_PROGRESS = 5;
/** After this many such retries, the rejected record is taken to differ in each attempt, for example by a random ID. */
const ATTEMPTS_BY_FINGERPRINT = 2;
/** A learned size limit is this share of the rejected size, so that the next attempt fails on few records, if any. */
const SIZE_SHARE = 0.9;
/** A timestamp that was too far ahead becomes valid as time passes, so that limit is forgotten after this long. */
const TOO_NEW_MS = 60_000;

/** What a record is written for. */
export type RecordRole = 'result' | 'changelog' | 'dead-letter';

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

/** These two fingerprints do not depend on the value, so they also match a record that differs in each attempt. */
const ofTimestamp = ({ topic, timestamp }: OutgoingRecord): string => `${topic} ${timestamp}`;
const ofKey = (record: OutgoingRecord): string => (record.key === null ? record.topic : computeFingerprint(record));

export class RejectedRecords {
  /** Whether the collector must track the outcome of each record. It is set after the first rejection. */
  isTracking = false;
  readonly limits: WriteLimits;
  readonly #clock: Clock;
  readonly #errors = new Map<string, KafkaError>();
  readonly #topics = new Set<string>();
  readonly #unmatched = new Set<string>();
  #attemptsWithoutProgress = 0;
  #tooNewUntilMs = 0;

  constructor(clock: Clock, maxRequestSize: number) {
    this.#clock = clock;
    this.limits = new WriteLimits(maxRequestSize);
  }

  /** Returns the broker's error if such a record was rejected in an earlier attempt. */
  errorOf(record: OutgoingRecord): KafkaError | undefined {
    if (!this.#topics.has(record.topic)) return undefined;
    const all = [ofTimestamp(record), computeFingerprint(record), ...(record.key === null ? [record.topic] : [])];
    const fingerprint = all.find((each) => this.#errors.has(each));
    if (fingerprint === undefined) return undefined;
    if (this.#unmatched.delete(fingerprint)) this.#attemptsWithoutProgress = 0;
    return this.#errors.get(fingerprint);
  }

  add(record: OutgoingRecord, role: RecordRole, error: KafkaError): void {
    const isTooLarge = TOO_LARGE.includes(error.code);
    const isUntimely = error.code === 'INVALID_TIMESTAMP';
    if (isTooLarge && (role !== 'result' || this.#attemptsWithoutProgress >= ATTEMPTS_BY_FINGERPRINT)) {
      const size = sizeOf(record.key, record.value, record.headers);
      this.limits.lowerMaxSize(record.topic, role === 'dead-letter' ? size - 1 : Math.floor(size * SIZE_SHARE));
      this.#attemptsWithoutProgress = 0;
    } else if (isUntimely && role === 'changelog') this.#limitTimestamps(record.timestamp);
    else this.#remember(record, (isUntimely ? ofTimestamp : isTooLarge ? computeFingerprint : ofKey)(record), error);
  }

  onCommitted(): void {
    if (this.#clock.monotonicMs() >= this.#tooNewUntilMs) this.limits.tooNewMs = Number.POSITIVE_INFINITY;
  }

  #limitTimestamps(timestamp: number): void {
    const { limits } = this;
    if (timestamp <= limits.tooOldMs || timestamp >= limits.tooNewMs) return;
    this.#attemptsWithoutProgress = 0;
    if (timestamp < this.#clock.nowMs()) limits.tooOldMs = timestamp;
    else {
      limits.tooNewMs = timestamp;
      this.#tooNewUntilMs = this.#clock.monotonicMs() + TOO_NEW_MS;
    }
  }

  #remember(record: OutgoingRecord, fingerprint: string, error: KafkaError): void {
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
