/** Helpers that encode and decode the keys and values of stores and internal topics. Integers are big-endian. */
import { Buffer } from 'node:buffer';
import { CorruptDataError, readInt32, readSaturatedInt64, writeInt32, writeInt64 } from '@skarab/base';
import type { ByteKey } from '../state/byte-store.ts';
import type { Header } from '../task/task-ports.ts';

/** A serialized key or value. A string represents its UTF-8 bytes. */
export type Field = Uint8Array | string;

export const NO_BYTES: Uint8Array = new Uint8Array(0);
/** The two size fields of a header take at most this many bytes. */
const HEADER_OVERHEAD = 6;
const TWO_32 = 0x1_0000_0000;
const NOT_ASCII = /[\u0080-\uffff]/;

export function bytesOf(field: Field): Uint8Array {
  return typeof field === 'string' ? Buffer.from(field) : field;
}

export function sizeOfHeaders(headers: readonly Header[]): number {
  let size = 0;
  for (const { key, value } of headers) size += HEADER_OVERHEAD + key.length + (value?.length ?? 0);
  return size;
}

export function toByteKey(field: Field): ByteKey {
  if (typeof field === 'string') return NOT_ASCII.test(field) ? Buffer.from(field).toString('latin1') : field;
  return bufferOf(field).toString('latin1');
}

export function bytesOfKey(key: ByteKey): Buffer {
  return Buffer.from(key, 'latin1');
}

/**
 * Converts a store key to a form that the producer accepts. An ASCII key is returned as it is, because its UTF-8
 * encoding has the same bytes.
 */
export function fieldOfKey(key: ByteKey): Field {
  return NOT_ASCII.test(key) ? bytesOfKey(key) : key;
}

function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}

export function int32Key(value: number): ByteKey {
  return String.fromCharCode(value >>> 24, (value >>> 16) & 255, (value >>> 8) & 255, value & 255);
}

/**
 * Encodes a timestamp as eight bytes whose byte order matches time order. The timestamp is clamped to the range from 0
 * to 2^53.
 */
export function timeKey(timeMs: number): ByteKey {
  const time = Math.min(Math.max(timeMs, 0), Number.MAX_SAFE_INTEGER);
  const high = Math.floor(time / TWO_32);
  const low = time >>> 0;
  // biome-ignore format: keep the eight bytes of the integer on one line
  return String.fromCharCode(0, high >>> 16, (high >>> 8) & 255, high & 255, low >>> 24, (low >>> 16) & 255, (low >>> 8) & 255, low & 255);
}

export function timeAt(key: ByteKey, position: number): number {
  let time = 0;
  for (let at = position; at < position + 8; at++) time = time * 256 + key.charCodeAt(at);
  return time;
}

/**
 * Returns the exclusive upper bound of a prefix scan: the smallest key after all keys with this prefix. Returns
 * undefined if there is no such key.
 */
export function keyAfterPrefix(prefix: ByteKey): ByteKey | undefined {
  let last = prefix.length - 1;
  while (last >= 0 && prefix.charCodeAt(last) === 255) last--;
  return last < 0 ? undefined : prefix.slice(0, last) + String.fromCharCode(prefix.charCodeAt(last) + 1);
}

/** Encodes a value as stores keep it: an 8-byte timestamp followed by a copy of the value's bytes. */
export function withTimestamp(field: Field, timestamp: number): Uint8Array {
  const isText = typeof field === 'string';
  const timestamped = Buffer.allocUnsafe(8 + (isText ? Buffer.byteLength(field) : field.length));
  writeInt64(timestamped, 0, timestamp);
  if (isText) timestamped.write(field, 8);
  else timestamped.set(field, 8);
  return timestamped;
}

export const timestampOf = (timestamped: Uint8Array): number => readSaturatedInt64(timestamped, 0);
export const withoutTimestamp = (timestamped: Uint8Array): Uint8Array => timestamped.subarray(8);

/** Collects integers and byte arrays, and concatenates them with a single allocation. */
export class FieldWriter {
  /** The fields so far. An integer takes two elements: its value, and then its width in bytes. */
  readonly #parts: (Uint8Array | number)[] = [];
  #size = 0;

  integer(value: number, size: 1 | 4 | 8): this {
    this.#parts.push(value, size);
    this.#size += size;
    return this;
  }

  raw(bytes: Uint8Array): this {
    this.#parts.push(bytes);
    this.#size += bytes.length;
    return this;
  }

  /** Writes a 4-byte size followed by the bytes. Null is written as the size -1. */
  sized(field: Field | null): this {
    if (field === null) return this.integer(-1, 4);
    const bytes = bytesOf(field);
    return this.integer(bytes.length, 4).raw(bytes);
  }

  finish(): Buffer {
    const joined = Buffer.allocUnsafe(this.#size);
    for (let index = 0, at = 0; index < this.#parts.length; index++) {
      const part = this.#parts[index]!;
      const size = typeof part === 'number' ? (this.#parts[++index] as number) : part.length;
      if (typeof part !== 'number') joined.set(part, at);
      else if (size === 1) joined[at] = part;
      else if (size === 4) writeInt32(joined, at, part);
      else writeInt64(joined, at, part);
      at += size;
    }
    return joined;
  }
}

/**
 * Reads what `FieldWriter` has written.
 *
 * @throws CorruptDataError if the bytes end too early.
 */
export class FieldReader {
  readonly #bytes: Uint8Array;
  #at = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  get remaining(): number {
    return this.#bytes.length - this.#at;
  }

  integer(size: 1 | 4 | 8): number {
    const at = this.#skip(size);
    if (size === 1) return this.#bytes[at]!;
    return size === 4 ? readInt32(this.#bytes, at) : readSaturatedInt64(this.#bytes, at);
  }

  raw(size: number): Uint8Array {
    return this.#bytes.subarray(this.#skip(size), this.#at);
  }

  sized(size = this.integer(4)): Uint8Array | null {
    return size === -1 ? null : this.raw(size);
  }

  text(): string {
    return bufferOf(this.sized() ?? NO_BYTES).toString();
  }

  #skip(size: number): number {
    if (size < 0 || size > this.remaining)
      throw new CorruptDataError(`a field of ${size} bytes does not fit`, { position: this.#at });
    this.#at += size;
    return this.#at - size;
  }
}
