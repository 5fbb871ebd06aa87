/** Compares `JavaPattern` with the output of JavaRegex.java. */
import assert from 'node:assert/strict';
import { seededRandom } from '@skarab/base';
import { JavaPattern } from '@skarab/base/java-regex';
import { RandomPatterns } from './random-patterns.ts';

export const JAVA_PROGRAM = new URL('JavaRegex.java', import.meta.url);

/** A pattern, a replacement, and texts. */
export type Case = readonly [pattern: string, replacement: string, ...texts: string[]];

/**
 * After these, Java keeps groups from attempts that it has given up, or drops empty ones. We do not copy those bugs.
 */
const UNRELIABLE_GROUPS = /\(\?[=!>]|\(\?<[=!]|[*+?}]\+|\)[*+{]/;

export function randomCases(seed: number, count: number): Case[] {
  const random = new RandomPatterns(seededRandom(seed));
  const cases = Array.from({ length: count }, (): Case => {
    const pattern = random.pattern();
    const hasGroup = /(?<!\\)\((?!\?)/.test(pattern) && !UNRELIABLE_GROUPS.test(pattern);
    // Before version 19, Java counts é as a word character for \b.
    const text = (): string => (/\\b/i.test(pattern) ? random.text().replace(/é/gi, 'a') : random.text());
    return [pattern, hasGroup ? '<$0,$1>' : '<$0>', ...Array.from({ length: 6 }, text)];
  });
  return cases.filter(([pattern]) => !(/\\[12k]/.test(pattern) && UNRELIABLE_GROUPS.test(pattern)));
}

export const inputOf = (cases: readonly Case[]): string => cases.map((one) => JSON.stringify(one)).join('\n');

/** Asserts that each pattern gives Java's results or is rejected. Returns those that only Java accepts. */
export function assertAsJava(cases: readonly Case[], lines: readonly string[]): string[] {
  assert.equal(lines.length, cases.length);
  const rejected: string[] = [];
  for (const [index, one] of cases.entries()) {
    const [ours, java] = [resultsOf(one), JSON.parse(lines[index]!)];
    if (ours === null && java !== null) rejected.push(one[0]);
    else assert.deepEqual(ours, java, JSON.stringify({ case: one, ours, java }));
  }
  return rejected;
}

function resultsOf([source, replacement, ...texts]: Case): string[] | null {
  try {
    const pattern = new JavaPattern(source);
    return texts.map(
      (text) =>
        `${pattern.test(text) ? '=' : ''}${pattern.replaceAll(text, replacement)} ${pattern.split(text).length}`,
    );
  } catch (error) {
    if (error instanceof SyntaxError) return null;
    throw error;
  }
}
