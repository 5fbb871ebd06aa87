/** `reset()` between tests, while clients stay connected. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Admin, Consumer, Producer, stringDeserializers, stringSerializers } from '@platformatic/kafka';
import { startBroker, startCluster } from '@skarab/testing';
import { Kafka, logLevel } from 'kafkajs';

const topics = [{ topic: 'orders', partitions: 2, configs: { 'retention.ms': '5000' } }, 'events'];
const quiet = { logLevel: logLevel.NOTHING, retry: { initialRetryTime: 20 } };

test('kafkajs clients go on with empty topics', async () => {
  await using broker = await startBroker({ topics });
  const kafka = new Kafka({ brokers: [broker.bootstrapServers], ...quiet });
  const [producer, idempotent] = [kafka.producer(), kafka.producer({ idempotent: true, maxInFlightRequests: 1 })];
  const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 100, heartbeatInterval: 100 });
  await Promise.all([producer.connect(), idempotent.connect(), consumer.connect()]);
  await consumer.subscribe({ topic: 'orders', fromBeginning: true });
  const received: string[] = [];
  await consumer.run({ eachMessage: async ({ message }) => void received.push(`${message.offset}: ${message.value}`) });

  for (let round = 1; round <= 3; round++) {
    for (const [i, client] of [producer, idempotent].entries()) {
      const messages = [{ value: `${round}-${i}`, partition: 0 }];
      const [result] = await client.send({ topic: 'orders', messages });
      assert.equal(result?.baseOffset, String(i));
    }
    await broker.untilConsumed('billing');
    await broker.reset();
    assert.deepEqual(await broker.messages('orders'), []);
  }

  assert.deepEqual(received, ['0: 1-0', '1: 1-1', '0: 2-0', '1: 2-1', '0: 3-0', '1: 3-1']);
  await Promise.all([producer.disconnect(), idempotent.disconnect(), consumer.disconnect()]);
});

test('@platformatic/kafka clients go on with empty topics', async () => {
  await using broker = await startBroker({ topics });
  const bootstrapBrokers = [broker.bootstrapServers];
  const producer = new Producer({ clientId: 'p', bootstrapBrokers, serializers: stringSerializers });
  const consumer = new Consumer({
    clientId: 'c',
    groupId: 'readers',
    retryDelay: 20,
    bootstrapBrokers,
    deserializers: stringDeserializers,
  });

  const stream = await consumer.consume({
    topics: ['orders'],
    mode: 'earliest',
    fallbackMode: 'earliest',
    autocommit: 20,
    maxWaitTime: 100,
    heartbeatInterval: 100,
  });
  const received: string[] = [];
  stream.on('data', ({ offset, value }) => received.push(`${offset}: ${value}`));

  for (let round = 1; round <= 3; round++) {
    await producer.send({ messages: [{ topic: 'orders', value: String(round), partition: 0 }] });
    await broker.untilConsumed('readers');
    await broker.reset();
    assert.deepEqual(await broker.messages('orders'), []);
  }

  assert.deepEqual(received, ['0: 1', '0: 2', '0: 3']);
  await stream.close();
  await Promise.all([consumer.close(true), producer.close()]);
});

test('everything that clients have created is gone', async () => {
  const config = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
  };
  await using broker = await startBroker({ topics, config });
  const kafka = new Kafka({ brokers: [broker.bootstrapServers], ...quiet });
  const admin = kafka.admin();
  const producer = kafka.producer({ transactionalId: 'tx', idempotent: true, maxInFlightRequests: 1 });
  await Promise.all([admin.connect(), producer.connect()]);

  // READ on the topic for User:anna.
  const acl = {
    resourceType: 2,
    resourceName: 'orders',
    resourcePatternType: 3,
    principal: 'User:anna',
    host: '*',
    operation: 3,
    permissionType: 3,
  };

  const settingsOf = async (): Promise<unknown> => {
    const { resources } = await admin.describeConfigs({
      includeSynonyms: false,
      resources: [
        { type: 2, name: 'orders', configNames: ['retention.ms', 'segment.bytes'] },
        { type: 4, name: '1', configNames: ['log.cleaner.threads'] },
      ],
    });
    return resources.map(({ configEntries }) => configEntries.map(({ configValue }) => configValue));
  };

  const before = await settingsOf();
  await admin.createTopics({ topics: [{ topic: 'other' }] });
  await admin.createPartitions({ topicPartitions: [{ topic: 'orders', count: 5 }] });
  await broker.produce('orders', 'consumed');

  const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 100 });
  await consumer.connect();
  await consumer.subscribe({ topic: 'orders', fromBeginning: true });
  await consumer.run({ eachMessage: async () => {} });
  await broker.untilConsumed('billing');
  await consumer.disconnect();
  await admin.createAcls({ acl: [acl] });
  await admin.alterConfigs({
    validateOnly: false,
    resources: [{ type: 2, name: 'orders', configEntries: [{ name: 'segment.bytes', value: '2000000' }] }],
  });

  await admin.alterConfigs({
    validateOnly: false,
    resources: [{ type: 4, name: '1', configEntries: [{ name: 'log.cleaner.threads', value: '2' }] }],
  });

  const transaction = await producer.transaction();
  await transaction.send({ topic: 'orders', messages: [{ value: 'open' }] });
  broker.faults.fail('Produce', 'NOT_LEADER_OR_FOLLOWER');
  assert.notDeepEqual(await settingsOf(), before);

  await broker.reset();
  assert.deepEqual((await admin.listTopics()).sort(), ['__consumer_offsets', 'events', 'orders']);
  assert.equal((await admin.fetchTopicMetadata({ topics: ['orders'] })).topics[0]?.partitions.length, 2);
  assert.deepEqual((await admin.listGroups()).groups, []);
  assert.deepEqual((await admin.describeAcls({ ...acl, resourceName: 'orders' })).resources, []);
  assert.deepEqual(await settingsOf(), before);
  assert.deepEqual(broker.faults.pending, []);
  await broker.produce('orders', 'visible');
  assert.equal((await broker.messages('orders')).length, 1);
  await Promise.all([admin.disconnect(), producer.disconnect()]);
});

test('a paused broker runs again after a reset', async () => {
  await using broker = await startBroker({ topics });
  broker.pause();
  await broker.reset();
  const admin = new Kafka({ brokers: [broker.bootstrapServers], ...quiet }).admin();
  await admin.connect();
  assert.deepEqual((await admin.listTopics()).sort(), ['events', 'orders']);
  await admin.disconnect();
});

test('a cluster is reset while kafkajs clients are connected', async () => {
  await using cluster = await startCluster({ topics });
  const kafka = new Kafka({ brokers: cluster.brokers, ...quiet });
  const producer = kafka.producer();
  const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 100, heartbeatInterval: 100 });
  await Promise.all([producer.connect(), consumer.connect()]);
  await consumer.subscribe({ topic: 'orders', fromBeginning: true });
  await consumer.run({ eachMessage: async () => {} });
  for (let round = 1; round <= 3; round++) {
    await producer.send({ topic: 'orders', messages: [{ value: String(round), partition: 1 }] });
    assert.deepEqual(
      (await cluster.messages('orders')).map(({ offset, value }) => [offset, value]),
      [[0, String(round)]],
    );
    await cluster.untilConsumed('billing');
    await cluster.reset();
  }
  await Promise.all([producer.disconnect(), consumer.disconnect()]);
});

test('quotas do not apply to the test itself, and are gone after a reset', async () => {
  await using broker = await startBroker({ topics });
  const admin = new Admin({ clientId: 'admin', bootstrapBrokers: [broker.bootstrapServers] });
  const entities = [{ entityType: 'client-id', entityName: null }] as const;
  const ops = [{ key: 'consumer_byte_rate', value: 100, remove: false }] as const;
  await admin.alterClientQuotas({ entries: [{ entities: [...entities], ops: [...ops] }] });
  const quotas = () => admin.describeClientQuotas({ components: [{ entityType: 'client-id', matchType: 2 }] });
  assert.equal((await quotas()).length, 1);
  await broker.produce('orders', Array(10).fill('x'.repeat(10_000)));
  assert.equal((await broker.messages('orders')).length, 10);
  await broker.reset();
  assert.deepEqual(await quotas(), []);
  await admin.close();
});
