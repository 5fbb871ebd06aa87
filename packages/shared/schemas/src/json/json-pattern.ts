/**
 * Compiles the regular expressions of JSON Schemas. The specification prescribes JavaScript's dialect, but Confluent's
 * serializers use Java's dialect, so registries hold patterns of both dialects.
 */
import { JavaPattern } from '@skarab/base/java-regex';
import { SchemaError } from '../schema.ts';

export interface JsonPattern {
  /** True if the pattern matches anywhere in the text. */
  test(text: string): boolean;
  toString(): string;
}

/**
 * Matches constructs that compile in both dialects, but that show the pattern was written for Java: class intersections
 * and POSIX class names.
 */
const JAVA_MEANING = /&&|\\[pP]\{(?:Alpha|Lower|Upper)\}/;
/**
 * Matches the Java escapes and nested classes that JavaScript silently misreads without the `u` flag. Patterns without
 * these can be compiled without the flag, which lets JavaScript accept `\-`, `[\w-.]` and a lone `{`.
 */
const MISREAD = /\\[^dDwWsSbBnrtf\W_]|\[(?:\\.|[^\]\\])*\[/;

/**
 * Compiles a pattern in JavaScript's or Java's dialect.
 *
 * @throws SchemaError if the pattern is invalid in both.
 */
export function compilePattern(given: string): JsonPattern {
  // Convert Python's named groups, which schemas from Karapace may contain.
  const pattern = given.replace(/\\.|\(\?P</gs, (found) => (found.startsWith('(') ? '(?<' : found));
  const java = (): JsonPattern => {
    const compiled = new JavaPattern(pattern);
    return { test: (text) => compiled.isFoundIn(text), toString: () => `java ${pattern}` };
  };
  const dialects = [
    ...(JAVA_MEANING.test(pattern) ? [java] : []),
    () => new RegExp(pattern, 'u'),
    ...(MISREAD.test(pattern) ? [] : [() => new RegExp(pattern)]),
    java,
  ];

  let cause: unknown;
  for (const compile of dialects) {
    try {
      return compile();
    } catch (error) {
      cause = error;
    }
  }
  throw new SchemaError(`The pattern ${given.slice(0, 200)} is invalid or not supported`, { cause });
}
