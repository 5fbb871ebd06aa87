/**
 * The iteration order of Java's hash tables. Kafka's assignments depend on it wherever Kafka iterates over a map or
 * takes its first entry.
 *
 * A table with capacity c (a power of 2) keeps a key in bucket `spread(hash) & (c - 1)`. Within a bucket, keys stay in
 * insertion order, even when the table grows. A stable sort by bucket therefore gives the iteration order.
 * Source: java.util.HashMap.
 */
import { intHashCode, javaHashCode } from './hash-code.ts';
import { listToText } from './text.ts';

/** Java's `hashCode` for one type of key. */
export type HashOf<K> = (key: K) => number;

/** Returns the smallest power of 2 that is at least `size`. */
export function tableSizeFor(size: number): number {
  let capacity = 1;
  while (capacity < size) capacity *= 2;
  return capacity;
}

/** Returns the capacity of a `HashMap` that was created with `initial` buckets and has held up to `maxSize` keys. */
export function grownCapacity(maxSize: number, initial = 16): number {
  let capacity = initial;
  while (maxSize > capacity * 0.75) capacity *= 2;
  return capacity;
}

/** Returns the capacity of `new HashSet(collection)`. */
export function copiedSetCapacity(size: number): number {
  return tableSizeFor(Math.max(Math.trunc(size / 0.75) + 1, 16));
}

/** Sorts items into the iteration order of a `HashMap` with this capacity. Their keys must be distinct. */
export function sortByBucket<Item>(items: readonly Item[], hashOf: HashOf<Item>, capacity: number): Item[] {
  const buckets = new Array<Item[] | undefined>(capacity);
  for (const item of items) {
    const hash = hashOf(item);
    const index = (hash ^ (hash >>> 16)) & (capacity - 1);
    if (buckets[index] === undefined) buckets[index] = [item];
    else buckets[index].push(item);
  }

  const ordered: Item[] = [];
  for (const bucket of buckets) if (bucket !== undefined) for (const item of bucket) ordered.push(item);
  return ordered;
}

/** Returns the distinct keys of a list in the iteration order of a `HashMap` with this capacity. */
export function hashOrder<K>(keys: readonly K[], hashOf: HashOf<K>, capacity: number): K[] {
  return keys.length < 2 ? [...keys] : sortByBucket([...new Set(keys)], hashOf, capacity);
}

/**
 * Returns the distinct strings in the iteration order of a default-sized `HashMap` or `HashSet` to which they were
 * added one by one.
 */
export function inHashOrder(keys: readonly string[]): string[] {
  return hashOrder(keys, javaHashCode, grownCapacity(keys.length));
}

/**
 * Returns the distinct names in the order of a `HashSet` that was created for `sizedFor` elements, and grew as needed.
 */
export function inHashSetOrder(names: Iterable<string>, sizedFor = 0): string[] {
  const distinct = [...new Set(names)];
  return sortByBucket(distinct, javaHashCode, grownCapacity(distinct.length, copiedSetCapacity(sizedFor)));
}

/** Formats the names like Java's `HashSet.toString`, as in `[a, b]`. See `inHashSetOrder` for `sizedFor`. */
export function hashSetToText(names: Iterable<string>, sizedFor = 0): string {
  return listToText(inHashSetOrder(names, sizedFor));
}

/** Returns the distinct strings of a list in the iteration order of `new HashSet(list)`. */
export function stringSetOrder(list: readonly string[]): string[] {
  return hashOrder(list, javaHashCode, copiedSetCapacity(list.length));
}

/** Returns the distinct numbers of a list in the iteration order of `new HashSet(list)`. */
export function intSetOrder(list: readonly number[]): number[] {
  return hashOrder(list, intHashCode, copiedSetCapacity(list.length));
}
