import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MAX_TIMER_MS } from '../stop-request.ts';
import { pauseMs } from './send-pace.ts';

test('waits until the next record is due', () => {
  assert.equal(pauseMs(5, 10, 200), 300);
  assert.equal(pauseMs(5, 10, 600), 0);
  assert.equal(pauseMs(5, -1, 0), 0);
});

test('waits for the end of the tool after two records at a rate of 0', () => {
  assert.deepEqual([pauseMs(0, 0, 0), pauseMs(1, 0, 0)], [0, MAX_TIMER_MS]);
});
