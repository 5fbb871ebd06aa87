/**
 * Test cases for transactional producers that must pass on any broker. They run with both transaction versions, and
 * also against JVM Kafka.
 */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { type ClientError, type Kafka, text } from '../index.ts';
import { type Case, take } from './scene.ts';

/** Reads the first `count` committed records from a two-partition topic, and returns them sorted. */
async function committed(kafka: Kafka, topic: string, count: number): Promise<string> {
  await using consumer = kafka.consumer({ value: text, isolationLevel: 'read_committed' });
  consumer.assign([0, 1].map((partition) => ({ topic, partition, offset: 0 })));
  return (await take(consumer, count)).sort().join(' ');
}

export const transactionCases: Readonly<Record<string, Case>> = {
  'commits records and offsets, aborts after an error, and fences the older of two producers': async (scene) => {
    const { kafka, write } = scene;
    const topic = 'accounts';
    await write(topic, 2, []);
    await write('transfers', 1, []);
    const options = { transactionalId: 'bank-of-cases', maxBlockMs: 5000 };
    await using producer = kafka.producer(options);
    await assert.rejects(producer.send({ topic, value: 'x' }), /no transaction is open/);

    const transfer = { topic: 'transfers', partition: 0, offset: 7 };
    const result = await producer.transaction(async (transaction) => {
      transaction.write({ topic, value: 'a', partition: 0 });
      transaction.write({ topic, value: 'b', partition: 1 });
      await transaction.sendOffsets([transfer], { groupId: 'bank-of-cases' });
      return 7;
    });
    assert.equal(result, 7);

    const aborted = producer.transaction(async (transaction) => {
      await transaction.send({ topic, value: 'never' });
      throw new Error('insufficient funds');
    });
    await assert.rejects(aborted, /insufficient funds/);

    await producer.transaction(async () => {});
    for (let i = 0; i < 3; i++)
      await producer.transaction((transaction) => transaction.send({ topic, value: `c${i}`, partition: 0 }));
    assert.equal(await committed(kafka, topic, 5), 'a b c0 c1 c2');

    await using reader = kafka.consumer({ groupId: 'bank-of-cases' });
    assert.equal((await reader.committed([transfer]))[0]?.offset, 7);

    await using next = kafka.producer(options);
    await next.transaction((transaction) => transaction.send({ topic, value: 'd' }));
    const fenced = await producer
      .transaction((transaction) => transaction.send({ topic, value: 'e' }))
      .then(
        () => assert.fail('the producer must be fenced'),
        (error: ClientError) => error,
      );
    assert.ok(fenced.fatal || fenced.abortable, fenced.message);
    await assert.rejects(
      producer.transaction(async (transaction) => transaction.send({ topic, value: 'f' })),
      { code: 'PRODUCER_FENCED', fatal: true },
    );
    await next.transaction((transaction) => transaction.send({ topic, value: 'g' }));
    assert.equal(await committed(kafka, topic, 7), 'a b c0 c1 c2 d g');
  },

  'a transaction that is ending refuses records, and close waits for it': async ({ kafka, write }) => {
    const topic = 'ending';
    await write(topic, 2, []);
    const serialize = async (value: string): Promise<string> => {
      await sleep(5);
      return value;
    };
    await using producer = kafka.producer({ transactionalId: 'ending', value: { serialize } });
    const transaction = await producer.beginTransaction();
    transaction.write({ topic, value: 'a' });
    const committing = transaction.commit();
    await assert.rejects(transaction.send({ topic, value: 'late' }), /no transaction is open/);
    await assert.rejects(producer.beginTransaction(), /the transaction is ending already/);
    await producer.close();
    await committing;
    assert.equal(await committed(kafka, topic, 1), 'a');
  },
};
