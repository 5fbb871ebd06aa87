/** Checks of values in the requests below `/v1`. Errors: HttpError 422 for a value of a wrong type. */
import { HttpError } from '@skarab/http';

export type Fields = Readonly<Record<string, unknown>>;

export function isFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

export function fieldsOf(name: string, value: unknown): Fields {
  if (isFields(value)) return value;
  throw new HttpError(422, `${name} must be an object`);
}

/** Returns undefined for a missing or null value. */
export function listIn(name: string, value: unknown): readonly unknown[] | undefined {
  if (value == null || Array.isArray(value)) return value ?? undefined;
  throw new HttpError(422, `${name} must be a list`);
}

/** Returns undefined for a missing or null value. */
export function textIn(name: string, value: unknown): string | undefined {
  if (value == null || typeof value === 'string') return value ?? undefined;
  throw new HttpError(422, `${name} must be a string`);
}
