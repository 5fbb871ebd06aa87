import { compilePattern } from '../json/json-pattern.ts';

/** Longer patterns and strings are not matched, because that could take a long time. */
const MAX_PATTERN_LENGTH = 200;
const MAX_TEXT_LENGTH = 100;

/**
 * Detects costly patterns. A quantified group or a backreference can take exponential time, and each quantifier
 * multiplies the time by the string's length.
 */
const IS_COSTLY = /\)[*+?{]|\\[1-9k]|(?:[*+}].*){3}/;

/** Returns whether the string matches the regular expression, or undefined if finding out could take too long. */
export function matchesPattern(pattern: string, text: string): boolean | undefined {
  if (pattern.length > MAX_PATTERN_LENGTH || text.length > MAX_TEXT_LENGTH || IS_COSTLY.test(pattern)) return undefined;
  try {
    return compilePattern(pattern).test(text);
  } catch {
    return undefined;
  }
}

/** Returns false if the two regular expressions require different prefixes, so that no string can match both. */
export function canBothMatch(one: string, other: string): boolean {
  const [a, b] = [one, other].map((pattern) => /^\^([\w-]*)(?![*?{])[^|]*$/.exec(pattern)?.[1] ?? '');
  return a!.startsWith(b!) || b!.startsWith(a!);
}
