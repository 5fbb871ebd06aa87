import {
  int32Key,
  NO_BYTES,
  timeAt,
  timeKey,
  timestampOf,
  withoutTimestamp,
  withTimestamp,
} from '../formats/fields.ts';
import type { ByteEntry, ByteKey } from './byte-store.ts';
import { AHEAD_HEADER, StateStore, type TableStore, type WriteOutcome } from './state-store.ts';

/** The key under which the store keeps the highest timestamp that it has seen. It sorts before all other keys. */
const TIME_ID = '';
const WRITES_PER_SWEEP = 64;

/**
 * A versioned key-value store (KIP-889). Each version is stored under: key size (4 bytes), key, timestamp (8 bytes). A
 * tombstone is stored as an empty value.
 */
export class VersionedStore extends StateStore implements TableStore {
  readonly #historyMs = this.plan.layout.kind === 'versioned' ? this.plan.layout.historyMs : 0;
  #observedMs = timestampOf(this.bytes.get(TIME_ID) ?? withTimestamp(NO_BYTES, -1));
  #cursor: ByteKey = '\0';
  #writes = 0;
  #isRestoringAhead = false;

  /** The start of the history retention period. */
  get #historyFromMs(): number {
    return this.#isRestoringAhead ? -1 : this.limited(this.#observedMs) - this.#historyMs;
  }

  override refresh(): void {
    this.#observedMs = timestampOf(this.bytes.get(TIME_ID) ?? withTimestamp(NO_BYTES, -1));
  }

  read(id: ByteKey): Uint8Array | undefined {
    return this.readAsOf(id, Number.POSITIVE_INFINITY);
  }

  /**
   * Returns the version that was valid at `timeMs`. If `timeMs` is older than the history retention period, only the
   * key's latest version can match.
   */
  readAsOf(id: ByteKey, timeMs: number): Uint8Array | undefined {
    const isForgotten = timeMs < this.#historyFromMs;
    const timestamped = this.#lastUpTo(id, isForgotten ? Number.POSITIVE_INFINITY : timeMs)?.[1];
    return timestamped === undefined || timestamped.length === 0 || timestampOf(timestamped) > timeMs
      ? undefined
      : timestamped;
  }

  write(id: ByteKey, timestamped: Uint8Array | null, timestamp: number): WriteOutcome {
    if (timestamp < this.#historyFromMs) return 'expired';
    const versionId = int32Key(id.length) + id + timeKey(timestamp);
    const isLatest =
      timestamp >= this.#observedMs || (this.#lastUpTo(id, Number.POSITIVE_INFINITY)?.[0] ?? '') <= versionId;
    this.bytes.put(versionId, timestamped ?? NO_BYTES);
    if (timestamp > this.#observedMs) this.bytes.put(TIME_ID, withTimestamp(NO_BYTES, timestamp));
    this.#observedMs = Math.max(this.#observedMs, timestamp);
    if (++this.#writes % WRITES_PER_SWEEP === 0) this.#sweep();
    return isLatest ? 'latest' : 'older';
  }

  log(id: ByteKey, timestamped: Uint8Array | null, timestamp: number): void {
    const headers = this.limited(this.#observedMs) < this.#observedMs ? [AHEAD_HEADER] : undefined;
    this.send(id, timestamped && withoutTimestamp(timestamped), timestamp, headers);
  }

  idOf(key: unknown): ByteKey {
    return this.key.encodeKey(key);
  }

  keyOf(id: ByteKey): unknown {
    return this.key.decodeKey(id);
  }

  override restore(key: ByteKey, value: Uint8Array | null, timestamp: number, isAhead: boolean): void {
    this.#isRestoringAhead = isAhead;
    this.write(key, value && withTimestamp(value, timestamp), timestamp);
  }

  #lastUpTo(id: ByteKey, timeMs: number): ByteEntry | undefined {
    const prefix = int32Key(id.length) + id;
    return this.bytes.range(prefix, `${prefix}${timeKey(timeMs)}\0`, true, 1)[0];
  }

  /**
   * Deletes versions that were superseded or deleted before the start of the history retention period. Each call scans
   * one page, and successive calls cycle through the store.
   */
  #sweep(): void {
    const length = 3 * WRITES_PER_SWEEP;
    const page = this.bytes.range(this.#cursor, undefined, false, length);
    const isOld = (id: ByteKey) => timeAt(id, id.length - 8) < this.#historyFromMs;
    for (const [index, [id, value]] of page.entries()) {
      const next = page[index + 1]?.[0];
      const isReplaced = next !== undefined && next.slice(0, -8) === id.slice(0, -8) && isOld(next);
      if (isReplaced || (value.length === 0 && isOld(id))) this.bytes.put(id, null);
    }
    this.#cursor = page.length < length ? '\0' : page.at(-1)![0];
  }
}
