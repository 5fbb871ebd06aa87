/** The base class and shared helpers of all state stores. */
import type { Header } from '../task/task-ports.ts';
import type { StorePlan } from '../topology/store-plan.ts';
import type { ByteEntry, ByteKey, ByteStore } from './byte-store.ts';
import { Codec } from './codec.ts';

/** How many entries a long scan reads at a time. */
export const PAGE_LENGTH = 256;

/**
 * Marks a changelog record that was written while its store kept entries beyond their retention, because the watermark
 * was behind. Restoring such a record must not expire anything. Java ignores the header.
 */
export const AHEAD_HEADER: Header = { key: '__streams.ahead', value: null };

/** Sends a record to the changelog. */
export type ChangelogWriter = (
  key: ByteKey,
  value: Uint8Array | null,
  timestamp: number,
  headers?: readonly Header[],
) => void;

/**
 * The base class of state stores. It can also be used directly, as a plain byte store whose entries have the same bytes
 * as its changelog records.
 */
export class StateStore {
  readonly plan: StorePlan;
  readonly bytes: ByteStore;
  readonly key: Codec;
  readonly value: Codec;
  readonly send: ChangelogWriter;
  /**
   * Throws if an entry with this many bytes is too large for the changelog. Each write is checked; call this first if a
   * record has other effects before its write.
   */
  checkSize: (size: number) => void = () => undefined;
  /** The times of the operators that use the store. Retention is counted back from the lowest of them at most. */
  users: { readonly limitMs: number }[] = [];

  constructor(plan: StorePlan, bytes: ByteStore, send: ChangelogWriter = () => undefined) {
    this.plan = plan;
    this.bytes = bytes;
    this.key = new Codec(plan.key, plan.serdeTopic, true);
    this.value = new Codec(plan.value, plan.serdeTopic, false);
    this.send = send;
  }

  /**
   * Applies a changelog record to the store. The store may keep `value` without copying it. `isAhead` says whether the
   * record has `AHEAD_HEADER`.
   */
  restore(key: ByteKey, value: Uint8Array | null, _timestamp: number, _isAhead: boolean): void {
    this.bytes.put(key, value);
  }

  /** Reads again what the store remembers about its bytes, because another stage of the task has changed them. */
  refresh(): void {}

  /** Returns `timeMs`, but at most the limit of the store's users. */
  limited(timeMs: number): number {
    let limitMs = timeMs;
    for (const user of this.users) limitMs = Math.min(limitMs, user.limitMs);
    return limitMs;
  }
}

/**
 * The result of a store write:
 *
 * - `latest`: the value is now the key's current one.
 * - `older`: a versioned store kept the value, but already has a later version.
 * - `expired`: the value was too old to be stored.
 */
export type WriteOutcome = 'latest' | 'older' | 'expired';

/**
 * A store that can materialize a table. Its values have a timestamp prefix. An `id` is the store key of an entry: the
 * serialized record key, plus the window in a windowed store.
 */
export interface TableStore extends StateStore {
  read(id: ByteKey): Uint8Array | undefined;
  /**
   * Writes to the store, but not to its changelog. Pass `isNew: false` only if the key is known to exist, because the
   * store then does not update its index.
   */
  write(id: ByteKey, timestamped: Uint8Array | null, timestamp: number, isNew: boolean): WriteOutcome;
  log(id: ByteKey, timestamped: Uint8Array | null, timestamp: number): void;
  idOf(key: unknown): ByteKey;
  keyOf(id: ByteKey): unknown;
}

/** Returns all entries of a range, which it reads page by page. */
export function* scan(bytes: ByteStore, from: ByteKey, to: ByteKey | undefined, reverse = false): Generator<ByteEntry> {
  for (let [low, high] = [from, to]; ; ) {
    const page = bytes.range(low, high, reverse, PAGE_LENGTH);
    yield* page;
    if (page.length < PAGE_LENGTH) return;
    if (reverse) high = page.at(-1)![0];
    else low = `${page.at(-1)![0]}\0`;
  }
}

/** Like an ascending `scan`, but faster if the range has only a few entries, as it does in most lookups. */
export function scanShortRange(bytes: ByteStore, from: ByteKey, to: ByteKey | undefined): Iterable<ByteEntry> {
  const page = bytes.range(from, to, false, PAGE_LENGTH);
  return page.length < PAGE_LENGTH ? page : scan(bytes, from, to);
}
