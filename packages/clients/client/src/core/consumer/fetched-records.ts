/**
 * The records of one partition in a Fetch response, which are decoded as the application takes them.
 *
 * Control records and, with read_committed, the records of aborted transactions are skipped.
 * Source: org.apache.kafka.clients.consumer.internals.CompletedFetch.
 */
import { Buffer } from 'node:buffer';
import {
  batchAt,
  ControlRecordType,
  parseControlRecordType,
  type RecordBatch,
  RecordReader,
  wholeBatchSize,
} from '@skarab/records';
import { ConsumerRecord, type RecordSource } from './consumer-record.ts';
import type { LastRecord } from './last-record.ts';

/** The next offset to read, with the leader epoch of the record before it (-1 if unknown). */
export interface Position {
  readonly offset: number;
  readonly epoch: number;
}

export interface AbortedProducer {
  readonly producerId: bigint;
  readonly firstOffset: bigint;
}

/** The read state at the start of a `take` call, which `rewind` restores. */
interface Checkpoint {
  readonly at: number;
  readonly abortedCount: number;
  readonly abortedProducers: readonly number[];
}

/** Only responses below this size are merged, because they are cheap to copy. */
const JOINED_BELOW_BYTES = 64 * 1024;

export class FetchedRecords {
  readonly sizeInBytes: number;
  /** The position after the last complete batch. */
  readonly end: Position;
  /** Whether compaction has removed records from this part of the log. */
  hasGap = false;
  /** The end of the last complete batch. Undefined if there is none. */
  lastRecord: LastRecord | undefined;
  readonly #source: RecordSource;
  readonly #bytes: Uint8Array;
  readonly #checksCrcs: boolean;
  /** Transactions that are aborted in this part of the log, in the order of their first offsets. */
  readonly #aborted: AbortedProducer[];
  /** The producers that are inside an aborted transaction at the current batch. Their records are skipped. */
  #abortedProducers = new Set<number>();
  /** How many of the transactions in `#aborted` begin at or before the current batch. */
  #abortedCount = 0;
  #checkpoint: Checkpoint = { at: 0, abortedCount: 0, abortedProducers: [] };
  /**
   * The byte position up to which records have been handed out. The application may have modified the bytes before this
   * position.
   */
  #seenAt = 0;
  /**
   * Whether the application has modified fetched bytes that must be decoded again. If so, no further records can be
   * taken.
   */
  isChanged = false;
  #next: Position;
  /** The byte position after the batches that have been opened. */
  #at = 0;
  #endAt = 0;
  #batch: RecordBatch | undefined;
  #reader: RecordReader | undefined;

  /**
   * `start` is the position that the Fetch request asked for. `aborted` is empty with read_uncommitted.
   *
   * @throws CorruptDataError
   */
  constructor(
    source: RecordSource,
    bytes: Uint8Array,
    start: Position,
    aborted: readonly AbortedProducer[],
    checksCrcs: boolean,
  ) {
    this.#source = source;
    this.#bytes = bytes;
    this.#checksCrcs = checksCrcs;
    this.#next = start;
    this.#aborted = aborted.toSorted((a, b) => Number(a.firstOffset - b.firstOffset));
    this.sizeInBytes = bytes.length;
    this.end = this.#findEnd();
  }

  /**
   * Merges the small, unread responses at the start of a partition's queue into one response. A consumer at the end of
   * a log gets few records in each response. Without merging, an application that has a fixed cost for each batch would
   * fall further and further behind.
   */
  static joinFirst(queue: FetchedRecords[]): void {
    const other = queue.findIndex((one) => one.sizeInBytes >= JOINED_BELOW_BYTES || one.#at > 0 || one.#seenAt > 0);
    const count = other < 0 ? queue.length : other;
    if (count < 2) return;
    const parts = queue.splice(0, count);
    const first = parts[0]!;
    const bytes = Buffer.concat(parts.map((part) => part.#bytes.subarray(0, part.#endAt)));
    const aborted = parts.flatMap((part) => part.#aborted);
    queue.unshift(new FetchedRecords(first.#source, bytes, first.#next, aborted, first.#checksCrcs));
  }

  /** The position after the records that were taken. */
  get next(): Position {
    return this.#next;
  }

  /** True if no records are left. */
  get isDone(): boolean {
    return this.#reader === undefined && this.#at >= this.#endAt;
  }

  /**
   * Adds up to `max` records to `target`, which must be empty.
   *
   * Code path: client-consume, step 6 — verifies checksums, skips markers and aborted records, and creates the record
   * objects.
   *
   * @throws CorruptDataError if the next record is corrupt. Earlier calls return the intact records before it.
   */
  take(max: number, target: ConsumerRecord<unknown, unknown>[]): void {
    this.#checkpoint = {
      at: this.#at,
      abortedCount: this.#abortedCount,
      abortedProducers: [...this.#abortedProducers],
    };
    try {
      this.#read(max, target);
    } catch (error) {
      // Reset the reader, so that the next call reopens the corrupt batch and throws the error.
      this.#seenAt = Math.min(this.#seenAt, this.#at);
      this.#reader = undefined;
      const last = target.at(-1);
      if (last === undefined) throw error;
      if (last.offset >= this.#next.offset) this.#next = { offset: last.offset + 1, epoch: last.leaderEpoch };
    }
  }

  /**
   * Moves the read position back to a record that the last `take` returned. That record and the following ones are
   * decoded again, because the application may have modified the record objects.
   */
  rewind(position: Position): void {
    const { at, abortedCount, abortedProducers } = this.#checkpoint;
    this.#at = at;
    this.#abortedCount = abortedCount;
    this.#abortedProducers = new Set(abortedProducers);
    this.#reader = undefined;
    this.#next = position;
  }

  /**
   * Yields the batches that contain records for the application, without decoding them. This is an alternative to
   * `take`.
   *
   * @throws CorruptDataError
   */
  *batches(): Generator<RecordBatch, void, undefined> {
    while (this.#at < this.#endAt) {
      const batch = batchAt(this.#bytes, this.#at);
      if (this.#checksCrcs) batch.ensureValid();
      this.#at += batch.sizeInBytes;
      if (!this.#isSkipped(batch) && batch.nextOffset > this.#next.offset && batch.recordCount > 0) yield batch;
    }
  }

  #read(max: number, target: ConsumerRecord<unknown, unknown>[]): void {
    while (target.length < max) {
      const reader = this.#reader ?? this.#open();
      if (reader === undefined) return;
      const { partitionLeaderEpoch: epoch, timestampType } = this.#batch!;
      const source = timestampType === 'CreateTime' ? this.#source : { ...this.#source, timestampType };
      const start = this.#next.offset;
      let { offset } = this.#next;
      while (target.length < max && reader.next()) {
        if (reader.offset < start) continue;
        offset = reader.offset + 1;
        target.push(new ConsumerRecord<unknown, unknown>(source, reader, epoch));
      }
      if (reader.isDone) this.#finishBatch();
      else this.#next = { offset, epoch };
    }
  }

  #findEnd(): Position {
    const bytes = this.#bytes;
    let end = this.#next;
    let batch: RecordBatch | undefined;
    for (let size = wholeBatchSize(bytes, 0); size >= 0; size = wholeBatchSize(bytes, this.#endAt)) {
      batch = batchAt(bytes, this.#endAt);
      this.hasGap ||= batch.nextOffset - batch.recordCount > Math.min(end.offset, batch.baseOffset);
      end = { offset: Math.max(end.offset, batch.nextOffset), epoch: batch.partitionLeaderEpoch };
      this.#endAt += size;
    }
    this.lastRecord = batch && { offset: batch.lastOffset, timestamp: batch.maxTimestamp };
    return end;
  }

  /** Opens the next batch that contains records for the application. Skips control batches and aborted batches. */
  #open(): RecordReader | undefined {
    while (this.#at < this.#endAt) {
      const batch = batchAt(this.#bytes, this.#at);
      const isPassed = batch.nextOffset <= this.#next.offset;
      if (this.#at >= this.#seenAt) {
        if (this.#checksCrcs) batch.ensureValid();
      } else if (!isPassed && !batch.isValidCrc()) {
        this.isChanged = true;
        return undefined;
      }

      this.#batch = batch;
      if (!this.#isSkipped(batch) && !isPassed) {
        this.#reader = new RecordReader(batch);
        this.#seenAt = Math.max(this.#seenAt, this.#at + batch.sizeInBytes);
        return this.#reader;
      }

      this.#finishBatch();
    }

    return undefined;
  }

  #finishBatch(): void {
    const batch = this.#batch!;
    this.#next = { offset: Math.max(this.#next.offset, batch.nextOffset), epoch: batch.partitionLeaderEpoch };
    this.#at += batch.sizeInBytes;
    this.#reader = undefined;
    this.#batch = undefined;
  }

  #isSkipped(batch: RecordBatch): boolean {
    if (!batch.isTransactional) return batch.isControlBatch;
    const { producerId, lastOffset } = batch;
    while (this.#abortedCount < this.#aborted.length && this.#aborted[this.#abortedCount]!.firstOffset <= lastOffset)
      this.#abortedProducers.add(Number(this.#aborted[this.#abortedCount++]!.producerId));
    if (!batch.isControlBatch) return this.#abortedProducers.has(producerId);
    for (const { key } of batch.records())
      if (parseControlRecordType(key) === ControlRecordType.ABORT) this.#abortedProducers.delete(producerId);
    return true;
  }
}
