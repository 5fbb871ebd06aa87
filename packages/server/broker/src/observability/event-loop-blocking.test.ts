import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EventLoopBlocking } from './event-loop-blocking.ts';

test('counts the CPU time within a late tick as blocking', () => {
  const blocking = new EventLoopBlocking(10, 0, 0);
  blocking.tick(10, 9);
  assert.equal(blocking.takeLongest(), 0, 'on time');
  blocking.tick(80, 75);
  blocking.tick(92, 80);
  assert.equal(blocking.takeLongest(), 60, 'late by 60 ms, all of it CPU time');
  assert.equal(blocking.takeLongest(), 0, 'reset by the last call');
  blocking.tick(292, 85);
  assert.equal(blocking.takeLongest(), 5, 'late by 190 ms, with 5 ms of CPU time');
});
