/**
 * Encodes and decodes the records of a batch v2.
 *
 * Layout (all numbers zigzag varints):
 * ```
 * bodySize | attributes int8 (unused) | timestampDelta | offsetDelta | keySize key | valueSize value
 * | headerCount { headerKeySize headerKey | headerValueSize headerValue }     (size -1: null)
 * ```
 * Source: org.apache.kafka.common.record.internal.DefaultRecord.
 */

import { Buffer } from 'node:buffer';
import { saturate } from '@skarab/base';
import { NO_SEQUENCE } from './batch-layout.ts';
import { decodeHeaderKey, encodeHeaderKey } from './header-key.ts';
import { incrementSequence } from './sequence.ts';
import { type RecordCursor, sizeOfVarint, sizeOfVarlong, writeVarint, writeVarlong } from './varint.ts';

export interface RecordHeader {
  readonly key: string;
  readonly value: Uint8Array | null;
}

/** A record to be written to a batch. */
export interface SimpleRecord {
  readonly timestamp: number;
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly headers?: readonly RecordHeader[];
  /** The offset of the record in the log. By default, it follows the previous record. */
  readonly offset?: number;
}

/** A key or value to write. Bytes are written unchanged, and strings are encoded as UTF-8. */
export type FieldValue = Uint8Array | string | null;

/** A record to be written to a batch, whose fields may be strings. */
export interface TextRecord {
  readonly timestamp: number;
  readonly key: FieldValue;
  readonly value: FieldValue;
  readonly headers?: readonly { readonly key: string; readonly value: FieldValue }[];
  readonly offset?: number;
}

/** A record read from a batch. Key, value and header values are views of the batch or of its decompressed bytes. */
export interface DecodedRecord {
  readonly offset: number;
  readonly timestamp: number;
  /** The producer's sequence number; -1 if the producer is not idempotent. */
  readonly sequence: number;
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly headers: readonly RecordHeader[];
  /** The uncompressed size of the record, including its length prefix. */
  readonly sizeInBytes: number;
}

/** Up to this size, copying in a loop is faster than a call. */
const SMALL_FIELD = 32;

const noHeaders: readonly RecordHeader[] = [];

/** The fields of the batch header that are needed to decode its records. */
export interface RecordContext {
  readonly baseOffset: number;
  readonly baseTimestamp: number;
  readonly baseSequence: number;
  /** The timestamp of all records if the batch has LogAppendTime, else null. */
  readonly logAppendTime: number | null;
}

function sizeOfNullable(value: FieldValue): number {
  if (value === null) return 1;
  const size = typeof value === 'string' ? Buffer.byteLength(value) : value.length;
  return sizeOfVarint(size) + size;
}

/** Returns the size of an encoded record without its length prefix. */
export function sizeOfRecordBody(record: TextRecord, offsetDelta: number, timestampDelta: number): number {
  const { key, value, headers = noHeaders } = record;
  let size =
    1 + sizeOfVarlong(timestampDelta) + sizeOfVarint(offsetDelta) + sizeOfNullable(key) + sizeOfNullable(value);
  size += sizeOfVarint(headers.length);
  for (const header of headers) size += sizeOfNullable(encodeHeaderKey(header.key)) + sizeOfNullable(header.value);
  return size;
}

/** The maximum total size of a record's numeric fields, not counting those in its headers. */
const MAX_NUMBERS = 40;
/** The maximum total size of the two length prefixes in a record header. */
const MAX_HEADER_NUMBERS = 10;

function maxSizeOf(value: FieldValue): number {
  if (value === null) return 0;
  return typeof value === 'string' ? 3 * value.length : value.length;
}

/** Returns the space that `writeRecord` may need. Computing the exact size would require reading all strings. */
export function maxRecordSize({ key, value, headers = noHeaders }: TextRecord): number {
  let size = MAX_NUMBERS + maxSizeOf(key) + maxSizeOf(value);
  for (const header of headers) size += MAX_HEADER_NUMBERS + maxSizeOf(header.key) + maxSizeOf(header.value);
  return size;
}

function writeNullable(target: Buffer, position: number, value: FieldValue): number {
  if (value === null) return writeVarint(target, position, -1);
  if (typeof value === 'string') return writeText(target, position, value);
  const { length } = value;
  const start = writeVarint(target, position, length);
  if (length > SMALL_FIELD) target.set(value, start);
  else for (let i = 0; i < length; i++) target[start + i] = value[i]!;
  return start + length;
}

/** Writes a string first and its size afterwards, which avoids measuring the string in advance. */
function writeText(target: Buffer, position: number, text: string): number {
  const start = position + sizeOfVarint(text.length);
  return writeSizeBefore(target, position, start, start + target.write(text, start));
}

/**
 * Writes a length prefix at `position` for the bytes from `start` to `end`, and moves those bytes so that they directly
 * follow the prefix. Returns their new end position.
 */
function writeSizeBefore(target: Buffer, position: number, start: number, end: number): number {
  const size = end - start;
  const shift = position + sizeOfVarint(size) - start;
  if (shift !== 0) target.copyWithin(start + shift, start, end);
  writeVarint(target, position, size);
  return end + shift;
}

/** Writes a record, and returns the position after it. `target` must have at least `maxRecordSize` bytes left. */
export function writeRecord(
  target: Buffer,
  position: number,
  record: TextRecord,
  offsetDelta: number,
  timestampDelta: number,
): number {
  const { key, value, headers = noHeaders } = record;
  // Guess how many bytes the record's length prefix takes. The guess is almost always right, and the record has to be
  // moved only if it is wrong.
  const start = position + sizeOfVarint((key?.length ?? 0) + (value?.length ?? 0) + 8);
  let at = start;
  target[at++] = 0;

  at = writeVarlong(target, at, timestampDelta);
  at = writeVarint(target, at, offsetDelta);
  at = writeNullable(target, at, key);
  at = writeNullable(target, at, value);
  at = writeVarint(target, at, headers.length);
  for (const header of headers) {
    at = writeNullable(target, at, encodeHeaderKey(header.key));
    at = writeNullable(target, at, header.value);
  }

  return writeSizeBefore(target, position, start, at);
}

/** Reads a record's headers, which are its last field, from the cursor's position. */
export function readHeaders(cursor: RecordCursor): readonly RecordHeader[] {
  const count = cursor.readVarint();
  if (count === 0) return noHeaders;
  // A header takes at least two bytes, so the remaining bytes limit the allocation.
  if (count < 0 || count > cursor.remaining) throw cursor.corrupt(`invalid header count ${count}`);
  const headers: RecordHeader[] = [];
  for (let i = 0; i < count; i++) {
    const key = cursor.readView(cursor.readVarint());
    headers.push({ key: decodeHeaderKey(key), value: cursor.readNullableView() });
  }
  return headers;
}

/**
 * Reads the record at the cursor and advances the cursor past it.
 *
 * @throws CorruptDataError if the fields do not add up to the size of the record.
 */
export function readRecord(cursor: RecordCursor, context: RecordContext): DecodedRecord {
  const start = cursor.position;
  const bodySize = cursor.readVarint();
  const bodyStart = cursor.position;
  if (bodySize < 0 || bodySize > cursor.remaining) {
    throw cursor.corrupt(`record size ${bodySize} exceeds the remaining ${cursor.remaining} bytes`);
  }

  cursor.readByte();
  const timestampDelta = cursor.readVarlong();
  const offsetDelta = cursor.readVarint();
  const key = cursor.readNullableView();
  const value = cursor.readNullableView();
  const headers = readHeaders(cursor);
  if (cursor.position - bodyStart !== bodySize) {
    throw cursor.corrupt(`record size is ${bodySize}, but its fields take ${cursor.position - bodyStart} bytes`);
  }

  return {
    offset: context.baseOffset + offsetDelta,
    timestamp: context.logAppendTime ?? saturate(context.baseTimestamp + timestampDelta),
    sequence: context.baseSequence < 0 ? NO_SEQUENCE : incrementSequence(context.baseSequence, offsetDelta),
    key,
    value,
    headers,
    sizeInBytes: cursor.position - start,
  };
}
