/** Records that have been serialized but not yet appended to a batch. */
import type { BatchOptions } from '@skarab/records';
import { ClientError } from '../client-error.ts';
import type { Delivery, ProducerBatch } from '../core/producer/producer-batch.ts';
import type { Serialized, SerializedWithHeaders } from '../serde/serde.ts';
import type { HeaderList, ProducerRecord } from './producer-record.ts';

export interface RecordDelivery extends Delivery {
  /** Whether the caller has stopped waiting for the outcome. */
  readonly isAbandoned?: boolean;
  /** Called when the record has joined a batch. */
  assign?(topic: string, partition: number, timestamp: number): void;
}

export interface PendingRecord {
  readonly record: ProducerRecord<unknown, unknown>;
  readonly delivery: RecordDelivery;
}

export type SerializedField = Serialized | SerializedWithHeaders;

/**
 * The maximum number of bytes that a record needs in addition to its key, value and headers. These bytes hold lengths,
 * deltas and attributes.
 */
export const RECORD_OVERHEAD = 24;

/** A record whose fields have been serialized and validated, so that appending it to a batch cannot fail. */
export interface Entry {
  /** The partition that the caller chose, or undefined if the producer selects it. */
  readonly partition: number | undefined;
  /** If set, this is hashed to select the partition, instead of the key. */
  readonly partitionKey?: Uint8Array | string | undefined;
  readonly key: Serialized;
  readonly value: Serialized;
  readonly headers: HeaderList;
  /** The estimated size in bytes. It is not exact, because strings are not encoded yet. */
  readonly size: number;
  readonly timestamp: number;
  /** Receives the record's outcome, or is undefined if no caller waits for the outcome. */
  readonly delivery: RecordDelivery | undefined;
  /**
   * Set if the entry is a whole batch instead of a single record. The function creates that batch. The entry's key and
   * value are then null.
   */
  readonly toBatch?: (options: BatchOptions, nowMs: number, order: number) => ProducerBatch;
}

/**
 * Checks that the partition and the timestamp are non-negative integers.
 *
 * @throws ClientError INVALID_RECORD.
 */
export function checkNumbers(topic: string, partition: number, timestamp: number): void {
  if (Number.isInteger(partition) && partition >= 0 && Number.isSafeInteger(timestamp) && timestamp >= 0) return;
  throw new ClientError(
    'INVALID_RECORD',
    `cannot write to ${topic}: partitions and timestamps must be non-negative integers`,
  );
}

function addsHeaders(field: SerializedField): field is SerializedWithHeaders {
  return typeof field === 'object' && field !== null && !(field instanceof Uint8Array) && Array.isArray(field.headers);
}

export function plainField(field: SerializedField): Serialized {
  return addsHeaders(field) ? field.field : field;
}

export function withHeadersOf(field: SerializedField, headers: HeaderList): HeaderList {
  return addsHeaders(field) ? [...headers, ...field.headers] : headers;
}

/** Returns the estimated size of a record in bytes, or NaN if a field has the wrong type. */
export function sizeOf(key: Serialized, value: Serialized, headers: HeaderList): number {
  return RECORD_OVERHEAD + sizeOfHeaders(headers) + lengthOf(key) + lengthOf(value);
}

/** Returns the estimated size of the headers in bytes, or NaN if a name or a value has the wrong type. */
export function sizeOfHeaders(headers: HeaderList): number {
  let size = 0;
  for (const { key, value } of headers) size += (typeof key === 'string' ? key.length : Number.NaN) + lengthOf(value);
  return size;
}

/** Returns the length of a key or value, or NaN if it has the wrong type. */
function lengthOf(field: Serialized): number {
  if (field === null) return 0;
  return typeof field === 'string' || field instanceof Uint8Array ? field.length : Number.NaN;
}

/** Copies the bytes of a record that has to wait, because the application may reuse its buffers in the meantime. */
export function withCopies(entry: Entry): Entry {
  const headers = entry.headers.map(({ key, value }) => ({ key, value: copyOf(value) }));
  return { ...entry, key: copyOf(entry.key), value: copyOf(entry.value), headers };
}

export function copyOf<Field>(field: Field): Field | Uint8Array {
  return field instanceof Uint8Array ? new Uint8Array(field) : field;
}
