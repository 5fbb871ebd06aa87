import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BodyMemory } from './body-memory.ts';

function memoryOf() {
  const memory = new BodyMemory(1000);
  const aborted: string[] = [];
  const take = (owner: string, bytes: number, isUnfinished = true): void =>
    memory.take(
      { owner, expectedBytes: bytes, isUnfinished: () => isUnfinished, abort: () => aborted.push(owner) },
      bytes,
    );
  return { take, aborted };
}

test('a client that has all memory loses an unfinished body to another client, or to a much smaller body', () => {
  const { take, aborted } = memoryOf();
  for (let i = 0; i < 10; i++) take('greedy', 100);
  assert.throws(() => take('greedy', 100), { status: 503 });
  take('other', 100);
  take('greedy', 10);
  assert.deepEqual(aborted, ['greedy', 'greedy']);
});

test('a complete body is never aborted', () => {
  const { take } = memoryOf();
  take('greedy', 1000, false);
  assert.throws(() => take('other', 1), { status: 503 });
});
