/** Parses and writes JSON without rounding long numbers, which `JSON.parse` alone would do. */

import { boundedJson } from '@skarab/base';
import {
  isIntegerLiteral,
  isRawJSON,
  parseLongNumbers,
  type RawJson,
  rawJSON,
  toBigintOrDouble,
} from '@skarab/base/json';

/**
 * Like `JSON.parse`, but a number that a double would round becomes a `JSON.rawJSON` object, which keeps all its
 * digits.
 *
 * @throws SyntaxError
 */
export function parseExactJson(text: string): unknown {
  return parseWith(text, rawJSON);
}

/**
 * Like `JSON.parse`, but numbers that do not fit into a double become strings, which is the form that Protobuf expects.
 *
 * @throws SyntaxError
 */
export function parseJsonForProtobuf(text: string): unknown {
  return parseWith(text, String);
}

/**
 * Like `JSON.parse`, but integers that would lose digits as a number become bigints.
 *
 * @throws SyntaxError
 */
export function parseJsonWithBigints(text: string): unknown {
  return parseWith(text, (source) =>
    isIntegerLiteral(source) && String(Number(source)) !== source ? BigInt(source) : Number(source),
  );
}

function parseWith(text: string, longNumber: (source: string) => unknown): unknown {
  return parseLongNumbers(boundedJson(text), longNumber);
}

/**
 * Converts a `RawJson` to a bigint if it is an integer, or else to the nearest number. Returns any other value
 * unchanged.
 */
export function integerOf(value: unknown): unknown {
  return isRawJSON(value) ? toBigintOrDouble(value.rawJSON) : value;
}

/** Returns the text of a `RawJson`, and anything else unchanged. */
export function digitsOf(value: unknown): unknown {
  return isRawJSON(value) ? value.rawJSON : value;
}

/**
 * Like `JSON.stringify`, but also writes bigints.
 *
 * @throws TypeError for a value that `JSON.stringify` would silently turn into null or an empty object.
 */
export function stringifyExactly(value: unknown): string {
  const text = JSON.stringify(value, (name, part: unknown) => {
    if (typeof part === 'bigint') return exactInteger(part);
    const isLost =
      typeof part === 'number'
        ? !Number.isFinite(part)
        : part instanceof Map || part instanceof Set || typeof (part as { then?: unknown } | null)?.then === 'function';
    if (isLost)
      throw new TypeError(`${name === '' ? 'the value' : `the property ${name}`} is ${part}, which JSON cannot hold`);
    return part;
  });
  if (text === undefined) throw new TypeError('the value cannot be written as JSON');
  return text;
}

/** Returns whether a value contains only the types that `JSON.parse` can produce. */
export function isPlainJson(value: unknown): boolean {
  if (typeof value !== 'object')
    return typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value);
  if (value === null) return true;
  if (Array.isArray(value)) {
    for (const item of value) if (!isPlainJson(item)) return false;
    return true;
  }
  if (Object.getPrototypeOf(value) !== Object.prototype) return false;
  for (const name in value) {
    const part = (value as Readonly<Record<string, unknown>>)[name];
    if (part === undefined || !isPlainJson(part)) return false;
  }
  return true;
}

/** Returns a value that `JSON.stringify` writes as this integer. */
export function exactInteger(value: number | bigint): number | RawJson {
  return typeof value === 'bigint' ? rawJSON(String(value)) : value;
}
