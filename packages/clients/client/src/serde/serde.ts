/**
 * The interfaces that convert between the values of an application and the bytes of a record.
 *
 * Null keys and values are never passed to a serde: they stay null, because a null value deletes a key from a compacted
 * topic.
 */

/** Tells a serde the topic of the record, and whether it is handling the key or the value. */
export interface SerdeContext {
  /** The name of the topic that the record is written to or was read from. */
  readonly topic: string;
  /** True for the record's key, false for its value. */
  readonly isKey: boolean;
}

/** The result of a serializer. A string is written as UTF-8, which is faster than encoding it first. */
export type Serialized = string | Uint8Array | null;

/** The result of a serializer that also adds headers to the record. `field` is the serialized key or value. */
export interface SerializedWithHeaders {
  /** The serialized key or value. A string is encoded as UTF-8. */
  readonly field: string | Uint8Array;
  /** Headers to add to the record's own headers. They can carry a schema ID, for example. */
  readonly headers: readonly { readonly key: string; readonly value: Uint8Array }[];
}

/** Converts keys or values to bytes for a producer. It is never called with null. */
export interface Serializer<T> {
  /**
   * Serializes one key or value. Returning a promise delays this record and the later records of its topic, so that
   * their order is kept.
   */
  serialize(
    value: T,
    context: SerdeContext,
  ): Serialized | SerializedWithHeaders | Promise<Serialized | SerializedWithHeaders>;
}

/** Gives a deserializer access to the headers of the record that it is reading. */
export interface HeaderSource {
  /** Returns the value of the last header with this name, or undefined if there is no such header. */
  header(name: string): Uint8Array | null | undefined;
}

/** Converts the bytes of keys or values for a consumer. It is never called with null. */
export interface Deserializer<T> {
  /**
   * Loads what `deserialize` needs for these bytes, such as a schema. The consumer calls this before it delivers the
   * record, and waits if the result is a promise. Return undefined if nothing has to be loaded.
   */
  prepare?(bytes: Uint8Array, context: SerdeContext, record: HeaderSource): Promise<void> | undefined;
  /**
   * Deserializes one key or value. `bytes` is a view of the fetch response; copy it if you keep it, or the whole
   * response stays in memory.
   */
  deserialize(bytes: Uint8Array, context: SerdeContext, record: HeaderSource): T;
}

/** A serializer and a deserializer for the same type. */
export interface Serde<T> extends Serializer<T>, Deserializer<T> {
  /**
   * Preloads what the serde needs for a topic, so that state stores can use the serde synchronously. The effect depends
   * on `use`:
   *
   * - `write`: afterwards, `serialize` returns no promise for this topic.
   * - `read`: afterwards, `deserialize` needs no `prepare` for the records written so far. If it still lacks something,
   *   it starts to load that, and throws an error with `isLoading: true`, so that the work is repeated.
   */
  prepareTopic?(context: SerdeContext, use: 'write' | 'read'): Promise<void>;
  /**
   * For a serde that serializes at once after `prepareTopic`, and registers a new schema only afterwards. It returns a
   * promise while such a registration is in flight. The results of `serialize` may be sent only once that has resolved.
   */
  confirmWrites?(): Promise<void> | undefined;
}
