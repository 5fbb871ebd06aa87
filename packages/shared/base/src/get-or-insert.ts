/**
 * Returns the value for `key`. If the map has none, it first stores the result of `create`. This exists because Node 22
 * lacks `Map.prototype.getOrInsertComputed`.
 */
export function getOrInsert<K, V>(
  map: { get(key: K): V | undefined; set(key: K, value: NoInfer<V>): unknown },
  key: K,
  create: () => NoInfer<V>,
): V {
  let value = map.get(key);
  if (value === undefined) {
    value = create();
    map.set(key, value);
  }
  return value;
}
