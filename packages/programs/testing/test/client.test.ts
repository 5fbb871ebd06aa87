import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startBroker } from '@skarab/testing';

test('a broker has clients that are connected to it', async () => {
  await using broker = await startBroker({ topics: ['orders'] });
  const kafka = await broker.client({ clientId: 'shop' });
  await using producer = kafka.producer();
  await producer.send({ topic: 'orders', value: 'tea' });
  assert.equal((await broker.waitForMessages('orders', 1))[0]?.value, 'tea');
  await using admin = kafka.admin();
  assert.deepEqual(
    (await admin.listTopics()).map(({ name }) => name),
    ['orders'],
  );
});
