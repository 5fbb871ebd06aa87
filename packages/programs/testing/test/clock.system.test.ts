/** A test advances the time of brokers instead of waiting. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Consumer as PlatformaticConsumer } from '@platformatic/kafka';
import { startBroker, startCluster, type TestBroker, type TestCluster } from '@skarab/testing';
import { CompressionTypes, type Consumer, Kafka, logLevel } from 'kafkajs';
import { until } from '../../../../tests/harness/eventually.ts';
import { cpuTimer } from '../../../../tests/harness/time-limits.ts';

const YEAR_MS = 365 * 24 * 3_600_000;

function kafkaOf({ bootstrapServers }: TestBroker | TestCluster, clientId = 'test'): Kafka {
  return new Kafka({
    clientId,
    brokers: bootstrapServers.split(','),
    logLevel: logLevel.NOTHING,
    retry: { initialRetryTime: 10 },
  });
}

/** Starts a consumer of 'orders' in the group 'billing'; resolves once it has joined. */
async function join(t: TestContext, broker: TestBroker | TestCluster, clientId: string): Promise<Consumer> {
  const consumer = kafkaOf(broker, clientId).consumer({
    groupId: 'billing',
    heartbeatInterval: 100,
    maxWaitTimeInMs: 100,
  });
  t.after(() => consumer.disconnect());
  await consumer.connect();
  await consumer.subscribe({ topic: 'orders', fromBeginning: true });
  const joined = new Promise<void>((resolve) => consumer.on(consumer.events.GROUP_JOIN, () => resolve()));
  await consumer.run({ eachMessage: async () => {} });
  await joined;
  return consumer;
}

/** Returns the client IDs of the members of 'billing'. */
async function membersOf(broker: TestBroker | TestCluster): Promise<string[]> {
  const admin = kafkaOf(broker).admin();
  await admin.connect();
  const { groups } = await admin.describeGroups(['billing']);
  await admin.disconnect();
  return groups[0]!.members.map(({ clientId }) => clientId).sort();
}

test('deletes records whose retention has passed', async () => {
  await using broker = await startBroker({ topics: ['orders'] });
  await broker.produce('orders', ['old', 'older']);
  await broker.clock.advance('6d');
  assert.equal((await broker.messages('orders')).length, 2);
  await broker.clock.advance('1d');
  assert.deepEqual(await broker.messages('orders'), []);
});

test('stamps records with the time of the broker', async () => {
  const topic = { topic: 'orders', configs: { 'message.timestamp.type': 'LogAppendTime' } };
  await using broker = await startBroker({ topics: [topic] });
  await broker.clock.advance('2h');
  await broker.produce('orders', 'late');
  const [message] = await broker.messages('orders');
  assert.ok(message!.timestamp.getTime() >= Date.now() + 7_190_000);
  const [beforeMs, nowMs, afterMs] = [Date.now(), broker.clock.now(), Date.now()];
  assert.ok(nowMs - 7_200_000 > beforeMs - 1000 && nowMs - 7_200_000 < afterMs + 1000);
});

test('removes a lost member from its group and keeps the connected one', async (t) => {
  await using broker = await startBroker({ topics: ['orders'] });
  await join(t, broker, 'alive');
  await join(t, broker, 'lost');
  broker.network.silence({ clientId: 'lost' });
  await broker.clock.advance('1m');
  assert.deepEqual(await membersOf(broker), ['alive']);
  broker.network.heal();
});

test('removes a lost member of the consumer protocol (KIP-848) and keeps the connected one', async (t) => {
  const intervals = ['group.consumer.min.heartbeat.interval.ms', 'group.consumer.heartbeat.interval.ms'];
  await using broker = await startBroker({
    topics: [{ topic: 'orders', partitions: 2 }],
    config: Object.fromEntries(intervals.map((name) => [name, 100])),
  });

  const start = async (clientId: string): Promise<PlatformaticConsumer> => {
    const consumer = new PlatformaticConsumer({
      clientId,
      groupId: 'billing',
      groupProtocol: 'consumer',
      bootstrapBrokers: [broker.bootstrapServers],
    });
    t.after(() => consumer.close(true).catch(() => {}));
    await consumer.consume({ topics: ['orders'] });
    return consumer;
  };

  const alive = await start('alive');
  const untilAssigned = async (partitions: number): Promise<void> => {
    await until(() => alive.assignments?.[0]?.partitions.length === partitions);
  };

  await start('lost');
  await untilAssigned(1);
  const { memberId } = alive;
  {
    using _cut = broker.network.cut({ clientId: 'lost' });
    await broker.clock.advance('1m');
    await untilAssigned(2);
  }
  assert.equal(alive.memberId, memberId);
});

test('removes all members of a group if the test does not keep them', async (t) => {
  await using broker = await startBroker({ topics: ['orders'] });
  const consumer = await join(t, broker, 'alive');
  const rejoined = new Promise<void>((resolve) => consumer.on(consumer.events.GROUP_JOIN, () => resolve()));
  await broker.clock.advance('1m', { keepMembers: false });
  await rejoined;
});

test('aborts a transaction that has timed out', async () => {
  await using broker = await startBroker({ topics: ['orders'] });
  const producer = kafkaOf(broker).producer({
    transactionalId: 'shop',
    transactionTimeout: 60_000,
    maxInFlightRequests: 1,
  });
  await producer.connect();
  const transaction = await producer.transaction();
  await transaction.send({ topic: 'orders', messages: [{ value: 'never' }] });
  await broker.clock.advance('2m');
  await assert.rejects(transaction.commit());
  await broker.produce('orders', 'after');
  assert.deepEqual(
    (await broker.messages('orders')).map(({ value }) => value),
    ['after'],
  );
  await producer.disconnect();
});

test('deletes the offsets of an empty group after a week', async () => {
  await using broker = await startBroker({ topics: ['orders'] });
  const admin = kafkaOf(broker).admin();
  await admin.connect();
  const group = { groupId: 'billing', topic: 'orders' };
  await admin.setOffsets({ ...group, partitions: [{ partition: 0, offset: '5' }] });
  const offset = async (): Promise<string | undefined> => {
    const [topic] = await admin.fetchOffsets({ groupId: 'billing', topics: ['orders'] });
    return topic?.partitions[0]?.offset;
  };
  await broker.clock.advance('6d');
  assert.equal(await offset(), '5');
  await broker.clock.advance('2d');
  assert.equal(await offset(), '-1');
  await admin.disconnect();
});

test('keeps connections and leadership when a year passes', async () => {
  await using broker = await startBroker({ topics: ['orders'] });
  const producer = kafkaOf(broker).producer({ idempotent: true, retry: { retries: 1 } });
  await producer.connect();
  await producer.send({ topic: 'orders', messages: [{ value: 'old' }] });
  let disconnects = 0;
  producer.on(producer.events.DISCONNECT, () => disconnects++);
  const cpuMs = cpuTimer();
  await broker.clock.advance(YEAR_MS);
  assert.ok(cpuMs() < 1000);
  await producer.send({ topic: 'orders', messages: [{ value: 'one' }] });
  assert.equal(disconnects, 0);
  await producer.disconnect();
});

test('advances all brokers of a cluster, which stay in sync', async (t) => {
  await using cluster = await startCluster({ brokers: 2, topics: ['orders'] });
  await cluster.produce('orders', 'old');
  await join(t, cluster, 'alive');
  await cluster.clock.advance('8d');
  assert.deepEqual(await cluster.messages('orders'), []);
  assert.deepEqual(await membersOf(cluster), ['alive']);
  assert.equal(cluster.partitionState('orders', 0).isr.length, 2);
});

test('messages that a client sends after a jump are new', async () => {
  await using broker = await startBroker({ topics: ['orders'] });
  await broker.clock.advance('8d');
  const producer = new Kafka({ brokers: [broker.bootstrapServers], logLevel: logLevel.NOTHING }).producer();
  await producer.connect();
  await producer.send({ topic: 'orders', messages: [{ value: 'one' }], compression: CompressionTypes.GZIP });
  await broker.clock.advance('6d');
  assert.equal((await broker.messages('orders')).length, 1);
  await broker.clock.advance('2d');
  assert.equal((await broker.messages('orders')).length, 0);
  await producer.disconnect();
});

test('a waiting consumer receives a message as large as those that retention has deleted', async () => {
  await using broker = await startBroker({ topics: ['orders'] });
  const consumer = kafkaOf(broker).consumer({ groupId: 'billing', maxWaitTimeInMs: 6000 });
  await consumer.connect();
  await consumer.subscribe({ topics: ['orders'], fromBeginning: true });
  await consumer.run({ eachMessage: async () => {} });
  await broker.produce('orders', 'same');
  await broker.untilConsumed('billing');
  await broker.clock.advance('8d');
  await broker.untilGroupStable('billing');
  await broker.produce('orders', 'same');
  await broker.untilConsumed('billing', { timeoutMs: 4000 });
  await consumer.disconnect();
});
