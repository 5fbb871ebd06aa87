/**
 * Notices keys that another program, or another serde, has written with other bytes than this application would. Such
 * keys would silently match nothing. If that concerns most keys, the error is fatal.
 */
import { Buffer } from 'node:buffer';
import { bytesOf, bytesOfKey } from '../formats/fields.ts';
import { unwrapSerde } from '../formats/serdes.ts';
import { KeyValueStore } from '../state/key-value-store.ts';
import type { StateStore } from '../state/state-store.ts';
import { WindowStore } from '../state/window-store.ts';
import { StreamsError } from '../streams-error.ts';

/** Each task checks this many keys of an input or a store. */
export const SAMPLE_SIZE = 100;
export const ADVICE =
  'Use a key serde that writes the same bytes, such as json({ sortKeys: false }) for unsorted properties';

/** Returns an error if the keys that a store already has would not be found. */
export function checkStoredKeys(store: StateStore): StreamsError | undefined {
  const { name, key, changelogConfigs } = store.plan;
  // A serde that loads schemas is not ready yet.
  if (changelogConfigs === undefined || unwrapSerde(key).prepareTopic !== undefined) return undefined;
  let ids: string[] = [];
  if (store instanceof WindowStore) ids = store.firstKeys(SAMPLE_SIZE);
  else if (store instanceof KeyValueStore) ids = store.bytes.range('', undefined, false, SAMPLE_SIZE).map(([id]) => id);
  else if (store.plan.layout.kind === 'versioned')
    ids = store.bytes.range('\0', undefined, false, SAMPLE_SIZE).map(([id]) => id.slice(4, -8));

  const differences = ids.flatMap(
    (id) => findDifference(bytesOfKey(id), () => bytesOf(store.key.encode(store.key.decodeKey(id)))) ?? [],
  );
  if (2 * differences.length <= ids.length) return undefined;
  const message = `the keys in the store ${name} would not be found: ${differences[0]}. ${ADVICE}, or reset the application.`;
  return new StreamsError('TOPOLOGY', message);
}

/** Describes how a key differs from what `encode` returns. Returns undefined if it does not. */
export function findDifference(found: Uint8Array, encode: () => Uint8Array): string | undefined {
  let own: Uint8Array;
  try {
    own = encode();
  } catch {
    // The step that uses the key reports this error.
    return undefined;
  }
  return Buffer.compare(found, own) === 0 ? undefined : `the key ${show(found)} is written as ${show(own)} here`;
}

function show(bytes: Uint8Array): string {
  const start = Buffer.from(bytes.subarray(0, 100));
  return start.every((byte) => byte >= 32 && byte < 127) ? start.toString() : `0x${start.toString('hex')}`;
}
