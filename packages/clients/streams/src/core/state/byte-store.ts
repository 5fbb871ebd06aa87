/** The interface between a task and the storage of its state. */

/**
 * A byte sequence held as a Latin-1 string, one character per byte. Such strings compare in byte order with `<`, and
 * work as `Map` keys. An ASCII key needs no conversion.
 */
export type ByteKey = string;

/** A serialized key with its serialized value. */
export type ByteEntry = readonly [key: ByteKey, value: Uint8Array];

/**
 * A synchronous, sorted map from bytes to bytes. Keys and values may be empty. Neither the store nor its caller may
 * mutate a value after passing it to the other.
 */
export interface ByteStore {
  get(key: ByteKey): Uint8Array | undefined;
  /**
   * Sets a value, or deletes the key if `value` is null. The store may keep `value` without copying, so it must not be
   * a view into a fetch response.
   */
  put(key: ByteKey, value: Uint8Array | null): void;
  /**
   * Returns the first `limit` entries with `from <= key < to`, in ascending order. With `reverse`, it returns the last
   * entries in descending order. Without `to`, the range has no upper bound.
   *
   * The result is a snapshot, so the caller may write to the store while it iterates. For a long scan, call this
   * repeatedly, one page at a time.
   */
  range(from: ByteKey, to: ByteKey | undefined, reverse: boolean, limit: number): ByteEntry[];
}
