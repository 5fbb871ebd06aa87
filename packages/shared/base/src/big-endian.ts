/**
 * Reads and writes the big-endian integers of batch headers and index files. It avoids DataView and bigint, which are
 * several times slower here.
 *
 * `readInt64` is for values that must be safe integers, such as offsets and producer IDs. `readSaturatedInt64` is for
 * timestamps, which producers may set to any value, and for bytes that may be corrupt. Its caller must check the value.
 */
import { CorruptDataError } from './errors.ts';

const TWO_32 = 0x1_0000_0000;

export function readInt16(bytes: Uint8Array, position: number): number {
  return ((bytes[position]! << 24) >> 16) | bytes[position + 1]!;
}

export function readInt32(bytes: Uint8Array, position: number): number {
  return (bytes[position]! << 24) | (bytes[position + 1]! << 16) | (bytes[position + 2]! << 8) | bytes[position + 3]!;
}

export function readUint32(bytes: Uint8Array, position: number): number {
  return readInt32(bytes, position) >>> 0;
}

/**
 * Reads an int64 that must be a safe integer.
 *
 * @throws CorruptDataError if the value is not a safe integer. The error includes the position.
 */
export function readInt64(bytes: Uint8Array, position: number): number {
  const value = readInt32(bytes, position) * TWO_32 + (readInt32(bytes, position + 4) >>> 0);
  if (!Number.isSafeInteger(value)) {
    throw new CorruptDataError(`int64 exceeds the safe integers: about ${value}`, { position });
  }
  return value;
}

/** Reads an int64 and returns the nearest safe integer. */
export function readSaturatedInt64(bytes: Uint8Array, position: number): number {
  return saturate(readInt32(bytes, position) * TWO_32 + (readInt32(bytes, position + 4) >>> 0));
}

/** Returns the nearest safe integer. */
export function saturate(value: number): number {
  return Math.max(Number.MIN_SAFE_INTEGER, Math.min(value, Number.MAX_SAFE_INTEGER));
}

export function writeInt16(bytes: Uint8Array, position: number, value: number): void {
  bytes[position] = value >>> 8;
  bytes[position + 1] = value;
}

/** Writes an int32. It also works for uint32 values. */
export function writeInt32(bytes: Uint8Array, position: number, value: number): void {
  bytes[position] = value >>> 24;
  bytes[position + 1] = value >>> 16;
  bytes[position + 2] = value >>> 8;
  bytes[position + 3] = value;
}

/** Writes a safe integer as an int64. */
export function writeInt64(bytes: Uint8Array, position: number, value: number): void {
  writeInt32(bytes, position, Math.floor(value / TWO_32));
  writeInt32(bytes, position + 4, value >>> 0);
}
