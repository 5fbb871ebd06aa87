/**
 * Searches remote storage for the timestamps of one ListOffsets request. The searches run concurrently and share a
 * deadline.
 *
 * Source: kafka.server.DelayedRemoteListOffsets.
 */
import { type Clock, ConcurrencyLimit, KafkaError, withDeadline } from '@skarab/base';
import type { TimestampAndOffset } from '@skarab/log';
import { ErrorCode } from '@skarab/protocol';
import { RecordTooLargeError } from '@skarab/records';
import { whenRead } from '@skarab/storage';
import type { Partition } from '../replica/partition.ts';

const MAX_TIMESTAMP = -3;
const CONCURRENCY = 8;

export class RemoteSearches {
  /** The number of searches that have been started. */
  count = 0;
  readonly #clock: Clock;
  readonly #deadlineMs: number;
  readonly #limit = new ConcurrencyLimit(CONCURRENCY);

  constructor(timeoutMs: number, clock: Clock) {
    this.#clock = clock;
    this.#deadlineMs = clock.monotonicMs() + timeoutMs;
  }

  /**
   * Returns whether a ListOffsets lookup for `timestamp` must search remote storage, because the matching record may no
   * longer be on local disk.
   */
  static isNeeded({ log }: Partition, timestamp: number): boolean {
    return log.localStartOffset > log.logStartOffset && (timestamp >= 0 || timestamp === MAX_TIMESTAMP);
  }

  /** Returns the record for a timestamp, null if it is not in the remote part of the log, or an error code. */
  find(partition: Partition, timestamp: number): Promise<TimestampAndOffset | null | ErrorCode> {
    this.count++;
    const late = new AbortController();
    const found = this.#limit
      .run(() => this.#find(partition, timestamp, late.signal))
      .catch((error: unknown) => {
        if (late.signal.aborted) return null;
        if (error instanceof RecordTooLargeError) return ErrorCode.INVALID_RECORD;
        if (!(error instanceof KafkaError)) throw error;
        return ErrorCode.KAFKA_STORAGE_ERROR;
      });
    return withDeadline(this.#clock, Math.max(0, this.#deadlineMs - this.#clock.monotonicMs()), found, () => {
      late.abort();
      return ErrorCode.REQUEST_TIMED_OUT;
    });
  }

  async #find(partition: Partition, timestamp: number, signal: AbortSignal): Promise<TimestampAndOffset | null> {
    const { remote } = partition;
    if (remote === undefined) throw new KafkaError('UNSUPPORTED', 'Tiered storage is not enabled on this broker');
    if (timestamp !== MAX_TIMESTAMP) return remote.search(partition, timestamp, signal);
    // Remote segments count for MAX_TIMESTAMP too. JVM Kafka searches only local segments, and so finds nothing if all
    // records are in remote storage.
    const largest = await remote.maxTimestamp(partition, signal);
    return largest < 0 || largest < (await whenRead(() => partition.log.tier.maxTimestamp))
      ? null
      : remote.search(partition, largest, signal);
  }
}
