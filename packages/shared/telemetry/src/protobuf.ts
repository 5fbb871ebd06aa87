/**
 * Encodes the fields of Protocol Buffers messages. A message is the concatenation of its fields.
 *
 * Field numbers must be below 16, so that a tag takes one byte.
 */
import { Buffer } from 'node:buffer';

const VARINT = 0;
const FIXED_64 = 1;
const LENGTH_DELIMITED = 2;

/** Encodes bytes, a string, or a nested message from its fields. */
export function delimited(number: number, ...parts: readonly (Uint8Array | string)[]): Buffer {
  const chunks = parts.map((part) => (typeof part === 'string' ? Buffer.from(part) : part));
  const length = chunks.reduce((sum, chunk) => sum + chunk.length, 0);
  return Buffer.concat([Buffer.from([number * 8 + LENGTH_DELIMITED, ...varint(length)]), ...chunks]);
}

/** Encodes a non-negative integer, a boolean or an enumeration. */
export function integer(number: number, value: number): Buffer {
  return Buffer.from([number * 8 + VARINT, ...varint(value)]);
}

export function double(number: number, value: number): Buffer {
  const field = Buffer.alloc(9, number * 8 + FIXED_64);
  field.writeDoubleLE(value, 1);
  return field;
}

/** Encodes a time as nanoseconds since the epoch. */
export function nanoseconds(number: number, timeMs: number): Buffer {
  const field = Buffer.alloc(9, number * 8 + FIXED_64);
  field.writeBigUInt64LE(BigInt(Math.round(timeMs * 1000)) * 1000n, 1);
  return field;
}

function varint(value: number): number[] {
  const bytes: number[] = [];
  let rest = value;
  for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) bytes.push((rest % 0x80) + 0x80);
  bytes.push(rest);
  return bytes;
}
