/** A JSON form of records to produce, which the nodes of a gateway use to forward requests to each other. */
import { Buffer } from 'node:buffer';
import type { HeaderValue } from '@skarab/client';
import type { RecordToWrite } from './record-to-write.ts';

/** A key, value or header value: a string stays a string, and bytes become a one-element list with their Base64. */
type Packed = string | readonly [base64: string] | null;

export interface PackedRecord {
  readonly key: Packed;
  readonly value: Packed;
  readonly headers: readonly (readonly [name: string, value: Packed])[];
  readonly partition?: number | undefined;
  readonly timestamp?: number | undefined;
}

export function packRecord({ key = null, value, headers = [], partition, timestamp }: RecordToWrite): PackedRecord {
  const pairs = Array.isArray(headers) ? (headers as [string, HeaderValue][]) : Object.entries(headers);
  const packed = pairs.map(([name, one]) => [name, pack(one)] as const);
  return { key: pack(key), value: pack(value), headers: packed, partition, timestamp };
}

export function unpackRecord({ key, value, headers, partition, timestamp }: PackedRecord): RecordToWrite {
  const pairs = headers.map(([name, one]): [string, HeaderValue] => [name, unpack(one)]);
  return { key: unpack(key), value: unpack(value), headers: pairs, partition, timestamp };
}

function pack(value: string | Uint8Array | null): Packed {
  if (value === null || typeof value === 'string') return value;
  return [Buffer.from(value.buffer, value.byteOffset, value.length).toString('base64')];
}

function unpack(value: Packed): string | Uint8Array | null {
  return value === null || typeof value === 'string' ? value : Buffer.from(value[0], 'base64');
}
