import { isObject } from '@skarab/http/api';

/**
 * Converts a JSON number or boolean to a string, keeping all digits of a long number. Returns any other value
 * unchanged.
 */
export function scalarText(value: unknown): unknown {
  const isOther = value == null || typeof value === 'string' || Array.isArray(value) || isObject(value);
  return isOther ? value : JSON.stringify(value);
}
