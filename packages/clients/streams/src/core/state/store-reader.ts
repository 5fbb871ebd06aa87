/** Typed, read-only access to stores, for interactive queries and for `process`. */
import { keyAfterPrefix, timestampOf } from '../formats/fields.ts';
import type { StorePlan } from '../topology/store-plan.ts';
import type { ByteStore } from './byte-store.ts';
import { KeyValueStore } from './key-value-store.ts';
import { openStore } from './open-store.ts';
import type { StateStore } from './state-store.ts';
import type { KeyValueReader, VersionedReader, WindowReader } from './store-types.ts';
import { VersionedStore } from './versioned-store.ts';
import { WindowStore } from './window-store.ts';
import { findWindows } from './windowed-entries.ts';

export type AnyReader =
  | KeyValueReader<unknown, unknown>
  | VersionedReader<unknown, unknown>
  | WindowReader<unknown, unknown>;

/**
 * Returns a reader for a single query. Do not reuse the reader, because it caches the store's latest timestamp.
 *
 * @throws TypeError if the store is an internal buffer of a join or of `suppress`.
 */
export function storeReader(plan: StorePlan, bytes: ByteStore): AnyReader {
  return createReader(openStore(plan, bytes), () => -1);
}

/**
 * Returns the reader that matches the kind of store: key-value, versioned or windowed. A key-value reader leaves out
 * the updates after `asOfMs`, if the store keeps its replaced values.
 */
export function createReader(store: StateStore, streamTimeMs: () => number, asOfMs?: () => number): AnyReader {
  if (store instanceof KeyValueStore)
    return {
      ...keyValueReader(store, streamTimeMs, asOfMs),
      windows: (key, from = 0, to = Number.POSITIVE_INFINITY) => findWindows(store, key, from, to),
    };
  if (store instanceof VersionedStore) return versionedReader(store);
  if (store instanceof WindowStore) return windowReader(store);
  throw new TypeError(`the store ${store.plan.name} is a buffer, which cannot be queried`);
}

export function keyValueReader(
  store: KeyValueStore,
  streamTimeMs: () => number,
  asOfMs?: () => number,
): KeyValueReader<unknown, unknown> {
  return {
    get(key) {
      const timestamped = store.readLive(store.idOf(key), streamTimeMs(), asOfMs?.());
      return timestamped && store.value.decodeTimestamped(timestamped);
    },
    *entries({ from, to, prefix, reverse = false } = {}) {
      const start = prefix === undefined ? '' : store.idOf(prefix);
      const low = from === undefined ? '' : store.idOf(from);
      const [high] = [keyAfterPrefix(start), to === undefined ? undefined : `${store.idOf(to)}\0`].sort();
      const first = [low, start].sort()[1]!;
      if (high !== undefined && high <= first) return;
      for (const [id, timestamped] of store.scan(first, high, reverse, asOfMs?.()))
        if (!store.hasExpired(timestamped, streamTimeMs(), asOfMs?.()))
          yield [store.keyOf(id), store.value.decodeTimestamped(timestamped)];
    },
  };
}

export function versionedReader(store: VersionedStore): VersionedReader<unknown, unknown> {
  return {
    get(key, asOf = Number.POSITIVE_INFINITY) {
      const timestamped = store.readAsOf(store.idOf(key), asOf);
      return timestamped && { value: store.value.decodeTimestamped(timestamped), timestamp: timestampOf(timestamped) };
    },
  };
}

export function windowReader(store: WindowStore): WindowReader<unknown, unknown> {
  const isSession = store.plan.layout.kind === 'session';
  return {
    *windows(key, from = 0, to = Number.POSITIVE_INFINITY) {
      for (const [id, timestamped] of store.fetch(
        store.key.encodeKey(key),
        from,
        isSession ? Number.POSITIVE_INFINITY : to,
      )) {
        const { start, end } = store.windowOf(id, key);
        if (start <= to) yield { start, end, value: store.value.decodeTimestamped(timestamped) };
      }
    },
  };
}
