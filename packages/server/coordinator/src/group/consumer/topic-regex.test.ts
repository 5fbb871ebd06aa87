import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compileTopicRegex, type TopicRegex } from './topic-regex.ts';

const MAX_CPU_MICROSECONDS = 1_000_000;

/** Returns the result of `run`, and asserts that it does not block the event loop for long. */
function quickly<Result>(run: () => Result): Result {
  const startedAt = process.cpuUsage();
  const result = run();
  const { user, system } = process.cpuUsage(startedAt);
  assert.ok(user + system < MAX_CPU_MICROSECONDS, `took ${(user + system) / 1000} ms`);
  return result;
}

test('an expression matches whole names, and a syntax error is described', () => {
  const regex = compileTopicRegex('orders-[0-9]+|payments') as TopicRegex;
  assert.deepEqual(
    ['orders-1', 'payments', 'orders-', 'my-payments'].map((name) => regex.matches(name)),
    [true, true, false, false],
  );
  assert.equal(compileTopicRegex('(?=a)'), 'invalid or unsupported Perl syntax');
});

test('an expression may list hundreds of names', () => {
  const names = Array.from({ length: 300 }, (_, i) => `${i}-some-long-name-of-a-topic`);
  const regex = compileTopicRegex(names.join('|')) as TopicRegex;
  assert.ok(names.every((name) => regex.matches(name)));
  assert.equal(regex.matches('another'), false);
});

test('large expressions do not block the event loop', () => {
  const name = 'a'.repeat(249);
  for (const text of ['a?'.repeat(16_000), '(a?){999}'.repeat(3000), 'a'.repeat(32_000), '(a?){500}'.repeat(8)]) {
    const regex = quickly(() => compileTopicRegex(text));
    if (typeof regex !== 'string') quickly(() => Array.from({ length: 1000 }, () => regex.matches(name)));
  }
});

test('whether an expression is too large depends only on its source', () => {
  const tooLarge = [
    '(a?){999}'.repeat(30),
    '((ab){30}){30}'.repeat(30),
    `(?i)${'[\\x{100}-\\x{ffff}]'.repeat(21)}`,
    '\\pL'.repeat(1000),
  ];
  for (const text of tooLarge) assert.equal(compileTopicRegex(text), 'expression is too large');
  for (const text of ['[a-z0-9{(]{1,249}', '\\Q(a){999}\\E'.repeat(100), 'a'.repeat(32_767)])
    assert.equal(typeof compileTopicRegex(text), 'object');
});
