/** Represents the changes to a map. Most deltas are built on it. */

/** New values by key; null for removed keys. */
export type Changes<K, V> = Map<K, V | null>;

/** Returns the map after `changes`. */
export function applyChanges<K, V>(before: ReadonlyMap<K, V>, changes: Changes<K, V>): ReadonlyMap<K, V> {
  if (changes.size === 0) return before;
  const after = new Map(before);
  for (const [key, value] of changes) {
    if (value === null) after.delete(key);
    else after.set(key, value);
  }
  return after;
}

/**
 * Marks every key of `before` that has no change as removed. Used after replaying a snapshot, which contains every key
 * that still exists.
 */
export function removeUnmentioned<K, V>(before: Iterable<K>, changes: Changes<K, V>): void {
  for (const key of before) if (!changes.has(key)) changes.set(key, null);
}
