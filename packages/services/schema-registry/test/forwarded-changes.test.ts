/** Tests a follower against a fake leader. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { after, test } from 'node:test';
import { silentLogger, systemClock } from '@skarab/base';
import { SchemaRegistryServer } from '@skarab/schema-registry';
import { startBroker } from '@skarab/testing';
import { RegistryNode } from '../src/host/registry-node.ts';

const received: string[] = [];
/** Loses the connection after the first request for a subject named `lost`. */
const http = createServer(({ url = '', socket }, response) => {
  if (url.includes('lost') && !received.includes(url)) socket.destroy();
  else response.end('1');
  received.push(url);
}).listen(0, '127.0.0.1');
await once(http, 'listening');

const broker = await startBroker();
const kafka = await broker.client();
const leader = await RegistryNode.open({
  kafka,
  topic: '_schemas',
  groupId: 'schema-registry',
  compatibilityLevel: undefined,
  clock: systemClock,
  logger: silentLogger,
  identity: { scheme: 'http', host: '127.0.0.1', port: (http.address() as AddressInfo).port, isEligible: true },
});
const follower = await SchemaRegistryServer.start({ kafka, port: 0, isEligible: false });
after(async () => {
  await follower.close();
  await leader.close();
  await broker.close();
  http.close();
});

/** Returns the status, and the paths that the leader has received. */
async function remove(path: string): Promise<unknown[]> {
  received.length = 0;
  const [response] = await once(request(follower.url, { method: 'DELETE', path, agent: false }).end(), 'response');
  await response.toArray();
  return [response.statusCode, ...received];
}

test('forwards a path as it is, although a URL would make another of it', async () => {
  for (const path of ['/config/%2E', '/subjects/a\\versions\\1']) assert.deepEqual(await remove(path), [200, path]);
});

test('repeats the deletion of a version after a lost response, unless that would delete a second one', async () => {
  const [second, latest] = ['/subjects/lost/versions/2', '/subjects/lost/versions/latest'];
  assert.deepEqual(await remove(second), [200, second, second]);
  assert.deepEqual(await remove(latest), [500, latest]);
});
