/** Serdes for simple values. They produce the same bytes as the corresponding Java serializers. */
import { Buffer } from 'node:buffer';
import { CorruptDataError } from '@skarab/base';
import { ClientError } from '../client-error.ts';
import type { Serde } from './serde.ts';

/** Passes bytes through unchanged. */
export const bytes: Serde<Uint8Array> = { serialize: (value) => value, deserialize: (value) => value };

/** Strings in UTF-8, compatible with Java's StringSerializer and UUIDSerializer. */
export const text: Serde<string> = {
  serialize: (value) => value,
  deserialize: (value) => bufferOf(value).toString(),
};

/** Booleans as one byte, compatible with Java's BooleanSerializer. */
export const boolean: Serde<boolean> = {
  serialize: (value) => Buffer.from([typeof value === 'boolean' ? Number(value) : refuse(value, 'a boolean')]),
  deserialize: (value) => {
    if (value.length !== 1 || value[0]! > 1) throw new CorruptDataError('Expected one byte, 0 or 1');
    return value[0] === 1;
  },
};

/** Signed 16-bit integers, big-endian, compatible with Java's ShortSerializer. */
export const int16: Serde<number> = fixed(
  2,
  (to, value) => to.writeInt16BE(integer(value)),
  (from) => from.readInt16BE(),
);

/** Signed 32-bit integers, big-endian, compatible with Java's IntegerSerializer. */
export const int32: Serde<number> = fixed(
  4,
  (to, value) => to.writeInt32BE(integer(value)),
  (from) => from.readInt32BE(),
);

/** Signed 64-bit integers, big-endian, compatible with Java's LongSerializer. */
export const int64: Serde<bigint> = fixed(
  8,
  (to, value) => to.writeBigInt64BE(value),
  (from) => from.readBigInt64BE(),
);

/** 32-bit floating-point numbers, big-endian, compatible with Java's FloatSerializer. */
export const float32: Serde<number> = fixed(
  4,
  (to, value) => to.writeFloatBE(number(value)),
  (from) => from.readFloatBE(),
);

/** 64-bit floating-point numbers, big-endian, compatible with Java's DoubleSerializer. */
export const float64: Serde<number> = fixed(
  8,
  (to, value) => to.writeDoubleBE(number(value)),
  (from) => from.readDoubleBE(),
);

const integer = (value: number): number => (Number.isInteger(value) ? value : refuse(value, 'an integer'));
const number = (value: number): number => (typeof value === 'number' ? value : refuse(value, 'a number'));

/**
 * Throws for a value of the wrong type. A caller in plain JavaScript could otherwise have the value written as 0, or as
 * null, which deletes the record's key from a compacted topic.
 */
function refuse(value: unknown, kind: string): never {
  const given = typeof value === 'number' ? value : `this ${typeof value}`;
  throw new ClientError('INVALID_RECORD', `cannot write ${given} as ${kind}`);
}

function fixed<T>(size: number, write: (to: Buffer, value: T) => void, read: (from: Buffer) => T): Serde<T> {
  return {
    serialize(value) {
      const to = Buffer.allocUnsafe(size);
      write(to, value);
      return to;
    },
    deserialize(value) {
      if (value.length !== size) throw new CorruptDataError(`Expected ${size} bytes, got ${value.length}`);
      return read(bufferOf(value));
    },
  };
}

export function bufferOf(value: Uint8Array): Buffer {
  return Buffer.isBuffer(value) ? value : Buffer.from(value.buffer, value.byteOffset, value.byteLength);
}
