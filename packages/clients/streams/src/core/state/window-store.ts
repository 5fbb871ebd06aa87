import { int32Key, NO_BYTES, timeAt, timeKey, withoutTimestamp, withTimestamp } from '../formats/fields.ts';
import type { Windowed } from '../formats/serdes.ts';
import type { Header } from '../task/task-ports.ts';
import type { ByteEntry, ByteKey } from './byte-store.ts';
import { DueEntries } from './due-entries.ts';
import { AHEAD_HEADER, StateStore, scan, scanShortRange, type TableStore, type WriteOutcome } from './state-store.ts';

const NO_COUNTER = int32Key(0);
const ADDITIONS_PER_EXPIRY = 64;
/**
 * During restoration, windows are kept at least this long past their retention, because their final results may not
 * have been emitted yet.
 */
const RESTORE_MARGIN_MS = 60_000;

/**
 * A window store or session store.
 *
 * An entry is identified by a record key, a time (8 bytes) and a suffix. For a window, the time is its start, and the
 * suffix is a 4-byte sequence number if the store retains duplicates. For a session, the time is its end, and the
 * suffix is its start (8 bytes).
 *
 * There are two layouts:
 *
 * - Ordered by time: the store key is `t` + time + key.
 * - Ordered by key: the store key is `k` + key size (4 bytes) + key + time + suffix, and an empty entry under `t` +
 *   time + suffix + key indexes it by time.
 */
export class WindowStore extends StateStore implements TableStore {
  readonly #window = this.plan.layout.kind === 'window' ? this.plan.layout : undefined;
  readonly #retentionMs = 'retentionMs' in this.plan.layout ? Math.max(this.plan.layout.retentionMs, 1) : 1;
  readonly #restoreMarginMs = Math.max(this.#retentionMs, RESTORE_MARGIN_MS);
  readonly #isInclusive = 'isInclusive' in this.plan.layout && this.plan.layout.isInclusive;
  readonly #isByTime = this.#window?.order === 'time';
  readonly #suffixSize = this.#window === undefined ? 8 : this.#window.hasDuplicates ? 4 : 0;
  /** The highest window time in the store. As in Java, the retention period is counted back from this time. */
  observedMs = this.#latestTime();
  readonly #observedAtOpenMs = this.observedMs;
  #expired = new DueEntries(this.bytes, 't', 0);
  #additions = 0;
  #counter = 0;
  /**
   * The iterator that finds the windows whose final results are due, if there is one. The store notifies it of each new
   * entry's time.
   */
  watcher: DueEntries | undefined;

  /** The earliest window time that is still within the retention period. */
  get liveFromMs(): number {
    return this.limited(this.observedMs) - this.#retentionMs + (this.#isInclusive ? 0 : 1);
  }

  override refresh(): void {
    this.observedMs = Math.max(this.observedMs, this.#latestTime());
  }

  idAt(key: ByteKey, timeMs: number, suffix: ByteKey = ''): ByteKey {
    return this.#isByTime ? `t${timeKey(timeMs)}${key}` : `k${int32Key(key.length)}${key}${timeKey(timeMs)}${suffix}`;
  }

  /**
   * Returns an unused store key for another value with the same key and timestamp. The sequence number restarts when
   * the task does, so keys that are already taken are skipped.
   */
  nextId(key: ByteKey, timeMs: number): ByteKey {
    for (;;) {
      this.#counter = (this.#counter + 1) & 0x7fff_ffff;
      const id = this.idAt(key, timeMs, int32Key(this.#counter));
      if (timeMs > this.#observedAtOpenMs || this.bytes.get(id) === undefined) return id;
    }
  }

  idOf(windowed: unknown): ByteKey {
    const { key, start, end } = windowed as Windowed<unknown>;
    const bytes = this.key.encodeKey(key);
    return this.#window === undefined ? this.idAt(bytes, end, timeKey(start)) : this.idAt(bytes, start);
  }

  keyOf(id: ByteKey): Windowed<unknown> {
    return this.windowOf(id, this.key.decodeKey(this.#keyBytesOf(id)));
  }

  /** Returns the serialized record keys of the first `count` entries. */
  firstKeys(count: number): ByteKey[] {
    const [from, to] = this.#isByTime ? ['t', 'u'] : ['k', 'l'];
    return this.bytes.range(from, to, false, count).map(([id]) => this.#keyBytesOf(id));
  }

  /** Returns the key of an entry as `windowed` or `sessionWindowed` serializes it. */
  windowedKeyOf(id: ByteKey): ByteKey {
    return this.#keyBytesOf(id) + (this.#isByTime ? id.slice(1, 9) : id.slice(-8 - this.#suffixSize));
  }

  windowOf<Key>(id: ByteKey, key: Key): Windowed<Key> {
    const time = this.timeOf(id);
    if (this.#window === undefined) return { key, start: timeAt(id, id.length - 8), end: time };
    return { key, start: time, end: this.#window.endOf?.(time) ?? time + this.#window.sizeMs };
  }

  timeOf(id: ByteKey): number {
    return timeAt(id, this.#isByTime ? 1 : id.length - this.#suffixSize - 8);
  }

  read(id: ByteKey): Uint8Array | undefined {
    return this.timeOf(id) < this.liveFromMs ? undefined : this.bytes.get(id);
  }

  /** Returns the entries of a key whose times are from `fromMs` to `toMs`, both included. */
  fetch(key: ByteKey, fromMs: number, toMs: number, reverse = false): Iterable<ByteEntry> {
    const from = Math.max(fromMs, this.liveFromMs, 0);
    if (from > Math.min(toMs, this.observedMs)) return [];
    if (this.#isByTime) return this.#fetchByTime(key, from, toMs);
    const low = this.idAt(key, from);
    const high = this.idAt(key, toMs + 1);
    return reverse ? scan(this.bytes, low, high, true) : scanShortRange(this.bytes, low, high);
  }

  write(id: ByteKey, timestamped: Uint8Array | null, _timestamp: number, isNew: boolean): WriteOutcome {
    const time = this.timeOf(id);
    this.bytes.put(id, timestamped);
    if (time > this.observedMs) this.observedMs = time;
    if (timestamped !== null && !isNew) return 'latest';
    if (!this.#isByTime)
      this.bytes.put(`t${id.slice(-8 - this.#suffixSize)}${this.#keyBytesOf(id)}`, timestamped && NO_BYTES);
    if (timestamped === null) return 'latest';
    this.#additions++;
    this.#expired.notice(time);
    this.watcher?.notice(time);
    return 'latest';
  }

  log(id: ByteKey, timestamped: Uint8Array | null, timestamp: number, headers?: readonly Header[]): void {
    const latestMs = Math.max(this.observedMs, this.timeOf(id));
    const isAhead = latestMs - this.#restoreMarginMs > this.limited(latestMs);
    this.send(
      this.windowedKeyOf(id) + (this.#suffixSize === 0 ? NO_COUNTER : ''),
      timestamped && withoutTimestamp(timestamped),
      timestamp,
      isAhead ? [...(headers ?? []), AHEAD_HEADER] : headers,
    );
  }

  override restore(key: ByteKey, value: Uint8Array | null, timestamp: number, isAhead: boolean): void {
    if (value === null && this.#window?.hasDuplicates) return;
    const timePosition = key.length - (this.#window === undefined ? 16 : 12);
    const suffix = this.#suffixSize === 0 ? '' : key.slice(-this.#suffixSize);
    const id = this.idAt(key.slice(0, timePosition), timeAt(key, timePosition), suffix);
    this.write(id, value && withTimestamp(value, timestamp), timestamp, true);
    if (!isAhead) this.expire(this.#restoreMarginMs);
  }

  /**
   * Deletes expired entries in batches. A batch deletes at most twice as many entries as were added since the previous
   * batch.
   *
   * As in Java, no tombstones are written, because the changelog topic's retention removes the expired records.
   */
  expire(marginMs = 1): void {
    if (this.#additions < ADDITIONS_PER_EXPIRY) return;
    for (const [indexKey] of this.#expired.take(this.liveFromMs - 1 - marginMs, 2 * this.#additions)) {
      this.bytes.put(indexKey, null);
      if (!this.#isByTime) this.bytes.put(this.#idOfIndex(indexKey), null);
    }
    this.#additions = 0;
  }

  /**
   * Returns the store key and value for an entry from `DueEntries`. If the entry belongs to the time index, this looks
   * up the actual entry.
   */
  resolve(due: ByteEntry): readonly [ByteKey, Uint8Array | undefined] {
    if (this.#isByTime) return due;
    const id = this.#idOfIndex(due[0]);
    return [id, this.bytes.get(id)];
  }

  #idOfIndex(indexKey: ByteKey): ByteKey {
    const key = indexKey.slice(9 + this.#suffixSize);
    return `k${int32Key(key.length)}${key}${indexKey.slice(1, 9 + this.#suffixSize)}`;
  }

  #keyBytesOf(id: ByteKey): ByteKey {
    return this.#isByTime ? id.slice(9) : id.slice(5, -8 - this.#suffixSize);
  }

  #latestTime(): number {
    const [last] = this.bytes.range('t', 'u', true, 1);
    return last === undefined ? -1 : timeAt(last[0], 1);
  }

  /**
   * Finds the windows of one key in a store that is ordered by time, by seeking to the key once for each distinct
   * window start.
   */
  *#fetchByTime(key: ByteKey, fromMs: number, toMs: number): Generator<ByteEntry> {
    for (let time = fromMs; time <= toMs; ) {
      const id = this.idAt(key, time);
      const [next] = this.bytes.range(id, 'u', false, 1);
      if (next === undefined) return;
      if (next[0] === id) yield next;
      time = Math.max(time + 1, this.timeOf(next[0]));
    }
  }
}
