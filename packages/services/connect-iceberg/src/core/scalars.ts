/**
 * The order and the binary form of primitive values. Readers skip files by their bounds, so a wrong bound hides rows
 * without an error. Source: "Single-value serialization" in the Iceberg table specification.
 */
import { Buffer } from 'node:buffer';
import { asBuffer } from '@skarab/connect-plugins/data';
import { Decimal } from '@skarab/connector';
import { baseOf, type Scalar } from './types.ts';

export function encodeScalar(type: string, value: Scalar): Buffer {
  if (typeof value === 'string' || typeof value === 'object') return Buffer.from(value);
  if (typeof value === 'boolean') return Buffer.of(Number(value));
  if (type.startsWith('decimal')) return new Decimal(value as bigint, 0).toBytes();

  const bytes = Buffer.allocUnsafe(typeof value === 'bigint' || type === 'double' ? 8 : 4);
  if (typeof value === 'bigint') bytes.writeBigInt64LE(value);
  else if (type === 'double') bytes.writeDoubleLE(value);
  else if (type === 'float') bytes.writeFloatLE(value);
  else bytes.writeInt32LE(value);
  return bytes;
}

/** The bytes may be those of a narrower type, from before the column was promoted. */
export function decodeScalar(type: string, encoded: Uint8Array): Scalar {
  const bytes = asBuffer(encoded);
  if (type === 'boolean') return bytes[0] !== 0;
  if (type === 'int' || type === 'date') return bytes.readInt32LE();
  if (type === 'float' || type === 'double') return bytes.length === 4 ? bytes.readFloatLE() : bytes.readDoubleLE();
  if (isLong(type)) return bytes.length === 4 ? BigInt(bytes.readInt32LE()) : bytes.readBigInt64LE();
  if (baseOf(type) === 'decimal') return Decimal.fromBytes(bytes, 0).unscaled;
  return type === 'string' ? bytes.toString() : bytes;
}

export const isLong = (type: string): boolean => type === 'long' || type.startsWith('time');

/** Compares values of one type, other than NaN. Strings are in the order of their code points. */
export function compareScalars(a: Scalar, b: Scalar): number {
  if (typeof a === 'object') return Buffer.compare(a, b as Uint8Array);
  if (a === b) return Number(Object.is(b, -0)) - Number(Object.is(a, -0));
  if (typeof a !== 'string') return Number(a > b) - Number(a < b);

  let index = 0;
  while (a.charCodeAt(index) === (b as string).charCodeAt(index)) index++;
  return (a.codePointAt(index) ?? -1) - ((b as string).codePointAt(index) ?? -1);
}

/** Returns the first `length` code points or bytes. */
export function prefixOf(value: string | Uint8Array, length: number): string | Uint8Array {
  if (value.length <= length) return value;
  if (typeof value !== 'string') return value.subarray(0, length);
  return [...value.slice(0, 2 * length)].slice(0, length).join('');
}

/** Returns a value of at most `length` code points or bytes that is not less than `value`, if there is one. */
export function upperBoundOf(value: string | Uint8Array, length: number): string | Uint8Array | undefined {
  const prefix = prefixOf(value, length);
  if (prefix.length === value.length) return value;

  const isString = typeof prefix === 'string';
  const units = isString ? Array.from(prefix, (letter) => letter.codePointAt(0)!) : [...prefix];
  const last = units.findLastIndex((unit) => unit < (isString ? 0x10ffff : 0xff));
  if (last < 0) return undefined;
  const raised = [...units.slice(0, last), units[last] === 0xd7ff ? 0xe000 : units[last]! + 1];
  return isString ? String.fromCodePoint(...raised) : Uint8Array.from(raised);
}

/** Returns a string that is equal only for equal lists of values. */
export function tupleKey(values: readonly unknown[]): string {
  const textOf = (value: unknown): string => {
    if (typeof value === 'string') return JSON.stringify(value);
    if (value instanceof Uint8Array) return asBuffer(value).toString('hex');
    return Object.is(value, -0) ? '-0' : String(value);
  };
  return values.map(textOf).join();
}
