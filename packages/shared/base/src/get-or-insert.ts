/**
 * Returns the value of `key`, after storing the result of `create` if there is none. Node 22 lacks
 * `Map.prototype.getOrInsertComputed`.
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
