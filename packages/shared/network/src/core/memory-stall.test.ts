import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MemoryStall } from './memory-stall.ts';

/** Returns after how many seconds a connection has stalled; undefined if it has not after two minutes. */
function stallSeconds(keptBytes: number, bytesPerSecond: number, isExcused = false): number | undefined {
  const stall = new MemoryStall();
  for (let seconds = 1; seconds <= 120; seconds++) {
    stall.onMoved(bytesPerSecond);
    if (stall.check(keptBytes, isExcused, 1000)) return seconds;
  }
  return undefined;
}

test('a trickle of bytes is no progress for a large request, but a slow link is', () => {
  assert.equal(stallSeconds(100 << 20, 1000), 10);
  assert.equal(stallSeconds(100 << 20, 2 << 20), undefined);
});

test('small requests never stall, and those that the node delays do so after a minute', () => {
  assert.equal(stallSeconds(10_000, 0), undefined);
  assert.ok([60, 61].includes(stallSeconds(100 << 20, 0, true)!));
});
