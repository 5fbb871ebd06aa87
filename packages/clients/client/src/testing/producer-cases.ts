/** Producer test cases that must pass on any broker. They run against in-process brokers and against JVM Kafka. */
import assert from 'node:assert/strict';
import { inspect } from 'node:util';
import { int32, text, type WriteError } from '../index.ts';
import type { Case } from './scene.ts';

export const producerCases: Readonly<Record<string, Case>> = {
  'the order is kept if the broker refuses the first batches because of their size': async ({ kafka }) => {
    await using admin = kafka.admin();
    await admin.createTopics({ name: 'refused', partitions: 1, configs: { 'max.message.bytes': '100000' } });
    await using producer = kafka.producer();
    const values = Array.from({ length: 600 }, (_, i) => String(i).padEnd(1000));
    const sent = await Promise.all(values.map((value) => producer.send({ topic: 'refused', value })));
    assert.deepEqual(
      sent.map(({ offset }) => offset),
      [...values.keys()],
    );
  },

  'failures of write come out of flush with their records, or go to onError': async ({ kafka, read }) => {
    await using admin = kafka.admin();
    await admin.createTopics({ name: 'small', partitions: 1, configs: { 'max.message.bytes': '200' } });
    await using producer = kafka.producer();
    producer.write({ topic: 'small', key: 'a', value: 'x'.repeat(300) });

    const sent = producer.send({ topic: 'small', value: 'y'.repeat(300) });
    producer.write({ topic: 'small', value: 'fits' });
    await assert.rejects(sent, { code: 'MESSAGE_TOO_LARGE' });
    await assert.rejects(producer.flush(), (error: WriteError) => {
      assert.deepEqual(
        error.failures.flatMap((failure) => failure.records().map(({ key }) => String(key))),
        ['a'],
      );
      assert.doesNotMatch(inspect(error), /FailedWrites/);
      return /^1 record was not written; the first: cannot write to small-0/.test(error.message);
    });
    assert.deepEqual(await read('small', 1), ['fits']);

    const failed: string[] = [];
    await using other = kafka.producer({ onError: ({ topic, count }) => failed.push(`${topic} ${count}`) });
    other.write({ topic: 'small', value: 'x'.repeat(300) });
    await other.flush();
    assert.deepEqual(failed, ['small 1']);
  },

  'asynchronous serializers keep the order, and wrong values are rejected': async ({ kafka, write, read }) => {
    await write('serialized', 1, []);
    await write('numbers', 1, []);
    await using producer = kafka.producer({ value: { serialize: async (value: string) => value } });
    for (const value of ['a', 'b', 'c']) producer.write({ topic: 'serialized', value });
    await producer.flush();
    assert.deepEqual(await read('serialized', 3), ['a', 'b', 'c']);
    await using plain = kafka.producer();
    await assert.rejects(
      plain.send({ topic: 'serialized', value: 5 as unknown as string }),
      /use a serde for other types/,
    );
    const numbers = kafka.topic('numbers', { key: text, value: int32 });
    await plain.send({ topic: numbers, key: 'a', value: 258 });
    assert.deepEqual(await read('numbers', 1), ['\0\0\x01\x02']);
  },

  'serializers can add headers, which deserializers see': async ({ kafka, write }) => {
    await write('marked-fields', 1, []);
    const marked = (field: string) => ({ field, headers: [{ key: 'mark', value: Buffer.from(`of ${field}`) }] });
    await using producer = kafka.producer({
      key: { serialize: (key: string) => marked(key) },
      value: { serialize: async (value: string) => marked(value) },
    });
    await producer.send({ topic: 'marked-fields', key: 'k', value: 'v', headers: { own: 'x' } });

    await using consumer = kafka.consumer({
      value: {
        prepare: async (_bytes, _context, record) => assert.equal(String(record.header('mark')), 'of v'),
        deserialize: (bytes, _context, record) => `${bytes} ${record.header('own')}`,
      },
    });
    consumer.assign([{ topic: 'marked-fields', partition: 0, offset: 0 }]);

    for await (const { headers, value } of consumer) {
      assert.deepEqual(
        headers.map((header) => `${header.key}=${header.value}`),
        ['own=x', 'mark=of k', 'mark=of v'],
      );
      assert.equal(value, 'v x');
      break;
    }
  },
};
