import { sizeOfHeaders, timestampOf, withoutTimestamp, withTimestamp } from '../formats/fields.ts';
import type { Header } from '../task/task-ports.ts';
import type { ByteEntry, ByteKey } from './byte-store.ts';
import type { ReplacedValues } from './replaced-values.ts';
import { PAGE_LENGTH, StateStore, scan, type TableStore, type WriteOutcome } from './state-store.ts';

/**
 * A store with one timestamped value per key. With a TTL, an incremental sweep cycles through the keys to find expired
 * entries, so no time index is needed.
 */
export class KeyValueStore extends StateStore implements TableStore {
  readonly ttlMs = this.plan.layout.kind === 'key-value' ? this.plan.layout.ttlMs : undefined;
  /** Set if a stream that is out of order looks the table up. */
  replaced: ReplacedValues | undefined;
  #cursor: ByteKey = '';
  #addedSinceSweep = 0;
  /**
   * A lower bound on the timestamps of all entries. No sweep is needed until an entry with this timestamp would have
   * expired.
   */
  #oldestMs = -1;
  #oldestOfRoundMs = Number.POSITIVE_INFINITY;

  read(id: ByteKey): Uint8Array | undefined {
    return this.bytes.get(id);
  }

  /**
   * Like `read`, but treats an expired entry as absent even if the sweep has not deleted it yet. It leaves out the
   * updates after `asOfMs` as far as `replaced` has the earlier values.
   */
  readLive(id: ByteKey, streamTimeMs: number, asOfMs?: number): Uint8Array | undefined {
    const timestamped = this.#asOf(id, this.bytes.get(id), asOfMs);
    return timestamped === undefined || this.hasExpired(timestamped, streamTimeMs, asOfMs) ? undefined : timestamped;
  }

  /** Returns the entries of a range. Like `readLive`, it leaves out the updates after `asOfMs`. */
  *scan(from: ByteKey, to: ByteKey | undefined, reverse: boolean, asOfMs?: number): Generator<ByteEntry> {
    const changed = asOfMs === undefined ? undefined : this.replaced?.findKeys(asOfMs);
    // The next of these keys is at the end.
    const deleted = [...(changed ?? [])]
      .filter((id) => id >= from && (to === undefined || id < to) && this.bytes.get(id) === undefined)
      .sort((a, b) => (a < b === reverse ? -1 : 1));
    const entryOf = (id: ByteKey, latest?: Uint8Array): ByteEntry[] => {
      const timestamped = this.#asOf(id, latest, asOfMs);
      return timestamped === undefined ? [] : [[id, timestamped]];
    };

    for (const [id, latest] of scan(this.bytes, from, to, reverse)) {
      while (deleted.length > 0 && deleted.at(-1)! > id === reverse) yield* entryOf(deleted.pop()!);
      yield* entryOf(id, latest);
    }
    for (const id of deleted.reverse()) yield* entryOf(id);
  }

  #asOf(id: ByteKey, latest: Uint8Array | undefined, asOfMs: number | undefined): Uint8Array | undefined {
    return asOfMs === undefined || this.replaced === undefined ? latest : this.replaced.find(id, asOfMs, latest);
  }

  /** Behind a repartition, the stream time trails the time `asOfMs` of the record that looks the entry up. */
  hasExpired(timestamped: Uint8Array, streamTimeMs: number, asOfMs = -1): boolean {
    if (this.ttlMs === undefined) return false;
    return timestampOf(timestamped) + this.ttlMs <= Math.max(streamTimeMs, Number.isFinite(asOfMs) ? asOfMs : -1);
  }

  write(id: ByteKey, timestamped: Uint8Array | null, timestamp: number, isNew: boolean): WriteOutcome {
    this.replaced?.add(id, timestamp, this.bytes);
    this.bytes.put(id, timestamped);
    if (this.ttlMs === undefined || timestamped === null) return 'latest';
    if (isNew) this.#addedSinceSweep++;
    this.#oldestMs = Math.min(this.#oldestMs, timestamp);
    this.#oldestOfRoundMs = Math.min(this.#oldestOfRoundMs, timestamp);
    return 'latest';
  }

  log(id: ByteKey, timestamped: Uint8Array | null, timestamp: number): void {
    this.send(id, timestamped && withoutTimestamp(timestamped), timestamp);
  }

  /** Serializes a value, and writes it to both the store and the changelog. */
  put(id: ByteKey, value: unknown, timestamp: number, headers?: readonly Header[]): void {
    const timestamped = value === null ? null : this.value.encodeTimestamped(value, timestamp);
    if (headers !== undefined) this.checkSize(id.length + (timestamped?.length ?? 0) + sizeOfHeaders(headers));
    this.write(id, timestamped, timestamp, true);
    this.send(id, timestamped && withoutTimestamp(timestamped), timestamp, headers);
  }

  idOf(key: unknown): ByteKey {
    return this.key.encodeKey(key);
  }

  keyOf(id: ByteKey): unknown {
    return this.key.decodeKey(id);
  }

  override restore(key: ByteKey, value: Uint8Array | null, timestamp: number): void {
    this.bytes.put(key, value && withTimestamp(value, timestamp));
  }

  /**
   * Scans the next page of keys and returns the expired entries, which the caller must delete. A page has more keys
   * than were added since the last call, so the sweep keeps up with writes.
   */
  sweep(streamTimeMs: number): ByteEntry[] {
    const length = PAGE_LENGTH + 2 * this.#addedSinceSweep;
    this.#addedSinceSweep = 0;
    if (this.ttlMs === undefined || this.#oldestMs + this.ttlMs > streamTimeMs) return [];
    if (this.#cursor === '') this.#oldestOfRoundMs = Number.POSITIVE_INFINITY;
    const page = this.bytes.range(this.#cursor, undefined, false, length);
    const expired: ByteEntry[] = [];
    for (const entry of page) {
      if (this.hasExpired(entry[1], streamTimeMs)) expired.push(entry);
      else this.#oldestOfRoundMs = Math.min(this.#oldestOfRoundMs, timestampOf(entry[1]));
    }
    this.#cursor = page.length < length ? '' : `${page.at(-1)![0]}\0`;
    if (this.#cursor === '') this.#oldestMs = this.#oldestOfRoundMs;
    return expired;
  }
}
