/**
 * The public interfaces of state stores. Each read deserializes a new value, so mutating it does not affect the store;
 * only `set` does.
 */

/** A typed handle for a state store. Pass it to `process` to read and write the store, or to `query` to read it. */
export interface Store<Reader, Writer = never> {
  /** The name of the store, which is also a part of the name of its changelog. */
  readonly name: string;
  /** Exists only for type inference, and is never set at run time. */
  readonly types?: { readonly reader: Reader; readonly writer: Writer };
}

/** A value with the timestamp of the record that wrote it. */
export interface Timestamped<Value> {
  /** The stored value. */
  readonly value: Value;
  /** The timestamp in milliseconds since the epoch. */
  readonly timestamp: number;
}

/** A range of keys. Keys are ordered by their serialized bytes. */
export interface KeyRange<Key> {
  /** The first key, inclusive. Default: the smallest key. */
  readonly from?: Key;
  /** The last key, inclusive. Default: the largest key. */
  readonly to?: Key;
  /** Selects only keys whose serialized form starts with the serialized form of this key. */
  readonly prefix?: Key;
  /** Whether to iterate in descending key order. Default: false. */
  readonly reverse?: boolean;
}

/** Reads a key-value store or a table. */
export interface KeyValueReader<Key, Value> {
  /** Returns the value of a key, or undefined if it has none. */
  get(key: Key): Value | undefined;
  /** Iterates lazily over the entries in a key range, or over all entries. */
  entries(range?: KeyRange<Key>): Iterable<[Key, Value]>;
}

/** Reads and writes a key-value store inside `process`. */
export interface KeyValueWriter<Key, Value> extends KeyValueReader<Key, Value> {
  /** Stores a value with the timestamp of the current record. The value's time to live starts at that timestamp. */
  set(key: Key, value: Value): void;
  /** Removes a key. */
  delete(key: Key): void;
}

/** Reads a store that keeps the history of each key. */
export interface VersionedReader<Key, Value> {
  /**
   * Returns the version that was valid at the time `asOf`, or the latest version if `asOf` is omitted. Returns
   * undefined if there was no version then, or if the store no longer retains it.
   */
  get(key: Key, asOf?: number): Timestamped<Value> | undefined;
}

/** Reads and writes a versioned store inside `process`. */
export interface VersionedWriter<Key, Value> extends VersionedReader<Key, Value> {
  /**
   * Adds a version, by default with the current record's timestamp. A null value deletes the key from that time on.
   * Returns false, and stores nothing, if the timestamp is older than the history retention.
   */
  set(key: Key, value: Value | null, timestamp?: number): boolean;
}

/** A window or session of one key. */
export interface WindowEntry<Value> {
  /** The start of the window, in milliseconds since the epoch. */
  readonly start: number;
  /** The end of the window, in milliseconds since the epoch. */
  readonly end: number;
  /** The value that is stored for the window. */
  readonly value: Value;
}

/** Reads a window store or session store. Windows older than the retention period are not returned. */
export interface WindowReader<Key, Value> {
  /**
   * Returns the key's windows whose start is between `from` and `to`, oldest first. For a session store, it returns the
   * sessions that overlap this range. Both bounds are inclusive. Without bounds, it returns all windows.
   */
  windows(key: Key, from?: number, to?: number): Iterable<WindowEntry<Value>>;
}

/** Reads and writes a window store inside `process`. */
export interface WindowWriter<Key, Value> extends WindowReader<Key, Value> {
  /** Returns the value of the key's window that begins at `start`, or undefined if there is none. */
  get(key: Key, start: number): Value | undefined;
  /** Sets the value of a window. Null deletes it. */
  set(key: Key, start: number, value: Value | null): void;
}

/** Reads and writes a session store inside `process`. */
export interface SessionWriter<Key, Value> extends WindowReader<Key, Value> {
  /** Sets the value of a session. Null deletes it. */
  set(key: Key, session: { readonly start: number; readonly end: number }, value: Value | null): void;
}
