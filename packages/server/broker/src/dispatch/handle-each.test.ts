import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { silentLogger } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import { handleEach } from './handle-each.ts';
import type { RequestContext } from './request-context.ts';

test('yields to the event loop every 5 ms and returns the results in order, errors included', async () => {
  const clock = new ManualClock(0);
  const context = { clock, logger: silentLogger } as unknown as RequestContext;
  const begun: number[] = [];

  const handle = async (element: number): Promise<number> => {
    begun.push(element);
    clock.advance(2);
    if (element === 4) throw new Error('of this element');
    return element;
  };

  const results = handleEach(context, [1, 2, 3, 4, 5, 6, 7], handle, (element) => -element);
  const turns: number[] = [];
  while (begun.length < 7) {
    turns.push(begun.length);
    await nextTurn();
    clock.runSoon();
    await nextTurn();
  }
  assert.deepEqual(turns, [3, 6]);
  assert.deepEqual(await results, [1, 2, 3, -4, 5, 6, 7]);
});
