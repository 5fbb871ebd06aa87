/**
 * The values that a table has replaced, for as long as a stream record may still need them.
 *
 * Behind a repartition, a record of 10:30 from a fast task can come before one of 10:05 from a slow task. The table has
 * then been read up to 10:30, and the second record needs the value that was valid before. So an update of 10:20 leaves
 * the entry "until 10:20, this key had that value", which expires once the watermark has passed 10:20.
 *
 * A new key needs no entry: a value that is too new and has replaced none shows that the key was absent.
 *
 * The entries are in a window store with its own changelog, so the table's store and changelog stay as they are in
 * Java.
 */
import { timeKey, timestampOf, withoutTimestamp, withTimestamp } from '../formats/fields.ts';
import type { ByteKey, ByteStore } from './byte-store.ts';
import { scan } from './state-store.ts';
import type { WindowStore } from './window-store.ts';

const NEVER = Number.POSITIVE_INFINITY;
/** What an entry has in addition to its row: the 13 bytes of `WindowStore.idAt`, and a timestamp. */
const ENTRY_OVERHEAD = 21;

export class ReplacedValues {
  readonly #store: WindowStore;
  readonly #nowMs: () => number;

  constructor(store: WindowStore, nowMs: () => number) {
    this.#store = store;
    this.#nowMs = nowMs;
  }

  /** @throws RangeError if a row with this many bytes could not be kept here, so that no update could replace it. */
  checkSize(size: number): void {
    this.#store.checkSize(size + ENTRY_OVERHEAD);
  }

  /** Call this before each update of `table`. */
  add(key: ByteKey, timestamp: number, table: ByteStore): void {
    const store = this.#store;
    const limitMs = store.limited(NEVER);
    const isOutOfOrder = timestamp <= store.observedMs && limitMs < store.observedMs;
    if (timestamp <= limitMs && !isOutOfOrder) return;

    // The last update of a key wins, so it also replaces those with later timestamps.
    const later = isOutOfOrder ? [...store.fetch(key, Math.max(timestamp, limitMs + 1), NEVER)] : [];
    const id = store.idAt(key, timestamp);
    if (timestamp > limitMs && later[0]?.[0] !== id) {
      const before = later.length > 0 ? withoutTimestamp(later[0]![1]) : table.get(key);
      if (before !== undefined) this.#write(id, withTimestamp(before, timestamp));
    }
    for (const [laterId] of later) if (laterId !== id) this.#write(laterId, null);
    store.expire();
  }

  /**
   * Returns the value that a key had at `timeMs`, given its `latest` one. A time before the watermark counts as that.
   */
  find(key: ByteKey, timeMs: number, latest: Uint8Array | undefined): Uint8Array | undefined {
    if (latest !== undefined && timestampOf(latest) <= timeMs) return latest;
    const store = this.#store;
    const asOfMs = Math.max(timeMs, store.limited(NEVER));
    const [entry] =
      store.observedMs > asOfMs ? store.bytes.range(store.idAt(key, asOfMs + 1), store.idAt(key, NEVER), false, 1) : [];
    const value = entry === undefined ? latest : withoutTimestamp(entry[1]);
    return value !== undefined && timestampOf(value) <= asOfMs ? value : undefined;
  }

  /** Returns the keys that may have been replaced or deleted after `timeMs`. */
  findKeys(timeMs: number): Set<ByteKey> {
    const keys = new Set<ByteKey>();
    for (const [indexKey] of scan(this.#store.bytes, `t${timeKey(timeMs + 1)}`, 'u')) keys.add(indexKey.slice(9));
    return keys;
  }

  #write(id: ByteKey, entry: Uint8Array | null): void {
    this.#store.write(id, entry, 0, true);
    // With an old timestamp, as in a replay, the changelog's retention would delete the record at once.
    this.#store.log(id, entry, Math.floor(this.#nowMs()));
  }
}
