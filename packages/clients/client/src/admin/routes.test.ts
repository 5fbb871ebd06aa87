import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemClock, systemRandom, TransportError } from '@skarab/base';
import type { ClusterClient } from '@skarab/connections';
import { AdminCluster } from './admin-cluster.ts';
import { requestFromAllBrokers } from './routes.ts';

test('a request to all brokers goes on without one that has left the cluster meanwhile', async () => {
  let ids = [1, 2, 3];
  const cluster = {
    settings: { clock: systemClock, random: systemRandom, retry: { initialMs: 1, maxMs: 1 }, requestTimeoutMs: 60_000 },
    metadata: { apply: () => {} },
    sendToAny: async () => ({ errorCode: 0, brokers: ids.map((brokerId) => ({ brokerId })) }),
  };
  const access = new AdminCluster({ cluster: cluster as unknown as ClusterClient, timeoutMs: 60_000 });
  const results = await requestFromAllBrokers(access, async (nodeId) => {
    if (nodeId !== 1) return nodeId;
    ids = [2, 3];
    throw new TransportError('REFUSED', 'the broker has crashed', { retriable: true });
  });
  assert.deepEqual(results, [2, 3]);
});
