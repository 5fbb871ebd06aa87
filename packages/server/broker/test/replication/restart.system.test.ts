/**
 * A restarted broker loads its logs by the metadata, and deletes nothing before it knows the configuration of their
 * topics.
 */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { ConfigResourceType } from '@skarab/config';
import { UNRESTRICTED } from '@skarab/metadata';
import {
  deleteRecordsApi,
  ErrorCode,
  newDeleteRecordsRequest,
  newIncrementalAlterConfigsRequest,
} from '@skarab/protocol';
import { buildBatch } from '@skarab/records';
import { quietPeriod } from '../../../../../tests/harness/delays.ts';
import { BrokerCluster } from '../../src/testing/index.ts';
import { connect } from './test-producer.ts';

const TOPIC = 'orders';
const MONTH_MS = 30 * 24 * 60 * 60 * 1000;
/** Retention runs all the time, and a starting broker has to wait for its controller. */
const OPTIONS = {
  brokers: 1,
  properties: { 'log.initial.task.delay.ms': '1', 'log.retention.check.interval.ms': '1' },
  controllerLatencyMs: () => 20,
};

function logOf(cluster: BrokerCluster, id = 1) {
  return cluster.broker(id).server.replicas.get(TOPIC, 0)!.log;
}

/** Appends a record that is a month old, restarts the broker, and gives retention the time to run. */
async function restartWithOldRecord(t: TestContext, cluster: BrokerCluster): Promise<void> {
  t.after(() => cluster.close());
  const records = [{ key: Buffer.from('k'), value: Buffer.from('v'), timestamp: Date.now() - MONTH_MS }];
  const { errorCode } = logOf(cluster).appendAsLeader(buildBatch({ records }), { leaderEpoch: 0 });
  assert.equal(errorCode, ErrorCode.NONE);
  await cluster.until(() => logOf(cluster).highWatermark === 1);
  await cluster.broker(1).stop();
  await cluster.broker(1).start();
  await quietPeriod(50);
}

test('loads logs with the configuration of their topic after a restart', async (t) => {
  const cluster = await BrokerCluster.start({ brokers: 1 });
  t.after(() => cluster.close());
  const configs = { 'retention.ms': '12345', 'cleanup.policy': 'compact', 'segment.bytes': '2000000' };
  await cluster.createTopic({ topic: TOPIC, partitions: 1, configs });
  const before = logOf(cluster).config;
  await cluster.broker(1).stop();
  await cluster.broker(1).start();
  assert.deepEqual(logOf(cluster).config, before);
});

for (const configs of [{ 'retention.ms': '-1' }, { 'cleanup.policy': 'compact' }]) {
  test(`keeps old records of a topic with ${Object.entries(configs)} after a restart`, async (t) => {
    const cluster = await BrokerCluster.start(OPTIONS);
    await cluster.createTopic({ topic: TOPIC, partitions: 1, configs });
    await restartWithOldRecord(t, cluster);
    assert.deepEqual([logOf(cluster).logStartOffset, logOf(cluster).logEndOffset], [0, 1]);
  });
}

test('keeps old records after a restart if log.retention.ms is -1 for the cluster', async (t) => {
  const cluster = await BrokerCluster.start(OPTIONS);
  const configs = [{ name: 'log.retention.ms', value: '-1', configOperation: 0 }];
  const resources = [{ resourceType: ConfigResourceType.BROKER, resourceName: '', configs }];
  const request = newIncrementalAlterConfigsRequest({ resources });
  await cluster.controller.controller.incrementalAlterConfigs({ requestVersion: 1 }, request, UNRESTRICTED);
  await cluster.createTopic({ topic: TOPIC, partitions: 1 });
  await restartWithOldRecord(t, cluster);
  assert.deepEqual([logOf(cluster).logStartOffset, logOf(cluster).logEndOffset], [0, 1]);
});

test('deletes old records after a restart if the topic allows that', async (t) => {
  const cluster = await BrokerCluster.start({
    ...OPTIONS,
    properties: {
      ...OPTIONS.properties,
      'log.retention.check.interval.ms': '3600000',
      'log.initial.task.delay.ms': '200',
    },
  });
  await cluster.createTopic({ topic: TOPIC, partitions: 1 });
  await restartWithOldRecord(t, cluster);
  await cluster.until(() => logOf(cluster).logStartOffset === 1);
});

/** Appends three records to the only partition, and deletes two of them with a request. Returns the leader. */
async function deleteTwoOfThree(cluster: BrokerCluster): Promise<number> {
  const { leader, leaderEpoch } = cluster.registration(TOPIC, 0)!;
  const log = logOf(cluster, leader);
  const record = { key: null, value: Buffer.from('v'), timestamp: Date.now() };
  log.appendAsLeader(buildBatch({ records: [record, record, record] }), { leaderEpoch });
  await cluster.until(() => log.highWatermark === 3);
  const connection = await connect({ host: '127.0.0.1', port: cluster.broker(leader).port });
  const topics = [{ name: TOPIC, partitions: [{ partitionIndex: 0, offset: 2n }] }];
  const { topics: results } = await connection.send(
    deleteRecordsApi,
    newDeleteRecordsRequest({ topics, timeoutMs: 10_000 }),
    20_000,
  );
  assert.equal(results[0]!.partitions[0]!.errorCode, ErrorCode.NONE);
  connection.close();
  return leader;
}

test('deleted records do not reappear if the leader is killed right after its response', async (t) => {
  const cluster = await BrokerCluster.start({ brokers: 1 });
  t.after(() => cluster.close());
  await cluster.createTopic({ topic: TOPIC, partitions: 1 });
  await deleteTwoOfThree(cluster);
  await cluster.broker(1).kill();
  await cluster.broker(1).start();
  assert.equal(logOf(cluster).logStartOffset, 2);
});

test('deleted records do not reappear if a follower is killed right after the response', async (t) => {
  const cluster = await BrokerCluster.start({ brokers: 2 });
  t.after(() => cluster.close());
  await cluster.createTopic({ topic: TOPIC, partitions: 1 });
  const leader = await deleteTwoOfThree(cluster);
  const follower = 3 - leader;
  await cluster.broker(follower).kill();
  cluster.partition(follower, leader);
  await cluster.broker(follower).start();
  assert.equal(logOf(cluster, follower).logStartOffset, 2);
});
