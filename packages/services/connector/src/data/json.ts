/** JSON that keeps integers beyond 2^53, as bigints. */

/** Only a text with 16 digits in a row can have such an integer. */
const MAY_BE_LARGE = /\d{16}/;
const INTEGER = /^-?\d+$/;

type Reviver = (key: string, value: unknown, context?: { source?: string }) => unknown;

const keepLarge: Reviver = (_, value, context) =>
  typeof value === 'number' && !Number.isSafeInteger(value) && INTEGER.test(context?.source ?? '')
    ? BigInt(context!.source!)
    : value;

/** Like `JSON.parse`, but an integer beyond 2^53 becomes a bigint. Errors: `SyntaxError`. */
export function parseJson(text: string): unknown {
  return MAY_BE_LARGE.test(text) ? JSON.parse(text, keepLarge) : JSON.parse(text);
}

const { rawJSON } = JSON as unknown as { rawJSON(text: string): unknown };

/** Like `JSON.stringify`, but it writes a bigint as a number. */
export function stringifyJson(value: unknown): string {
  return JSON.stringify(value, (_, part: unknown) => (typeof part === 'bigint' ? rawJSON(String(part)) : part));
}
