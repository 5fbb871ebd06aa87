/** Starts, stops and resets that overlap, as they do when a test times out. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startBroker, startCluster } from '@skarab/testing';

test('a broker that is closed during a restart stays closed', async () => {
  const broker = await startBroker({ topics: ['orders'] });
  await Promise.all([broker.restart(), broker.restart(), broker.reset(), broker.close()]);
  await assert.rejects(broker.restart(), { message: 'the broker is closed' });
  assert.throws(() => broker.pause(), { message: 'the broker is closed' });
});

test('a broker of a closed cluster does not start', async () => {
  const cluster = await startCluster({ brokers: 2 });
  await assert.rejects(cluster.start(1), { message: 'broker 1 is already running' });
  await cluster.kill(1);
  const started = assert.rejects(cluster.start(1), { message: 'the cluster is closed' });
  await cluster.close();
  await started;
  await assert.rejects(cluster.start(2), { message: 'the cluster is closed' });
});

test('a paused broker can be stopped and started', async () => {
  await using cluster = await startCluster({ brokers: 2 });
  cluster.pause(2);
  await cluster.stop(2);
  await cluster.start(2);
  await cluster.createTopic({ topic: 'orders', replicationFactor: 2 });
  await cluster.untilInSync(['orders']);
});
