/**
 * `.txnindex`: the aborted transactions whose markers are in a segment, in the order of the markers. Most segments have
 * no aborted transactions, and therefore no such file.
 *
 * Layout: version int16 (0), producerId int64, firstOffset int64, lastOffset int64 (the marker's), lastStableOffset
 * int64.
 * Source: org.apache.kafka.storage.internals.log.TransactionIndex and AbortedTxn.
 */
import { assert, CorruptDataError, writeInt16, writeInt64 } from '@skarab/base';
import type { StorageFile } from '@skarab/storage';
import { EntryFile } from './entry-file.ts';

const ENTRY_SIZE = 34;

/** An aborted transaction. `read_committed` consumers skip its records in [firstOffset, lastOffset]. */
export interface AbortedTxn {
  readonly producerId: number;
  readonly firstOffset: number;
  /** Offset of the abort marker. */
  readonly lastOffset: number;
  /**
   * The last stable offset at the time when the marker was written. No transaction in a later entry begins before this
   * offset.
   */
  readonly lastStableOffset: number;
}

export class TransactionIndex {
  readonly entries: EntryFile;

  constructor(file: StorageFile, isNew: boolean) {
    this.entries = new EntryFile(file, ENTRY_SIZE, isNew);
  }

  get sizeInBytes(): number {
    return this.entries.count * ENTRY_SIZE;
  }

  append(txn: AbortedTxn): void {
    const { count } = this.entries;
    assert(count === 0 || this.#lastOffset(count - 1) < txn.lastOffset, 'aborted transactions out of order');
    this.entries.append((bytes, at) => {
      writeInt16(bytes, at, 0);
      writeInt64(bytes, at + 2, txn.producerId);
      writeInt64(bytes, at + 10, txn.firstOffset);
      writeInt64(bytes, at + 18, txn.lastOffset);
      writeInt64(bytes, at + 26, txn.lastStableOffset);
    });
  }

  /** All entries, in order. */
  all(): AbortedTxn[] {
    return Array.from({ length: this.entries.count }, (_, slot) => this.#at(slot));
  }

  /**
   * Adds the transactions that overlap [fetchOffset, upperBoundOffset) to `found`. Returns true if later segments
   * cannot contain further overlapping transactions.
   */
  collect(fetchOffset: number, upperBoundOffset: number, found: AbortedTxn[]): boolean {
    const { count } = this.entries;
    // Entries are sorted by marker offset: those before the fetch offset can be skipped.
    const first = count === 0 ? 0 : this.entries.lastSlotWhere((slot) => this.#lastOffset(slot) < fetchOffset) + 1;
    if (first > 0 && this.entries.int64(first - 1, 26) >= upperBoundOffset) return true;
    for (let slot = first; slot < count; slot++) {
      const txn = this.#at(slot);
      if (txn.firstOffset < upperBoundOffset) found.push(txn);
      if (txn.lastStableOffset >= upperBoundOffset) return true;
    }
    return false;
  }

  /** Removes the entries whose markers are at `offset` or later. */
  truncateTo(offset: number): void {
    this.entries.truncate(this.entries.lastSlotWhere((slot) => this.#lastOffset(slot) < offset) + 1);
  }

  /**
   * Validates the entries of the file, which must exist.
   *
   * @throws CorruptDataError if an entry is incomplete, or cannot belong to a segment with this base offset.
   */
  check(baseOffset: number): void {
    const { count, file } = this.entries;
    const slots = Math.ceil(file.size() / ENTRY_SIZE);
    for (let slot = 0; slot < slots; slot++) {
      const least = slot === 0 ? baseOffset : this.#lastOffset(slot - 1) + 1;
      if (slot < count && this.#lastOffset(slot) >= Math.max(least, this.entries.int64(slot, 10) + 1)) continue;
      throw new CorruptDataError(`Aborted transaction is incomplete or out of order in the segment at ${baseOffset}`, {
        file: this.entries.file.path,
        position: slot * ENTRY_SIZE,
      });
    }
  }

  #lastOffset(slot: number): number {
    return this.entries.int64(slot, 18);
  }

  #at(slot: number): AbortedTxn {
    return {
      producerId: this.entries.int64(slot, 2),
      firstOffset: this.entries.int64(slot, 10),
      lastOffset: this.entries.int64(slot, 18),
      lastStableOffset: this.entries.int64(slot, 26),
    };
  }
}
