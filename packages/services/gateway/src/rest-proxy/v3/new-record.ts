/** A record in a request of version 3. */
import { Buffer } from 'node:buffer';
import { type Fields, fieldsOf, integerIn, listIn, required, textIn } from '../body.ts';
import { isBase64 } from '../record-format.ts';
import { RestError } from '../../requests/rest-error.ts';
import { fieldIn, type NewField } from './record-fields.ts';

export interface NewRecord {
  readonly partition: number | undefined;
  readonly headers: readonly (readonly [string, Uint8Array | null])[];
  readonly key: NewField | undefined;
  readonly value: NewField | undefined;
  readonly timestamp: number | undefined;
}

export const RECORD_FIELDS = ['partition_id', 'headers', 'key', 'value', 'timestamp'];

/** Errors: RestError 400, 422. */
export function recordIn(topic: string, fields: Fields): NewRecord {
  return {
    partition: integerIn('partition_id', fields['partition_id']),
    headers: (listIn('headers', fields['headers']) ?? []).map((item, i) => headerIn(`headers[${i}]`, item)),
    key: fieldIn(topic, 'key', fields['key']),
    value: fieldIn(topic, 'value', fields['value']),
    timestamp: timestampIn(fields['timestamp']),
  };
}

function headerIn(where: string, item: unknown): readonly [string, Uint8Array | null] {
  const { name, value = null } = fieldsOf(where, item, ['name', 'value']);
  if (value !== null && !isBase64(value)) throw new RestError(400, `${where}.value must be a string in Base64`);
  return [required(`${where}.name`, name, textIn), value === null ? null : Buffer.from(value, 'base64')];
}

/** Parses a time in ISO 8601, or a number of seconds since the epoch. Returns ms since the epoch. */
function timestampIn(value: unknown): number | undefined {
  const text = textIn('timestamp', value);
  if (text === undefined) return undefined;
  const timestamp = new Date(/^[\d.]+$/.test(text) ? Math.round(1000 * Number(text)) : text).getTime();
  if (timestamp >= 0) return timestamp;
  throw new RestError(400, 'timestamp must be a time since 1970, in ISO 8601 or in seconds');
}
