import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemClock } from '@skarab/base';
import { handleSlices } from './handle-slices.ts';

test('handles a long list in slices, and yields to the event loop between them', async () => {
  const sizes: number[] = [];
  let turns = 0;
  const soon = (callback: () => void): void => {
    turns++;
    systemClock.soon(callback);
  };
  const elements = Array.from({ length: 2500 }, (_, i) => i);
  const results = await handleSlices({ clock: { ...systemClock, soon } }, elements, async (slice) => {
    sizes.push(slice.length);
    return slice;
  });
  assert.deepEqual([results, sizes, turns], [elements, [1000, 1000, 500], 2]);
});

test('handles an empty list once', async () => {
  let calls = 0;
  await handleSlices({ clock: systemClock }, [], async () => {
    calls++;
    return [];
  });
  assert.equal(calls, 1);
});
