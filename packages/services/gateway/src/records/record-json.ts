/**
 * Records as JSON for people and browsers, and back.
 *
 * ```
 * {"partition":0,"offset":7,"timestamp":1766570000000,"key":"customer-7","value":{"product":"tea"},"headers":{"trace":"abc"}}
 * ```
 * Bytes that are JSON are the `value`, with all digits of their numbers. Other text is `text`, and anything else `base64`.
 */

import { Buffer, isUtf8 } from 'node:buffer';
import { mapSliced, systemClock } from '@skarab/base';
import type { ConsumerRecord, HeaderValue } from '@skarab/client';
import { HttpError } from '@skarab/http';
import { type Fields, fieldsOf, listIn, textIn } from '../requests/json-fields.ts';
import type { RecordToWrite } from './record-to-write.ts';

/** Matches the characters with which JSON can begin. This check avoids an expensive exception for most other texts. */
const JSON_START = /^\s*[[{"\d\-tfn]/;
const FIELDS = new Set(['key', 'value', 'text', 'base64', 'headers', 'partition', 'timestamp']);

/** The key and the value of a record as JSON texts. Each is set only if it was decoded with a schema. */
export interface DecodedFields {
  readonly key?: string | undefined;
  readonly value?: string | undefined;
}

export function recordToJson(record: ConsumerRecord, decoded: DecodedFields = {}): string {
  const { partition, offset, timestamp } = record;
  const key = decoded.key ?? JSON.stringify(textOrBytes(record.keyBytes));
  const value = decoded.value === undefined ? valueFields(record.valueBytes) : `"value":${decoded.value}`;
  return `{"partition":${partition},"offset":${offset},"timestamp":${timestamp},"key":${key},${value}${headersToJson(record)}}`;
}

/** Converts a decoded key to the form in which callers give keys: a string loses its quotes, and any other value stays JSON. */
export function keyTextOf(json: string): string {
  return json.startsWith('"') ? (JSON.parse(json) as string) : json;
}

function valueFields(value: Buffer | null): string {
  if (value === null) return '"value":null';
  if (!isUtf8(value)) return `"base64":"${value.toString('base64')}"`;
  const text = value.toString();
  return isJson(text) ? `"value":${onOneLine(text)}` : `"text":${JSON.stringify(text)}`;
}

export function isJson(text: string): boolean {
  if (!JSON_START.test(text)) return false;
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/** Removes line breaks from JSON. This is safe because JSON strings cannot contain a raw line break. */
export function onOneLine(json: string): string {
  return json.replace(/[\r\n]+/g, ' ');
}

function headersToJson({ headers }: ConsumerRecord): string {
  if (headers.length === 0) return '';
  const groups = Map.groupBy(headers, ({ key }) => key);
  const fields = [...groups].map(([name, those]) => {
    const values = those.map(({ value }) => textOrBytes(value));
    return `${JSON.stringify(name)}:${JSON.stringify(values.length === 1 ? values[0] : values)}`;
  });
  return `,"headers":{${fields.join(',')}}`;
}

function textOrBytes(bytes: Buffer | null): string | { readonly base64: string } | null {
  if (bytes === null) return null;
  if (isUtf8(bytes)) return bytes.toString();
  return { base64: bytes.toString('base64') };
}

/** Parses a record in the form that `recordToJson` writes, except for `offset`. Errors: HttpError 400, 422. */
export function recordFromJson(value: unknown): RecordToWrite {
  const fields = fieldsOf('each record', value);
  const unknown = Object.keys(fields).find((name) => !FIELDS.has(name));
  if (unknown !== undefined) throw new HttpError(400, `unknown field ${unknown}; use ${[...FIELDS].join(', ')}`);
  const { key, partition, timestamp, headers = {} } = fields;
  return {
    key: key === undefined ? undefined : bytesOf('key', key),
    value: valueIn(fields),
    headers: Object.entries(fieldsOf('headers', headers)).flatMap(([name, one]) =>
      [one].flat().map((each): [string, HeaderValue] => [name, bytesOf(`headers.${name}`, each)]),
    ),
    partition: wholeNumber('partition', partition),
    timestamp: wholeNumber('timestamp', timestamp),
  };
}

function valueIn(fields: Fields): string | Uint8Array | null {
  const given = ['value', 'text', 'base64'].filter((name) => fields[name] !== undefined);
  if (given.length !== 1) throw new HttpError(400, 'each record needs one of value, text and base64');
  const text = textIn('text', fields['text']);
  if (text !== undefined) return text;
  const { value, base64 } = fields;
  if (base64 !== undefined) return bytesOf('value', { base64 });
  return value === null ? null : JSON.stringify(value);
}

function bytesOf(name: string, value: unknown): string | Uint8Array | null {
  if (value === null || typeof value === 'string') return value;
  const base64 = typeof value === 'object' ? (value as { readonly base64?: unknown }).base64 : undefined;
  if (typeof base64 === 'string' && /^[\w+/-]*={0,2}$/.test(base64)) return Buffer.from(base64, 'base64');
  throw new HttpError(400, `${name} must be a string, or bytes as {"base64": "…"}`);
}

function wholeNumber(name: string, value: unknown): number | undefined {
  if (value === undefined || (Number.isSafeInteger(value) && Number(value) >= 0)) return value as number | undefined;
  throw new HttpError(400, `${name} must be a whole number that is not negative`);
}

/** Errors: HttpError 400, 422. */
export async function recordsFromJson(value: unknown): Promise<RecordToWrite[]> {
  const list = listIn('the request body', value);
  if (list === undefined || list.length === 0) throw new HttpError(400, 'the request body must be a list of records');
  return mapSliced(systemClock, list, recordFromJson);
}
