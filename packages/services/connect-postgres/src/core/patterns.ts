/** Parses Debezium's comma-separated lists of regular expressions. */
import { messageOf } from '@skarab/base';
import { JavaPattern } from '@skarab/connector';

/** Matches one pattern of a list. A comma is a separator unless it is escaped or inside braces or brackets. */
const ONE_PATTERN = /(?:\\.|\{\d*,\d*\}|\[[^\]]*\]|[^,])+/gs;

/**
 * Compiles a list of patterns. Each matches whole names, ignoring case.
 *
 * @throws SyntaxError
 */
export function compilePatterns(list: string | null | undefined): JavaPattern[] {
  const texts = (list?.match(ONE_PATTERN) ?? []).map((text) => text.trim());
  return texts.filter((text) => text !== '').map((text) => new JavaPattern(text, { ignoreCase: true }));
}

export function matchesAny(patterns: readonly JavaPattern[], name: string): boolean {
  return patterns.some((pattern) => pattern.test(name));
}

/** Returns a filter for an include list and an exclude list. An empty list has no effect. */
export function nameFilter(include: string | null, exclude: string | null = null): (name: string) => boolean {
  const included = compilePatterns(include);
  const excluded = compilePatterns(exclude);
  return (name) => (included.length === 0 || matchesAny(included, name)) && !matchesAny(excluded, name);
}

/** Returns why a list of patterns is invalid, or undefined if it is valid. */
export function checkPatterns(list: string): string | undefined {
  try {
    compilePatterns(list);
    return undefined;
  } catch (error) {
    return `A comma-separated list of valid regular expressions is expected. ${messageOf(error)}`;
  }
}

/** Splits `pattern:value` entries at their last colon. An entry without a colon has an empty value. */
export function splitEntries(list: string | null, separator: string): [pattern: string, value: string][] {
  const entries = (list ?? '').split(separator).filter((entry) => entry.trim() !== '');
  return entries.map((entry) => {
    const colon = entry.lastIndexOf(':');
    return colon === -1 ? [entry, ''] : [entry.slice(0, colon).trim(), entry.slice(colon + 1).trim()];
  });
}

/**
 * Applies a regex replacement to a name, or returns undefined if the pattern does not match the whole name. As on the
 * JVM, it replaces the first match, which may be only part of the name.
 */
export function renamed(name: string, pattern: JavaPattern, replacement: string): string | undefined {
  return pattern.test(name) ? pattern.replaceFirst(name, replacement) : undefined;
}
