/** The views of the console that need more than a plain broker: a real rebalance, and a real object store. */
import assert from 'node:assert/strict';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import type { Kafka } from '@skarab/client';
import type { RebalanceProgress, RebalanceProposal } from '@skarab/console';
import { startConsole, Visitor } from '@skarab/console/testing';
import { RebalancerServer } from '@skarab/rebalancer';
import { startBroker, startCluster } from '@skarab/testing';

test('the console shows the proposal of the rebalancer, starts its moves, shows their progress, and stops them', async () => {
  await using cluster = await startCluster({ brokers: 2, config: { 'broker.session.timeout.ms': 30_000 } });
  const kafka = (await cluster.client()) as Kafka;
  await using admin = kafka.admin();
  await admin.createTopics({ name: 'orders', assignment: Array.from({ length: 8 }, () => [1]) });

  await using rebalancer = await RebalancerServer.start({
    kafka,
    port: 0,
    settings: { firstSampleMs: 0, checkIntervalMs: 50 },
  });
  const properties = { 'read.only': 'false', 'rebalancer.url': rebalancer.url };
  await using server = await startConsole(cluster.bootstrapServers, properties);
  const visitor = new Visitor(server);
  let reviewed: string | undefined;
  await visitor.until<RebalanceProposal>('rebalance/proposal', ({ id, replicaMoves, brokers }) => {
    reviewed = id;
    const { before, after } = brokers.find(({ id }) => id === 2)!.replicas;
    assert.ok(replicaMoves > 0 && after > before);
  });

  // No new replica can catch up, so the moves stay in progress.
  cluster.faults.fail('AlterPartition', 'OPERATION_NOT_ATTEMPTED', Number.POSITIVE_INFINITY);
  await visitor.call('POST', `rebalance?proposal=${reviewed}`);
  await visitor.until<RebalanceProgress>('rebalance', ({ isRunning, moves, finishedMoves }) =>
    assert.ok(isRunning && moves > finishedMoves),
  );
  await visitor.call('DELETE', 'rebalance');
  await visitor.until<RebalanceProgress>('rebalance', ({ isRunning }) => assert.ok(!isRunning));

  await admin.deleteTopics('orders');
  await assert.rejects(visitor.call('POST', `rebalance?proposal=${reviewed}`), /stale/);
});

test('the console says how much of a tiered topic is only in the object store, and searches these records', async () => {
  using store = mkdtempDisposableSync(join(tmpdir(), 'store-'));
  await using broker = await startBroker({
    config: {
      'remote.log.storage.system.enable': true,
      'rsm.config.url': pathToFileURL(store.path).href,
      'rlmm.config.remote.log.metadata.topic.num.partitions': 1,
      'remote.log.manager.task.interval.ms': 100,
      'log.retention.check.interval.ms': 100,
      'log.initial.task.delay.ms': 0,
    },
  });
  const configs = { 'remote.storage.enable': true, 'local.retention.ms': 1, 'segment.bytes': 1 << 20 };
  await broker.createTopic({ topic: 'archive', partitions: 1, configs });

  await using producer = (await broker.client()).producer();
  for (const key of ['old', 'new']) await producer.send({ topic: 'archive', key, value: 'x'.repeat(600_000) });
  await using server = await startConsole(broker.bootstrapServers);
  const visitor = new Visitor(server);
  await visitor.until<{ rows: { name: string; remoteOffsets: number; localOffsets: number }[] }>(
    'tiered-storage',
    ({ rows: [row] }) => assert.ok(row!.remoteOffsets > 0 && row!.remoteOffsets + row!.localOffsets === 2),
  );
  assert.equal((await visitor.search('archive', { text: 'old' })).records[0]!.offset, 0);
});
