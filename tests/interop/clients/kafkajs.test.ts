/**
 * Tests kafkajs: its codecs, groups with a rebalance, idempotence, transactions and administration, and the examples,
 * also with our adapter.
 */
import assert from 'node:assert/strict';
import * as adapter from '@skarab/kafkajs';
import { CompressionTypes, type Consumer, Kafka, logLevel } from 'kafkajs';
import { quietPeriod } from '../../harness/delays.ts';
import { eventually, until } from '../../harness/eventually.ts';
import { testOnBoth } from '../harness.ts';
import { testExamples } from './kafkajs-examples.ts';

testOnBoth('kafkajs', async (t, start) => {
  const broker = await start({ 'group.initial.rebalance.delay.ms': '0' });
  if (broker === undefined) return;
  const kafka = new Kafka({ brokers: [broker.bootstrapServers], logLevel: logLevel.NOTHING, retry: { retries: 10 } });
  const admin = kafka.admin();
  await admin.connect();
  t.after(() => admin.disconnect());
  await createTopics(broker.bootstrapServers, { a: 3, b: 1, in: 1, out: 2 });

  const messages = (prefix: string, count: number) =>
    Array.from({ length: count }, (_, i) => ({
      key: `${prefix}-${i}`,
      value: `${prefix}-${i} `.repeat(20),
      headers: { h: prefix },
    }));

  const producer = kafka.producer({ allowAutoTopicCreation: false });
  await producer.connect();
  for (const compression of [CompressionTypes.None, CompressionTypes.GZIP]) {
    await producer.send({ topic: 'a', compression, acks: -1, messages: messages(`codec${compression}`, 100) });
  }

  for (const acks of [0, 1, -1]) await producer.send({ topic: 'b', acks, messages: messages(`acks${acks}`, 10) });
  await producer.disconnect();
  const idempotent = kafka.producer({ idempotent: true, maxInFlightRequests: 1 });
  await idempotent.connect();
  await idempotent.send({ topic: 'b', messages: messages('idempotent', 10) });
  await idempotent.disconnect();

  const seen = new Set<string>();
  const assignments = new Map<Consumer, number>();

  const member = async (): Promise<Consumer> => {
    const consumer = kafka.consumer({
      groupId: 'g',
      heartbeatInterval: 200,
      sessionTimeout: 10_000,
      rebalanceTimeout: 10_000,
    });
    consumer.on(consumer.events.GROUP_JOIN, ({ payload }) => {
      assignments.set(consumer, Object.values(payload.memberAssignment).flat().length);
    });

    await consumer.connect();
    await consumer.subscribe({ topics: ['a', 'b'], fromBeginning: true });
    await consumer.run({
      autoCommitInterval: 100,
      eachMessage: ({ message }) => {
        seen.add(String(message.key));
        assert.equal(String(message.value).startsWith(`${String(message.key)} `), true);
        return Promise.resolve();
      },
    });
    return consumer;
  };

  const first = await member();
  await until(() => seen.size === 240, 'reading everything');
  const second = await member();
  const owned = (...members: Consumer[]): number => members.reduce((sum, one) => sum + (assignments.get(one) ?? 0), 0);
  await until(() => owned(first, second) === 4 && (assignments.get(second) ?? 0) > 0, 'sharing');
  await first.disconnect();
  await until(() => owned(second) === 4, 'taking over');

  const [description] = (await admin.describeGroups(['g'])).groups;
  assert.deepEqual([description?.state, description?.members.length], ['Stable', 1]);
  await second.disconnect();

  const [offsets] = await admin.fetchOffsets({ groupId: 'g', topics: ['a'] });
  const committed = offsets?.partitions.reduce((sum, { offset }) => sum + Number(offset), 0);
  // kafkajs stores messages twice if a new topic has no leader yet.
  const endOf = async (topic: string): Promise<number> =>
    (await admin.fetchTopicOffsets(topic)).reduce((sum, { high }) => sum + Number(high), 0);
  assert.equal(committed, await endOf('a'));
  assert.ok(committed! >= 200 && (await endOf('b')) >= 40);

  await admin.createPartitions({ topicPartitions: [{ topic: 'b', count: 2 }] });
  const { topics } = await admin.fetchTopicMetadata({ topics: ['b'] });
  assert.equal(topics[0]?.partitions.length, 2);

  await admin.deleteGroups(['g']);
  await admin.deleteTopics({ topics: ['a', 'b'] });
  await eventually(async () =>
    assert.deepEqual((await admin.listTopics()).filter((name) => !name.startsWith('__')).sort(), ['in', 'out']),
  );
  await testTransactions(kafka);
  await testExamples(broker.bootstrapServers);
});

/** kafkajs fails if the broker does not know a new topic immediately, so our adapter creates them. */
async function createTopics(bootstrapServers: string, partitions: Readonly<Record<string, number>>): Promise<void> {
  const admin = new adapter.Kafka({ brokers: [bootstrapServers], logLevel: logLevel.NOTHING }).admin();
  await admin.connect();
  const topics = Object.entries(partitions).map(([topic, numPartitions]) => ({ topic, numPartitions }));
  await admin.createTopics({ topics });
  await admin.disconnect();
}

async function testTransactions(kafka: Kafka): Promise<void> {
  const admin = kafka.admin();
  await admin.connect();
  const producer = kafka.producer({ transactionalId: 'kafkajs', maxInFlightRequests: 1, idempotent: true });
  await producer.connect();

  for (const [i, isCommit] of [true, false, true].entries()) {
    const transaction = await producer.transaction();
    await transaction.send({ topic: 'out', messages: [0, 1].map((partition) => ({ partition, value: `${i}` })) });
    const topics = [{ topic: 'in', partitions: [{ partition: 0, offset: `${10 + i}` }] }];
    await transaction.sendOffsets({ consumerGroupId: 'kafkajs', topics });
    await (isCommit ? transaction.commit() : transaction.abort());
  }

  const seen: string[] = [];
  const consumer = kafka.consumer({ groupId: 'readers', readUncommitted: false });
  await consumer.connect();
  await consumer.subscribe({ topics: ['out'], fromBeginning: true });
  await consumer.run({ eachMessage: async ({ message }) => void seen.push(String(message.value)) });
  await until(() => seen.length >= 4);
  await quietPeriod(300);
  assert.deepEqual(seen.sort(), ['0', '0', '2', '2']);

  const [offsets] = await admin.fetchOffsets({ groupId: 'kafkajs', topics: ['in'] });
  assert.equal(offsets?.partitions[0]?.offset, '12');
  // Disconnects before the broker stops, because clients take minutes to disconnect from a broker that is gone.
  await Promise.all([consumer, producer, admin].map((client) => client.disconnect()));
}
