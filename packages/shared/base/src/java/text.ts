/**
 * Parses and prints values like Java: trimming, integers, doubles, lists.
 *
 * This keeps values and error messages identical to those of Kafka on the JVM.
 */

const integerPattern = /^[+-]?[0-9]+$/;
const doublePattern = /^[+-]?(NaN|Infinity|([0-9]+\.?[0-9]*|\.[0-9]+)([eE][+-]?[0-9]+)?[fFdD]?)$/;

/** String.trim: removes every character up to and including U+0020 from both ends. */
export function trimJava(text: string): string {
  let start = 0;
  let end = text.length;
  while (start < end && text.charCodeAt(start) <= 32) start++;
  while (end > start && text.charCodeAt(end - 1) <= 32) end--;
  return text.slice(start, end);
}

/**
 * Parses an integer of `bits` bits, like Java's `Short.parseShort`, `Integer.parseInt` or `Long.parseLong`. Returns
 * undefined where Java throws NumberFormatException.
 */
export function parseInteger(text: string, bits: 16 | 32 | 64): bigint | undefined {
  if (!integerPattern.test(text)) return undefined;
  const value = BigInt(text.startsWith('+') ? text.slice(1) : text);
  return BigInt.asIntN(bits, value) === value ? value : undefined;
}

/**
 * Parses a decimal literal like Java's `Double.parseDouble`. Returns undefined where Java throws NumberFormatException.
 */
export function parseDouble(text: string): number | undefined {
  return doublePattern.test(text) ? Number(text.replace(/[fFdD]$/, '')) : undefined;
}

/** Formats values as Java's `AbstractCollection.toString` does: `[a, b]`. */
export function listToText(values: Iterable<string>): string {
  return `[${[...values].join(', ')}]`;
}
