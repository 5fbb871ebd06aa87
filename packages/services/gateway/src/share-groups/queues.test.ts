import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ANONYMOUS_CALLER } from '@skarab/http';
import type { GatewayContext } from '../context/gateway-context.ts';
import { Queues } from './queues.ts';

test('the number of open queues is limited', async () => {
  /** Brokers that never respond. */
  const client = { admin: () => ({ describeTopics: () => new Promise(() => {}) }) };
  const nodes = { serve: () => {}, open: async () => {} };
  const queues = new Queues({ nodes, clients: { of: () => client } } as unknown as GatewayContext);
  const { signal } = new AbortController();
  const acquire = (group: string) =>
    queues.acquire({ caller: ANONYMOUS_CALLER, topic: 't', group, max: 1, waitMs: 0, lockMs: 0, signal });
  for (let i = 0; i < 1000; i++) void acquire(`g${i}`);
  await assert.rejects(acquire('one more'), { status: 503 });
});
