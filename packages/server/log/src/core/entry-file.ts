/**
 * A sorted file of fixed-size entries that is written only at its end: the base of the three index types.
 *
 * ```
 *  slot   0 … … … … … … | tailStart … … persisted … … count
 *         on file only  | also in memory          | in memory only, until `writePending`
 * ```
 * Inactive files keep nothing in memory; lookups read them in blocks. The file contains nothing but entries, so a JVM
 * broker can read it. Recovery can rebuild entries that were only in memory. Reads may wait for the disk.
 */
import { assert, readInt32, readSaturatedInt64 } from '@skarab/base';
import type { StorageFile } from '@skarab/storage';

/** Number of entries written at a time. At most twice as many are kept in memory. */
const BLOCK_ENTRIES = 512;
const INITIAL_TAIL_ENTRIES = 16;

const MAX_ENTRY_SIZE = 34;

/** The most recently read block. All files share it, because lookups are short and never run at the same time. */
const block = {
  owner: null as EntryFile | null,
  firstSlot: 0,
  endSlot: 0,
  bytes: new Uint8Array(BLOCK_ENTRIES * MAX_ENTRY_SIZE),
};

export class EntryFile {
  readonly file: StorageFile;
  readonly entrySize: number;
  /** True if the file has changes that are not synced. */
  isDirty = false;
  /** The number of entries; -1 until the file size has been read. */
  #count: number;
  #persisted: number;
  #tail: Uint8Array;
  #tailStart: number;
  /** True from `startOver` until the next write. During that time, the file on disk still has its former content. */
  #isFileStale = false;

  /** Pass true as `isNew` if the file is known to be absent or empty. */
  constructor(file: StorageFile, entrySize: number, isNew: boolean) {
    this.file = file;
    this.entrySize = entrySize;
    this.#count = isNew ? 0 : -1;
    this.#persisted = 0;
    this.#tailStart = 0;
    this.#tail = new Uint8Array(0);
  }

  get count(): number {
    if (this.#count < 0) this.#load();
    return this.#count;
  }

  /** Returns the int32 at `offsetInEntry` of an entry. */
  int32(slot: number, offsetInEntry: number): number {
    const position = this.#positionOf(slot) + offsetInEntry;
    return readInt32(slot >= this.#tailStart ? this.#tail : block.bytes, position);
  }

  /** Returns the int64 at `offsetInEntry` of an entry. */
  int64(slot: number, offsetInEntry: number): number {
    const position = this.#positionOf(slot) + offsetInEntry;
    return readSaturatedInt64(slot >= this.#tailStart ? this.#tail : block.bytes, position);
  }

  /**
   * Returns the greatest slot for which `isNotBeyond` is true, or -1. The predicate must be true for all slots up to
   * some point, and false for all later slots.
   */
  lastSlotWhere(isNotBeyond: (slot: number) => boolean): number {
    const count = this.count;
    let low = -1;
    let high = count - 1;
    // Most lookups are near the end, which is in memory.
    if (this.#tailStart > 0 && this.#tailStart < count) {
      if (isNotBeyond(this.#tailStart)) low = this.#tailStart;
      else high = this.#tailStart - 1;
    }
    while (low < high) {
      const middle = (low + high + 1) >>> 1;
      if (isNotBeyond(middle)) low = middle;
      else high = middle - 1;
    }
    return low;
  }

  /** Appends an entry; `fill` writes its bytes. */
  append(fill: (bytes: Uint8Array, position: number) => void): void {
    const count = this.count;
    if (count - this.#persisted >= BLOCK_ENTRIES) this.writePending();
    const position = (count - this.#tailStart) * this.entrySize;
    if (position + this.entrySize > this.#tail.length) this.#makeRoom();
    fill(this.#tail, (count - this.#tailStart) * this.entrySize);
    this.#count = count + 1;
  }

  /** Removes all entries from slot `count` on. */
  truncate(count: number): void {
    if (count >= this.count) return;
    this.#invalidateBlock();
    this.#count = count;
    if (count < this.#tailStart) this.#tailStart = count;
    if (count < this.#persisted) {
      this.#persisted = count;
      this.file.truncate(count * this.entrySize);
      this.isDirty = true;
    }
  }

  /** Removes all entries, and truncates the file to zero length. */
  reset(): void {
    this.startOver();
    this.writePending();
  }

  /**
   * Like `reset`, but does not truncate the file. The next `writePending` overwrites the file instead, so the file
   * keeps its disk blocks. Recovery uses this method for the indexes of every log, because freeing disk blocks can
   * block the event loop.
   */
  startOver(): void {
    this.#invalidateBlock();
    this.#count = 0;
    this.#persisted = 0;
    this.#tailStart = 0;
    this.#isFileStale = true;
  }

  /** True if some changes are only in memory. */
  get hasPending(): boolean {
    return this.#count > this.#persisted || this.#isFileStale;
  }

  /**
   * Writes the entries that are only in memory.
   *
   * @throws StorageError
   */
  writePending(): void {
    if (!this.hasPending) return;
    const start = (this.#persisted - this.#tailStart) * this.entrySize;
    const end = (this.#count - this.#tailStart) * this.entrySize;
    // Truncate before writing, so that no stale entry ever follows the new ones.
    if (this.#isFileStale) this.file.truncate(Math.min(end, this.file.size()));
    this.#isFileStale = false;
    if (end > start) this.file.write([this.#tail.subarray(start, end)], this.#persisted * this.entrySize);
    this.#persisted = this.#count;
    this.isDirty = true;
  }

  /** Frees the memory that caches the newest entries. All entries must have been written to the file. */
  releaseMemory(): void {
    assert(this.#count <= this.#persisted, 'index entries not written yet');
    this.#invalidateBlock();
    if (this.#count >= 0) this.#tailStart = this.#count;
    this.#tail = new Uint8Array(0);
  }

  #load(): void {
    // A partial entry at the end of the file is ignored, and the next entry overwrites it.
    this.#count = Math.floor(this.file.size() / this.entrySize);
    this.#persisted = this.#count;
    this.#tailStart = this.#count;
  }

  /**
   * Returns the byte position of an entry in memory. The entry is either in the buffer of the newest entries or in the
   * shared block. Reads the shared block from the file if necessary.
   */
  #positionOf(slot: number): number {
    assert(slot >= 0 && slot < this.count, 'the slot of an index entry is in range');
    if (slot >= this.#tailStart) return (slot - this.#tailStart) * this.entrySize;
    if (block.owner !== this || slot < block.firstSlot || slot >= block.endSlot) this.#readBlock(slot);
    return (slot - block.firstSlot) * this.entrySize;
  }

  #readBlock(slot: number): void {
    block.owner = null;
    const firstSlot = slot - (slot % BLOCK_ENTRIES);
    const endSlot = Math.min(firstSlot + BLOCK_ENTRIES, this.#persisted);
    const target = block.bytes.subarray(0, (endSlot - firstSlot) * this.entrySize);
    const size = this.file.read(target, firstSlot * this.entrySize);
    assert(size === target.length, `unexpected end of ${this.file.path}`);
    block.owner = this;
    block.firstSlot = firstSlot;
    block.endSlot = endSlot;
  }

  #invalidateBlock(): void {
    if (block.owner === this) block.owner = null;
  }

  /**
   * Makes room in memory for another entry. The buffer doubles until it holds two blocks. From then on, the older block
   * is dropped instead, because it is already in the file.
   */
  #makeRoom(): void {
    const inMemory = this.#count - this.#tailStart;
    if (inMemory >= 2 * BLOCK_ENTRIES) {
      this.writePending();
      this.#tail.copyWithin(0, BLOCK_ENTRIES * this.entrySize);
      this.#tailStart += BLOCK_ENTRIES;
      return;
    }
    const entries = Math.min(Math.max(2 * inMemory, INITIAL_TAIL_ENTRIES), 2 * BLOCK_ENTRIES);
    const grown = new Uint8Array(entries * this.entrySize);
    grown.set(this.#tail.subarray(0, inMemory * this.entrySize));
    this.#tail = grown;
  }
}
