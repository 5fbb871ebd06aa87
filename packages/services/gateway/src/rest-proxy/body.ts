/**
 * Reads the JSON body of a request and checks its fields. Each check returns undefined for a missing or null value.
 * As in Confluent's proxy, a string is accepted for a number or a boolean, and the other way round.
 * Errors: RestError 400 for invalid JSON or a value of the wrong type, 415 for another content type, 422 for an unknown field.
 */
import type { HttpRequest } from '@skarab/http';
import { jsonIn } from '../requests/json-body.ts';
import { type Fields, isFields } from '../requests/json-fields.ts';
import { RestError } from '../requests/rest-error.ts';

export type { Fields };

const MAX_INTEGER = 2 ** 31 - 1;

const JSON_TYPE = /^application\/(json|octet-stream|vnd\.kafka[\w.]*\+json)\s*(;|$)/i;

/**
 * Guards against cross-site requests. Without a CORS preflight, a web page can make a browser send only other content types, or no type.
 * Errors: RestError 415 if the content type is not JSON, or if there is none and the request has the `Origin` header that browsers add.
 */
export function checkType({ headers }: HttpRequest): void {
  const type = headers['content-type'];
  const isAccepted = type === undefined ? headers.origin === undefined : JSON_TYPE.test(type);
  if (!isAccepted) throw new RestError(415, 'HTTP 415 Unsupported Media Type');
}

/** Returns undefined for an empty body. */
export async function readBody(request: HttpRequest): Promise<unknown> {
  checkType(request);
  const bytes = await request.bytes();
  return bytes.length === 0 ? undefined : jsonIn(bytes);
}

/** Returns the value as an object. It refuses fields that are not in `names`, because their values would be silently ignored. */
export function fieldsOf(name: string, value: unknown, names: readonly string[]): Fields {
  if (!isFields(value)) throw new RestError(400, `${name} must be an object`);
  const unknown = Object.keys(value).find((field) => !names.includes(field));
  if (unknown !== undefined) throw new RestError(422, `Unrecognized field: ${unknown}`);
  return value;
}

export const textIn = check('a string', (value) => (typeof value === 'object' ? undefined : String(value)));

export const flagIn = check('true or false', (value) =>
  typeof value !== 'object' && /^(true|false)$/i.test(String(value)) ? /^t/i.test(String(value)) : undefined,
);

export function integerFrom(min: number, max = MAX_INTEGER) {
  return check(`an integer from ${min} to ${max}`, (value) => {
    const number = typeof value === 'string' && /^-?\d+$/.test(value) ? Number(value) : value;
    return typeof number === 'number' && Number.isInteger(number) && number >= min && number <= max
      ? number
      : undefined;
  });
}

export const integerIn = integerFrom(-MAX_INTEGER - 1);

export const countIn = integerFrom(0);

export const listIn = check<readonly unknown[]>('a list', (value) => (Array.isArray(value) ? value : undefined));

/** Parses a number in the path. Errors: RestError 404. */
export function pathNumber(text: string): number {
  if (/^-?\d{1,9}$/.test(text)) return Number(text);
  throw new RestError(404, 'HTTP 404 Not Found');
}

/** Errors: RestError 400 for a missing value. */
export function required<Value>(
  name: string,
  value: unknown,
  read: (name: string, value: unknown) => Value | undefined,
): Value {
  const found = read(name, value);
  if (found === undefined) throw new RestError(400, `${name} is missing`);
  return found;
}

/** `convert` returns undefined for an invalid value. */
function check<Value>(expected: string, convert: (value: unknown) => Value | undefined) {
  return (name: string, value: unknown): Value | undefined => {
    if (value === undefined || value === null) return undefined;
    const converted = convert(value);
    if (converted === undefined) throw new RestError(400, `${name} must be ${expected}`);
    return converted;
  };
}
