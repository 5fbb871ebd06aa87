/** The kinds of settings that only the rebalancer has. */
import { integer, type Setting, text } from '@skarab/config/settings';
import { JavaPattern } from '@skarab/connector';

/** A number with a fraction, from `min` to `max`. */
export function ratio(kafkaName: string, fallback: number, min: number, max: number): Setting<number> {
  const accepts = (value: unknown): boolean => typeof value === 'number' && value >= min && value <= max;
  const parse = (given: string): unknown => (given.trim() === '' ? given : Number(given));
  return { kafkaName, fallback, values: `a number from ${min} to ${max}`, accepts, parse };
}

/** A number of bytes, which may exceed 32 bits. */
export function bytes(kafkaName: string, fallback: number, min = 0): Setting<number> {
  return { ...integer(kafkaName, fallback, min, Number.MAX_SAFE_INTEGER), values: `an integer of at least ${min}` };
}

/** A regular expression that must match a whole name. The empty default matches no topic. */
export function pattern(kafkaName: string): Setting<string> {
  const accepts = (value: unknown): boolean => typeof value === 'string' && wholeName(value) !== undefined;
  return { ...text(kafkaName, ''), values: 'a regular expression', accepts };
}

/** Reads Java's syntax. Returns undefined if `source` is no regular expression. The caller limits the time of its matches. */
export function wholeName(source: string): JavaPattern | undefined {
  try {
    return new JavaPattern(source);
  } catch {
    return undefined;
  }
}
