/** `untilGroupStable` and `untilConsumed` for all kinds of groups. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Consumer, stringDeserializers } from '@platformatic/kafka';
import { startBroker, startCluster } from '@skarab/testing';
import { type ConsumerConfig, Kafka, logLevel } from 'kafkajs';
import { simulateDelay } from '../../../../tests/harness/delays.ts';
import { ShareConsumer } from './share-consumer.ts';

const topics = [{ topic: 'orders', partitions: 2 }];

/** Starts a kafkajs consumer that reads new messages only, kafkajs's default. */
async function consume(
  { bootstrapServers }: { readonly bootstrapServers: string },
  onMessage: (value: string) => void | Promise<void> = () => {},
  config: Partial<ConsumerConfig> = {},
): Promise<AsyncDisposable> {
  const kafka = new Kafka({ clientId: 'app', brokers: bootstrapServers.split(','), logLevel: logLevel.NOTHING });
  const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 100, heartbeatInterval: 100, ...config });
  await consumer.connect();
  await consumer.subscribe({ topic: 'orders' });
  await consumer.run({ eachMessage: async ({ message }) => onMessage(String(message.value)) });
  return { [Symbol.asyncDispose]: () => consumer.disconnect() };
}

test('a stable group of kafkajs consumers receives everything that is produced next', async () => {
  await using broker = await startBroker({ topics });
  await broker.produce('orders', 'old');
  const received: string[] = [];
  await using consumers = new AsyncDisposableStack();
  for (let members = 1; members <= 2; members++) {
    consumers.use(await consume(broker, (value) => void received.push(value)));
    await broker.untilGroupStable('billing', { members });
    await broker.produce(
      'orders',
      [0, 1].map((partition) => ({ partition, value: `${members}-${partition}` })),
    );
    await broker.waitForMessages('orders', 1 + 2 * members);
  }
  await broker.produce('orders', { partition: 0, value: 'last' });
  await broker.untilConsumed('billing');
  assert.deepEqual(received.sort(), ['1-0', '1-1', '2-0', '2-1', 'last']);
});

test('untilConsumed resolves once the offsets are committed', async () => {
  await using broker = await startBroker({ topics });
  const received: string[] = [];
  await using _consumer = await consume(broker, async (value) => {
    await simulateDelay(20);
    received.push(value);
  });
  await broker.untilGroupStable('billing');
  await broker.produce('orders', ['a', 'b', 'c']);
  await broker.untilConsumed('billing');
  assert.deepEqual(received, ['a', 'b', 'c']);
});

test('the error of untilGroupStable shows the state and the members', async () => {
  await using broker = await startBroker({ topics });
  await assert.rejects(broker.untilGroupStable('billing', { timeoutMs: 15 }), {
    message: "group 'billing' is not stable within 15 ms: it does not exist (there are no groups)",
  });
  await using _consumer = await consume(broker);
  await broker.untilGroupStable('billing');
  await assert.rejects(broker.untilGroupStable('biling', { timeoutMs: 15 }), {
    message: "group 'biling' is not stable within 15 ms: it does not exist; did you mean 'billing'? (groups: billing)",
  });
  await assert.rejects(broker.untilGroupStable('billing', { members: 2, timeoutMs: 15 }), {
    message:
      /^group 'billing' is not stable with 2 members within 15 ms: its state is Stable, and it has 1 member\n {2}client 'app', member app-[-0-9a-f]+: orders-0, orders-1$/,
  });
});

test('the error of untilConsumed shows the lag', async () => {
  await using broker = await startBroker({ topics });
  await assert.rejects(broker.untilConsumed('billing', { timeoutMs: 15 }), {
    message: "group 'billing' has not consumed all messages within 15 ms: it does not exist (there are no groups)",
  });

  let isBlocked = false;
  const blocked = Promise.withResolvers<void>();
  await using _consumer = await consume(broker, async () => {
    if (isBlocked) await blocked.promise;
  });
  await broker.untilGroupStable('billing');
  await broker.produce('orders', { partition: 1, value: 'a' });
  await broker.untilConsumed('billing');
  isBlocked = true;

  await broker.produce('orders', [
    { partition: 0, value: 'b' },
    { partition: 1, value: 'c' },
    { partition: 1, value: 'd' },
  ]);
  await assert.rejects(broker.untilConsumed('billing', { timeoutMs: 15 }), {
    message:
      /^group 'billing' has not consumed all messages within 15 ms:\n {2}orders-0: lag 1, no committed offset\n {2}orders-1: lag 2, committed offset 1\n {2}its state is Stable, and it has 1 member\n/,
  });

  blocked.resolve();
  await broker.untilConsumed('billing');
});

test('transaction markers do not count as lag', async () => {
  await using broker = await startBroker({ topics });
  await using _consumer = await consume(broker);
  await broker.untilGroupStable('billing');
  const producer = new Kafka({ brokers: [broker.bootstrapServers], logLevel: logLevel.NOTHING }).producer({
    transactionalId: 'tx',
    idempotent: true,
    maxInFlightRequests: 1,
  });
  await producer.connect();
  const transaction = await producer.transaction();
  await transaction.send({ topic: 'orders', messages: [{ value: 'a' }] });
  await transaction.commit();
  await producer.disconnect();
  await broker.untilConsumed('billing');
});

for (const groupProtocol of ['classic', 'consumer'] as const) {
  test(`works with @platformatic/kafka and the ${groupProtocol} protocol`, async () => {
    await using broker = await startBroker({ topics });
    const consumer = new Consumer({
      clientId: 'c',
      groupId: 'readers',
      bootstrapBrokers: [broker.bootstrapServers],
      deserializers: stringDeserializers,
      groupProtocol: groupProtocol as 'consumer',
    });

    const stream = await consumer.consume({ topics: ['orders'], mode: 'latest', autocommit: 20 });
    await broker.untilGroupStable('readers', { members: 1 });
    await broker.produce(
      'orders',
      [0, 1].map((partition) => ({ partition, value: 'x' })),
    );

    const received: string[] = [];
    stream.on('data', ({ value }) => received.push(value));
    await broker.untilConsumed('readers');
    assert.deepEqual(received, ['x', 'x']);
    await stream.close();
    await consumer.close(true);
  });
}

test('works with share groups', async () => {
  await using broker = await startBroker({ topics: ['jobs'] });
  const consumer = new ShareConsumer(broker.port, 'workers');
  await consumer.join('jobs');
  const fetching = consumer.fetch();
  await broker.untilGroupStable('workers', { members: 1 });
  await broker.produce('jobs', ['a', 'b']);
  assert.equal(await fetching, 2);
  await assert.rejects(broker.untilConsumed('workers', { timeoutMs: 15 }), {
    message:
      /^group 'workers' has not consumed all messages within 15 ms:\n {2}jobs-0: lag unknown, no committed offset\n.*its state is Stable/s,
  });
  await consumer.fetch({ first: 0, last: 1 });
  await broker.untilConsumed('workers');
  consumer.close();
});

test('finds groups on all brokers of a cluster', async () => {
  await using cluster = await startCluster({ topics });
  await using _a = await consume(cluster, undefined, { groupId: 'a' });
  await using _b = await consume(cluster, undefined, { groupId: 'b' });
  await Promise.all(['a', 'b'].map((groupId) => cluster.untilGroupStable(groupId)));
  await cluster.produce('orders', ['x', 'y']);
  await Promise.all(['a', 'b'].map((groupId) => cluster.untilConsumed(groupId)));
});
