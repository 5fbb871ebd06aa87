import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '@skarab/base/testing';
import type { Cluster } from '../cluster.ts';
import { AdminAccess } from './admin-access.ts';

test('a call without retries has time for one request', async () => {
  const settings = { clock: new ManualClock(0), requestTimeoutMs: 30_000 };
  const cluster = { client: { settings } } as unknown as Cluster;
  const client = await new AdminAccess(cluster, { retries: 0 }).open();
  assert.equal(client.requestTimeoutMs, 30_000);
});
