/**
 * The order of a java.util.HashMap. The JVM keeps objects without a schema in such maps, and so their order decides the bytes of a key, and with them
 * its partition.
 */
import { type Fields, setField } from './values.ts';

const DEFAULT_CAPACITY = 16;
const LOAD_FACTOR = 0.75;

export type Entry<Key = string> = readonly [key: Key, value: unknown];

function hashOf(key: unknown): number {
  if (typeof key === 'string') {
    let hash = 0;
    for (let index = 0; index < key.length; index++) hash = (Math.imul(hash, 31) + key.charCodeAt(index)) | 0;
    return hash;
  }
  if (typeof key === 'bigint') return Number(BigInt.asIntN(32, key ^ (key >> 32n)));
  if (typeof key === 'boolean') return key ? 1231 : 1237;
  return Number.isInteger(key) ? (key as number) | 0 : 0;
}

/** Returns entries in the order of a HashMap that was created with `capacity` and then received them. */
export function inHashOrder<Key>(entries: readonly Entry<Key>[], capacity = DEFAULT_CAPACITY): readonly Entry<Key>[] {
  if (entries.length < 2) return entries;
  let buckets = 1;
  while (buckets < capacity || entries.length > buckets * LOAD_FACTOR) buckets *= 2;
  const places = new Array<Entry<Key>[] | undefined>(buckets);
  for (const entry of entries) {
    const hash = hashOf(entry[0]);
    const bucket = (hash ^ (hash >>> 16)) & (buckets - 1);
    if (places[bucket] === undefined) places[bucket] = [entry];
    else places[bucket].push(entry);
  }
  const ordered: Entry<Key>[] = [];
  for (const place of places) if (place !== undefined) for (const entry of place) ordered.push(entry);
  return ordered;
}

/** Returns an object whose properties are in the order of `inHashOrder`, except that JavaScript puts names that are numbers first. */
export function hashedFields(entries: readonly Entry[], capacity?: number): Fields {
  const fields: Fields = {};
  for (const [name, value] of inHashOrder(entries, capacity)) setField(fields, name, value);
  return fields;
}
