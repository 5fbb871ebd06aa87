import assert from 'node:assert/strict';
import { after, type TestContext, test } from 'node:test';
import { systemClock } from '@skarab/base';
import { startBroker } from '@skarab/testing';
import { parseAllDocuments } from 'yaml';
import { until } from '../../../../tests/harness/eventually.ts';
import { exportTopics } from '../src/commands/export.ts';
import { readTopic } from '../src/controllers/topics.ts';
import { KAFKA } from '../src/core/cluster/resources.ts';
import { toConfigStrings } from '../src/core/config-values.ts';
import { EVENT } from '../src/core/kinds.ts';
import { TOPIC } from '../src/core/topic/resource.ts';
import { becomes, INSTALLATION, Tenants } from './tenants.ts';

const broker = await startBroker({ topicsOnDemand: false });
after(() => broker.close());
const start = (t: TestContext) => new Tenants(t, broker.bootstrapServers).start();
const read = async ({ admin }: Tenants, name: string) => readTopic(admin, await admin.describeTopics(name), undefined);
const exists = async ({ admin }: Tenants, topic: string) =>
  (await admin.listTopics()).some(({ name }) => name === topic);

test('a topic follows its resource from creation to deletion, and a reconciliation without a change writes nothing', async (t) => {
  const view = await start(t);
  view.put(TOPIC, 'life', {
    partitions: 1,
    replicas: 1,
    config: { 'retention.ms': 1000, 'cleanup.policy': ['compact', 'delete'] },
  });

  const { status } = await view.reaches(TOPIC, 'life');
  await becomes(() => exists(view, 'life'), true);
  assert.deepEqual([status?.topicName, status?.topicId], ['life', (await view.admin.describeTopics('life')).topicId]);

  view.put(TOPIC, 'life', { partitions: 2, config: { 'retention.ms': null, 'flush.ms': 2 ** 63 } });
  await view.reaches(TOPIC, 'life');
  const configs = { 'cleanup.policy': 'compact,delete', 'flush.ms': '9223372036854775807' };
  await becomes(() => read(view, 'life'), { name: 'life', factors: [1, 1], configs });
  const writes = view.api.writes.length;
  for (let i = 0; i < 3; i++) await view.reconcile(TOPIC, 'life');
  assert.deepEqual(view.api.writes.slice(writes), []);
  await view.remove(TOPIC, 'life');
  await becomes(() => exists(view, 'life'), false);
});

test('a topic that was deleted in Kafka is created again, with a warning', async (t) => {
  const view = await start(t);
  view.put(TOPIC, 'lost', { partitions: 1, replicas: 1 });
  await view.reaches(TOPIC, 'lost');
  await view.admin.deleteTopics('lost');
  await becomes(async () => {
    await view.reconcile(TOPIC, 'lost');
    return view.api.all(EVENT).map((event) => `${event['type']} ${event['reason']}`);
  }, ['Warning TopicRecreated']);
});

test('fewer partitions, another name, more replicas or a bad configuration change nothing, and say what to do', async (t) => {
  const view = await start(t);
  const good = { topicName: 'Fixed', partitions: 2, replicas: 1, config: null };
  view.put(TOPIC, 'fixed', good);
  await view.reaches(TOPIC, 'fixed');
  await becomes(() => exists(view, 'Fixed'), true);
  const cases = [
    [{ partitions: 1 }, /Set spec.partitions to 2/],
    [{ topicName: 'other' }, /Set spec.topicName to Fixed/],
    [{ replicas: 2 }, /spec.cruiseControl/],
    [{ partitions: 3, config: { 'retention.ms': 'soon' } }, /^NotReady.*soon/],
  ] as const;
  for (const [change, message] of cases) {
    view.put(TOPIC, 'fixed', { ...good, config: { 'segment.ms': 9999 }, ...change });
    await view.reaches(TOPIC, 'fixed', message);
    await becomes(() => read(view, 'Fixed'), { name: 'Fixed', factors: [1, 1], configs: {} });
  }
  assert.throws(() => toConfigStrings({ 'retention.bytes': 2 ** 60 }), /Put it in quotes/);
});

test('of two resources for one topic the first manages it, and the topic stays while either asks for it', async (t) => {
  const view = await start(t);
  view.put(TOPIC, 'z-first', { topicName: 'shared' });
  const { status } = await view.reaches(TOPIC, 'z-first');
  for (const name of ['a-second', 'b-third']) view.put(TOPIC, name, { topicName: 'shared', partitions: 3 });
  await view.reaches(TOPIC, 'a-second', /ResourceConflict.*z-first/);
  await view.remove(TOPIC, 'b-third');
  await view.remove(TOPIC, 'z-first');
  await view.reconcile(TOPIC, 'a-second');
  assert.equal((await view.reaches(TOPIC, 'a-second')).status?.topicId, status?.topicId);
});

test('a topic stays if it has no resource, is unmanaged, or is not the one that the resource has managed', async (t) => {
  const view = await start(t);
  await view.admin.createTopics({ name: 'orphan' });
  for (const name of ['unmanaged', 'replaced', 'late']) view.put(TOPIC, name, {});
  for (const name of ['unmanaged', 'replaced', 'late']) await view.reaches(TOPIC, name);
  view.annotate(TOPIC, 'unmanaged', { 'strimzi.io/managed': 'false' });
  await view.reaches(TOPIC, 'unmanaged', /^Unmanaged/);
  await view.stop();
  await view.admin.deleteTopics('replaced');
  await view.admin.createTopics({ name: 'replaced' });
  for (const resource of view.api.all(TOPIC)) view.api.remove(resource);
  await view.start();
  await until(() => view.api.all(TOPIC).length === 0, 'all resources have gone');
  const left = () => Promise.all(['orphan', 'unmanaged', 'replaced', 'late'].map((name) => exists(view, name)));
  await becomes(left, [true, true, true, false]);
});

test('if Kafka deletes no topics, the resource says how to let it go', async (t) => {
  const strict = await startBroker({ config: { 'delete.topic.enable': 'false' } });
  const view = await new Tenants(t, strict.bootstrapServers).start();
  t.after(() => strict.close());
  view.put(TOPIC, 'stays', {});
  view.api.remove(await view.reaches(TOPIC, 'stays'));
  await view.reaches(TOPIC, 'stays', /managed=false/);
  view.annotate(TOPIC, 'stays', { 'strimzi.io/managed': 'false' });
  await until(() => view.find(TOPIC, 'stays') === undefined, 'the resource has gone');
});

test('a finalizer does not outlive its cluster, even on a paused resource', async (t) => {
  const view = await start(t);
  for (const name of ['kept', 'paused']) view.put(TOPIC, name, {});
  for (const name of ['kept', 'paused'])
    assert.deepEqual((await view.reaches(TOPIC, name)).metadata.finalizers, ['strimzi.io/topic-operator']);
  view.annotate(TOPIC, 'paused', { 'strimzi.io/pause-reconciliation': 'true' });
  await view.remove(KAFKA, 'c');
  await until(
    () => view.api.all(TOPIC).every(({ metadata }) => metadata.finalizers?.length === 0),
    'no finalizer is left',
  );
  await view.reaches(TOPIC, 'kept', /none named c/);
  assert.equal(await exists(view, 'kept'), true);
});

test('exported resources have valid names, and applying them changes no topic', async (t) => {
  const view = await start(t);
  const names = ['Odd_Name', 'odd_name', 'no'];
  await view.admin.createTopics(
    names.map((name) => ({ name, partitions: 2, configs: { 'retention.bytes': '9007199254740993' } })),
  );
  await becomes(() => exists(view, 'no'), true);

  const before = await Promise.all(names.map((name) => read(view, name)));
  const lines: string[] = [];
  const client = new Map([['bootstrap.servers', broker.bootstrapServers]]);
  const context = { api: view.api, installation: INSTALLATION, client, clock: systemClock, load: () => assert.fail() };
  const print = (line: string) => void lines.push(line);
  await exportTopics({
    ...context,
    operands: ['c', ...names],
    options: { json: false, write: false },
    print,
    printNote: print,
  });
  const resources = parseAllDocuments(lines.join('\n'), { version: '1.1' }).map((document) => document.toJS());
  assert.equal(new Set(resources.map(({ metadata }) => metadata.name)).size, 3);

  for (const { metadata, spec } of resources) {
    assert.match(metadata.name, /^[a-z][-a-z0-9]+$/);
    view.put(TOPIC, metadata.name, spec, metadata);
    await view.reaches(TOPIC, metadata.name);
  }
  assert.deepEqual(await Promise.all(names.map((name) => read(view, name))), before);
});
