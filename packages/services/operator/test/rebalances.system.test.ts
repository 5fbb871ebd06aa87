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
  const view = await start(t);
  await view.admin.createTopics({ name: 'small', assignment: [[3]] });
  await cluster.produce('small', ['a']);
  view.put(REBALANCE, 'r', { mode: 'remove-brokers', brokers: [3] });
  const { status } = await view.reaches(REBALANCE, 'r', /^ProposalReady/);
  assert.partialDeepStrictEqual(status?.optimizationResult, { numReplicaMovements: 1, afterBeforeLoadConfigMap: 'r' });
  assert.equal(JSON.parse(view.find(CONFIG_MAP, 'r')!.data!['brokerLoad.json']!)[3].replicas.after, 0);
  await view.reconcile(REBALANCE, 'r');
  assert.deepEqual(await replicasOf(view, 'small'), [3]);
  view.annotate(REBALANCE, 'r', { [COMMAND]: 'approve' });
  const { metadata } = await view.reaches(REBALANCE, 'r');
  await until(async () => !(await replicasOf(view, 'small')).includes(3), 'the replica has moved');
  assert.deepEqual([metadata.annotations?.[COMMAND], metadata.finalizers], [undefined, []]);
  view.annotate(REBALANCE, 'r', { [COMMAND]: 'refresh' });
  assert.notEqual((await view.reaches(REBALANCE, 'r', /^ProposalReady/)).status?.sessionId, status?.sessionId);
});

test('an approval does not count for a proposal that has become stale', async (t) => {
  const view = await start(t);
  await view.admin.createTopics({ name: 'changing', assignment: [[3], [1]] });
  view.put(REBALANCE, 'r', { mode: 'remove-brokers', brokers: [3] });
  const { status } = await view.reaches(REBALANCE, 'r', /^ProposalReady/);
  await view.admin.alterPartitionReassignments({ topic: 'changing', partition: 1, replicas: [2] });

  view.annotate(REBALANCE, 'r', { [COMMAND]: 'approve' });
  const isRenewed = () => ![undefined, status?.sessionId].includes(view.find(REBALANCE, 'r')?.status?.sessionId);
  await until(isRenewed, 'a new proposal');
  await view.reaches(REBALANCE, 'r', /^ProposalReady/);
  assert.deepEqual(await replicasOf(view, 'changing'), [3]);
  await view.admin.deleteTopics('changing');
});

test('a wrong request is NotReady with the reason, and a template does nothing', async (t) => {
  const view = await start(t);
  view.put(
    REBALANCE,
    'template',
    { goals: ['Nonsense'] },
    { annotations: { 'strimzi.io/rebalance-template': 'true' } },
  );
  view.put(REBALANCE, 'r', { goals: ['Nonsense'] });
  await view.reaches(REBALANCE, 'r', /^NotReady RebalanceRejected.*Nonsense/);
  const writes = view.api.writes.filter((write) => !write.includes('Event')).length;
  await view.reconcile(REBALANCE, 'r');
  await view.reconcile(REBALANCE, 'r');
  assert.equal(view.api.writes.filter((write) => !write.includes('Event')).length, writes);
  view.put(REBALANCE, 'r', { goals: null, mode: 'add-brokers' });
  await view.reaches(REBALANCE, 'r', /needs spec.brokers/);
  assert.deepEqual(view.find(REBALANCE, 'template')?.status?.conditions, []);
});

test('a throttled move keeps its throttles and a Ready topic, survives a restart, and ends by a stop or a deletion', async (t) => {
  const view = await start(t);
  await view.admin.createTopics({ name: 'large', assignment: [[3]] });
  for (let i = 0; i < 30; i++) await cluster.produce('large', [randomBytes(20_000)]);
  view.put(TOPIC, 'large', { replicas: 1 });
  await view.reaches(TOPIC, 'large');

  const spec = { mode: 'remove-brokers', brokers: [3], replicationThrottle: 100 };
  const isMoving = async () =>
    (await replicasOf(view, 'large')).length === 2 && (await configsOf(view, 'large')).length === 2;
  const isBack = async () =>
    (await replicasOf(view, 'large')).join() === '3' && (await configsOf(view, 'large')).length === 0;
  view.put(REBALANCE, 'r', spec, { annotations: { 'strimzi.io/rebalance-auto-approval': 'true' } });
  await until(isMoving, 'the move');
  await view.stop();
  await view.start();
  await view.reconcile(TOPIC, 'large');
  assert.equal((await view.reaches(TOPIC, 'large')).status?.replicasChange, undefined);
  assert.equal((await configsOf(view, 'large')).length, 2);

  view.annotate(REBALANCE, 'r', { [COMMAND]: 'stop' });
  await view.reaches(REBALANCE, 'r', /^Stopped/);
  await until(isBack, 'the former state');
  view.annotate(REBALANCE, 'r', { [COMMAND]: 'refresh' });
  await until(isMoving, 'the second move');
  await view.remove(REBALANCE, 'r');
  await until(isBack, 'the former state');
});

test('a new number of replicas is reached by the rebalancer', async (t) => {
  const view = await start(t);
  // The earlier tests have removed broker 3.
  const annotations = { 'strimzi.io/rebalance-auto-approval': 'true' };
  view.put(REBALANCE, 'r', { mode: 'add-brokers', brokers: [3] }, { annotations });
  await view.reaches(REBALANCE, 'r');

  view.put(TOPIC, 'a.b', { replicas: 1 });
  await view.reaches(TOPIC, 'a.b');
  await cluster.produce('a.b', ['a']);
  view.put(TOPIC, 'a.b', { replicas: 3 });
  assert.equal((await view.reaches(TOPIC, 'a.b')).status?.replicasChange?.targetReplicas, 3);
  await until(async () => (await replicasOf(view, 'a.b')).length === 3, 'three replicas');
  await until(async () => {
    await view.reconcile(TOPIC, 'a.b');
    return view.find(TOPIC, 'a.b')?.status?.replicasChange === undefined;
  }, 'the end of the change');
});
