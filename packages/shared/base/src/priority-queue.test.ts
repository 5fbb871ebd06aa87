import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PriorityQueue } from './priority-queue.ts';

test('items leave in ascending order, ties in the order of java.util.PriorityQueue', () => {
  const queue = new PriorityQueue<string>((text) => text.length);
  for (const text of ['ccc', 'aa', 'bb', 'a', 'dd', 'b']) queue.add(text);
  assert.equal(queue.size, 6);
  const order = Array.from({ length: 7 }, () => queue.poll());
  assert.deepEqual(order, ['a', 'b', 'dd', 'aa', 'bb', 'ccc', undefined]);
});

test('items with equal keys leave in the order of the second key, also after others were removed', () => {
  const queue = new PriorityQueue<number>(
    (item) => item % 2,
    (item) => item,
  );
  for (const item of [5, 4, 3, 6, 1, 2]) queue.add(item);
  queue.retain((item) => item !== 2);
  assert.equal(queue.peek(), 4);
  assert.deepEqual(
    Array.from({ length: queue.size }, () => queue.poll()),
    [4, 6, 1, 3, 5],
  );
});
