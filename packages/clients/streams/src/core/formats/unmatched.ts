/**
 * Builds the store key of a record that waits for a match in a left or outer stream-stream join: timestamp (8 bytes),
 * join side (1 byte), record key.
 */
import type { ByteKey } from '../state/byte-store.ts';
import { bytesOf, type Field, FieldReader, FieldWriter, timeKey } from './fields.ts';

export function unmatchedKey(timestamp: number, isLeft: boolean, key: ByteKey): ByteKey {
  return timeKey(timestamp) + (isLeft ? '\x01' : '\x00') + key;
}

export const isLeftKey = (id: ByteKey): boolean => id[8] === '\x01';
export const recordKeyOf = (id: ByteKey): ByteKey => id.slice(9);

/**
 * Appends a value to a serialized list of unmatched values. The list starts with the byte 1 and a 4-byte count. Each
 * value follows as its size (4 bytes), its join side (1 byte) and its bytes.
 */
export function withUnmatched(list: Uint8Array | undefined, isLeft: boolean, value: Field): Uint8Array {
  const values = list === undefined ? [] : readUnmatched(list);
  values.push(bytesOf(value));
  const writer = new FieldWriter().integer(1, 1).integer(values.length, 4);
  for (const bytes of values)
    writer
      .integer(bytes.length + 1, 4)
      .integer(Number(isLeft), 1)
      .raw(bytes);
  return writer.finish();
}

export function readUnmatched(list: Uint8Array): Uint8Array[] {
  const reader = new FieldReader(list.subarray(1));
  const values: Uint8Array[] = [];
  for (let count = reader.integer(4); count > 0; count--) values.push(reader.raw(reader.integer(4)).subarray(1));
  return values;
}
