import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Clock } from '@skarab/base';
import { DelayLine } from './delay-line.ts';

test('delivers in the order of sending if timers fire out of order', () => {
  const timers: (() => void)[] = [];
  const clock = { monotonicMs: () => 0, after: (_ms: number, run: () => void) => timers.unshift(run) };
  const line = new DelayLine({ clock: clock as unknown as Clock, latencyMs: () => 1 });
  const delivered: number[] = [];
  for (const message of [1, 2, 3]) line.send(() => delivered.push(message));
  for (const fire of timers) fire();
  assert.deepEqual(delivered, [1, 2, 3]);
});
