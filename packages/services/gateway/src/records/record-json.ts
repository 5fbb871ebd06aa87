/**
 * Renders records as JSON for people and browsers.
 *
 * ```
 * {"partition":0,"offset":7,"timestamp":1766570000000,"key":"customer-7","value":{"product":"tea"},"headers":{"trace":"abc"}}
 * ```
 * A record value that is valid JSON appears as `value`, with its numbers unrounded. Other UTF-8 appears as `text`, and
 * anything else as `base64`.
 */

import { type Buffer, isUtf8 } from 'node:buffer';
import { boundedJson } from '@skarab/base';
import type { ConsumerRecord } from '@skarab/client';

/**
 * Matches the characters with which JSON can begin. This check avoids an expensive exception for most other strings.
 */
const JSON_START = /^\s*[[{"\d\-tfn]/;

/** The key and the value of a record as JSON strings. Each is set only if it was decoded with a schema. */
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

/**
 * Converts a decoded key to the form in which callers give keys: a string loses its quotes, and any other value stays
 * JSON.
 */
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
    JSON.parse(boundedJson(text));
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
