import { stamp, timestampOf, unstamped } from '../formats/fields.ts';
import type { Header } from '../task/task-ports.ts';
import type { ByteEntry, ByteKey } from './byte-store.ts';
import { PAGE_LENGTH, Stored, type TableStore, type WriteOutcome } from './stored.ts';

/** A store with one timestamped value per key. With a TTL, an incremental sweep cycles through the keys to find expired entries, so no time index is needed. */
export class KeyValueStore extends Stored implements TableStore {
  readonly ttlMs = this.plan.layout.kind === 'key-value' ? this.plan.layout.ttlMs : undefined;
  #cursor: ByteKey = '';
  #addedSinceSweep = 0;
  /** A lower bound on the timestamps of all entries. The sweep is skipped until this time has expired. */
  #oldestMs = -1;
  #oldestOfRoundMs = Number.POSITIVE_INFINITY;

  read(id: ByteKey): Uint8Array | undefined {
    return this.bytes.get(id);
  }

  /** Like `read`, but treats an expired entry as absent even if the sweep has not deleted it yet. */
  readLive(id: ByteKey, streamTimeMs: number): Uint8Array | undefined {
    const stamped = this.bytes.get(id);
    return stamped === undefined || this.hasExpired(stamped, streamTimeMs) ? undefined : stamped;
  }

  hasExpired(stamped: Uint8Array, streamTimeMs: number): boolean {
    return this.ttlMs !== undefined && timestampOf(stamped) + this.ttlMs <= streamTimeMs;
  }

  write(id: ByteKey, stamped: Uint8Array | null, timestamp: number, isNew: boolean): WriteOutcome {
    this.bytes.put(id, stamped);
    if (this.ttlMs === undefined || stamped === null) return 'latest';
    if (isNew) this.#addedSinceSweep++;
    this.#oldestMs = Math.min(this.#oldestMs, timestamp);
    this.#oldestOfRoundMs = Math.min(this.#oldestOfRoundMs, timestamp);
    return 'latest';
  }

  log(id: ByteKey, stamped: Uint8Array | null, timestamp: number): void {
    this.send(id, stamped && unstamped(stamped), timestamp);
  }

  /** Serializes a value, and writes it to both the store and the changelog. */
  put(id: ByteKey, value: unknown, timestamp: number, headers?: readonly Header[]): void {
    const stamped = value === null ? null : this.value.encodeStamped(value, timestamp);
    this.write(id, stamped, timestamp, true);
    this.send(id, stamped && unstamped(stamped), timestamp, headers);
  }

  idOf(key: unknown): ByteKey {
    return this.key.encodeKey(key);
  }

  keyOf(id: ByteKey): unknown {
    return this.key.decodeKey(id);
  }

  override restore(key: ByteKey, value: Uint8Array | null, timestamp: number): void {
    this.bytes.put(key, value && stamp(value, timestamp));
  }

  /** Scans the next page of keys and returns the expired entries, which the caller must delete. The page is longer than the number of keys added since the last call, so the sweep keeps up with writes. */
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
