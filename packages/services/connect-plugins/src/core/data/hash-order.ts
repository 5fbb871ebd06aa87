/**
 * Reproduces the order of a java.util.HashMap. The JVM keeps objects without a schema in such maps. The order of their
 * fields determines the bytes of a key, and those bytes determine the key's partition.
 */
import { grownCapacity, sortByBucket, tableSizeFor, valueHashCode } from '@skarab/base/java';
import { type Fields, setField } from './values.ts';

const DEFAULT_CAPACITY = 16;

export type Entry<Key = string> = readonly [key: Key, value: unknown];

const keyHashCode = (entry: Entry<unknown>): number => valueHashCode(entry[0]);

/** Returns `entries` in the iteration order of a HashMap with the initial capacity `capacity`. */
export function inHashOrder<Key>(entries: readonly Entry<Key>[], capacity = DEFAULT_CAPACITY): readonly Entry<Key>[] {
  if (entries.length < 2) return entries;
  return sortByBucket(entries, keyHashCode, grownCapacity(entries.length, tableSizeFor(capacity)));
}

/**
 * Returns an object whose properties are in the order of `inHashOrder`, except that JavaScript puts numeric keys first.
 */
export function hashedFields(entries: readonly Entry[], capacity?: number): Fields {
  const fields: Fields = {};
  for (const [name, value] of inHashOrder(entries, capacity)) setField(fields, name, value);
  return fields;
}
