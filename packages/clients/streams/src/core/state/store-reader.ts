/** Typed, read-only access to stores, for interactive queries and for `process`. */
import { keyAfterPrefix, timestampOf } from '../formats/fields.ts';
import type { StorePlan } from '../topology/store-plan.ts';
import type { ByteStore } from './byte-store.ts';
import { KeyValueStore } from './key-value-store.ts';
import { openStore } from './open-store.ts';
import type { KeyValueReader, VersionedReader, WindowReader } from './store-types.ts';
import { type Stored, scan } from './stored.ts';
import { VersionedStore } from './versioned-store.ts';
import { WindowStore } from './window-store.ts';
import { windowsOf } from './windowed-entries.ts';

export type AnyReader =
  | KeyValueReader<unknown, unknown>
  | VersionedReader<unknown, unknown>
  | WindowReader<unknown, unknown>;

/** Returns a reader for a single query. It reads the store's latest timestamp only once, so do not keep it. Errors: TypeError for the internal buffers of joins and of `suppress`. */
export function storeReader(plan: StorePlan, bytes: ByteStore): AnyReader {
  return readerOf(openStore(plan, bytes), () => -1);
}

/** Returns the reader that matches the kind of store: key-value, versioned or windowed. */
export function readerOf(store: Stored, streamTimeMs: () => number): AnyReader {
  if (store instanceof KeyValueStore)
    return {
      ...keyValueReader(store, streamTimeMs),
      windows: (key, from = 0, to = Number.POSITIVE_INFINITY) => windowsOf(store, key, from, to),
    };
  if (store instanceof VersionedStore) return versionedReader(store);
  if (store instanceof WindowStore) return windowReader(store);
  throw new TypeError(`the store ${store.plan.name} is a buffer, which cannot be queried`);
}

export function keyValueReader(store: KeyValueStore, streamTimeMs: () => number): KeyValueReader<unknown, unknown> {
  return {
    get(key) {
      const stamped = store.readLive(store.idOf(key), streamTimeMs());
      return stamped && store.value.decodeStamped(stamped);
    },
    *entries({ from, to, prefix, reverse = false } = {}) {
      const start = prefix === undefined ? '' : store.idOf(prefix);
      const low = from === undefined ? '' : store.idOf(from);
      const [high] = [keyAfterPrefix(start), to === undefined ? undefined : `${store.idOf(to)}\0`].sort();
      const first = [low, start].sort()[1]!;
      if (high !== undefined && high <= first) return;
      for (const [id, stamped] of scan(store.bytes, first, high, reverse))
        if (!store.hasExpired(stamped, streamTimeMs())) yield [store.keyOf(id), store.value.decodeStamped(stamped)];
    },
  };
}

export function versionedReader(store: VersionedStore): VersionedReader<unknown, unknown> {
  return {
    get(key, asOf = Number.POSITIVE_INFINITY) {
      const stamped = store.readAsOf(store.idOf(key), asOf);
      return stamped && { value: store.value.decodeStamped(stamped), timestamp: timestampOf(stamped) };
    },
  };
}

export function windowReader(store: WindowStore): WindowReader<unknown, unknown> {
  const isSession = store.plan.layout.kind === 'session';
  return {
    *windows(key, from = 0, to = Number.POSITIVE_INFINITY) {
      for (const [id, stamped] of store.fetch(
        store.key.encodeKey(key),
        from,
        isSession ? Number.POSITIVE_INFINITY : to,
      )) {
        const { start, end } = store.windowOf(id, key);
        if (start <= to) yield { start, end, value: store.value.decodeStamped(stamped) };
      }
    },
  };
}
