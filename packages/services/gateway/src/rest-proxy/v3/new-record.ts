/** A record to produce, as parsed from a v3 request. */
import { maybe, noted, object } from '@skarab/http/api';
import * as v from 'valibot';
import { BASE64 } from '../../records/record-schemas.ts';
import { INT32, TEXT } from '../lenient-fields.ts';
import { NEW_FIELD, type NewField, parseField } from './record-fields.ts';

export interface NewRecord {
  readonly partition: number | undefined;
  readonly headers: readonly (readonly [string, Uint8Array | null])[];
  readonly key: NewField | undefined;
  readonly value: NewField | undefined;
  readonly timestamp: number | undefined;
}

const HEADER = v.pipe(
  object({ name: TEXT, value: maybe(BASE64) }),
  v.transform(({ name, value = null }) => [name, value] as const),
);

/** The schema of a record timestamp. It converts the timestamp to milliseconds since the epoch. */
const TIMESTAMP = v.pipe(
  noted('In ISO 8601, or in seconds since the epoch', TEXT),
  v.transform((text) => new Date(/^[\d.]+$/.test(text) ? Math.round(1000 * Number(text)) : text).getTime()),
  v.check((timestamp) => timestamp >= 0, 'must be a time since 1970, in ISO 8601 or in seconds'),
);

export const RECORD_FIELDS = {
  partition_id: maybe(INT32),
  headers: maybe(v.array(HEADER)),
  key: maybe(NEW_FIELD),
  value: maybe(NEW_FIELD),
  timestamp: maybe(TIMESTAMP),
};
export const NEW_RECORD = object(RECORD_FIELDS);

/** @throws RestError 400 for a key or value whose fields contradict each other. */
export function buildRecord(topic: string, fields: v.InferOutput<typeof NEW_RECORD>): NewRecord {
  const { partition_id: partition, headers = [], key, value, timestamp } = fields;
  return {
    partition,
    headers,
    key: key && parseField(topic, 'key', key),
    value: value && parseField(topic, 'value', value),
    timestamp,
  };
}
