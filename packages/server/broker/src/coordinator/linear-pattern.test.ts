import assert from 'node:assert/strict';
import { test } from 'node:test';
import { processorTimer } from '../../../../../tests/harness/time-limits.ts';
import { compileLinearPattern } from './linear-pattern.ts';

test('matches the whole text', () => {
  const pattern = compileLinearPattern('list-(open|d.*)')!;
  const matches = ['list-open', 'list-done', 'list-', 'a list-open', 'list-d\n'].filter((text) => pattern.test(text));
  assert.deepEqual(matches, ['list-open', 'list-done']);
});

test('returns undefined for invalid patterns and for those that need more than linear time', () => {
  for (const text of ['(', 'a)(b', '[', '(a)\\1', '(?=a)b']) assert.equal(compileLinearPattern(text), undefined, text);
});

test('matches a pattern with nested quantifiers in linear time', () => {
  const pattern = compileLinearPattern('(a+)+b')!;
  const processorMs = processorTimer();
  assert.equal(pattern.test('a'.repeat(10_000)), false);
  assert(processorMs() < 1_000);
});
