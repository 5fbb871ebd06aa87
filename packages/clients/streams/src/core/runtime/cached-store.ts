/**
 * The `ByteStore` of a running application.
 *
 * A task changes its stores long before it knows whether the transaction will commit. If those changes reached the
 * disk, an abort or a crash would leave local state that the changelog does not have, and the whole store would have to
 * be restored. So a store has three layers, and a read takes the first one that has the key: uncommitted changes, a
 * cache of committed entries, and a table on disk.
 *
 * For example, take a count that is 5 on disk:
 *
 * ```text
 *                            uncommitted   cache   disk   the task reads   a query reads
 * put(6)                     6             5       5      6                5
 * commit()                   -             6       5      6                6
 * put(7)                     7             6       5      7                6
 * abort()                    -             6       5      6                6
 * takeUnwritten, onWritten   -             6       6      6                6
 * ```
 *
 * A committed change cannot be evicted until the disk has it, so readers never depend on whether a write has finished.
 * Range scans read only from memory, after loading the missing part of their range. Committed values are Latin-1
 * strings: these take half the memory of buffers, and do not keep a slab of Node's buffer pool alive.
 */
import { Buffer } from 'node:buffer';
import { toByteKey } from '../formats/fields.ts';
import type { ByteEntry, ByteKey, ByteStore } from '../state/byte-store.ts';
import { after, CachedRanges, END } from './cached-ranges.ts';
import { SortedKeys } from './sorted-keys.ts';
import type { Evictable, StateCache } from './state-cache.ts';

/** Pairs of a key and its new value. A null value deletes the key. */
export type Changes = Iterable<readonly [key: ByteKey, value: string | null]>;

export type TableRow = readonly [key: ByteKey, value: string];

/** The on-disk table of one store. It contains only committed entries. */
export interface Table {
  get(key: ByteKey): string | undefined;
  /** Works like `ByteStore.range`. Pass `END` as `to` for a range without an upper bound. */
  range(from: ByteKey, to: ByteKey, reverse: boolean, limit: number): TableRow[];
}

/**
 * All in-memory versions of one key, kept together so that a write needs only one map lookup. In each field, null means
 * that the key is absent or deleted.
 */
interface Entry {
  readonly key: ByteKey;
  /** The committed value, or undefined if the key was written without being read from disk. */
  committed: string | null | undefined;
  /** The uncommitted value, or undefined if the open transaction has not changed the key. */
  changed: Uint8Array | null | undefined;
  /** The value being written to disk, or undefined if the disk write in flight does not include the key. */
  writing: string | null | undefined;
  isUnwritten: boolean;
}

/**
 * The estimated memory of an entry in bytes, without its key and value: an object, two string headers and a map slot.
 */
const ENTRY_BYTES = 160;
const MIN_LOAD = 16;
const MAX_LOAD = 1024;
/** Up to this many bytes, copying with a loop is faster than a native call. */
const SHORT_BYTES = 40;

function sizeOf(key: ByteKey, value: { readonly length: number } | null | undefined): number {
  return value === undefined ? 0 : ENTRY_BYTES + key.length + (value === null ? 0 : value.length);
}

function bytesOf(text: string): Buffer {
  if (text.length > SHORT_BYTES) return Buffer.from(text, 'latin1');
  const bytes = Buffer.allocUnsafe(text.length);
  for (let at = 0; at < text.length; at++) bytes[at] = text.charCodeAt(at);
  return bytes;
}

function hasValue({ committed, changed }: Entry): boolean {
  return (changed === undefined ? committed : changed) != null;
}

export class CachedStore implements ByteStore, Evictable {
  /** The size of the committed changes that are waiting for the next disk write (see `takeUnwritten`). */
  unwrittenBytes = 0;
  readonly #table: Table;
  readonly #cache: StateCache;
  readonly #cachedRanges = new CachedRanges();
  readonly #entries = new Map<ByteKey, Entry>();
  /**
   * The most recently read entry. A read is usually followed by a write of the same key, which then needs no lookup.
   */
  #last: Entry | undefined;
  #uncommitted: Entry[] = [];
  #unwritten: Entry[] = [];
  #writing: Entry[] = [];
  #writingBytes = 0;
  #committedBytes = 0;
  #uncommittedBytes = 0;
  /**
   * The sorted keys of the in-memory entries that have a value, including uncommitted ones. The first range scan builds
   * this index.
   */
  #sorted: SortedKeys | undefined;
  /** The eviction cursor. It cycles through the entries in insertion order, so the oldest are evicted first. */
  #evictionCursor: Iterator<Entry, undefined> | undefined;

  constructor(table: Table, cache: StateCache) {
    this.#table = table;
    this.#cache = cache;
    cache.stores.add(this);
    if (table.range('', END, false, 1).length === 0) this.#cachedRanges.add('', END);
  }

  get evictableCount(): number {
    return this.#entries.size - this.#uncommitted.length - this.#unwritten.length - this.#writing.length;
  }

  get(key: ByteKey): Uint8Array | undefined {
    const entry = this.#entries.get(key);
    this.#last = entry;
    return entry?.changed === undefined ? this.#committedOf(key, entry) : (entry.changed ?? undefined);
  }

  getCommitted(key: ByteKey): Uint8Array | undefined {
    return this.#committedOf(key, this.#entries.get(key));
  }

  put(key: ByteKey, value: Uint8Array | null): void {
    const entry = this.#last?.key === key ? this.#last : (this.#entries.get(key) ?? this.#add(key));
    const hadValue = hasValue(entry);
    const growth = sizeOf(key, value) - sizeOf(key, entry.changed);
    if (entry.changed === undefined) this.#uncommitted.push(entry);
    entry.changed = value;
    this.#uncommittedBytes += growth;
    this.#cache.uncommittedBytes += growth;
    this.#index(entry, hadValue);
  }

  range(from: ByteKey, to: ByteKey | undefined, reverse: boolean, limit: number): ByteEntry[] {
    const entries = this.#keysIn(from, to ?? END, reverse, limit).map((key): ByteEntry => [key, this.get(key)!]);
    this.#cachedRanges.trim();
    this.#cache.trim();
    return entries;
  }

  /** Like `range`, but ignores uncommitted changes. Its cost grows with the number of uncommitted changes. */
  rangeCommitted(from: ByteKey, to: ByteKey | undefined, reverse: boolean, limit: number): ByteEntry[] {
    const changed = this.#uncommitted.map(({ key }) => key).filter((key) => key >= from && key < (to ?? END));
    const visible = this.range(from, to, reverse, limit + changed.length).map(([key]) => key);
    const keys = [...new Set([...visible, ...changed])].sort();
    const entries: ByteEntry[] = [];
    for (const key of reverse ? keys.reverse() : keys) {
      if (entries.length >= limit) break;
      const value = this.getCommitted(key);
      if (value !== undefined) entries.push([key, value]);
    }
    return entries;
  }

  commit(): void {
    let unwrittenGrowth = 0;
    for (const entry of this.#uncommitted) {
      const { key, changed, committed } = entry;
      entry.changed = undefined;
      // The key was created and deleted within this transaction, so there is nothing to write to disk.
      if (changed === null && committed === undefined && this.#cachedRanges.has(key)) {
        this.#forget(entry);
        continue;
      }
      const growth = this.#setCommitted(entry, changed === null ? null : toByteKey(changed!));
      unwrittenGrowth += entry.isUnwritten ? growth : sizeOf(key, entry.committed);
      if (!entry.isUnwritten) this.#unwritten.push(entry);
      entry.isUnwritten = true;
    }

    this.unwrittenBytes += unwrittenGrowth;
    this.#cache.unwrittenBytes += unwrittenGrowth;
    this.#endTransaction();
    this.#cache.trim();
  }

  abort(): void {
    for (const entry of this.#uncommitted) {
      const hadValue = hasValue(entry);
      entry.changed = undefined;
      this.#index(entry, hadValue);
      if (entry.committed === undefined) this.#forget(entry);
    }
    this.#endTransaction();
  }

  /**
   * Returns a single-use iterator over the committed changes that are not on disk yet. Call `onWritten` once they are
   * written. Do not call this method again before that.
   */
  takeUnwritten(): Changes {
    for (const entry of this.#unwritten) {
      entry.writing = entry.committed;
      entry.isUnwritten = false;
    }
    this.#writing = this.#unwritten;
    this.#writingBytes = this.unwrittenBytes;
    this.#unwritten = [];
    this.unwrittenBytes = 0;
    return this.#writing.values().map(({ key, writing }) => [key, writing as string | null]);
  }

  onWritten(): void {
    for (const entry of this.#writing) {
      entry.writing = undefined;
      if (entry.committed === null && !entry.isUnwritten && entry.changed === undefined) this.#forget(entry);
    }
    this.#writing = [];
    // Drop the eviction cursor. An idle Map iterator keeps alive every internal hash table that the map has since
    // replaced.
    this.#evictionCursor = undefined;
    this.#cache.unwrittenBytes -= this.#writingBytes;
    this.#writingBytes = 0;
    this.#cache.trim();
  }

  evict(count: number): void {
    for (let left = count; left > 0; ) {
      this.#evictionCursor ??= this.#entries.values();
      const entry = this.#evictionCursor.next().value;
      if (entry === undefined) this.#evictionCursor = undefined;
      else if (!entry.isUnwritten && entry.writing === undefined && entry.changed === undefined) {
        this.#forget(entry);
        left--;
      }
    }
  }

  /** Drops all changes and releases the store's share of the cache. No disk write may be in flight. */
  close(): void {
    this.#endTransaction();
    this.#cache.committedBytes -= this.#committedBytes;
    this.#cache.unwrittenBytes -= this.unwrittenBytes + this.#writingBytes;
    this.#cache.stores.delete(this);
  }

  #committedOf(key: ByteKey, entry: Entry | undefined): Uint8Array | undefined {
    let value = entry?.committed;
    if (value === undefined) {
      if (this.#cachedRanges.has(key)) return undefined;
      value = this.#table.get(key) ?? null;
      this.#remember(entry ?? this.#add(key), value);
      this.#cache.trim();
    }
    return value === null ? undefined : bytesOf(value);
  }

  #keysIn(from: ByteKey, to: ByteKey, reverse: boolean, limit: number): ByteKey[] {
    if (from >= to) return [];
    const sorted = this.#sorted ?? this.#sort();
    for (let count = Math.max(MIN_LOAD, Math.min(limit, MAX_LOAD)); ; count = Math.min(count * 2, MAX_LOAD)) {
      const border = reverse ? this.#cachedRanges.startBefore(to) : this.#cachedRanges.endFrom(from);
      if (reverse ? border <= from : border >= to) return sorted.range(from, to, reverse, limit);
      const keys = reverse ? sorted.range(border, to, true, limit) : sorted.range(from, border, false, limit);
      if (keys.length >= limit) return keys;
      if (reverse) this.#load(from, border, true, count);
      else this.#load(border, to, false, count);
    }
  }

  #load(from: ByteKey, to: ByteKey, reverse: boolean, count: number): void {
    const rows = this.#table.range(from, to, reverse, count);
    for (const [key, value] of rows) {
      const entry = this.#entries.get(key) ?? this.#add(key);
      if (entry.committed === undefined) this.#remember(entry, value);
    }
    const last = rows[count - 1]?.[0];
    if (last === undefined) this.#cachedRanges.add(from, to);
    else if (reverse) this.#cachedRanges.add(last, to);
    else this.#cachedRanges.add(from, after(last));
  }

  #sort(): SortedKeys {
    this.#sorted = new SortedKeys();
    for (const entry of this.#entries.values()) this.#index(entry, false);
    return this.#sorted;
  }

  #index(entry: Entry, hadValue: boolean): void {
    if (this.#sorted === undefined || hasValue(entry) === hadValue) return;
    if (hadValue) this.#sorted.delete(entry.key);
    else this.#sorted.add(entry.key);
  }

  #add(key: ByteKey): Entry {
    const entry = { key, committed: undefined, changed: undefined, writing: undefined, isUnwritten: false };
    this.#entries.set(key, entry);
    this.#last = entry;
    return entry;
  }

  #remember(entry: Entry, value: string | null): void {
    const hadValue = hasValue(entry);
    this.#setCommitted(entry, value);
    this.#index(entry, hadValue);
  }

  #forget(entry: Entry): void {
    if (entry.committed != null) {
      this.#cachedRanges.forget(entry.key);
      this.#sorted?.delete(entry.key);
    }
    this.#setCommitted(entry, undefined);
    this.#entries.delete(entry.key);
    this.#last = undefined;
  }

  /** Sets an entry's committed value, updates the memory accounting, and returns the growth in bytes. */
  #setCommitted(entry: Entry, value: string | null | undefined): number {
    const growth = sizeOf(entry.key, value) - sizeOf(entry.key, entry.committed);
    entry.committed = value;
    this.#committedBytes += growth;
    this.#cache.committedBytes += growth;
    return growth;
  }

  #endTransaction(): void {
    this.#uncommitted = [];
    this.#cache.uncommittedBytes -= this.#uncommittedBytes;
    this.#uncommittedBytes = 0;
  }
}
