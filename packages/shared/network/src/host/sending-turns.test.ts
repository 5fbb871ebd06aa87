import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { nextSendingTurn } from './sending-turns.ts';

test('one sender continues in each turn of the event loop, in the order of their calls', async () => {
  const sent: string[] = [];
  const send = async (name: string): Promise<void> => {
    for (let piece = 1; piece <= 2; piece++) {
      await nextSendingTurn();
      sent.push(`${name}${piece}`);
    }
  };
  const all = ['a', 'b', 'c'].map(send);
  for (let turn = 1; turn <= 6; turn++) {
    await nextTurn();
    assert.equal(sent.length, turn);
  }
  await Promise.all(all);
  assert.deepEqual(sent, ['a1', 'b1', 'c1', 'a2', 'b2', 'c2']);
});
