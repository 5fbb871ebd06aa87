/** Faults apply to the requests that a test selects, and to no others. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Consumer, MessagesStreamModes } from '@platformatic/kafka';
import { startBroker, startCluster, type TestBroker, type TestCluster } from '@skarab/testing';
import { Kafka, type KafkaConfig, logLevel } from 'kafkajs';

function kafkaOf({ bootstrapServers }: TestBroker | TestCluster, config: Partial<KafkaConfig> = {}): Kafka {
  const brokers = bootstrapServers.split(',');
  return new Kafka({ brokers, logLevel: logLevel.NOTHING, retry: { retries: 0 }, ...config });
}

/** Asserts that a request of kafkajs fails with an error of the protocol. */
async function rejectsWith(promise: Promise<unknown>, errorName: string): Promise<void> {
  await assert.rejects(promise, (error: Error & { type?: string; cause?: { type?: string } }) => {
    assert.equal(error.type ?? error.cause?.type, errorName);
    return true;
  });
}

/** Returns the number of records in each partition. */
async function sizesOf(kafka: Kafka, topic: string): Promise<number[]> {
  const admin = kafka.admin();
  await admin.connect();
  const offsets = await admin.fetchTopicOffsets(topic);
  await admin.disconnect();
  return offsets.sort((a, b) => a.partition - b.partition).map(({ high }) => Number(high));
}

test('fails one topic of a request and appends the records of the other', async () => {
  await using broker = await startBroker({ topics: ['orders', 'events'] });
  broker.faults.fail('Produce', 'NOT_ENOUGH_REPLICAS', { topic: 'orders' });
  const kafka = kafkaOf(broker);
  const producer = kafka.producer();
  await producer.connect();
  const topicMessages = ['orders', 'events'].map((topic) => ({ topic, messages: [{ value: 'one' }] }));
  await rejectsWith(producer.sendBatch({ topicMessages }), 'NOT_ENOUGH_REPLICAS');
  assert.deepEqual([await sizesOf(kafka, 'orders'), await sizesOf(kafka, 'events')], [[0], [1]]);
  await producer.disconnect();
});

test('fails one partition of a request and appends the records of the other', async () => {
  await using broker = await startBroker({ topics: [{ topic: 'orders', partitions: 2 }] });
  broker.faults.fail('Produce', 'NOT_ENOUGH_REPLICAS', { topic: 'orders', partition: 1 });
  const kafka = kafkaOf(broker);
  const producer = kafka.producer();
  await producer.connect();
  const messages = [0, 1].map((partition) => ({ partition, value: 'one' }));
  await rejectsWith(producer.send({ topic: 'orders', messages }), 'NOT_ENOUGH_REPLICAS');
  assert.deepEqual(await sizesOf(kafka, 'orders'), [1, 0]);
  await producer.disconnect();
});

test('fails only requests with the client ID, the group and the content that a test selects', async () => {
  await using broker = await startBroker({ topics: ['orders'] });
  broker.faults
    .fail('Produce', 'TOPIC_AUTHORIZATION_FAILED', { clientId: 'intruder' })
    .fail('Produce', 'MESSAGE_TOO_LARGE', { when: ({ acks }) => acks === 1 })
    .fail('OffsetFetch', 'GROUP_AUTHORIZATION_FAILED', { groupId: 'billing' });

  const send = async (clientId: string, acks: number): Promise<void> => {
    const producer = kafkaOf(broker, { clientId }).producer();
    await producer.connect();
    await producer.send({ topic: 'orders', acks, messages: [{ value: 'one' }] }).finally(() => producer.disconnect());
  };

  await send('shop', -1);
  await rejectsWith(send('intruder', -1), 'TOPIC_AUTHORIZATION_FAILED');
  await rejectsWith(send('shop', 1), 'MESSAGE_TOO_LARGE');

  const admin = kafkaOf(broker, { retry: { initialRetryTime: 10 } }).admin();
  await admin.connect();
  const fetchOffsets = (groupId: string) => admin.fetchOffsets({ groupId, topics: ['orders'] });
  await fetchOffsets('shipping');
  await rejectsWith(fetchOffsets('billing'), 'GROUP_AUTHORIZATION_FAILED');
  assert.deepEqual(broker.faults.pending, []);
  await admin.disconnect();
});

test('finds the topic in requests that use topic IDs', async () => {
  await using broker = await startBroker({ topics: ['orders', 'events'] });
  const kafka = kafkaOf(broker);
  const producer = kafka.producer();
  await producer.connect();
  for (const topic of ['orders', 'events']) await producer.send({ topic, messages: [{ value: topic }] });
  broker.faults.fail('Fetch', 'NOT_LEADER_OR_FOLLOWER', { topic: 'orders', times: 2 });

  const consumer = new Consumer({
    groupId: 'billing',
    clientId: 'billing',
    bootstrapBrokers: [broker.bootstrapServers],
  });

  const stream = await consumer.consume({ topics: ['orders', 'events'], mode: MessagesStreamModes.EARLIEST });
  const received = new Set<string>();
  for await (const { value } of stream) {
    received.add(String(value));
    if (received.size === 2) break;
  }
  assert.deepEqual(broker.faults.pending, []);
  await Promise.all([consumer.close(true), producer.disconnect()]);
});

test('a fault of a cluster applies to one broker, and not to followers', async () => {
  await using cluster = await startCluster({ brokers: 2, topics: ['orders'] });
  const { leader } = cluster.partitionState('orders', 0);
  cluster.faults
    .fail('Fetch', 'UNKNOWN_SERVER_ERROR')
    .fail('Produce', 'NOT_ENOUGH_REPLICAS', { brokerId: 3 - leader })
    .fail('Produce', 'NOT_ENOUGH_REPLICAS', { brokerId: leader });
  const producer = kafkaOf(cluster).producer();
  await producer.connect();
  const send = () => producer.send({ topic: 'orders', messages: [{ value: 'one' }] });
  await rejectsWith(send(), 'NOT_ENOUGH_REPLICAS');
  await send();
  assert.deepEqual(cluster.faults.pending, [
    'Fetch fails with UNKNOWN_SERVER_ERROR (1 more)',
    `Produce fails with NOT_ENOUGH_REPLICAS, brokerId ${3 - leader} (1 more)`,
  ]);
  await producer.disconnect();
});
