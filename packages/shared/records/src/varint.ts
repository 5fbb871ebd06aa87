/**
 * Zigzag variable-length integers, as used in record batches v2: seven bits per byte, least significant first.
 *
 * When read, int64 values are limited to the safe integers.
 * Source: org.apache.kafka.common.utils.ByteUtils; Protocol Buffers encoding.
 */
import { CorruptDataError, saturate } from '@skarab/base';

/** Returns the encoded size of an int32. */
export function sizeOfVarint(value: number): number {
  const zigzag = ((value << 1) ^ (value >> 31)) >>> 0;
  if (zigzag < 0x80) return 1;
  if (zigzag < 0x4000) return 2;
  if (zigzag < 0x200000) return 3;
  return zigzag < 0x10000000 ? 4 : 5;
}

/** Writes an int32; returns the position after it. */
export function writeVarint(bytes: Uint8Array, position: number, value: number): number {
  let rest = ((value << 1) ^ (value >> 31)) >>> 0;
  while (rest > 0x7f) {
    bytes[position++] = (rest & 0x7f) | 0x80;
    rest >>>= 7;
  }
  bytes[position++] = rest;
  return position;
}

/** Returns the encoded size of a safe integer. */
export function sizeOfVarlong(value: number): number {
  if (value === (value | 0)) return sizeOfVarint(value);
  let magnitude = Math.floor((value < 0 ? -(value + 1) : value) / 64);
  let size = 1;
  for (; magnitude > 0; size++) magnitude = Math.floor(magnitude / 128);
  return size;
}

/** Writes a safe integer; returns the position after it. */
export function writeVarlong(bytes: Uint8Array, position: number, value: number): number {
  if (value === (value | 0)) return writeVarint(bytes, position, value);
  const sign = value < 0 ? 1 : 0;
  const magnitude = sign ? -(value + 1) : value;
  // Compute the first group of seven bits separately, because doubling the magnitude for the zigzag encoding could
  // exceed the safe integers.
  let group = (magnitude % 64) * 2 + sign;
  let rest = Math.floor(magnitude / 64);
  while (rest > 0) {
    bytes[position++] = group | 0x80;
    group = rest % 128;
    rest = Math.floor(rest / 128);
  }
  bytes[position++] = group;
  return position;
}

/**
 * Reads untrusted bytes, never beyond `end`.
 *
 * @throws all methods throw `CorruptDataError` with the position of the damage.
 */
export class RecordCursor {
  readonly bytes: Uint8Array;
  readonly end: number;
  position: number;

  constructor(bytes: Uint8Array, position = 0, end: number = bytes.length) {
    this.bytes = bytes;
    this.position = position;
    this.end = end;
  }

  get remaining(): number {
    return this.end - this.position;
  }

  readByte(): number {
    if (this.position >= this.end) throw this.corrupt('premature end');
    return this.bytes[this.position++]!;
  }

  /** Reads a varint of at most five bytes. */
  readVarint(): number {
    const { bytes, position } = this;
    if (position + 1 < this.end) {
      const first = bytes[position]!;
      if (first < 0x80) {
        this.position = position + 1;
        return (first >>> 1) ^ -(first & 1);
      }
      const second = bytes[position + 1]!;
      if (second < 0x80) {
        this.position = position + 2;
        return (((first & 0x7f) >>> 1) | (second << 6)) ^ -(first & 1);
      }
    }
    return this.readLongVarint();
  }

  private readLongVarint(): number {
    let byte = this.readByte();
    let value = byte & 0x7f;
    for (let shift = 7; byte > 0x7f; shift += 7) {
      if (shift > 28) throw this.corrupt('varint is longer than 5 bytes');
      byte = this.readByte();
      value |= (byte & 0x7f) << shift;
    }
    return (value >>> 1) ^ -(value & 1);
  }

  /** Reads a varint of at most ten bytes, limited to the safe integers. */
  readVarlong(): number {
    const { bytes, position } = this;
    if (position + 1 < this.end && (bytes[position]! < 0x80 || bytes[position + 1]! < 0x80)) return this.readVarint();
    let byte = this.readByte();
    const first = byte;
    let magnitude = (byte & 0x7f) >>> 1;
    for (let weight = 64, count = 1; byte > 0x7f; weight *= 128, count++) {
      if (count > 9) throw this.corrupt('varlong is longer than 10 bytes');
      byte = this.readByte();
      // In the tenth byte of a varint, only the lowest bit belongs to the number.
      magnitude += (count === 9 ? byte & 1 : byte & 0x7f) * weight;
    }
    return saturate((first & 1) === 0 ? magnitude : -magnitude - 1);
  }

  /** Returns a view of the next `length` bytes. */
  readView(length: number): Uint8Array {
    if (length < 0 || length > this.remaining) {
      throw this.corrupt(`field size ${length} exceeds the remaining ${this.remaining} bytes`);
    }
    const start = this.position;
    this.position = start + length;
    return this.bytes.subarray(start, start + length);
  }

  /** Reads a varint and returns a view of that many bytes; null if it is negative. */
  readNullableView(): Uint8Array | null {
    const length = this.readVarint();
    return length < 0 ? null : this.readView(length);
  }

  corrupt(what: string): CorruptDataError {
    return new CorruptDataError(`Invalid record: ${what}`, { position: this.position });
  }
}
