/**
 * Decides for each batch whether compaction keeps it as it is, rewrites it with fewer records, empties it, or drops it.
 *
 * Compaction must not remove what a consumer or a producer still depends on. Suppose that key K has a value at offset 5
 * and a tombstone at offset 9. The first cleaning removes offset 5, but keeps the tombstone: a consumer that has
 * already read the value must still learn of its deletion. A cleaning that runs at least `delete.retention.ms` later
 * removes the tombstone too.
 *
 * The rules are:
 * - All records of an aborted transaction are removed.
 * - Any other record is retained only if it is the last record of its key. A tombstone is retained only until its
 *   delete horizon.
 * - A transaction marker is retained if the cleaning has seen data of its transaction. Otherwise it is retained until
 *   its delete horizon.
 * - A batch without retained records is dropped. But the last batch of an active producer, and the last batch before
 *   the high watermark, are kept as empty batches. Without the latter, a consumer could not reach the end of the log.
 *
 * The delete horizon is `delete.retention.ms` after the first cleaning that found a tombstone, or a marker without
 * data. It is stored in the batch.
 * Source: org.apache.kafka.storage.internals.log.Cleaner (cleanInto), MemoryRecords (filterTo); KIP-534.
 */
import { readSaturatedInt64 } from '@skarab/base';
import { compressionTypeOf, type LegacyMessage, type RecordBatch, readMessageSet } from '@skarab/records';
import { emptyBatch, emptyBatchAt, rewriteBatch, upgradeMessages } from './batch-rewrite.ts';
import type { CleanedTransactions } from './cleaned-transactions.ts';
import type { CleanerStats } from './cleaner-stats.ts';
import type { CleaningTask, LastRecord } from './cleaning-task.ts';
import type { OffsetMap } from './offset-map.ts';
import { RecordKeys } from './record-keys.ts';

const LEGACY_ATTRIBUTES = 17;
const COMPRESSION_MASK = 7;

/** The retained records of a batch. */
interface Retained {
  /** Indexes of the records, in order. */
  readonly indexes: readonly number[];
  readonly isAll: boolean;
  readonly hasTombstones: boolean;
}

export class BatchFilter {
  /** True to retain tombstones of older formats, which cannot store a delete horizon. Set for each segment. */
  retainsLegacyTombstones = true;
  /**
   * True if the cleaning found a tombstone below the cleaner checkpoint that no earlier cleaning has processed. The
   * checkpoint is then wrong, and the log may still have earlier values for the tombstone's key.
   */
  hasFoundUncleaned = false;
  readonly #firstDirtyOffset: number;
  readonly #map: OffsetMap;
  readonly #transactions: CleanedTransactions;
  readonly #stats: CleanerStats;
  readonly #lastRecords: ReadonlyMap<number, LastRecord>;
  readonly #nowMs: number;
  readonly #newHorizonMs: number;
  readonly #highWatermark: number;
  readonly #batchBytes: number;
  readonly #maxRecordBytes: number;

  constructor(task: CleaningTask, map: OffsetMap, transactions: CleanedTransactions, stats: CleanerStats) {
    this.#firstDirtyOffset = task.firstDirtyOffset;
    this.#map = map;
    this.#transactions = transactions;
    this.#stats = stats;
    this.#lastRecords = new Map(task.lastRecords.map((last) => [last.producerId, last]));
    this.#nowMs = task.nowMs;
    this.#newHorizonMs = Math.min(task.nowMs + task.config.deleteRetentionMs, Number.MAX_SAFE_INTEGER);
    this.#highWatermark = task.highWatermark;
    this.#batchBytes = task.limits.batchBytes;
    this.#maxRecordBytes = task.config.maxRecordBytes;
  }

  /**
   * Returns the batch itself, a rewritten one, or null if it is dropped.
   *
   * @throws CorruptDataError
   */
  filter(batch: RecordBatch): Uint8Array | null {
    // Check the old CRC first. A rewritten batch gets a new, valid CRC, which would hide any damage.
    batch.ensureValid();
    const { isControlBatch, deleteHorizonMs } = batch;
    const isObsolete = isControlBatch ? this.#transactions.onControl(batch) : this.#transactions.onData(batch);
    const isRemoved = isObsolete && (!isControlBatch || (deleteHorizonMs !== null && deleteHorizonMs <= this.#nowMs));
    if (isRemoved) return this.#withoutRecords(batch);
    const retained = isControlBatch ? this.#retainAll(batch) : this.#retain(batch);
    if (retained.indexes.length === 0) return this.#withoutRecords(batch);
    this.#stats.recordsWritten += retained.indexes.length;
    const isUncleaned = deleteHorizonMs === null && retained.hasTombstones && batch.lastOffset < this.#firstDirtyOffset;
    this.hasFoundUncleaned ||= isUncleaned;
    const needsHorizon =
      deleteHorizonMs === null && !isUncleaned && (retained.hasTombstones || (isControlBatch && isObsolete));
    if (retained.isAll && !needsHorizon) return batch.view;
    return rewriteBatch(batch, retained.indexes, needsHorizon ? this.#newHorizonMs : deleteHorizonMs);
  }

  /**
   * Filters a message of format v0 or v1. Returns a batch with the retained records, or null if the message is dropped.
   *
   * @throws CorruptDataError
   */
  filterLegacy(bytes: Uint8Array): Uint8Array | null {
    const lastOffset = readSaturatedInt64(bytes, 0);
    this.#transactions.onOffset(lastOffset);
    const messages = [...readMessageSet(bytes)];
    this.#stats.recordsRead += messages.length;
    const retained = messages.filter((message) => this.#retainsLegacy(message));
    this.#stats.recordsWritten += retained.length;
    if (retained.length === 0) return lastOffset + 1 === this.#highWatermark ? emptyBatchAt(lastOffset) : null;
    const hasTombstones = retained.some(({ value }) => value === null);
    const compression = compressionTypeOf(bytes[LEGACY_ATTRIBUTES]! & COMPRESSION_MASK);
    return upgradeMessages(retained, compression, hasTombstones ? this.#newHorizonMs : null);
  }

  /**
   * Handles a batch of which no record is retained. Returns an empty batch to keep in its place, or null to drop it.
   */
  #withoutRecords(batch: RecordBatch): Uint8Array | null {
    const mustStay = this.#isLastOfProducer(batch) || batch.nextOffset === this.#highWatermark;
    return mustStay ? emptyBatch(batch) : null;
  }

  /** True if dropping this batch would lose the producer's last sequence number or epoch. */
  #isLastOfProducer({ producerId, producerEpoch, lastOffset, isControlBatch }: RecordBatch): boolean {
    const last = this.#lastRecords.get(producerId);
    if (last === undefined) return false;
    if (last.lastDataOffset >= 0) return lastOffset === last.lastDataOffset;
    return isControlBatch && producerEpoch === last.producerEpoch;
  }

  #retainAll({ recordCount }: RecordBatch): Retained {
    this.#stats.recordsRead += recordCount;
    return { indexes: Array.from({ length: recordCount }, (_, i) => i), isAll: true, hasTombstones: false };
  }

  #retain(batch: RecordBatch): Retained {
    const horizonMs = batch.deleteHorizonMs;
    const retainsTombstones = horizonMs === null || this.#nowMs < horizonMs;
    const records = new RecordKeys(batch, this.#batchBytes, this.#maxRecordBytes);
    const indexes: number[] = [];
    let hasTombstones = false;
    let count = 0;
    for (; records.next(); count++) {
      if (!this.#retains(records.key, records.offset, records.hasValue || retainsTombstones)) continue;
      indexes.push(count);
      if (!records.hasValue) hasTombstones = true;
    }
    this.#stats.recordsRead += count;
    return { indexes, isAll: indexes.length === count, hasTombstones };
  }

  #retainsLegacy({ key, offset, value }: LegacyMessage): boolean {
    return this.#retains(key, offset, value !== null || this.retainsLegacyTombstones);
  }

  #retains(key: Uint8Array | null, offset: number, isPresent: boolean): boolean {
    if (offset > this.#map.latestOffset) return true;
    if (key === null) {
      this.#stats.invalidRecordsRead++;
      return false;
    }
    return isPresent && offset >= this.#map.get(key);
  }
}
