import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mapSliced } from './time-slice.ts';

test('mapSliced maps in order, and yields to the event loop when a slice is over', async () => {
  let nowMs = 0;
  const events: unknown[] = [];
  const soon = (callback: () => void): void => {
    events.push('yield');
    callback();
  };
  const results = await mapSliced({ monotonicMs: () => nowMs, soon }, 'abcde', (item, index) => {
    events.push(item);
    nowMs += 2;
    return item + index;
  });
  assert.deepEqual(events, ['a', 'b', 'yield', 'c', 'd', 'yield', 'e']);
  assert.deepEqual(results, ['a0', 'b1', 'c2', 'd3', 'e4']);
});
