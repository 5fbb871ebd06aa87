/** Clients that request topics before these exist. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Consumer, Producer, stringDeserializers, stringSerializers } from '@platformatic/kafka';
import { startBroker, startCluster } from '@skarab/testing';
import { Kafka, type LogEntry, logLevel } from 'kafkajs';

process.env['KAFKAJS_NO_PARTITIONER_WARNING'] = '1';

/** Returns a client and the entries of its log that report an error or a retry, at any level. */
function openKafka(brokers: string[]): { readonly kafka: Kafka; readonly troubles: string[] } {
  const troubles: string[] = [];
  const logCreator =
    () =>
    ({ level, log }: LogEntry): void => {
      if (level <= logLevel.WARN || 'retryCount' in log) troubles.push(log.message);
    };
  return { kafka: new Kafka({ brokers, logLevel: logLevel.DEBUG, logCreator }), troubles };
}

const starters = {
  'one broker': startBroker,
  'three brokers': () => startCluster({ brokers: 3, config: { 'num.partitions': 3 } }),
};
for (const [name, start] of Object.entries(starters)) {
  test(`a kafkajs consumer and a producer find missing topics on ${name} without a retry`, async () => {
    await using broker = await start();
    const { kafka, troubles } = openKafka(broker.bootstrapServers.split(','));
    const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 100 });
    await consumer.connect();
    await consumer.subscribe({ topics: ['orders', 'payments'], fromBeginning: true });

    const values: string[] = [];
    const received = new Promise<void>((resolve) => {
      const eachMessage = async ({ message }: { message: { value: Buffer | null } }): Promise<void> => {
        if (values.push(String(message.value)) === 2) resolve();
      };
      void consumer.run({ eachMessage });
    });

    const producer = kafka.producer();
    await producer.connect();
    for (const topic of ['orders', 'invoices', 'payments'])
      await producer.send({ topic, messages: [{ value: topic }] });
    await received;
    assert.deepEqual(values.sort(), ['orders', 'payments']);
    await Promise.all([producer.disconnect(), consumer.disconnect()]);
    assert.deepEqual(troubles, []);
  });
}

test('a @platformatic/kafka consumer of the new protocol (KIP-848) is assigned a missing topic', async () => {
  await using broker = await startBroker();
  const bootstrapBrokers = [broker.bootstrapServers];
  const consumer = new Consumer({
    clientId: 'c',
    groupId: 'billing',
    groupProtocol: 'consumer',
    autocreateTopics: true,
    bootstrapBrokers,
    deserializers: stringDeserializers,
  });

  const stream = await consumer.consume({ topics: ['orders'], mode: 'earliest' });
  const producer = new Producer({ clientId: 'p', bootstrapBrokers, serializers: stringSerializers });
  await producer.send({ messages: [{ topic: 'orders', value: 'one' }] });
  for await (const message of stream) {
    assert.equal(message.value, 'one');
    break;
  }

  await stream.close();
  await Promise.all([consumer.close(true), producer.close()]);
});

test('an admin client that looks for a topic does not create it', async () => {
  await using broker = await startBroker();
  const admin = new Kafka({ brokers: [broker.bootstrapServers], logLevel: logLevel.NOTHING }).admin();
  await admin.connect();
  await assert.rejects(admin.fetchTopicMetadata({ topics: ['orders'] }), /does not host this topic-partition/);
  assert.deepEqual(await admin.listTopics(), []);
  await admin.disconnect();
});

test('topicsOnDemand: false responds like Kafka', async () => {
  await using broker = await startBroker({ topicsOnDemand: false });
  const { kafka, troubles } = openKafka([broker.bootstrapServers]);
  const consumer = kafka.consumer({ groupId: 'billing' });
  await consumer.connect();
  await assert.rejects(consumer.subscribe({ topic: 'orders' }), /does not host this topic-partition/);
  assert.notDeepEqual(troubles, []);
  await consumer.disconnect();
});
