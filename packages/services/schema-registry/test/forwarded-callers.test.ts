/** Nodes with TLS, which authenticate their clients and each other. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { request as httpsRequest, type RequestOptions } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { silentLogger, systemClock } from '@skarab/base';
import { CertificateAuthority, type Identity } from '@skarab/network/testing';
import { parseRegistryProperties, SchemaRegistryServer } from '@skarab/schema-registry';
import { startBroker } from '@skarab/testing';

const directory = mkdtempSync(join(tmpdir(), 'skarab-registry-'));
const broker = await startBroker();
after(async () => {
  await broker.close();
  rmSync(directory, { recursive: true });
});

const fileWith = (name: string, content: string): string => {
  const path = join(directory, name);
  writeFileSync(path, content);
  return path;
};
const ca = new CertificateAuthority('ca');
const nodeIdentity = ca.issue('node', ['localhost']);
const properties = {
  listeners: 'https://localhost:8081',
  'host.name': 'localhost',
  'ssl.keystore.type': 'PEM',
  'ssl.keystore.location': fileWith('node.pem', nodeIdentity.key + nodeIdentity.cert),
  'ssl.truststore.type': 'PEM',
  'ssl.truststore.location': fileWith('ca.pem', ca.cert),
  'ssl.client.authentication': 'REQUIRED',
  'ssl.principal.mapping.rules': 'RULE:^CN=(.*)$/$1/',
  'subject.access.file': fileWith('access', 'node = *:*\nalice = Write:alice-*'),
};

async function startNode(more: Record<string, string>): Promise<SchemaRegistryServer> {
  const environment = { env: {}, clock: systemClock, logger: silentLogger };
  const { options } = parseRegistryProperties(new Map(Object.entries({ ...properties, ...more })), environment);
  return SchemaRegistryServer.start({ ...options, kafka: await broker.client(), port: 0 });
}

async function register(url: string, subject: string, identity: Identity): Promise<[number | undefined, string]> {
  const tls: RequestOptions = { ca: ca.cert, ...identity, agent: false };
  const headers = { 'content-type': 'application/json' };
  const request = httpsRequest(`${url}/subjects/${subject}/versions`, { method: 'POST', headers, ...tls });
  request.end(JSON.stringify({ schema: '"int"' }));
  const [response] = await once(request, 'response');
  return [response.statusCode, Buffer.concat(await response.toArray()).toString()];
}

test('the leader acts for the client of a follower, and not for the follower', async () => {
  const secret = { 'inter.instance.secret': 'shared by all nodes' };
  await using leader = await startNode(secret);
  await using follower = await startNode({ ...secret, 'leader.eligibility': 'false' });
  await using stranger = await startNode({ 'leader.eligibility': 'false' });
  const otherSecret = { 'inter.instance.secret': 'not the secret of the leader', 'leader.eligibility': 'false' };
  await using outdated = await startNode(otherSecret);
  const alice = ca.issue('alice');
  assert.equal((await register(follower.url, 'alice-a', alice))[0], 200);
  for (const { url } of [leader, follower, stranger]) assert.equal((await register(url, 'b', alice))[0], 403);
  const unauthorized = '{"error_code":401,"message":"Unauthorized"}';
  assert.deepEqual(await register(outdated.url, 'alice-c', alice), [401, unauthorized]);
  const [status, body] = await register(stranger.url, 'alice-b', alice);
  assert.deepEqual([status, /inter\.instance\.secret/.test(body)], [500, true]);
});
