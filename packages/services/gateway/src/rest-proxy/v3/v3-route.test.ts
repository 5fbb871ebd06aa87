import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { HttpRequest } from '@skarab/http';
import type { GatewayContext } from '../../context/gateway-context.ts';
import { type V3Call, V3Routes } from './v3-route.ts';

test('a long request keeps the clients of its caller open', async () => {
  let uses = 0;
  const client = { admin: () => ({ describeCluster: async () => ({ clusterId: 'c' }) }) };
  const of = () => {
    uses++;
    return client;
  };
  const routes = new V3Routes({ clients: { of }, baseUrl: () => '' } as unknown as GatewayContext);
  const calls: V3Call[] = [];
  routes.add('POST /records', 'Writes records', {}, async (call) => {
    calls.push(call);
  });
  await routes.routes[0]!.handle({ url: '/v3', params: {} } as unknown as HttpRequest);
  const before = uses;
  assert.equal(calls[0]!.client, client);
  assert.equal(uses, before + 1);
});
