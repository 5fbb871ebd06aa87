/** Debezium's lists of regular expressions. */
import { JavaPattern } from '@skarab/connector';

/** A comma separates patterns, unless it is escaped or stands in braces or brackets. */
const ONE_PATTERN = /(?:\\.|\{\d*,\d*\}|\[[^\]]*\]|[^,])+/gs;

/** Returns the patterns of a list. Each must match a whole name, in any case. Errors: `SyntaxError`. */
export function patternsOf(list: string | null | undefined): JavaPattern[] {
  const texts = (list?.match(ONE_PATTERN) ?? []).map((text) => text.trim());
  return texts.filter((text) => text !== '').map((text) => new JavaPattern(text, { ignoreCase: true }));
}

export function matchesAny(patterns: readonly JavaPattern[], name: string): boolean {
  return patterns.some((pattern) => pattern.test(name));
}

/** Returns whether a name passes a pair of lists. An empty list has no effect. */
export function nameFilter(include: string | null, exclude: string | null = null): (name: string) => boolean {
  const [included, excluded] = [patternsOf(include), patternsOf(exclude)];
  return (name) => (included.length === 0 || matchesAny(included, name)) && !matchesAny(excluded, name);
}

/** Returns why a list of patterns is invalid, or undefined if it is valid. */
export function checkPatterns(list: string): string | undefined {
  try {
    patternsOf(list);
    return undefined;
  } catch (error) {
    return `A comma-separated list of valid regular expressions is expected. ${(error as Error).message}`;
  }
}

/** Splits `pattern:value` entries at their last colon. An entry without one has an empty value. */
export function entriesOf(list: string | null, separator: string): [pattern: string, value: string][] {
  const entries = (list ?? '').split(separator).filter((entry) => entry.trim() !== '');
  return entries.map((entry) => {
    const colon = entry.lastIndexOf(':');
    return colon === -1 ? [entry, ''] : [entry.slice(0, colon).trim(), entry.slice(colon + 1).trim()];
  });
}

/** Returns undefined unless the pattern matches the whole name. As on the JVM, the first match is replaced, which may be shorter. */
export function renamed(name: string, pattern: JavaPattern, replacement: string): string | undefined {
  return pattern.test(name) ? pattern.replaceFirst(name, replacement) : undefined;
}
