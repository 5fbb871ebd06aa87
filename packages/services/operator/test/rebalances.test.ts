import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { after, type TestContext, test } from 'node:test';
import { startCluster } from '@skarab/testing';
import { until } from '../../../../tests/harness/eventually.ts';
import { readTopic } from '../src/controllers/topics.ts';
import { CONFIG_MAP } from '../src/core/kinds.ts';
import { COMMAND } from '../src/core/rebalance/decide.ts';
import { REBALANCE } from '../src/core/rebalance/resource.ts';
import { TOPIC } from '../src/core/topic/resource.ts';
import { Tenants } from './tenants.ts';

// A slow machine must not make a broker look dead.
const cluster = await startCluster({
  topicsOnDemand: false,
  config: { 'broker.session.timeout.ms': 60_000, 'replica.lag.time.max.ms': 60_000, 'replica.fetch.max.bytes': 1000 },
});
after(() => cluster.close());
const start = (t: TestContext) => new Tenants(t, cluster.bootstrapServers, { cruiseControl: {} }).start();
const replicasOf = async ({ admin }: Tenants, topic: string) =>
  (await admin.describeTopics(topic)).partitions[0]!.replicas;
const configsOf = async ({ admin }: Tenants, topic: string) =>
  Object.keys((await readTopic(admin, await admin.describeTopics(topic), undefined)).configs);

test('nothing moves before the approval; then the broker is emptied', async (t) => {
  const site = await start(t);
  await site.admin.createTopics({ name: 'small', assignment: [[3]] });
  await cluster.produce('small', ['a']);
  site.put(REBALANCE, 'r', { mode: 'remove-brokers', brokers: [3] });
  const { status } = await site.reaches(REBALANCE, 'r', /^ProposalReady/);
  assert.partialDeepStrictEqual(status?.optimizationResult, { numReplicaMovements: 1, afterBeforeLoadConfigMap: 'r' });
  assert.equal(JSON.parse(site.find(CONFIG_MAP, 'r')!.data!['brokerLoad.json']!)[3].replicas.after, 0);
  await site.pass(REBALANCE, 'r');
  assert.deepEqual(await replicasOf(site, 'small'), [3]);
  site.annotate(REBALANCE, 'r', { [COMMAND]: 'approve' });
  const { metadata } = await site.reaches(REBALANCE, 'r');
  await until(async () => !(await replicasOf(site, 'small')).includes(3), 'the replica has moved');
  assert.deepEqual([metadata.annotations?.[COMMAND], metadata.finalizers], [undefined, []]);
  site.annotate(REBALANCE, 'r', { [COMMAND]: 'refresh' });
  assert.notEqual((await site.reaches(REBALANCE, 'r', /^ProposalReady/)).status?.sessionId, status?.sessionId);
});

test('a wrong request is NotReady with the reason, and a template does nothing', async (t) => {
  const site = await start(t);
  site.put(
    REBALANCE,
    'template',
    { goals: ['Nonsense'] },
    { annotations: { 'strimzi.io/rebalance-template': 'true' } },
  );
  site.put(REBALANCE, 'r', { goals: ['Nonsense'] });
  await site.reaches(REBALANCE, 'r', /^NotReady RebalanceRefused.*Nonsense/);
  const writes = site.api.writes.filter((write) => !write.includes('Event')).length;
  await site.pass(REBALANCE, 'r');
  await site.pass(REBALANCE, 'r');
  assert.equal(site.api.writes.filter((write) => !write.includes('Event')).length, writes);
  site.put(REBALANCE, 'r', { goals: null, mode: 'add-brokers' });
  await site.reaches(REBALANCE, 'r', /needs spec.brokers/);
  assert.deepEqual(site.find(REBALANCE, 'template')?.status?.conditions, []);
});

test('a throttled move keeps its throttles and a Ready topic, survives a restart, and ends by a stop or a deletion', async (t) => {
  const site = await start(t);
  await site.admin.createTopics({ name: 'large', assignment: [[3]] });
  for (let i = 0; i < 30; i++) await cluster.produce('large', [randomBytes(20_000)]);
  site.put(TOPIC, 'large', { replicas: 1 });
  await site.reaches(TOPIC, 'large');
  const spec = { mode: 'remove-brokers', brokers: [3], replicationThrottle: 100 };
  const isMoving = async () =>
    (await replicasOf(site, 'large')).length === 2 && (await configsOf(site, 'large')).length === 2;
  const isBack = async () =>
    (await replicasOf(site, 'large')).join() === '3' && (await configsOf(site, 'large')).length === 0;
  site.put(REBALANCE, 'r', spec, { annotations: { 'strimzi.io/rebalance-auto-approval': 'true' } });
  await until(isMoving, 'the move');
  await site.stop();
  await site.start();
  await site.pass(TOPIC, 'large');
  assert.equal((await site.reaches(TOPIC, 'large')).status?.replicasChange, undefined);
  assert.equal((await configsOf(site, 'large')).length, 2);
  site.annotate(REBALANCE, 'r', { [COMMAND]: 'stop' });
  await site.reaches(REBALANCE, 'r', /^Stopped/);
  await until(isBack, 'the former state');
  site.annotate(REBALANCE, 'r', { [COMMAND]: 'refresh' });
  await until(isMoving, 'the second move');
  await site.remove(REBALANCE, 'r');
  await until(isBack, 'the former state');
});

test('a new number of replicas is reached by the rebalancer', async (t) => {
  const site = await start(t);
  site.put(TOPIC, 'a.b', { replicas: 1 });
  await site.reaches(TOPIC, 'a.b');
  await cluster.produce('a.b', ['a']);
  site.put(TOPIC, 'a.b', { replicas: 3 });
  assert.equal((await site.reaches(TOPIC, 'a.b')).status?.replicasChange?.targetReplicas, 3);
  await until(async () => (await replicasOf(site, 'a.b')).length === 3, 'three replicas');
  await until(async () => {
    await site.pass(TOPIC, 'a.b');
    return site.find(TOPIC, 'a.b')?.status?.replicasChange === undefined;
  }, 'the end of the change');
});
