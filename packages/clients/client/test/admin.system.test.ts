/** The admin client, with one broker in this process. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Kafka } from '@skarab/client';
import { startBroker } from '@skarab/testing';
import { testOnBoth, testWithFaults } from '../../../../tests/harness/client-tests/both-brokers.ts';
import { recordedTranscript, runAdminScript, SCRIPT_CONFIG } from './admin-script.ts';

test('every call has the same outcome as with JVM Kafka', async () => {
  await using broker = await startBroker({ config: SCRIPT_CONFIG });
  assert.deepEqual(await runAdminScript(broker.bootstrapServers), recordedTranscript());
});

test('a call ends with its signal, even if no broker responds', async () => {
  await using admin = new Kafka({ bootstrapServers: '127.0.0.1:1' }).admin();
  const reason = new Error('enough');
  const stop = new AbortController();
  const listing = admin.listTopics({ signal: stop.signal });
  stop.abort(reason);
  await assert.rejects(listing, reason);
  await assert.rejects(admin.listTopics({ signal: stop.signal }), reason);
});

test('a call without a response ends after its time with what is wrong', async () => {
  await using admin = new Kafka({ bootstrapServers: '127.0.0.1:1' }).admin({ defaultApiTimeoutMs: 1 });
  await assert.rejects(admin.createTopics({ name: 'a' }), { code: 'REFUSED', message: /nothing listens/ });
  await assert.rejects(admin.describeConsumerGroups('a', { timeoutMs: 20 }), { code: 'REFUSED' });
});

testOnBoth('calls fail after the client was closed', async (broker) => {
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers });
  const admin = kafka.admin();
  await admin.listTopics();
  await admin.close();
  await assert.rejects(admin.listTopics(), { code: 'STATE' });
});

testWithFaults('repeats requests to leaders, coordinators and controllers that have moved', async (broker) => {
  await using admin = new Kafka({ bootstrapServers: broker.bootstrapServers }).admin();
  await broker.createTopic({ topic: 'moving' });
  await admin.alterGroupOffsets('movers', { topic: 'moving', partition: 0, offset: 0 });

  broker.faults
    .fail('ListOffsets', 'NOT_LEADER_OR_FOLLOWER')
    .fail('OffsetFetch', 'NOT_COORDINATOR')
    .fail('OffsetCommit', 'COORDINATOR_LOAD_IN_PROGRESS')
    .fail('CreateTopics', 'THROTTLING_QUOTA_EXCEEDED')
    .fail('CreatePartitions', 'NOT_CONTROLLER');
  await admin.listOffsets({ topic: 'moving', partition: 0 });
  const both = (['earliest', 'latest'] as const).map((at) => ({ topic: 'moving', partition: 0, at }));
  await assert.rejects(admin.listOffsets(both), { code: 'CONFIG', message: /moving-0/ });

  await admin.listGroupOffsets('movers');
  await admin.alterGroupOffsets('movers', { topic: 'moving', partition: 0, offset: 0 });
  await admin.createTopics({ name: 'throttled' });
  await admin.createPartitions({ topic: 'throttled', total: 2 });
  assert.deepEqual(broker.faults.pending, []);

  broker.faults.fail('CreateTopics', 'THROTTLING_QUOTA_EXCEEDED');
  const refusal = admin.createTopics({ name: 'refused' }, { retryOnQuotaViolation: false });
  await assert.rejects(refusal, { code: 'THROTTLING_QUOTA_EXCEEDED', retriable: true });
});

testOnBoth('creates a topic only if it is missing, even when several clients do that at once', async (broker) => {
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers });
  await using admin = kafka.admin();
  const ensure = (partitions: number) => admin.ensureTopic({ name: 'state', partitions });
  const both = await Promise.all([ensure(2), ensure(2)]);
  assert.deepEqual(
    both.map(({ partitions }) => partitions.length),
    [2, 2],
  );
  assert.equal((await ensure(5)).partitions.length, 2);
  await assert.rejects(admin.ensureTopic({ name: 'no/name' }), { code: 'INVALID_TOPIC_EXCEPTION' });
});

testOnBoth('controllers serve the calls that concern them', async (broker) => {
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers });
  await using admin = kafka.admin();
  const { host, port } = (await admin.describeMetadataQuorum()).nodes[0]!.endpoints[0]!;
  await using direct = kafka.admin({ bootstrapControllers: `${host}:${port}` });
  assert.deepEqual(
    (await direct.describeCluster()).nodes.map((node) => node.port),
    [port],
  );
  await direct.alterConfigs({ type: 'BROKER', name: '', set: { 'log.cleaner.backoff.ms': 20_000 } });
  await assert.rejects(direct.listTopics(), { code: 'UNSUPPORTED_ENDPOINT_TYPE' });
  await assert.rejects(direct.listGroupOffsets('a'), { code: 'UNSUPPORTED_ENDPOINT_TYPE' });
});

testOnBoth('has its own metrics, and those that the application registers', async (broker) => {
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers });
  await using admin = kafka.admin();
  await admin.listTopics();
  const orders = { name: 'shop.orders.total', type: 'counter', read: () => 7 } as const;
  admin.registerMetricForSubscription(orders);
  admin.registerMetricForSubscription({ name: 'shop.broken', type: 'gauge', read: () => assert.fail('broken') });
  const ofShop = () => admin.metrics().filter(({ name }) => !name.startsWith('org.apache.kafka.admin.client.'));
  assert.deepEqual(ofShop(), [{ name: orders.name, type: 'counter', attributes: {}, value: 7 }]);
  admin.unregisterMetricFromSubscription(orders);
  assert.deepEqual(ofShop(), []);
  assert.ok(admin.metrics().length > 0);
});

test('describeAllTopics returns what describeTopics returns for every topic', async () => {
  await using own = await startBroker({ topics: [{ topic: 'b', partitions: 2 }, 'a'] });
  await using admin = new Kafka({ bootstrapServers: own.bootstrapServers }).admin();
  const ids = (await admin.listTopics({ includeInternal: true })).map(({ topicId }) => ({ topicId }));
  assert.equal(ids.length, 2);
  assert.deepEqual(await admin.describeAllTopics(), await admin.describeTopics(ids));
});
