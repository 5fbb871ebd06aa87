/** Converts the bytes of keys, values and headers to strings for display, without a schema registry. */

import { type Buffer, isUtf8 } from 'node:buffer';
import { boundedJson } from '@skarab/base';
import type { Field } from '../api/records.ts';
import { MASK } from './masks.ts';

/** The maximum number of characters of a field in search results. */
const SHORT_LENGTH = 2000;
// biome-ignore lint/suspicious/noControlCharactersInRegex: text does not have these, but small numbers do.
const CONTROL = /[\0-\x08\x0e-\x1a\x1c-\x1f]/;

/**
 * The maximum size of a field that is decoded. A compressed batch of a few kilobytes can hold a huge record, and
 * parsing that record would exhaust the memory.
 */
export const MAX_DECODED_SIZE = 16 << 20;

/**
 * Guesses a field's format from its bytes: JSON, text, a number, or raw bytes. `parse` must throw for a string that
 * is not JSON.
 */
export function guessField(bytes: Buffer | null, parse: (text: string) => unknown = JSON.parse): Field {
  if (bytes === null) return { format: 'null', text: '', size: 0 };
  const size = bytes.length;
  if (size > MAX_DECODED_SIZE)
    return { format: 'oversized', text: '', size, note: 'It has more than 16 MiB, which the console does not decode.' };
  const text = isUtf8(bytes) ? bytes.toString() : undefined;
  if (text !== undefined && isJson(text, parse)) return { format: 'json', text, size };
  if (text !== undefined && !CONTROL.test(text)) return { format: 'text', text, size };
  if (size === 4) return { format: 'int32', text: String(bytes.readInt32BE()), size };
  if (size === 8 && isLikelyDouble(bytes.readDoubleBE()))
    return { format: 'double', text: String(bytes.readDoubleBE()), size };
  if (size === 8) return { format: 'int64', text: String(bytes.readBigInt64BE()), size };
  return { format: 'bytes', text: bytes.toString('hex'), size };
}

/** The bits of an ordinary integer make an extreme double, and random bits make one with many digits. */
const isLikelyDouble = (value: number): boolean =>
  Math.abs(value) > 1e-9 && Math.abs(value) < 1e15 && Number(value.toPrecision(12)) === value;

/** Whether the string is a JSON object or array. Scalars don't count, so that `42` is shown as plain text. */
function isJson(text: string, parse: (text: string) => unknown): boolean {
  if (!/^\s*[[{]/.test(text)) return false;
  try {
    parse(boundedJson(text));
    return true;
  } catch {
    return false;
  }
}

export const isStructured = ({ format }: Pick<Field, 'format'>): boolean =>
  format === 'json' || format === 'schema' || format === 'protobuf' || format === 'msgpack';

export const hidden = ({ format, size }: Field, note: string): Field =>
  format === 'null' ? guessField(null) : { format: 'hidden', text: MASK, size, note };

/** Returns the first `SHORT_LENGTH` characters as a copy. A plain slice would keep the whole string in memory. */
export const beginningOf = (text: string): string =>
  text.length <= SHORT_LENGTH ? text : structuredClone(text.slice(0, SHORT_LENGTH)).toWellFormed();

export const shortened = (field: Field): Field =>
  field.text.length <= SHORT_LENGTH ? field : { ...field, text: beginningOf(field.text), isShortened: true };

/** Returns the schema ID if the bytes start with Confluent's wire format header, otherwise undefined. */
export const schemaIdOf = (bytes: Buffer): number | undefined =>
  (bytes.length >= 5 && bytes[0] === 0 && Math.max(0, bytes.readInt32BE(1))) || undefined;
