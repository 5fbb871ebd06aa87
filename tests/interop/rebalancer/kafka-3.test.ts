/** The rebalancer against three JVM brokers of Kafka 3.9, which does not list brokers that are down. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { test } from 'node:test';
import { Kafka } from '@skarab/client';
import { Rebalancer } from '@skarab/rebalancer/engine';
import { until } from '../../harness/eventually.ts';
import { requireKafka3, startCluster } from '../cluster/harness.ts';

const ORIGIN = { client: 'test', reason: 'test' };

test('throttles, adjusts and stops moves on Kafka 3.9, empties a broker, and keeps the rack of one that is down', async (t) => {
  const distribution = await requireKafka3(t);
  if (distribution === undefined) return;
  const cluster = await startCluster(t, {
    nodes: [...'aab'].map((rack, index) => ({
      id: index + 1,
      roles: index === 0 ? 'broker,controller' : 'broker',
      distribution,
      properties: { 'broker.rack': rack },
    })),
    properties: { 'replica.fetch.max.bytes': '50000', 'replica.fetch.backoff.ms': '100' },
  });

  const kafka = new Kafka({ bootstrapServers: cluster.bootstrapServers });
  await using admin = kafka.admin();
  await using producer = kafka.producer();
  await admin.createTopics({
    name: 'orders',
    assignment: [
      [2, 3],
      [3, 2],
    ],
  });
  for (let record = 0; record < 200; record++)
    await producer.send({ topic: 'orders', partition: record % 2, value: randomBytes(40_000) });

  const settings = { firstSampleMs: 200, checkIntervalMs: 200, diskCapacityThreshold: 1 };
  await using rebalancer = new Rebalancer({ kafka, settings });
  const replicas = async () => (await admin.describeTopics('orders')).partitions.map((one) => one.replicas.join());
  const throttles = async () =>
    (
      await admin.describeConfigs([
        { type: 'BROKER', name: '' },
        { type: 'TOPIC', name: 'orders' },
      ])
    )
      .flatMap(({ configs }) => configs)
      .filter(({ name, source }) => /throttled|log.dirs/.test(name) && source.startsWith('DYNAMIC'))
      .map(({ name, value }) => `${name}=${value}`);
  const foreign = 'follower.replication.throttled.replicas=7:7';
  await admin.alterConfigs({
    type: 'TOPIC',
    name: 'orders',
    set: { 'follower.replication.throttled.replicas': '7:7' },
  });

  const startSlowly = async () => {
    const proposal = await rebalancer.propose({ operation: { kind: 'remove-brokers', brokers: [2] } });
    const running = await rebalancer.execute(proposal, { origin: ORIGIN, settings: { maxThrottle: 1000 } });
    await until(() => running.status().progress.copiedBytes > 0 && running.status().throttle === 1000, 'it is copying');
    assert.equal((await admin.listPartitionReassignments()).length, 2);
    return running;
  };

  const first = await startSlowly();
  await rebalancer.executions.stop();
  assert.equal((await first.ended).state, 'stopped');
  await until(async () => (await replicas()).join(' ') === '2,3 3,2', 'the replicas are as before');

  const second = await startSlowly();
  await rebalancer.adjust({ maxThrottle: 100_000_000 });
  const { state, notes } = await second.ended;
  assert.deepEqual([state, notes], ['succeeded', []]);
  await until(async () => (await throttles()).join() === foreign, 'only the foreign throttle is left');

  await cluster.node(3).kill();
  await using fresh = new Rebalancer({ kafka, settings });
  await until(async () => (await fresh.sample()).brokers.some(({ isAlive }) => !isAlive), 'broker 3 is down');
  await assert.rejects(
    fresh.propose({ operation: { kind: 'fix-offline-replicas' }, removedBrokers: [] }),
    /would be in 1 rack instead of 2/,
  );
});
