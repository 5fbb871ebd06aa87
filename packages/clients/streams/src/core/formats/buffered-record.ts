/**
 * A record buffered by `suppress` or by a stream-table join with a grace period. Its encoding is version 3 of Java's
 * changelog format for such buffers.
 */
import { Buffer } from 'node:buffer';
import type { Header, RecordMetadata } from '../task/task-ports.ts';
import { FieldReader, FieldWriter } from './fields.ts';

export interface BufferedRecord extends RecordMetadata {
  readonly timestamp: number;
  readonly headers: readonly Header[];
  /**
   * The value that the key had before it was first buffered. This is the last value that downstream processors have
   * seen.
   */
  readonly prior: Uint8Array | null;
  readonly old: Uint8Array | null;
  readonly value: Uint8Array | null;
  /** The timestamp that orders the buffer and decides when the record is emitted. */
  readonly bufferTime: number;
}

export const SUPPRESS_HEADERS: readonly Header[] = [{ key: 'v', value: Uint8Array.of(3) }];
const SAME_AS_PRIOR = -2;

export function writeBuffered(record: BufferedRecord): Uint8Array {
  const { headers, prior, old } = record;
  const writer = new FieldWriter().integer(record.timestamp, 8).integer(record.offset, 8).sized(record.topic);
  writer.integer(record.partition, 4).integer(headers.length, 4);
  for (const { key, value } of headers) writer.sized(key).sized(value);
  writer.sized(prior);
  if (old !== null && prior !== null && Buffer.compare(old, prior) === 0) writer.integer(SAME_AS_PRIOR, 4);
  else writer.sized(old);
  return writer.sized(record.value).integer(record.bufferTime, 8).finish();
}

export function readBuffered(bytes: Uint8Array): BufferedRecord {
  const reader = new FieldReader(bytes);
  const timestamp = reader.integer(8);
  const offset = reader.integer(8);
  const topic = reader.text();
  const partition = reader.integer(4);
  const headers: Header[] = [];
  for (let count = reader.integer(4); count > 0; count--) headers.push({ key: reader.text(), value: reader.sized() });
  const prior = reader.sized();
  const oldSize = reader.integer(4);
  const old = oldSize === SAME_AS_PRIOR ? prior : reader.sized(oldSize);
  const value = reader.sized();
  return { timestamp, offset, topic, partition, headers, prior, old, value, bufferTime: reader.integer(8) };
}
