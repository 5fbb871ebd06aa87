/** Parses and writes JSON without rounding integers beyond 2^53. They are represented as bigints. */
import { parseLongNumbers, rawJSON, toBigintOrDouble } from '@skarab/base/json';

/**
 * Like `JSON.parse`, but an integer beyond 2^53 becomes a bigint.
 *
 * @throws SyntaxError
 */
export function parseJson(text: string): unknown {
  return parseLongNumbers(text, toBigintOrDouble);
}

/** Like `JSON.stringify`, but it writes a bigint as a number. */
export function stringifyJson(value: unknown): string {
  return JSON.stringify(value, (_, part: unknown) => (typeof part === 'bigint' ? rawJSON(String(part)) : part));
}
