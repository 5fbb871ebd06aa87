/**
 * Answers window queries on a key-value store with windowed keys. As in Java, a table that is derived from a windowed
 * table is materialized in such a store.
 */
import { bytesOf, bytesOfKey, keyAfterPrefix } from '../formats/fields.ts';
import type { SerdeTraits, Windowed } from '../formats/serdes.ts';
import type { Subtopology } from '../topology/plan.ts';
import type { StorePlan } from '../topology/store-plan.ts';
import type { ByteStore } from './byte-store.ts';
import { Codec } from './codec.ts';
import { KeyValueStore } from './key-value-store.ts';
import { openStore } from './open-store.ts';
import { scan } from './state-store.ts';
import type { WindowEntry } from './store-types.ts';
import { WindowStore } from './window-store.ts';

const windowSizeOf = ({ layout, key }: StorePlan): number =>
  layout.kind === 'key-value' ? ((key as SerdeTraits).windowSize ?? 0) : 0;

/** Returns the windows of a key as `WindowReader.windows` does. */
export function findWindows(store: KeyValueStore, key: unknown, from: number, to: number): WindowEntry<unknown>[] {
  const windowSize = windowSizeOf(store.plan);
  const sample = store.idOf({ key, start: 0, end: 0 });
  const prefix = sample.slice(0, -windowSize);
  const entries: WindowEntry<unknown>[] = [];
  // The window's timestamp follows the key and starts with a zero byte. Adding that byte to the prefix excludes almost
  // all longer keys.
  for (const [id, timestamped] of scan(store.bytes, `${prefix}\0`, keyAfterPrefix(`${prefix}\0`))) {
    if (id.length !== sample.length) continue;
    const { start, end } = store.keyOf(id) as Windowed<unknown>;
    if ((windowSize === 16 ? end : start) >= from && start <= to)
      entries.push({ start, end, value: store.value.decodeTimestamped(timestamped) });
  }
  return entries;
}

/**
 * Returns the serialized key that determines which partition to query. `isInner` means that `key` is a plain record key
 * without a window, as in a `windows` query.
 *
 * @throws TypeError if the windows of one key are spread over several partitions.
 */
export function serializePartitionKey(
  plan: StorePlan,
  subtopology: Subtopology | undefined,
  key: unknown,
  isInner: boolean,
): Uint8Array {
  if (key === null || key === undefined) throw new TypeError(`a query of ${plan.name} needs a key, but got ${key}`);
  const codec = new Codec(plan.key, plan.serdeTopic, true);
  const windowSize = windowSizeOf(plan);
  if (windowSize === 0) return bytesOf(codec.encode(key));

  const bytes = bytesOf(codec.encode(isInner ? { key, start: 0, end: 0 } : key));
  const isRepartitioned = subtopology?.nodes.some(
    ({ source }) => source?.role === 'internal' && source.key === plan.key,
  );
  if (!isRepartitioned) return bytes.subarray(0, -windowSize);
  if (!isInner) return bytes;

  throw new TypeError(
    `${plan.name} is grouped by key and window, so the windows of a key are in different partitions: write it to a topic, and query a table of that`,
  );
}

/** Returns what `serializePartitionKey` does for the first `count` entries of a store. */
export function samplePartitionKeys(
  plan: StorePlan,
  subtopology: Subtopology,
  bytes: ByteStore,
  count: number,
): Uint8Array[] {
  const store = openStore(plan, bytes);
  const idsFrom = (from: string): string[] => bytes.range(from, undefined, false, count).map(([id]) => id);
  if (store instanceof KeyValueStore)
    return idsFrom('').map((id) => serializePartitionKey(plan, subtopology, store.keyOf(id), false));
  if (store instanceof WindowStore) return store.firstKeys(count).map(bytesOfKey);
  return plan.layout.kind === 'versioned' ? idsFrom('\0').map((id) => bytesOfKey(id.slice(4, -8))) : [];
}
