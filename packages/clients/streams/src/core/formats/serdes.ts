/** The serdes that Streams provides in addition to the client's. */
import { Buffer } from 'node:buffer';
import { CorruptDataError, readInt64, writeInt64 } from '@skarab/base';
import type { Serde, SerdeContext, Serializer } from '@skarab/client';
import { bytesOf, type Field, FieldReader, FieldWriter } from './fields.ts';

/** The key of a windowed result: the record key and its window. Times are in milliseconds since the epoch. */
export interface Windowed<Key> {
  /** The key of the records in the window. */
  readonly key: Key;
  /** The first millisecond of the window. */
  readonly start: number;
  /**
   * The end of the window. It is exclusive for tumbling and hopping windows, and inclusive for sliding and session
   * windows.
   */
  readonly end: number;
}

/** Extra properties of the serdes in this file, which sources, sinks and queries inspect. */
export interface SerdeTraits {
  readonly acceptsNull?: boolean;
  /** The number of bytes that the window adds after the inner key: 8 for time windows, 16 for session windows. */
  readonly windowSize?: number;
  /** The serde that `nullable` or a windowed serde wraps. */
  readonly inner?: Serde<unknown>;
}

export function unwrapSerde(serde: Serde<unknown>): Serde<unknown> {
  const { inner } = serde as SerdeTraits;
  return inner === undefined ? serde : unwrapSerde(inner);
}

/** Such a serde writes a schema ID that a serde without a registry cannot know. */
export function usesRegistry({ prepare, prepareTopic }: Serde<unknown>): boolean {
  return prepare !== undefined && prepareTopic !== undefined;
}

/**
 * A serde that reads and writes Java's `Long` (eight bytes, big-endian) as a JavaScript number. It rejects fractions
 * and integers beyond 2^53. For larger integers, use the client's `int64`.
 */
export const long: Serde<number> = {
  serialize(value) {
    if (!Number.isSafeInteger(value))
      throw new RangeError(`long takes safe integers, not ${value}: use float64 or int64`);
    const bytes = Buffer.allocUnsafe(8);
    writeInt64(bytes, 0, value);
    return bytes;
  },
  deserialize(bytes) {
    if (bytes.length !== 8) throw new CorruptDataError(`Expected 8 bytes, got ${bytes.length}`);
    return readInt64(bytes, 0);
  },
};

/**
 * Declares that the keys or values of a topic may be null, and adds null to their type. Without this declaration, a
 * stream passes any record with a null key or value to the error handler.
 */
export function nullable<T>(serde: Serde<T>): Serde<T | null> {
  const traits: SerdeTraits = { acceptsNull: true, windowSize: (serde as SerdeTraits).windowSize ?? 0, inner: serde };
  return Object.assign(
    wrapSerde<T | null>(serde, (bytes) => [bytes], {
      serialize: (value, context) => serde.serialize(value as T, context),
      deserialize: (bytes, context, record) => serde.deserialize(bytes, context, record),
    }),
    traits,
  );
}

/** A serde for the keys of time windows. Only the start is serialized, and `endOf` computes the end from it. */
export function timeWindowed<Key>(key: Serde<Key>, endOf: (startMs: number) => number): Serde<Windowed<Key>> {
  return windowedSerde(key, endOf);
}

/** A serde for the keys of session windows, compatible with Java's `SessionWindowedSerde`. */
export function sessionWindowed<Key>(key: Serde<Key>): Serde<Windowed<Key>> {
  return windowedSerde(key, undefined);
}

function windowedSerde<Key>(inner: Serde<Key>, endOf: ((startMs: number) => number) | undefined): Serde<Windowed<Key>> {
  const windowSize = endOf === undefined ? 16 : 8;
  const serde = wrapSerde<Windowed<Key>>(inner, (bytes) => [bytes.subarray(0, -windowSize)], {
    serialize({ key, start, end }, context) {
      const writer = new FieldWriter().raw(bytesOf(serializeNow(inner, key, context)));
      if (endOf === undefined) writer.integer(end, 8);
      return writer.integer(start, 8).finish();
    },
    deserialize(bytes, context, record) {
      const reader = new FieldReader(bytes);
      const key = inner.deserialize(reader.raw(bytes.length - windowSize), context, record);
      const time = reader.integer(8);
      return endOf === undefined
        ? { key, start: reader.integer(8), end: time }
        : { key, start: time, end: endOf(time) };
    },
  });
  return Object.assign(serde, { windowSize, inner } satisfies SerdeTraits);
}

/**
 * Makes a wrapper serde (`outer`) load the schemas that its inner serde needs, and returns it. `extractInner` finds the
 * inner serde's bytes within the wrapper's bytes.
 */
export function wrapSerde<T>(
  inner: Pick<Serde<unknown>, 'prepare' | 'prepareTopic' | 'confirmWrites'>,
  extractInner: (bytes: Uint8Array) => readonly (Uint8Array | null)[],
  outer: Serde<T>,
): Serde<T> {
  if (inner.prepareTopic !== undefined) outer.prepareTopic = (context, use) => inner.prepareTopic!(context, use);
  if (inner.confirmWrites !== undefined) outer.confirmWrites = () => inner.confirmWrites!();
  if (inner.prepare === undefined) return outer;

  outer.prepare = (bytes, context, record) => {
    let parts: readonly (Uint8Array | null)[];
    try {
      parts = extractInner(bytes);
    } catch {
      // Ignore malformed bytes here, because `deserialize` will report them.
      return undefined;
    }
    let all: ReturnType<NonNullable<Serde<T>['prepare']>>;
    for (const part of parts) {
      const prepare = () => (part === null ? undefined : inner.prepare!(part, context, record));
      all = all === undefined ? prepare() : all.then(prepare);
    }
    return all;
  };

  return outer;
}

/**
 * Serializes synchronously.
 *
 * @throws TypeError if the serializer is asynchronous, adds headers, or returns no bytes.
 */
export function serializeNow<T>(serde: Serializer<T>, value: T, context: SerdeContext): Field {
  return requireField(serde.serialize(value, context), context);
}

export function requireField(result: unknown, { topic, isKey }: SerdeContext): Field {
  if (typeof result === 'string' || result instanceof Uint8Array) return result;
  const subject = `the serde of the ${isKey ? 'keys' : 'values'} of ${topic}`;
  if (typeof result !== 'object' || result === null)
    throw new TypeError(`${subject} returned ${result}; check that it fits the type of the records`);
  if ('field' in result)
    throw new TypeError(`${subject} adds headers, which state cannot keep: set schemaIn to 'payload'`);
  if (!('then' in result))
    throw new TypeError(`${subject} returned neither a string nor bytes; check that it fits the type of the records`);
  (result as PromiseLike<unknown>).then(undefined, () => undefined);
  throw new TypeError(`${subject} is asynchronous; let it load what it needs in prepareTopic`);
}
