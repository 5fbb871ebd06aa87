/**
 * The schemas for scalar values in REST Proxy requests. As in Confluent's proxy, a string is accepted for a number or a
 * boolean, and the other way round.
 */
import { describedAs, integer, orDigits, type Schema } from '@skarab/http/api';
import * as v from 'valibot';
import { RestError } from '../requests/rest-error.ts';
import { scalarText } from '../requests/scalar-text.ts';

const MAX_INT32 = 2 ** 31 - 1;

export const TEXT: Schema<string> = v.pipe(v.unknown(), v.transform(scalarText), v.string());

/**
 * Like `TEXT`, but the OpenAPI document also lists the types number and boolean. Use it for fields in which clients
 * often send numbers or booleans.
 */
export const SCALAR = describedAs(v.union([v.string(), v.number(), v.boolean()]), TEXT);

export const FLAG: Schema<boolean> = v.pipe(
  v.unknown(),
  v.transform((value) => (typeof value === 'string' && /^(true|false)$/i.test(value) ? /^t/i.test(value) : value)),
  v.boolean(),
);

export const INT16 = orDigits(integer(-(2 ** 15), 2 ** 15 - 1));
export const INT32 = orDigits(integer(-MAX_INT32 - 1, MAX_INT32));
/** An `INT32` that is not negative. */
export const NATURAL = orDigits(integer(0, MAX_INT32));

/** A schema for one of the given uppercase words, which a request may spell in any case. */
export function word<Word extends string>(words: readonly Word[]): Schema<Word> {
  return v.pipe(v.string(), v.toUpperCase(), v.picklist(words, `must be one of ${words.join(', ')}`));
}

/**
 * Parses a number in the path.
 *
 * @throws RestError 404.
 */
export function pathNumber(text: string): number {
  if (/^-?\d{1,9}$/.test(text)) return Number(text);
  throw new RestError(404, 'HTTP 404 Not Found');
}
