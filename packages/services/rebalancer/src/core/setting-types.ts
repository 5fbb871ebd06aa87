/** The setting types that only the rebalancer uses. */
import { integer, type Setting, text } from '@skarab/config/settings';
import { JavaPattern } from '@skarab/connector';

/** Defines a setting for a decimal number from `min` to `max`. */
export function ratio(kafkaName: string, fallback: number, min: number, max: number): Setting<number> {
  const accepts = (value: unknown): boolean => typeof value === 'number' && value >= min && value <= max;
  const parse = (given: string): unknown => (given.trim() === '' ? given : Number(given));
  return { kafkaName, fallback, values: `a number from ${min} to ${max}`, accepts, parse };
}

/** Defines a setting for a number of bytes, which may exceed 32 bits. */
export function bytes(kafkaName: string, fallback: number, min = 0): Setting<number> {
  return { ...integer(kafkaName, fallback, min, Number.MAX_SAFE_INTEGER), values: `an integer of at least ${min}` };
}

/**
 * Defines a setting for a regular expression that must match a whole topic name. The default is empty, and matches no
 * topic.
 */
export function pattern(kafkaName: string): Setting<string> {
  const accepts = (value: unknown): boolean => typeof value === 'string' && compilePattern(value) !== undefined;
  return { ...text(kafkaName, ''), values: 'a regular expression', accepts };
}

/**
 * Compiles a regular expression in Java's syntax, or returns undefined if it is invalid. The caller must limit the time
 * spent on matching.
 */
export function compilePattern(source: string): JavaPattern | undefined {
  try {
    return new JavaPattern(source);
  } catch {
    return undefined;
  }
}
