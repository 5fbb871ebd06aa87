/**
 * The remote reads that fetches have asked for: queued, in flight, or ready to be sent.
 *
 * A fetch never blocks on a read. It takes the records if they are ready. Otherwise it starts the read and is parked
 * like any other fetch. So a read outlives the fetch that started it, and is shared by all fetches for the same offset.
 * When a fetch takes a large read, the next read starts at once, so that it overlaps with the sending of the response.
 *
 * All reads share one memory budget. If a new read needs room, records are evicted in this order:
 * 1. Records that have been sent.
 * 2. Records that have waited for a second, because no fetch has taken them or their client receives them slowly.
 *
 * A slow client whose records were evicted gets the rest from the store and its caches, piece by piece. So it keeps its
 * connection, and does not block other clients.
 */
import { Buffer } from 'node:buffer';
import { type ByteSource, KafkaError, sleep, stackOf, type Timer } from '@skarab/base';
import { EMPTY_BYTES, ErrorCode, type RecordsPayload } from '@skarab/protocol';
import { nextBatchSize } from '@skarab/records';
import type { TieredReplica, TieringEnvironment } from '../ports.ts';
import type { RemoteRecords } from './remote-reader.ts';

export interface RemoteReadRequest {
  readonly startOffset: number;
  readonly maxBytes: number;
  /** Return the first batch even if it is larger than `maxBytes`. */
  readonly minOneMessage: boolean;
  readonly isCommitted: boolean;
}

/**
 * A read that has not finished. Each watcher is called once, when the fetch should be retried because it would now get
 * records or an error.
 */
export interface PendingRead {
  readonly watchers: Set<() => void>;
}

/** A finished read. The caller must release its records. */
export interface ReadyRead extends Omit<RemoteRecords, 'records' | 'origin' | 'nextOffset'> {
  readonly records: RecordsPayload;
}

type Load = (memory: Uint8Array, startOffset: number) => Promise<RemoteRecords>;

interface Entry extends PendingRead {
  readonly key: string;
  readonly topic: string;
  readonly load: (memory: Uint8Array) => Promise<RemoteRecords>;
  /** The bytes of the memory budget that the read reserves when it starts. */
  size: number;
  result: RemoteRecords | 'failed' | undefined;
  /** The number of responses that are sending these records. */
  senders: number;
  /** From this time on, the entry may be removed to make room. */
  expiresMs: number;
}

const BUDGET_BYTES = 32 << 20;
const MIN_READ_BYTES = 64 << 10;
const MAX_READ_BYTES = 4 << 20;
/** A fetch that takes at least this much is probably followed by a fetch for the next records. */
const SEQUENTIAL_BYTES = 256 << 10;
/**
 * How long ready records are protected from eviction. `UNTAKEN_MS` applies while no fetch has taken them, and
 * `SENDING_MS` applies while they are being sent to a client.
 */
const UNTAKEN_MS = 1000;
const SENDING_MS = 1000;
/** An expired entry is removed this long after its expiry, even if nothing needs its memory. */
const IDLE_MS = 5000;
const CHECK_MS = 50;
/**
 * A failed or empty read is reported only after this delay. Clients retry immediately, and would otherwise do so in a
 * tight loop.
 */
const FAILURE_DELAY_MS = 250;
const WARNING_INTERVAL_MS = 10_000;

export class PreparedReads {
  readonly #environment: TieringEnvironment;
  readonly #entries = new Map<string, Entry>();
  readonly #queue: Entry[] = [];
  /** The entries whose read has finished, oldest first. */
  readonly #ended = new Set<Entry>();
  /** The buffer of the last removed entry, kept for reuse, because new memory costs a page fault for every 4 KiB. */
  #spare: ArrayBuffer | undefined;
  #inFlight = 0;
  #usedBytes = 0;
  #check: Timer | undefined;
  #sweep: Timer | undefined;
  #nextWarningMs = Number.NEGATIVE_INFINITY;

  constructor(environment: TieringEnvironment) {
    this.#environment = environment;
  }

  get queueLength(): number {
    return this.#queue.length;
  }

  /** The fraction of `remote.log.reader.threads` that is idle, from 0 to 1. */
  get idleRatio(): number {
    return Math.max(0, 1 - this.#inFlight / this.#environment.config().get('remote.log.reader.threads'));
  }

  /**
   * Returns the records if they are ready, a retriable error if their read has failed, and otherwise the pending read.
   * `load` is called to start a new read.
   */
  take(replica: TieredReplica, request: RemoteReadRequest, load: Load): ReadyRead | PendingRead | ErrorCode {
    const entry = this.#entries.get(keyOf(replica, request));
    if (entry === undefined) return this.#enqueue(newEntry(replica, request, load));

    const { result } = entry;
    if (result === undefined) return entry;

    // Failures and empty results are not cached, so that the next fetch tries again. A result is empty if the high
    // watermark was too low.
    if (result === 'failed' || result.records.length === 0) this.#remove(entry);
    if (result === 'failed') return ErrorCode.KAFKA_STORAGE_ERROR;

    const firstSize = Math.max(0, nextBatchSize(result.records, 0));
    const maxBytes = request.minOneMessage ? Math.max(request.maxBytes, firstSize) : request.maxBytes;
    const size = maxBytes < firstSize ? 0 : Math.min(maxBytes, result.records.length);
    const records = size === 0 ? EMPTY_BYTES : this.#sourceOf(entry, result, size);
    const { origin: _, nextOffset, ...rest } = result;
    if (size >= SEQUENTIAL_BYTES && size === result.records.length && nextOffset! < replica.log.localStartOffset)
      this.#readAhead(newEntry(replica, { ...request, startOffset: nextOffset! }, load));
    return { ...rest, records };
  }

  stop(): void {
    this.#check?.cancel();
    this.#sweep?.cancel();
    this.#queue.length = 0;
  }

  /**
   * Queues a read. If the queue is full, the read is not started: its fetch gets no records, and the next fetch
   * requests the read again.
   */
  #enqueue(entry: Entry): PendingRead {
    if (this.#queue.length >= this.#environment.config().get('remote.log.reader.max.pending.tasks')) return entry;
    this.#entries.set(entry.key, entry);
    this.#queue.push(entry);
    this.#startQueued();
    return entry;
  }

  /** Queues a read that no fetch has asked for yet, unless it would delay other reads or crowd their memory. */
  #readAhead(entry: Entry): void {
    if (this.#entries.has(entry.key) || this.#queue.length > 0 || this.idleRatio < 0.5) return;
    let neededBytes = this.#usedBytes;
    const nowMs = this.#environment.clock.monotonicMs();
    for (const { senders, expiresMs, size } of this.#ended)
      if (senders === 0 && expiresMs <= nowMs) neededBytes -= size;
    if (neededBytes <= BUDGET_BYTES / 2) this.#enqueue(entry);
  }

  #startQueued(): void {
    const { config, quotas, counts, clock } = this.#environment;
    while (this.#queue.length > 0 && this.#inFlight < config().get('remote.log.reader.threads')) {
      const { topic, size } = this.#queue[0]!;
      const isThrottled = quotas.fetch.isExceeded(clock.monotonicMs());
      if (isThrottled || !this.#makeRoom(size)) {
        this.#check ??= clock.after(CHECK_MS, () => {
          this.#check = undefined;
          if (isThrottled) counts.add(topic, 'fetchThrottleMs', CHECK_MS);
          this.#startQueued();
        });
        return;
      }
      void this.#run(this.#queue.shift()!);
    }
  }

  async #run(entry: Entry): Promise<void> {
    const { quotas, counts, clock, signal } = this.#environment;
    const { topic } = entry;
    const startMs = clock.monotonicMs();
    this.#usedBytes += entry.size;
    this.#inFlight++;
    counts.add(topic, 'fetchRequests');

    const result = await entry
      .load(this.#memoryOf(entry.size))
      .catch((error: unknown) => this.reportFailure(topic, error));
    const records = result === 'failed' ? EMPTY_BYTES : result.records;
    this.#inFlight--;
    this.#usedBytes += records.buffer.byteLength - entry.size;
    entry.size = records.buffer.byteLength;
    quotas.fetch.record(records.length, clock.monotonicMs());

    counts.add(topic, 'fetchBytes', records.length);
    counts.add(topic, 'fetchMs', clock.monotonicMs() - startMs);
    this.#startQueued();
    if (records.length === 0) await sleep(clock, FAILURE_DELAY_MS, signal);
    entry.result = result;
    entry.expiresMs = clock.monotonicMs() + UNTAKEN_MS;
    this.#ended.add(entry);
    this.#sweepLater();
    for (const watcher of [...entry.watchers]) watcher();
  }

  /** Counts a failed read or search. At most one failure is logged every few seconds. */
  reportFailure(topic: string, error: unknown): 'failed' {
    const { counts, clock, logger, signal } = this.#environment;
    counts.add(topic, 'fetchErrors');
    if (!signal.aborted && clock.monotonicMs() >= this.#nextWarningMs) {
      this.#nextWarningMs = clock.monotonicMs() + WARNING_INTERVAL_MS;
      const text = error instanceof KafkaError ? error.message : stackOf(error);
      logger.warn({ topic, error: text }, 'cannot read from remote storage; consumers retry');
    }
    return 'failed';
  }

  /** Evicts entries if necessary, and returns whether the memory budget then has room for `size` more bytes. */
  #makeRoom(size: number): boolean {
    const nowMs = this.#environment.clock.monotonicMs();
    for (const isBeingSent of [false, true]) {
      for (const entry of this.#ended) {
        if (this.#usedBytes + size <= BUDGET_BYTES) return true;
        if (entry.expiresMs <= nowMs && entry.senders > 0 === isBeingSent) this.#remove(entry);
      }
    }
    return this.#usedBytes + size <= BUDGET_BYTES;
  }

  #sweepLater(): void {
    const { clock, signal } = this.#environment;
    if (this.#ended.size === 0 || signal.aborted) return;
    this.#sweep ??= clock.after(IDLE_MS, () => {
      this.#sweep = undefined;
      const idleSinceMs = clock.monotonicMs() - IDLE_MS;
      for (const entry of this.#ended) if (entry.senders === 0 && entry.expiresMs <= idleSinceMs) this.#remove(entry);
      this.#setSpare(undefined);
      this.#sweepLater();
    });
  }

  #remove(entry: Entry): void {
    this.#entries.delete(entry.key);
    this.#ended.delete(entry);
    this.#usedBytes -= entry.size;
    if (typeof entry.result === 'object' && entry.size > 0) this.#setSpare(entry.result.records.buffer as ArrayBuffer);
  }

  #setSpare(buffer: ArrayBuffer | undefined): void {
    // Detach the buffer to free its memory now. If this were left to the garbage collector, a hundred megabytes of such
    // buffers would pile up first.
    this.#spare?.transfer(0);
    this.#spare = buffer;
  }

  #memoryOf(size: number): Uint8Array {
    const spare = this.#spare;
    if (spare?.byteLength !== size) return Buffer.allocUnsafeSlow(size);
    this.#spare = undefined;
    return Buffer.from(spare);
  }

  #sourceOf(entry: Entry, { records, origin }: RemoteRecords, byteLength: number): ByteSource {
    const { clock, store, quotas } = this.#environment;
    if (entry.senders++ === 0) entry.expiresMs = clock.monotonicMs() + SENDING_MS;

    return {
      byteLength,
      isRecent: true,
      readInto: (offset, target) => {
        const size = Math.min(byteLength - offset, target.length);
        if (this.#ended.has(entry)) {
          target.set(records.subarray(offset, offset + size));
          return size;
        }
        quotas.fetch.record(size, clock.monotonicMs());
        return store.read(origin!.segment, origin!.position + offset, target.subarray(0, size)).then(() => size);
      },
      release: () => {
        if (--entry.senders > 0) return;
        entry.expiresMs = clock.monotonicMs();
        this.#startQueued();
      },
    };
  }
}

const keyOf = ({ topicId, index, leaderEpoch, log }: TieredReplica, request: RemoteReadRequest): string =>
  `${topicId} ${index} ${leaderEpoch} ${log.tier.version} ${request.startOffset} ${request.isCommitted}`;

function newEntry(replica: TieredReplica, request: RemoteReadRequest, load: Load): Entry {
  return {
    key: keyOf(replica, request),
    topic: replica.topic,
    load: (memory) => load(memory, request.startOffset),
    size: Math.min(Math.max(request.maxBytes, MIN_READ_BYTES), MAX_READ_BYTES),
    result: undefined,
    senders: 0,
    expiresMs: 0,
    watchers: new Set(),
  };
}
