/** Tests what a node does when its topic loses records that the node has already read. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SchemaRegistryServer } from '@skarab/schema-registry';
import { SchemaRegistry } from '@skarab/serde';
import { startBroker } from '@skarab/testing';
import { until } from '../../../../tests/harness/eventually.ts';

test('nodes start afresh with a new topic, and assign no ID that they know', async () => {
  await using broker = await startBroker();
  const kafka = await broker.client();
  await using leader = await SchemaRegistryServer.start({ kafka, port: 0 });
  await using follower = await SchemaRegistryServer.start({ kafka, port: 0, isEligible: false });
  const registries = [leader, follower].map(({ url }) => new SchemaRegistry({ url, cacheSize: 0 }));
  await registries[0]!.register('a', { schema: '"int"' });
  await registries[1]!.register('b', { schema: '"long"' });
  await using admin = kafka.admin();
  await admin.deleteTopics(['_schemas']);
  // Without a topic, clients can still read what the nodes know.
  for (const registry of registries) assert.deepEqual(await registry.subjects(), ['a', 'b']);
  await admin.createTopics([{ name: '_schemas', partitions: 1, configs: { 'cleanup.policy': 'compact' } }]);
  for (const registry of registries) await until(async () => (await registry.subjects()).length === 0);
  assert.equal((await registries[1]!.register('c', { schema: '"string"' })).id, 3);
  for (const registry of registries) assert.equal((await registry.latest('c')).id, 3);
  assert.equal(await (await fetch(`${leader.url}/readyz`)).text(), 'ready\n');
});

test('a node that cannot read its topic any more says so', async () => {
  await using broker = await startBroker();
  const kafka = await broker.client();
  await using server = await SchemaRegistryServer.start({ kafka, port: 0 });
  await using admin = kafka.admin();
  await admin.deleteTopics(['_schemas']);
  await admin.createTopics([{ name: '_schemas', partitions: 1 }]);
  await assert.rejects(server.failed, /cleanup\.policy=delete/);
  const response = await fetch(`${server.url}/readyz`);
  assert.equal(response.status, 503);
  assert.match(await response.text(), /cleanup\.policy=delete/);
  const { status, statusText } = await fetch(`${server.url}/subjects`);
  assert.deepEqual([status, statusText], [500, 'Internal Server Error']);
});
