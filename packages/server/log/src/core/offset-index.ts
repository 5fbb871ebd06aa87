/**
 * `.index`: maps an offset to the position of a batch at or before it, with one entry per `index.interval.bytes`.
 *
 * Layout: relative offset int32 (of the last record of a batch), position int32 (of that batch).
 * Source: org.apache.kafka.storage.internals.log.OffsetIndex.
 */
import { CorruptDataError, writeInt32 } from '@skarab/base';
import type { StorageFile } from '@skarab/storage';
import { EntryFile } from './entry-file.ts';

const ENTRY_SIZE = 8;
/** Maximum distance of an offset from the base offset of its segment. */
export const MAX_RELATIVE_OFFSET = 0x7fffffff;

export class OffsetIndex {
  readonly entries: EntryFile;
  readonly #baseOffset: number;
  readonly #maxEntries: number;

  constructor(file: StorageFile, baseOffset: number, maxIndexSize: number, isNew: boolean) {
    this.entries = new EntryFile(file, ENTRY_SIZE, isNew);
    this.#baseOffset = baseOffset;
    this.#maxEntries = Math.floor(maxIndexSize / ENTRY_SIZE);
  }

  get isFull(): boolean {
    return this.entries.count >= this.#maxEntries;
  }

  /** Offset of the last entry; the base offset if there is none. */
  get lastOffset(): number {
    const { count } = this.entries;
    return count === 0 ? this.#baseOffset : this.#offsetAt(count - 1);
  }

  /**
   * True if the file ends with zeros instead of an entry. A real entry never has position 0, because the first batch of
   * a segment is not indexed.
   */
  get isPadded(): boolean {
    const { count } = this.entries;
    return count > 0 && this.entries.int32(count - 1, 4) === 0;
  }

  get sizeInBytes(): number {
    return this.entries.count * ENTRY_SIZE;
  }

  /** True if the offset is in the range of this index. */
  canAppendOffset(offset: number): boolean {
    const relative = offset - this.#baseOffset;
    return relative >= 0 && relative <= MAX_RELATIVE_OFFSET;
  }

  /**
   * Returns the file position from which to search for `offset`. The batch at that position begins at or before
   * `offset`.
   */
  lookup(offset: number): number {
    const slot = this.#floorSlot(offset);
    return slot < 0 ? 0 : this.entries.int32(slot, 4);
  }

  /**
   * Returns an offset whose record certainly lies after `position` in the file. It is not necessarily the first such
   * offset. Returns null if the index has no such entry.
   */
  upperBoundOffset(position: number): number | null {
    const slot = this.entries.lastSlotWhere((candidate) => this.entries.int32(candidate, 4) < position);
    return slot + 1 < this.entries.count ? this.#offsetAt(slot + 1) : null;
  }

  /** @throws CorruptDataError if the offset is not greater than the last one. */
  append(offset: number, position: number): void {
    const relative = offset - this.#baseOffset;
    if (this.entries.count > 0 && offset <= this.lastOffset) {
      throw new CorruptDataError(`Index entry for offset ${offset} is out of order after ${this.lastOffset}`, {
        file: this.entries.file.path,
      });
    }
    this.entries.append((bytes, at) => {
      writeInt32(bytes, at, relative);
      writeInt32(bytes, at + 4, position);
    });
  }

  /** Removes the entries for `offset` and later ones. */
  truncateTo(offset: number): void {
    this.entries.truncate(this.#floorSlot(offset - 1) + 1);
  }

  #floorSlot(offset: number): number {
    const relative = offset - this.#baseOffset;
    return this.entries.lastSlotWhere((slot) => this.entries.int32(slot, 0) <= relative);
  }

  #offsetAt(slot: number): number {
    return this.#baseOffset + this.entries.int32(slot, 0);
  }
}
