/**
 * Validates and searches batches that are too expensive for one event-loop turn, in slices of a fraction of a
 * millisecond.
 *
 * Runs a few inspections at a time in order of arrival, and yields to the event loop between slices. Each inspection
 * takes at most a few hundred KB of memory, however large the decompressed batch is. Callers must not change the bytes
 * in the meantime, and must preserve the order of their appends. On a node with several cores, `InspectorThreads` also
 * validates ordinary compressed batches ahead of their append.
 */
import { type Clock, ConcurrencyLimit } from '@skarab/base';
import { findRecord, inspectBatch, needsCodec, type Pause } from '@skarab/records';
import { whenRead } from '@skarab/storage';
import { appendRules } from '../../core/append-rules.ts';
import type { PartitionLog } from '../../core/partition-log.ts';
import type { Inspection } from '../../core/results.ts';
import type { TimestampAndOffset } from '../../core/timestamp-search.ts';
import type { InspectorThreads } from './inspector-threads.ts';

/** Two inspections run at once, so that one can use the event loop while the other waits for a node:zlib thread. */
const CONCURRENCY = 2;
const SLICE_MS = 1;
/**
 * The maximum number of requests that may wait for an inspection. It equals the default of `queued.max.requests` in JVM
 * Kafka.
 */
const MAX_WAITING = 500;
/** Maximum memory held by the waiting requests. */
const MAX_WAITING_BYTES = 256 * 1024 * 1024;

export class BatchInspector {
  readonly #clock: Clock;
  readonly #threads: InspectorThreads | undefined;
  readonly #limit = new ConcurrencyLimit(CONCURRENCY);
  #waitingBytes = 0;
  /** Start of the current slice. */
  #sliceStartMs = 0;

  constructor(clock: Clock, threads?: InspectorThreads) {
    this.#clock = clock;
    this.#threads = threads;
  }

  get hasThreads(): boolean {
    return this.#threads !== undefined;
  }

  /**
   * Sends a batch to a worker thread for validation before its append, if the batch needs decompression or
   * recompression. `validateProduceBatches` must have accepted `bytes`. If the result is undefined or resolves with
   * null, no thread has validated the batch, and the append must do so.
   */
  inspectAhead(log: PartitionLog, bytes: Uint8Array): Promise<Inspection | null> | undefined {
    const { config } = log;
    if (!needsCodec(bytes, config.compressionType)) return undefined;
    const rules = appendRules(log.state, log.latestEpoch ?? 0, 'client');
    return this.#threads?.inspect(bytes, rules)?.then((outcome) => outcome && { config, outcome });
  }

  /**
   * Validates `bytes` after an append returned `needsInspection`. The caller passes the result to its next attempt to
   * append. Returns null if too many requests are waiting. `requestBytes` is the memory that the request holds while it
   * waits.
   */
  inspect(log: PartitionLog, bytes: Uint8Array, requestBytes: number = bytes.length): Promise<Inspection> | null {
    if (this.#limit.waitingCount >= MAX_WAITING || this.#waitingBytes > MAX_WAITING_BYTES) return null;
    this.#waitingBytes += requestBytes;
    return this.#limit.run(async () => {
      this.#waitingBytes -= requestBytes;
      const { config } = log;
      // The epoch passed here does not matter, because the append assigns the offsets and the epoch.
      const rules = appendRules(log.state, log.latestEpoch ?? 0, 'client');
      const outcome = await inspectBatch(bytes, rules, this.pause);
      return { config, outcome };
    });
  }

  /**
   * Searches by timestamp without blocking the event loop:
   * 1. Calls `find`, which searches from an offset on (`offsetForTimestamp`).
   * 2. If `find` stops at a large batch that may contain the record, searches that batch in slices.
   * 3. If the record is not in the batch, calls `find` again after the batch.
   *
   * Errors that `find` throws are passed on.
   *
   * @throws CorruptDataError if the batch is damaged.
   * @throws RecordTooLargeError
   */
  async locate<Found extends TimestampAndOffset | number | null>(
    find: (fromOffset: number) => Found,
  ): Promise<Found | TimestampAndOffset | null> {
    for (let fromOffset = 0; ; ) {
      const found = await whenRead(() => find(fromOffset));
      if (found === null || typeof found === 'number' || found.within === undefined) return found;
      const { batch, matches, maxRecordBytes } = found.within;
      const record = await this.#limit.run(() => findRecord(batch, matches, this.pause, maxRecordBytes));
      if (record !== null)
        return { timestamp: record.timestamp, offset: record.offset, leaderEpoch: found.leaderEpoch };
      fromOffset = batch.nextOffset;
    }
  }

  /**
   * If the current time slice is used up, returns a promise that yields to the event loop. Otherwise returns undefined.
   */
  readonly pause: Pause = () => {
    if (this.#clock.monotonicMs() - this.#sliceStartMs < SLICE_MS) return undefined;
    return new Promise((resolve) => {
      this.#clock.soon(() => {
        this.#sliceStartMs = this.#clock.monotonicMs();
        resolve();
      });
    });
  };
}
