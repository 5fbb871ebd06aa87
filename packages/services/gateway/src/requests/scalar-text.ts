import { isObject } from '@skarab/http/api';

/** Converts a number or a boolean of a JSON body to its text, with all digits of a long number. Returns any other value unchanged. */
export function scalarText(value: unknown): unknown {
  const isOther = value == null || typeof value === 'string' || Array.isArray(value) || isObject(value);
  return isOther ? value : JSON.stringify(value);
}
