/**
 * The request and response schemas for records in the `/v1` API. A record to produce looks like the output of
 * `recordToJson`, but has no `offset`.
 */
import { Buffer } from 'node:buffer';
import type { HeaderValue } from '@skarab/client';
import { COUNT, integer, mapOf, noted, object, type Schema, titled, tolerantObject } from '@skarab/http/api';
import * as v from 'valibot';
import { type RecordToWrite, TIMESTAMP } from './record-to-write.ts';

/** Accepts both alphabets of Base64, with or without padding. */
export const BASE64_TEXT = /^[\w+/-]*={0,2}$/;
const NOT_BASE64 = 'must be a string in Base64';

export const BASE64: Schema<Uint8Array> = v.pipe(
  v.string(NOT_BASE64),
  v.check((text) => BASE64_TEXT.test(text), NOT_BASE64),
  v.metadata({ contentEncoding: 'base64' }),
  v.transform((text) => Buffer.from(text, 'base64')),
);

const NOT_BYTES = 'must be a string, or bytes as {"base64": "…"}';
const BYTES = v.pipe(
  tolerantObject({ base64: BASE64 }),
  v.transform(({ base64 }) => base64),
);
const TEXT_OR_BYTES = titled('TextOrBytes', v.union([v.string(), v.null(), BYTES], NOT_BYTES));
const HEADERS = titled('Headers', mapOf(v.union([TEXT_OR_BYTES, v.array(TEXT_OR_BYTES)], NOT_BYTES)));

/** The fields of a consumed record. */
export const RECORD_FIELDS = {
  partition: COUNT,
  offset: COUNT,
  timestamp: TIMESTAMP,
  key: noted('Text or bytes, or any JSON if the key was read with a schema', v.unknown()),
  value: v.optional(noted('If the value is JSON', v.unknown())),
  text: v.optional(noted('If the value is other text', v.string())),
  base64: v.optional(noted('If the value is not text', BASE64)),
  headers: v.optional(HEADERS),
};

const count = (field: unknown): number => (field === undefined ? 0 : 1);

function pairsOf(headers: v.InferOutput<typeof HEADERS>): [string, HeaderValue][] {
  return Object.entries(headers).flatMap(([name, one]) =>
    (Array.isArray(one) ? one : [one]).map((each): [string, HeaderValue] => [name, each]),
  );
}

export const NEW_RECORD: Schema<RecordToWrite> = v.pipe(
  object({
    key: v.optional(TEXT_OR_BYTES),
    value: v.optional(noted('Is written as JSON', v.unknown())),
    text: v.optional(v.string()),
    base64: v.optional(BASE64),
    headers: v.optional(HEADERS),
    partition: v.optional(integer(0)),
    timestamp: v.optional(noted('Milliseconds since the epoch', integer(0))),
  }),
  v.check(
    ({ value, text, base64 }) => count(value) + count(text) + count(base64) === 1,
    'needs one of value, text and base64',
  ),
  v.metadata({ title: 'NewRecord', description: 'With one of value, text and base64' }),
  v.transform(({ key, value, text, base64, headers, partition, timestamp }) => ({
    key,
    value: text ?? base64 ?? (value === null ? null : JSON.stringify(value)),
    headers: headers === undefined ? [] : pairsOf(headers),
    partition,
    timestamp,
  })),
);
