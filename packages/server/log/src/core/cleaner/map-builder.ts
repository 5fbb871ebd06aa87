/**
 * Builds the offset map from the dirty section of a log.
 *
 * Ignores data of aborted transactions. If the map becomes full, stops even in the middle of a batch, and leaves the
 * remaining records dirty. This step also checks the transaction index against the markers, so that a wrong index is
 * detected before the cleaning removes anything.
 * Source: org.apache.kafka.storage.internals.log.Cleaner (buildOffsetMapForSegment).
 */
import { CorruptDataError, readSaturatedInt64 } from '@skarab/base';
import {
  ControlRecordType,
  MAGIC_V2,
  nextBatchSize,
  parseControlRecordType,
  RecordBatch,
  readMessageSet,
} from '@skarab/records';
import { CleanedTransactions } from './cleaned-transactions.ts';
import type { CleanerStats } from './cleaner-stats.ts';
import type { CleaningTask } from './cleaning-task.ts';
import type { OffsetMap } from './offset-map.ts';
import { RecordKeys } from './record-keys.ts';

const MAGIC_POSITION = 16;

export class MapBuilder {
  /** True if the map had no room for a record. */
  isFull = false;
  readonly #map: OffsetMap;
  readonly #stats: CleanerStats;
  readonly #firstDirtyOffset: number;
  readonly #batchBytes: number;
  readonly #maxRecordBytes: number;
  readonly #transactions: CleanedTransactions;
  /** The producers whose transactional records are in the map, and whose marker has not been read yet. */
  readonly #unconfirmed = new Set<number>();

  constructor(
    { firstDirtyOffset, abortedTransactions, limits, config }: CleaningTask,
    map: OffsetMap,
    stats: CleanerStats,
  ) {
    this.#map = map;
    this.#stats = stats;
    this.#firstDirtyOffset = firstDirtyOffset;
    this.#batchBytes = limits.batchBytes;
    this.#maxRecordBytes = config.maxRecordBytes;
    // Leave out transactions that ended before the dirty section. Their markers are never read, so they would be
    // treated as open.
    this.#transactions = new CleanedTransactions(
      abortedTransactions.filter(({ lastOffset }) => lastOffset >= firstDirtyOffset),
    );
  }

  /** True if the map has records of a transaction whose marker has not been read yet. */
  get awaitsMarkers(): boolean {
    return this.#unconfirmed.size > 0;
  }

  /**
   * Adds the records of complete batches to the map. Returns false once the builder needs no more batches.
   *
   * @throws CorruptDataError
   */
  add(piece: Uint8Array): boolean {
    if (this.isFull) return this.findMarkers(piece);
    this.#stats.mapBytesRead += piece.length;
    for (let at = 0; at < piece.length; ) {
      const size = nextBatchSize(piece, at);
      const isBatch = piece[at + MAGIC_POSITION]! >= MAGIC_V2;
      const lastOffset = isBatch
        ? this.#addBatch(new RecordBatch(piece, at))
        : this.#addLegacy(piece.subarray(at, at + size));
      if (this.isFull) return this.findMarkers(piece.subarray(at + size));
      if (lastOffset >= this.#firstDirtyOffset) this.#map.latestOffset = lastOffset;
      at += size;
    }
    return true;
  }

  /**
   * Searches batches beyond the mapped range for the markers of transactions that have records in the map. Returns
   * false once all those markers are found.
   *
   * @throws CorruptDataError
   */
  findMarkers(piece: Uint8Array): boolean {
    for (let at = 0; at < piece.length && this.awaitsMarkers; at += nextBatchSize(piece, at)) {
      const batch = piece[at + MAGIC_POSITION]! >= MAGIC_V2 ? new RecordBatch(piece, at) : null;
      if (batch?.isControlBatch) this.#confirm(batch);
    }
    return this.awaitsMarkers;
  }

  #addBatch(batch: RecordBatch): number {
    batch.ensureValid();
    const { lastOffset } = batch;
    if (batch.isControlBatch) {
      this.#confirm(batch);
      this.#transactions.onControl(batch);
      this.#stats.mapRecordsRead++;
    } else if (this.#transactions.onData(batch)) {
      this.#stats.mapRecordsRead += batch.recordCount;
    } else if (lastOffset >= this.#firstDirtyOffset) {
      if (batch.isTransactional && batch.recordCount > 0) this.#unconfirmed.add(batch.producerId);
      const records = new RecordKeys(batch, this.#batchBytes, this.#maxRecordBytes);
      while (!this.isFull && records.next()) this.#put(records.key, records.offset);
    }
    return lastOffset;
  }

  /**
   * Checks that a marker agrees with the transaction index.
   *
   * @throws CorruptDataError if the marker aborts a transaction that the index does not list. The aborted records are
   * then in the map, where they would supersede committed records.
   */
  #confirm(marker: RecordBatch): void {
    if (!this.#unconfirmed.delete(marker.producerId)) return;
    const { value: record } = marker.records().next();
    if (!record || parseControlRecordType(record.key) !== ControlRecordType.ABORT) return;
    throw new CorruptDataError(
      `The transaction index lacks the abort at offset ${marker.lastOffset}. ` +
        "Stop the broker and delete the .index of that offset's segment; the next start rebuilds its indexes",
    );
  }

  #addLegacy(bytes: Uint8Array): number {
    const lastOffset = readSaturatedInt64(bytes, 0);
    this.#transactions.onOffset(lastOffset);
    for (const { key, offset } of readMessageSet(bytes)) {
      this.#put(key, offset);
      if (this.isFull) break;
    }
    return lastOffset;
  }

  #put(key: Uint8Array | null, offset: number): void {
    if (key !== null && offset >= this.#firstDirtyOffset) {
      if (this.#map.isFull) {
        this.isFull = true;
        return;
      }
      this.#map.put(key, offset);
    }
    this.#stats.mapRecordsRead++;
  }
}
