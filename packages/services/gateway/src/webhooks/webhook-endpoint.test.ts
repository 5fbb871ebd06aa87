import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type TestContext, test } from 'node:test';
import { WebhookEndpoint } from './webhook-endpoint.ts';

/**
 * Sends a message to a server on this machine, which redirects it. Returns why that has failed, and the paths that were
 * called.
 */
async function send(t: TestContext, host: string, allowPrivateNetworks: boolean): Promise<[string, string[]]> {
  const paths: string[] = [];
  const server = createServer((request, response) => {
    paths.push(String(request.url));
    response.writeHead(307, { location: '/internal' }).end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://${host}:${(server.address() as AddressInfo).port}/hook`;
  const endpoint = new WebhookEndpoint({ url, allowPrivateNetworks, maxConnections: 1 });
  t.after(() => {
    endpoint.close();
    server.close();
  });
  const delivery = await endpoint.send({}, '{}', t.signal);
  return [delivery.isDelivered ? '' : delivery.reason, paths];
}

test('does not connect to a name that leads to a private network', async (t) => {
  const [reason, paths] = await send(t, 'localhost', false);
  assert.match(reason, /^localhost is in a private network/);
  assert.deepEqual(paths, []);
});

test('follows no redirect', async (t) => {
  assert.deepEqual(await send(t, '127.0.0.1', true), ['the status is 307', ['/hook']]);
});
