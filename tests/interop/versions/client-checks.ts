/** The smoke tests of the libraries, by the name of their row in docs/kafka-versions.md. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { type Kafka, text } from '@skarab/client';
import { take } from '@skarab/client/testing';
import { Kafka as Kafkajs, logLevel } from '@skarab/kafkajs';
import { topic as defineTopic, long, startStreams, Topology } from '@skarab/streams';
import { scratchDirectory } from '../harness.ts';

export type Check = (stage: {
  readonly t: TestContext;
  readonly bootstrapServers: string;
  readonly kafka: Kafka;
  /** A new topic with one record, which has the key `key` and the value `first`. */
  readonly topic: string;
}) => Promise<void>;

/** Resolves with the first committed values of a topic's first partition. */
export async function readValues(kafka: Kafka, topic: string, count: number): Promise<unknown[]> {
  await using consumer = kafka.consumer({ value: text, isolationLevel: 'read_committed' });
  consumer.assign([{ topic, partition: 0, offset: 0 }]);
  return await take(consumer, count);
}

async function committedOffsets(kafka: Kafka, groupId: string): Promise<number[]> {
  await using admin = kafka.admin();
  return (await admin.listGroupOffsets(groupId, { requireStable: true })).offsets.map(({ offset }) => offset);
}

export const CLIENT_CHECKS: Readonly<Record<string, Check>> = {
  async Client({ kafka, topic }) {
    await using consumer = kafka.consumer({ groupId: topic, topics: topic, value: text, autoOffsetReset: 'earliest' });
    assert.deepEqual(await take(consumer, 1), ['first']);
    await consumer.commit([{ topic, partition: 0, offset: 1 }]);
    assert.deepEqual(await committedOffsets(kafka, topic), [1]);
  },

  async Transactions({ kafka, topic }) {
    await using producer = kafka.producer({ transactionalId: topic });
    const options = { topics: topic, value: text, autoOffsetReset: 'earliest', autoCommit: false } as const;
    await using consumer = kafka.consumer({ ...options, groupId: topic });
    for await (const batch of consumer.batches()) {
      await producer.transaction(async (transaction) => {
        for (const { value } of batch) transaction.write({ topic, value: `${value}!` });
        await transaction.consumed(batch);
      });
      break;
    }
    assert.deepEqual(await readValues(kafka, topic, 2), ['first', 'first!']);
    assert.deepEqual(await committedOffsets(kafka, topic), [1]);
  },

  async 'Share consumer'({ kafka, topic }) {
    await using admin = kafka.admin();
    // Kafka 3.9 rejects this too, but the error of the consumer is the one to check.
    await admin
      .alterConfigs({ type: 'GROUP', name: topic, set: { 'share.auto.offset.reset': 'earliest' } })
      .catch(() => {});
    await using consumer = kafka.shareConsumer({ groupId: topic, topics: topic, value: text });
    for await (const { value } of consumer) return assert.equal(value, 'first');
  },

  async 'kafkajs adapter'({ t, bootstrapServers, topic }) {
    const kafka = new Kafkajs({ brokers: [bootstrapServers], logLevel: logLevel.NOTHING });
    const [producer, consumer] = [kafka.producer(), kafka.consumer({ groupId: topic })];
    t.after(() => Promise.all([producer.disconnect(), consumer.disconnect()]));
    await Promise.all([producer.connect(), consumer.connect()]);
    await producer.send({ topic, messages: [{ value: 'second' }] });

    const second = Promise.withResolvers<string>();
    await consumer.subscribe({ topic, fromBeginning: true });
    await consumer.run({
      eachMessage: async ({ message }) => void (message.offset === '1' && second.resolve(String(message.value))),
    });
    assert.equal(await second.promise, 'second');
  },

  async Streams({ t, kafka, topic }) {
    await using admin = kafka.admin();
    await admin.createTopics({ name: 'counts', partitions: 1 });
    const app = new Topology();
    app
      .stream(defineTopic(topic, { key: text, value: text }))
      .groupByKey()
      .count({ name: 'counts' })
      .to(defineTopic('counts', { key: text, value: long }));
    const streams = await startStreams(kafka, app, { applicationId: topic, stateDirectory: await scratchDirectory(t) });
    t.after(() => streams.close());

    await using consumer = kafka.consumer({ value: long, isolationLevel: 'read_committed' });
    consumer.assign([{ topic: 'counts', partition: 0, offset: 0 }]);
    assert.deepEqual(await take(consumer, 1), [1]);
    await streams.close();
  },
};
