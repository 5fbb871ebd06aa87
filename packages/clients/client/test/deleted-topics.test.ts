/** Metadata requests of clients after a topic was deleted, with a broker that creates the topics they name. */
import assert from 'node:assert/strict';
import { type Clock, systemClock } from '@skarab/base';
import { Kafka, text } from '@skarab/client';
import { limitMs, testOnBoth } from '../../../../tests/harness/client-tests/both-brokers.ts';
import { deleteTopic, hasTopic } from '../../../../tests/harness/client-tests/topics.ts';
import { quietPeriod, watchdog } from '../../../../tests/harness/delays.ts';

testOnBoth('a producer does not create a topic again that it has not used for metadataMaxIdleMs', async (broker) => {
  let aheadMs = 0;
  const clock: Clock = { ...systemClock, monotonicMs: () => systemClock.monotonicMs() + aheadMs };
  await using producer = new Kafka({ bootstrapServers: broker.bootstrapServers, clock }).producer();
  await producer.send({ topic: 'idle', value: 'v' });
  await deleteTopic(broker, 'idle');
  aheadMs = 300_000;
  await producer.send({ topic: 'not-idle', value: 'v' });
  assert.equal(await hasTopic(broker, 'idle'), false);
  await producer.send({ topic: 'idle', value: 'v' });
  assert.equal(await hasTopic(broker, 'idle'), true);
});

testOnBoth('a producer uses the partitions of a topic that was created again with fewer', async (broker) => {
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers });
  await broker.createTopic({ topic: 'shrunk', partitions: 6 });
  await using producer = kafka.producer();
  const send = (key: string) => producer.send({ topic: 'shrunk', key, value: 'v' });
  assert.equal((await send('k0')).partition, 5);
  await deleteTopic(broker, 'shrunk');
  await broker.createTopic({ topic: 'shrunk', partitions: 2 });
  // Java's producer learns of the new topic in the same way.
  await producer.send({ topic: 'shrunk', partition: 0, value: 'v' });
  const other = kafka.producer();
  for (const key of ['k0', 'k1', 'k2', 'k3']) {
    const { partition } = await other.send({ topic: 'shrunk', key, value: 'v' });
    assert.equal((await send(key)).partition, partition);
  }
  await other.close();
});

testOnBoth('a consumer does not create a topic again that matches its regular expression', async (broker) => {
  await broker.createTopic({ topic: 'log-a' });
  await broker.produce('log-a', 'v');
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers, metadataMaxAgeMs: 50 });
  const consumer = kafka.consumer({ groupId: 'logs', topics: /^log-.*$/, autoOffsetReset: 'earliest' });
  const records = consumer[Symbol.asyncIterator]();
  await records.next();
  await deleteTopic(broker, 'log-a');
  await quietPeriod(300);
  assert.equal(await hasTopic(broker, 'log-a'), false);
  // Its last automatic commit does not wait for the topic.
  assert.equal(await Promise.race([consumer.close(), watchdog(limitMs(5000), 'still committing')]), undefined);
});

testOnBoth('a consumer reads a topic that was created again from the start', async (broker) => {
  await broker.createTopic({ topic: 'again' });
  await broker.produce('again', ['a', 'b']);
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers });
  await using consumer = kafka.consumer({
    groupId: 'again',
    topics: 'again',
    autoOffsetReset: 'earliest',
    value: text,
  });
  const records = consumer[Symbol.asyncIterator]();
  const read = async (): Promise<string | null | undefined> => (await records.next()).value?.value;
  assert.deepEqual([await read(), await read()], ['a', 'b']);
  const next = read();
  await deleteTopic(broker, 'again');
  await broker.createTopic({ topic: 'again' });
  await broker.produce('again', ['c', 'd', 'e']);
  assert.deepEqual([await next, await read(), await read()], ['c', 'd', 'e']);
});

testOnBoth('a transaction cannot commit the offset of a deleted topic for its successor', async (broker) => {
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers });
  await broker.createTopic({ topic: 'reborn' });
  await broker.produce('reborn', ['a', 'b']);
  await using producer = kafka.producer({ transactionalId: 'reborn', maxBlockMs: limitMs(500) });
  const consumer = kafka.consumer({ groupId: 'reborn', autoCommit: false });
  consumer.assign([{ topic: 'reborn', partition: 0, offset: 0 }]);
  const { value: batch } = await consumer.batches()[Symbol.asyncIterator]().next();
  const { next, group, log } = batch!;
  await consumer.close();
  await deleteTopic(broker, 'reborn');
  await broker.createTopic({ topic: 'reborn' });

  const committed = producer.transaction((transaction) => transaction.consumed({ next, group, log }));
  await assert.rejects(committed, { code: 'UNKNOWN_TOPIC_ID' });
});
