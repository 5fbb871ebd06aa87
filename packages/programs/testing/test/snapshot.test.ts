/** `snapshot()`, and brokers that start from it. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startBroker, type TestBroker } from '@skarab/testing';
import { Kafka, logLevel } from 'kafkajs';
import { assertFasterThan } from '../../../../tests/harness/time-limits.ts';

const topics = [{ topic: 'orders', partitions: 2, configs: { 'retention.ms': '500000' } }];

function kafkaOf({ bootstrapServers }: TestBroker): Kafka {
  return new Kafka({ brokers: [bootstrapServers], logLevel: logLevel.NOTHING, retry: { initialRetryTime: 20 } });
}

async function valuesOf(broker: TestBroker): Promise<unknown[]> {
  return (await broker.messages('orders')).map(({ value }) => value);
}

/** Consumes until `count` messages have been received and committed; returns them. The consumer is still connected. */
async function consume(broker: TestBroker, count: number): Promise<AsyncDisposable & { readonly values: string[] }> {
  // A rebalance that waited for a member of the original would not end before the test's timeout.
  const timeouts = { sessionTimeout: 1_800_000, rebalanceTimeout: 1_800_000 };
  const consumer = kafkaOf(broker).consumer({
    groupId: 'billing',
    maxWaitTimeInMs: 100,
    heartbeatInterval: 100,
    ...timeouts,
  });
  await consumer.connect();
  await consumer.subscribe({ topic: 'orders', fromBeginning: true });
  const values: string[] = [];
  await consumer.run({ eachMessage: async ({ message }) => void values.push(String(message.value)) });
  await broker.untilConsumed('billing');
  assert.equal(values.length, count);
  return { values, [Symbol.asyncDispose]: () => consumer.disconnect() };
}

test('brokers from one snapshot work side by side and do not affect each other', async () => {
  await using original = await startBroker({ topics });
  await original.produce('orders', { value: 'a', partition: 0 });
  const snapshot = await original.snapshot();
  await original.produce('orders', { value: 'b', partition: 0 });
  const copies = await Promise.all([1, 2, 3].map(() => startBroker({ from: snapshot, topics: ['more'] })));
  for (const [i, copy] of copies.entries()) {
    assert.deepEqual(await copy.produce('orders', { value: `copy ${i}`, partition: 0 }), [{ partition: 0, offset: 1 }]);
    await copy.produce('more', 'x');
  }
  await original.produce('orders', { value: 'c', partition: 0 });
  assert.deepEqual(await valuesOf(original), ['a', 'b', 'c']);
  for (const [i, copy] of copies.entries()) assert.deepEqual(await valuesOf(copy), ['a', `copy ${i}`]);
  await using later = await startBroker({ from: snapshot });
  assert.deepEqual(await valuesOf(later), ['a']);
  await later.restart();
  assert.deepEqual(await valuesOf(later), ['a']);
  await Promise.all(copies.map((copy) => copy.close()));
});

test('rejects what is not a snapshot', async () => {
  await assert.rejects(startBroker({ from: { takenAt: new Date() } }), {
    name: 'TypeError',
    message: "'from' must be the result of broker.snapshot() in the same process",
  });
});

test('a copy has the committed offsets and configurations, but not the clients', async () => {
  await using original = await startBroker({ topics });
  await original.produce('orders', ['a', 'b']);
  await using _connected = await consume(original, 2);
  const producer = kafkaOf(original).producer({ transactionalId: 'tx', idempotent: true, maxInFlightRequests: 1 });
  await producer.connect();
  const transaction = await producer.transaction();
  await transaction.send({ topic: 'orders', messages: [{ value: 'open', partition: 0 }] });

  await using copy = await startBroker({ from: await original.snapshot() });
  await copy.produce('orders', { value: 'c', partition: 0 });
  assert.deepEqual(await valuesOf(copy), ['a', 'b', 'c']);
  const startedAt = performance.now();
  await using consumer = await consume(copy, 1);
  assert.deepEqual(consumer.values, ['c']);
  assertFasterThan(5000, performance.now() - startedAt, 'a rebalance without the members of the original');
  const admin = kafkaOf(copy).admin();
  await admin.connect();
  const resources = [{ type: 2, name: 'orders', configNames: ['retention.ms'] }];
  const described = await admin.describeConfigs({ includeSynonyms: false, resources });
  assert.equal(described.resources[0]?.configEntries[0]?.configValue, '500000');
  await admin.disconnect();

  await transaction.commit();
  await original.waitForMessages('orders', ({ value }) => value === 'open');
  await producer.disconnect();
});
