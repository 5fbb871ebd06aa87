import assert from 'node:assert/strict';
import { after, type TestContext, test } from 'node:test';
import { systemClock } from '@skarab/base';
import { startBroker } from '@skarab/testing';
import { parseAllDocuments } from 'yaml';
import { until } from '../../../../tests/harness/eventually.ts';
import { exportTopics } from '../src/commands/export.ts';
import { readTopic } from '../src/controllers/topics.ts';
import { KAFKA } from '../src/core/cluster/resources.ts';
import { configTexts } from '../src/core/config-values.ts';
import { TOPIC } from '../src/core/topic/resource.ts';
import { becomes, INSTALLATION, Tenants } from './tenants.ts';

const broker = await startBroker({ topicsOnDemand: false });
after(() => broker.close());
const start = (t: TestContext) => new Tenants(t, broker.bootstrapServers).start();
const read = async ({ admin }: Tenants, name: string) => readTopic(admin, await admin.describeTopics(name), undefined);
const exists = async ({ admin }: Tenants, topic: string) =>
  (await admin.listTopics()).some(({ name }) => name === topic);

test('a topic follows its resource from creation to deletion, and a pass without a change writes nothing', async (t) => {
  const site = await start(t);
  site.put(TOPIC, 'life', {
    partitions: 1,
    replicas: 1,
    config: { 'retention.ms': 1000, 'cleanup.policy': ['compact', 'delete'] },
  });
  const { status } = await site.reaches(TOPIC, 'life');
  await becomes(() => exists(site, 'life'), true);
  assert.deepEqual([status?.topicName, status?.topicId], ['life', (await site.admin.describeTopics('life')).topicId]);
  site.put(TOPIC, 'life', { partitions: 2, config: { 'retention.ms': null, 'flush.ms': 2 ** 63 } });
  await site.reaches(TOPIC, 'life');
  const configs = { 'cleanup.policy': 'compact,delete', 'flush.ms': '9223372036854775807' };
  await becomes(() => read(site, 'life'), { name: 'life', factors: [1, 1], configs });
  const writes = site.api.writes.length;
  for (let i = 0; i < 3; i++) await site.pass(TOPIC, 'life');
  assert.deepEqual(site.api.writes.slice(writes), []);
  await site.remove(TOPIC, 'life');
  await becomes(() => exists(site, 'life'), false);
});

test('fewer partitions, another name, more replicas or a bad configuration change nothing, and say what to do', async (t) => {
  const site = await start(t);
  const good = { topicName: 'Fixed', partitions: 2, replicas: 1, config: null };
  site.put(TOPIC, 'fixed', good);
  await site.reaches(TOPIC, 'fixed');
  await becomes(() => exists(site, 'Fixed'), true);
  const cases = [
    [{ partitions: 1 }, /Set spec.partitions to 2/],
    [{ topicName: 'other' }, /Set spec.topicName to Fixed/],
    [{ replicas: 2 }, /spec.cruiseControl/],
    [{ partitions: 3, config: { 'retention.ms': 'soon' } }, /^NotReady.*soon/],
  ] as const;
  for (const [change, message] of cases) {
    site.put(TOPIC, 'fixed', { ...good, config: { 'segment.ms': 9999 }, ...change });
    await site.reaches(TOPIC, 'fixed', message);
    await becomes(() => read(site, 'Fixed'), { name: 'Fixed', factors: [1, 1], configs: {} });
  }
  assert.throws(() => configTexts({ 'retention.bytes': 2 ** 60 }), /Put it in quotes/);
});

test('of two resources for one topic the first manages it, and the topic stays while either asks for it', async (t) => {
  const site = await start(t);
  site.put(TOPIC, 'z-first', { topicName: 'shared' });
  const { status } = await site.reaches(TOPIC, 'z-first');
  for (const name of ['a-second', 'b-third']) site.put(TOPIC, name, { topicName: 'shared', partitions: 3 });
  await site.reaches(TOPIC, 'a-second', /ResourceConflict.*z-first/);
  await site.remove(TOPIC, 'b-third');
  await site.remove(TOPIC, 'z-first');
  await site.pass(TOPIC, 'a-second');
  assert.equal((await site.reaches(TOPIC, 'a-second')).status?.topicId, status?.topicId);
});

test('a topic stays if it has no resource, is unmanaged, or is not the one that the resource has managed', async (t) => {
  const site = await start(t);
  await site.admin.createTopics({ name: 'orphan' });
  for (const name of ['unmanaged', 'replaced', 'late']) site.put(TOPIC, name, {});
  for (const name of ['unmanaged', 'replaced', 'late']) await site.reaches(TOPIC, name);
  site.annotate(TOPIC, 'unmanaged', { 'strimzi.io/managed': 'false' });
  await site.reaches(TOPIC, 'unmanaged', /^Unmanaged/);
  await site.stop();
  await site.admin.deleteTopics('replaced');
  await site.admin.createTopics({ name: 'replaced' });
  for (const resource of site.api.all(TOPIC)) site.api.remove(resource);
  await site.start();
  await until(() => site.api.all(TOPIC).length === 0, 'all resources have gone');
  const left = () => Promise.all(['orphan', 'unmanaged', 'replaced', 'late'].map((name) => exists(site, name)));
  await becomes(left, [true, true, true, false]);
});

test('if Kafka deletes no topics, the resource says how to let it go', async (t) => {
  const strict = await startBroker({ config: { 'delete.topic.enable': 'false' } });
  const site = await new Tenants(t, strict.bootstrapServers).start();
  t.after(() => strict.close());
  site.put(TOPIC, 'stays', {});
  site.api.remove(await site.reaches(TOPIC, 'stays'));
  await site.reaches(TOPIC, 'stays', /managed=false/);
  site.annotate(TOPIC, 'stays', { 'strimzi.io/managed': 'false' });
  await until(() => site.find(TOPIC, 'stays') === undefined, 'the resource has gone');
});

test('a finalizer does not outlive its cluster, even on a paused resource', async (t) => {
  const site = await start(t);
  for (const name of ['kept', 'paused']) site.put(TOPIC, name, {});
  for (const name of ['kept', 'paused'])
    assert.deepEqual((await site.reaches(TOPIC, name)).metadata.finalizers, ['strimzi.io/topic-operator']);
  site.annotate(TOPIC, 'paused', { 'strimzi.io/pause-reconciliation': 'true' });
  await site.remove(KAFKA, 'c');
  await until(
    () => site.api.all(TOPIC).every(({ metadata }) => metadata.finalizers?.length === 0),
    'no finalizer is left',
  );
  await site.reaches(TOPIC, 'kept', /none named c/);
  assert.equal(await exists(site, 'kept'), true);
});

test('exported resources have valid names, and applying them changes no topic', async (t) => {
  const site = await start(t);
  const names = ['Odd_Name', 'odd_name', 'no'];
  await site.admin.createTopics(
    names.map((name) => ({ name, partitions: 2, configs: { 'retention.bytes': '9007199254740993' } })),
  );
  await becomes(() => exists(site, 'no'), true);
  const before = await Promise.all(names.map((name) => read(site, name)));
  const lines: string[] = [];
  const client = new Map([['bootstrap.servers', broker.bootstrapServers]]);
  const context = { api: site.api, installation: INSTALLATION, client, clock: systemClock, load: () => assert.fail() };
  await exportTopics({ ...context, operands: ['c', ...names], print: (line) => lines.push(line) });
  const resources = parseAllDocuments(lines.join('\n'), { version: '1.1' }).map((document) => document.toJS());
  assert.equal(new Set(resources.map(({ metadata }) => metadata.name)).size, 3);
  for (const { metadata, spec } of resources) {
    assert.match(metadata.name, /^[a-z][-a-z0-9]+$/);
    site.put(TOPIC, metadata.name, spec, metadata);
    await site.reaches(TOPIC, metadata.name);
  }
  assert.deepEqual(await Promise.all(names.map((name) => read(site, name))), before);
});
