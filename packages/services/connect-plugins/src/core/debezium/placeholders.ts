/**
 * Recognizes Debezium's placeholder for an unchanged TOAST value, in every type that it can take. The source asks the
 * same test whether a placeholder can be recognized, so the two cannot disagree. Source: Debezium's
 * `UnchangedToastedPlaceholder`.
 */
import { Buffer } from 'node:buffer';
import { Decimal } from '@skarab/connector';
import { nameUuid } from './name-uuid.ts';

/**
 * Returns a predicate that recognizes the placeholder. `setting` is a string such as `__debezium_unavailable_value` or
 * `hex:ff00`. With `isPlainJson`, it also recognizes the forms that bytes and maps have in JSON without a schema.
 */
export function placeholderTest(setting: string, isPlainJson = false): (value: unknown) => boolean {
  const bytes = placeholderBytes(setting);
  if (bytes.length === 0) return () => false;
  const { unscaled } = Decimal.fromBytes(bytes, 0);
  const text = String(bytes);
  const uuid = nameUuid(bytes);
  const numbers = new Int8Array(bytes);
  const hstore = JSON.stringify({ [text]: text });
  const base64 = isPlainJson ? bytes.toString('base64') : text;
  const isPlaceholder = (value: unknown): boolean => {
    if (typeof value === 'string') return value === text || value === hstore || value === base64;
    if (typeof value !== 'object' || value === null) return false;
    if (value instanceof Uint8Array) return bytes.equals(value);
    if (value instanceof Map) return value.size === 1 && value.get(text) === text;
    if (value instanceof Decimal) return value.unscaled === unscaled;
    if (isPlainJson && Reflect.get(value, text) === text) return true;
    if (!Array.isArray(value))
      return isPlaceholder('wkb' in value ? value.wkb : 'scale' in value && 'value' in value && value.value);
    if (value.length === 1 && (value[0] === uuid || isPlaceholder(value[0]))) return true;
    return value.length === numbers.length && value.every((number, index) => Number(number) === numbers[index]);
  };
  return isPlaceholder;
}

export const placeholderBytes = (setting: string): Buffer =>
  setting.startsWith('hex:') ? Buffer.from(setting.slice(4), 'hex') : Buffer.from(setting);
