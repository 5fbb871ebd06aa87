import assert from 'node:assert/strict';
import { test } from 'node:test';
import { KafkaContainer } from '@skarab/testing';
import { Kafka, logLevel } from 'kafkajs';

test('a container has a broker at its mapped port, with the configurations of its environment', async () => {
  const container = new KafkaContainer('confluentinc/cp-kafka:8.0.0').withKraft().withExposedPorts(9093);
  await using started = await container.withEnvironment({ KAFKA_NUM_PARTITIONS: '3' }).start();
  const brokers = [`${started.getHost()}:${started.getMappedPort(9093)}`];
  const admin = new Kafka({ brokers, logLevel: logLevel.NOTHING }).admin();
  await admin.connect();
  await admin.createTopics({ topics: [{ topic: 'orders' }] });
  assert.equal((await admin.fetchTopicOffsets('orders')).length, 3);
  await admin.disconnect();
  const { port } = started.broker;
  await started.stop();
  await using again = await new KafkaContainer().withExposedPorts({ container: 9093, host: port }).start();
  assert.equal(again.getMappedPort(9093), port);
});

test('rejects what only a container can do', async () => {
  assert.throws(() => new KafkaContainer().withExposedPorts(2181), /cannot expose port 2181; clients use 9093/);
  const misspelled = new KafkaContainer().withEnvironment({ KAFKA_NUM_PARTITION: '3' });
  await assert.rejects(
    misspelled.start(),
    /unknown broker configuration 'num.partition'; did you mean 'num.partitions'/,
  );
});
