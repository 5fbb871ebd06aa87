/** The effects of broker configurations on fetches of followers and consumers, and on leadership. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  ApiKey,
  describeTopicPartitionsApi,
  type FetchRequest,
  fetchApi,
  newDescribeTopicPartitionsRequest,
  newDescribeTopicPartitionsRequestTopicRequest,
  newFetchRequest,
  newFetchRequestFetchPartition,
  newFetchRequestFetchTopic,
} from '@skarab/protocol';
import { quietPeriod } from '../../../../../tests/harness/delays.ts';
import { BrokerCluster } from '../../src/testing/index.ts';
import { connect, produce } from '../replication/test-producer.ts';

test('followers fetch with the configured sizes, wait times and connections', async (t) => {
  const fetches = new Map<string, FetchRequest>();
  const cluster = await BrokerCluster.start({
    brokers: 2,
    properties: {
      'replica.fetch.max.bytes': '70000',
      'replica.fetch.response.max.bytes': '80000',
      'replica.fetch.min.bytes': '2',
      'replica.fetch.wait.max.ms': '130',
      'num.replica.fetchers': '2',
    },
    interceptorOf: () => (handler, context, request) => {
      const fetch = request as FetchRequest;
      if (context.apiKey === ApiKey.FETCH && fetch.topics.length > 0) fetches.set(context.clientId!, fetch);
      return handler;
    },
  });
  t.after(() => cluster.close());

  // Adjacent partitions have different fetchers, and each broker must lead some of both.
  const replicas = [
    [1, 2],
    [1, 2],
    [2, 1],
    [2, 1],
  ];

  await cluster.createTopic({ topic: 'orders', partitions: 4, replicas });
  await cluster.until(() => fetches.size === 4);
  assert.deepEqual([...fetches.keys()].sort(), [
    'broker-1-fetcher-0',
    'broker-1-fetcher-1',
    'broker-2-fetcher-0',
    'broker-2-fetcher-1',
  ]);

  for (const { maxBytes, minBytes, maxWaitMs, topics } of fetches.values())
    assert.deepEqual(
      [topics[0]!.partitions[0]!.partitionMaxBytes, maxBytes, minBytes, maxWaitMs],
      [70_000, 80_000, 2, 130],
    );
});

test('responses to consumers are limited in size, partitions and sessions', async (t) => {
  const cluster = await BrokerCluster.start({
    brokers: 1,
    properties: {
      'fetch.max.bytes': '2000',
      'max.incremental.fetch.session.cache.slots': '1',
      'max.request.partition.size.limit': '2',
    },
  });
  t.after(() => cluster.close());
  await cluster.createTopic({ topic: 'orders', partitions: 3 });

  const topicId = cluster.controller.image.topics.byName.get('orders')!.id;
  const connection = await connect({ host: '127.0.0.1', port: cluster.broker(1).port });
  t.after(() => connection.close());
  for (let i = 0; i < 4; i++) await produce(connection, { topicId, partition: 0, values: ['x'.repeat(900)] });

  const partitions = [newFetchRequestFetchPartition({ partition: 0, partitionMaxBytes: 1 << 20 })];
  const request = newFetchRequest({
    maxWaitMs: 0,
    maxBytes: 1 << 20,
    sessionEpoch: 0,
    topics: [newFetchRequestFetchTopic({ topicId, partitions })],
  });
  const [first, second] = [await connection.send(fetchApi, request), await connection.send(fetchApi, request)];
  const { byteLength } = first.responses[0]!.partitions[0]!.records!;
  assert.ok(byteLength > 900 && byteLength <= 2000, `${byteLength} bytes`);
  assert.ok(first.sessionId > 0);
  assert.equal(second.sessionId, 0);

  const topics = [newDescribeTopicPartitionsRequestTopicRequest({ name: 'orders' })];
  const description = newDescribeTopicPartitionsRequest({ topics, responsePartitionLimit: 100 });
  const described = await connection.send(describeTopicPartitionsApi, description);
  assert.equal(described.topics[0]?.partitions.length, 2);
});

for (const isEnabled of [true, false])
  test(`the preferred leader ${isEnabled ? 'leads again' : 'remains a follower'} with auto.leader.rebalance.enable=${isEnabled}`, async (t) => {
    const properties = {
      'auto.leader.rebalance.enable': String(isEnabled),
      'leader.imbalance.check.interval.seconds': '1',
    };
    const cluster = await BrokerCluster.start({ brokers: 2, properties });
    t.after(() => cluster.close());
    await cluster.createTopic({ topic: 'orders', partitions: 1 });
    const registration = () => cluster.registration('orders', 0)!;
    const preferred = registration().leader;
    await cluster.broker(preferred).stop();
    await cluster.broker(preferred).start();
    await cluster.until(() => registration().isr.length === 2);
    if (isEnabled) await cluster.until(() => registration().leader === preferred);
    else await quietPeriod(1500);
    assert.equal(registration().leader === preferred, isEnabled);
  });
