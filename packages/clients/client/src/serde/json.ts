/** The JSON serde. It returns the value that it was given, or throws where `JSON.stringify` would change it. */
import { isIntegerLiteral, isRawJSON, parseWithSource, rawJSON } from '@skarab/base/json';
import { ClientError } from '../client-error.ts';
import type { Serde } from './serde.ts';
import { bufferOf } from './serdes.ts';

/** The options of `json`. */
export interface JsonOptions {
  /**
   * Whether to write values that are read back as another type: a `Date` or anything else with `toJSON`, an instance of
   * a class, and a bigint below 2^53. Default: false.
   */
  readonly convert?: boolean | undefined;
  /** Whether to read every number as the nearest double, as `JSON.parse` does. Default: false. */
  readonly roundNumbers?: boolean | undefined;
  /**
   * Whether the properties of a record's key are sorted, so that `{ a, b }` and `{ b, a }` are one key. Set it to false
   * to match keys that another program writes in another order. Default: true.
   */
  readonly sortKeys?: boolean | undefined;
}

/**
 * JSON in UTF-8. The type of the result is not checked.
 *
 * An integer beyond 2^53 is read as a bigint, and a decimal that no double stands for as a `JSON.rawJSON` object. Both
 * are written with all their digits. Properties that are undefined are left out.
 *
 * `serialize` throws a `ClientError` with the code INVALID_RECORD for a value that would be read back as another one,
 * such as NaN, Infinity, a `Set`, a `Map`, a promise or a `Date`.
 */
export function json<T>({ convert = false, roundNumbers = false, sortKeys = true }: JsonOptions = {}): Serde<T> {
  return {
    serialize(value, context) {
      const sorts = sortKeys && context?.isKey === true;
      return isPlain(value, sorts, 0) ? JSON.stringify(value) : stringify(value, convert, sorts);
    },
    deserialize(bytes) {
      const text = bufferOf(bytes).toString();
      return (roundNumbers || !hasLongNumber(text) ? JSON.parse(text) : parseWithSource(text, exactValueOf)) as T;
    },
  };
}

/** Deeper values take the slow path, which notices cycles. */
const MAX_PLAIN_DEPTH = 64;

/** Whether `JSON.stringify` alone writes the value as `stringify` would. It is several times as fast. */
function isPlain(value: unknown, sorts: boolean, depth: number): boolean {
  if (typeof value === 'number') return Math.abs(value) <= Number.MAX_SAFE_INTEGER && !Object.is(value, -0);
  if (typeof value !== 'object') return typeof value === 'string' || typeof value === 'boolean';
  if (value === null) return true;
  if (depth > MAX_PLAIN_DEPTH) return false;
  if (Array.isArray(value)) {
    for (let index = 0; index < value.length; index++) if (!isPlain(value[index], sorts, depth + 1)) return false;
    return true;
  }

  if (Object.getPrototypeOf(value) !== Object.prototype) return false;
  let previous = '';
  for (const name in value) {
    const part = (value as Readonly<Record<string, unknown>>)[name];
    if (sorts && name < previous) return false;
    if (typeof part !== 'string' && part !== undefined && !isPlain(part, sorts, depth + 1)) return false;
    previous = name;
  }
  return true;
}

const CONVERT = 'convert it yourself, or use json({ convert: true })';

function stringify(value: unknown, converts: boolean, sorts: boolean): string {
  // biome-ignore lint/complexity/noExcessiveCognitiveComplexity: it runs for every value, with a case for each type
  return JSON.stringify(value, function (this: Readonly<Record<string, unknown>>, name, part: unknown) {
    const given = this[name];
    const refuse = (advice: string): never => {
      const kind = typeof given === 'object' ? `this ${given?.constructor?.name ?? 'object'}` : `this ${typeof given}`;
      const what = `${typeof given === 'number' ? given : kind}${name === '' ? '' : ` in the property ${name}`}`;
      throw new ClientError('INVALID_RECORD', `cannot write ${what} as JSON: ${advice}`);
    };

    if (!Object.is(given, part) && typeof given === 'object') {
      if (!converts) refuse(`it would be read back as another type; ${CONVERT}`);
      if (part === null || part === undefined) refuse('its toJSON returns nothing');
    }
    if (part === undefined) return name === '' || Array.isArray(this) ? refuse('use null instead') : part;
    if (typeof part === 'function' || typeof part === 'symbol') return refuse('leave it out');
    if (typeof part === 'bigint')
      return converts || !Number.isSafeInteger(Number(part))
        ? rawJSON(String(part))
        : refuse(`below 2^53, it would be read back as a number; ${CONVERT}`);
    if (typeof part === 'number') {
      if (!Number.isFinite(part)) refuse('use null or a finite number instead');
      if (Object.is(part, -0) && !sorts) return rawJSON('-0');
      // Without an exponent, the number would be read back as a bigint.
      return Math.abs(part) > Number.MAX_SAFE_INTEGER ? rawJSON(part.toExponential()) : part;
    }
    if (typeof part !== 'object' || part === null || Array.isArray(part) || isRawJSON(part)) return part;

    // The tag and the depth of the prototype chain also recognize the plain objects of another realm.
    if (Object.prototype.toString.call(part) !== '[object Object]')
      refuse('then' in part ? 'await it first' : 'its content would be lost; use an array or a plain object');
    if (!converts && Object.getPrototypeOf(Object.getPrototypeOf(part) ?? Object.prototype) !== null)
      refuse(`it would be read back as a plain object; ${CONVERT}`);
    return sorts ? Object.fromEntries(Object.entries(part).sort(([a], [b]) => (a < b ? -1 : 1))) : part;
  });
}

const LARGE_EXPONENT = /[eE][+-]?\d\d\d+(?:[\s,\]}]|$)/;
/** A number with fewer digits and points in a row always fits a double. */
const LONG_RUN = 16;
const NUMBER = /(?<=^|[\s:,[-])[\d.eE+-]+/y;

/** Whether a double may change a number of this text. A match within a string only costs time. */
function hasLongNumber(text: string): boolean {
  // Each run is searched from its last possible character, which skips most of the text.
  for (let end = LONG_RUN - 1; end < text.length; ) {
    let before = end;
    while (isDigitOrPoint(text.charCodeAt(before))) before--;
    if (end - before < LONG_RUN) {
      end = before + LONG_RUN;
      continue;
    }
    NUMBER.lastIndex = before + 1;
    const source = NUMBER.exec(text)?.[0];
    if (source !== undefined && !fitsDouble(source, Number(source))) return true;
    while (isDigitOrPoint(text.charCodeAt(end))) end++;
    end += LONG_RUN;
  }
  return LARGE_EXPONENT.test(text);
}

const isDigitOrPoint = (code: number): boolean => code === 46 || (code >= 48 && code <= 57);

function exactValueOf(source: string, value: number | boolean): unknown {
  if (typeof value === 'boolean' || fitsDouble(source, value)) return value;
  return isIntegerLiteral(source) ? BigInt(source) : rawJSON(source);
}

const significantDigits = (number: string): string =>
  number.replace(/[eE].*|\D/g, '').match(/[1-9](?:\d*[1-9])?/)?.[0] ?? '';

/** A decimal fits if it is how its double is printed at some precision, as 0.10000000000000001 is for 0.1. */
function fitsDouble(source: string, value: number): boolean {
  if (isIntegerLiteral(source)) return Number.isSafeInteger(value);
  if (String(value) === source) return true;
  const digits = significantDigits(source);
  if (digits === '' || digits === significantDigits(String(value))) return true;
  return digits.length <= 17 && digits === significantDigits(value.toPrecision(digits.length));
}
