/**
 * Recognizes Debezium's placeholder for an unchanged TOAST value, in every type that it can take. Source: Debezium's
 * `UnchangedToastedPlaceholder`.
 */
import { Buffer } from 'node:buffer';
import { nameUuid } from '../../core/types/name-uuid.ts';

/**
 * Returns a predicate that recognizes the placeholder. `setting` is a string such as `__debezium_unavailable_value` or
 * `hex:ff00`.
 */
export function placeholderTest(setting: string): (value: unknown) => boolean {
  const bytes = setting.startsWith('hex:') ? Buffer.from(setting.slice(4), 'hex') : Buffer.from(setting);
  const [text, uuid, numbers] = [String(bytes), nameUuid(bytes), new Int8Array(bytes)];
  const hstore = JSON.stringify({ [text]: text });
  const isPlaceholder = (value: unknown): boolean => {
    if (typeof value === 'string') return value === text || value === hstore;
    if (typeof value !== 'object' || value === null) return false;
    if (value instanceof Uint8Array) return bytes.equals(value);
    if (value instanceof Map) return value.size === 1 && value.get(text) === text;
    if (!Array.isArray(value)) return 'wkb' in value && isPlaceholder(value.wkb);
    if (value.length === 1 && (value[0] === uuid || isPlaceholder(value[0]))) return true;
    return value.length === numbers.length && value.every((number, index) => Number(number) === numbers[index]);
  };
  return bytes.length === 0 ? () => false : isPlaceholder;
}
