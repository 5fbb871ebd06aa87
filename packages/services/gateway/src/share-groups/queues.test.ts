import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { ANONYMOUS_CALLER, type Caller } from '@skarab/http';
import type { GatewayContext } from '../context/gateway-context.ts';
import { Queues } from './queues.ts';

/**
 * Returns a function that opens a new queue for a caller. It returns false if there is no place, and otherwise waits
 * for brokers that never respond.
 */
function opener(): (caller: Caller) => Promise<boolean> {
  const client = { admin: () => ({ describeTopics: () => new Promise(() => {}) }) };
  const nodes = { serve: () => {}, open: async () => {} };
  const queues = new Queues({ nodes, clients: { of: () => client } } as unknown as GatewayContext);
  const { signal } = new AbortController();
  let count = 0;
  return (caller) => {
    const acquired = queues.acquire({ caller, topic: 't', group: `g${count++}`, max: 1, waitMs: 0, lockMs: 0, signal });
    return Promise.race([
      acquired.then(
        () => true,
        ({ status }) => status !== 503,
      ),
      setImmediate(true),
    ]);
  };
}

/** Returns how many of `count` further queues the caller gets. */
async function opened(open: (caller: Caller) => Promise<boolean>, caller: Caller, count: number): Promise<number> {
  return (await Promise.all(Array.from({ length: count }, () => open(caller)))).filter(Boolean).length;
}

test('the number of open queues is limited', async () => {
  assert.equal(await opened(opener(), ANONYMOUS_CALLER, 1001), 1000);
});

test('the last tenth of the queues is reserved for callers that have few', async () => {
  const open = opener();
  const user = (name: string): Caller => ({ principal: { type: 'User', name } });
  assert.equal(await opened(open, user('greedy'), 1000), 900);
  assert.equal(await opened(open, user('modest'), 20), 10);
  assert.equal(await opened(open, user('new'), 1), 1);
});
