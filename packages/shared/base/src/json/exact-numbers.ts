/**
 * Variants of `JSON.parse` and `JSON.stringify` that do not round long numbers. They are faster than `JsonTokenizer`.
 */

/** A wrapper for JSON text, which `JSON.stringify` writes out unchanged. */
export interface RawJson {
  readonly rawJSON: string;
}

/** TypeScript's standard library does not declare these functions yet. */
export const { rawJSON, isRawJSON } = JSON as unknown as {
  readonly rawJSON: (text: string) => RawJson;
  readonly isRawJSON: (value: unknown) => value is RawJson;
};

/** Matches numbers that may not fit into a double, because they have many digits or a large exponent. */
const LONG_NUMBER = /\d[\d.]{15}|\d[eE][+-]?\d{3}/;
const INTEGER = /^-?\d+$/;

/** Returns whether the text of a number has neither a fraction nor an exponent: `1`, but not `1.0`. */
export const isIntegerLiteral = (digits: string): boolean => INTEGER.test(digits);

/** Converts the digits of a JSON number: to a bigint if it is an integer, and to the nearest double otherwise. */
export const toBigintOrDouble = (digits: string): bigint | number =>
  INTEGER.test(digits) ? BigInt(digits) : Number(digits);

/**
 * Like `JSON.parse`, but `revive` replaces each number and boolean, and also gets its source text.
 *
 * @throws SyntaxError
 */
export function parseWithSource(text: string, revive: (source: string, value: number | boolean) => unknown): unknown {
  return JSON.parse(text, (_name, value: unknown, context?: { readonly source: string }) =>
    typeof value === 'number' || typeof value === 'boolean' ? revive(context!.source, value) : value,
  );
}

/**
 * Like `JSON.parse`, but calls `convert` with the text of each number that a double might round. The result of
 * `convert` is used as that number's value.
 *
 * @throws SyntaxError
 * @example
 * parseLongNumbers('[1, 9007199254740993]', toBigintOrDouble); // [1, 9007199254740993n]
 */
export function parseLongNumbers(text: string, convert: (digits: string) => unknown): unknown {
  if (!LONG_NUMBER.test(text)) return JSON.parse(text);
  return parseWithSource(text, (source, value) => {
    const fits = INTEGER.test(source)
      ? Number.isSafeInteger(value)
      : !LONG_NUMBER.test(source) || String(value) === source;
    return fits ? value : convert(source);
  });
}
