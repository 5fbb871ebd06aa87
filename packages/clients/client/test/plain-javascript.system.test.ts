/**
 * Mistakes that types prevent, and ways of reading that they do not, which once lost or duplicated records without an
 * error.
 */
import assert from 'node:assert/strict';
import { Readable, Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { Kafka, type OpenTransaction, text } from '@skarab/client';
import { Scene, take } from '@skarab/client/testing';
import type { AnyBroker } from '../../../../tests/harness/client-tests/any-broker.ts';
import { testOnBoth } from '../../../../tests/harness/client-tests/both-brokers.ts';

const sceneOf = ({ bootstrapServers }: AnyBroker): Scene => new Scene(new Kafka({ bootstrapServers }));

async function* passOn<Item>(source: AsyncIterable<Item>): AsyncGenerator<Item> {
  for await (const item of source) yield item;
}

async function* passOnLater<Item>(source: AsyncIterable<Item>): AsyncGenerator<Item> {
  // This puts the event loop between the generator and its readers in the stack trace.
  await new Promise((resolve) => process.nextTick(resolve));
  yield* source;
}

function ownStream(source: AsyncIterable<unknown>): Readable {
  const iterator = source[Symbol.asyncIterator]();
  const stream = new Readable({
    objectMode: true,
    read: () =>
      void iterator.next().then(
        ({ value }) => stream.push(value),
        (error: Error) => stream.destroy(error),
      ),
  });
  return stream;
}

testOnBoth('code that reads ahead is refused, also through generators', async (broker) => {
  const scene = sceneOf(broker);
  await using consumer = scene.kafka.consumer(await scene.filled('ahead', 1, 50));
  await using shared = scene.kafka.shareConsumer({ groupId: 'ahead-shared', topics: 'ahead' });
  const sink = () => new Writable({ objectMode: true, write: (_, __, done) => done(new Error('a record has come')) });
  const readers: ((source: AsyncIterable<unknown>) => Promise<unknown>)[] = [
    (source) => pipeline(source, passOn, sink()),
    (source) => pipeline(source, passOnLater, passOn, sink()),
    (source) => pipeline(Readable.from(passOn(passOn(source))), sink()),
    (source) => pipeline(Readable.from(passOnLater(source)), sink()),
    (source) => pipeline(ownStream(source), sink()),
    (source) => ReadableStream.from(passOn(source)).pipeTo(Writable.toWeb(sink())),
    (source) => Array.fromAsync(source, () => assert.fail('a record has come')),
    (source) => Array.fromAsync(passOn(source), () => assert.fail('a record has come')),
  ];
  for (const source of [consumer, shared])
    for (const read of readers) await assert.rejects(read(source), /reads ahead/, String(read));
});

testOnBoth('a loop may be the end of a pipeline, or begin in the callback of a stream', async (broker) => {
  const scene = sceneOf(broker);
  await using consumer = scene.kafka.consumer(await scene.filled('not-ahead', 1, 1));
  const offsets: number[] = [];
  const first = async (source: AsyncIterable<{ offset: number }>): Promise<void> => {
    for await (const { offset } of source) return void offsets.push(offset);
  };
  await pipeline(consumer, first);
  await pipeline(consumer, passOn, first);
  await pipeline(
    Readable.from(['go']),
    new Writable({ write: (_, __, done) => first(consumer).then(() => done(), done) }),
  );
  await ReadableStream.from(['go']).pipeTo(new WritableStream({ write: () => first(consumer) }));
  assert.deepEqual(offsets, [0, 0, 0, 0]);
});

testOnBoth('a loop that reads through a generator can close its consumer', async (broker) => {
  const scene = sceneOf(broker);
  const consumer = scene.kafka.consumer(await scene.filled('through', 1, 1));
  // A wait for itself would never end.
  for await (const _ of passOn(consumer)) await consumer.close({ timeoutMs: Number.POSITIVE_INFINITY });
});

testOnBoth(
  'records that a loop has taken out of its batch come again, but not to the ended iterator',
  async (broker) => {
    const scene = sceneOf(broker);
    await using consumer = scene.kafka.consumer(await scene.filled('emptied', 1, 3));
    const batches = consumer.batches();
    for await (const batch of batches) {
      (batch.records as unknown[]).length = 0;
      assert.throws(() => batch.markDone(undefined as never), /offset must be an integer/);
      break;
    }
    await assert.rejects(take(batches as never, 1), /this iterator has ended/);
    await broker.produce('emptied', 'later');
    assert.deepEqual(await take(consumer, 1), ['0']);
  },
);

testOnBoth(
  'the function of a transaction cannot commit it, so that an error means that nothing was committed',
  async (broker) => {
    const { kafka, write } = sceneOf(broker);
    const topic = 'committed-inside';
    await write(topic, 1, []);
    await using producer = kafka.producer({ transactionalId: topic });
    const attempt = producer.transaction(async (transaction) => {
      await transaction.send({ topic, value: 'first attempt' });
      await (transaction as OpenTransaction<string, string>).commit();
    });
    await assert.rejects(attempt, /ends with its function/);
    await producer.transaction((transaction) => transaction.send({ topic, value: 'second attempt' }));
    await using consumer = kafka.consumer({ value: text, isolationLevel: 'read_committed' });
    consumer.assign([{ topic, partition: 0, offset: 0 }]);
    assert.deepEqual(await take(consumer, 1), ['second attempt']);
  },
);

testOnBoth('mistyped fields and missing names are errors', async (broker) => {
  const scene = sceneOf(broker);
  const { kafka } = scene;
  await using consumer = kafka.consumer(await scene.filled('mistyped', 1, 1));
  await using shared = kafka.shareConsumer({ groupId: 'mistyped-shared', topics: 'mistyped' });
  await using admin = kafka.admin();
  const { value: record } = await consumer[Symbol.asyncIterator]().next();

  const wrong: [() => unknown, RegExp][] = [
    [() => admin.deleteAcls({ principle: 'User:alice' } as never), /did you mean principal/],
    [() => admin.createTopics({ name: 'tried' }, { validateonly: true } as never), /did you mean validateOnly/],
    [() => admin.createTopics([{ name: 'wide', numPartitions: 3 }]), /did you mean partitions/],
    [() => admin.alterConfigs({ type: 'TOPIC', name: 'mistyped', configs: {} } as never), /Unknown option configs/],
    [() => admin.removeGroupMembers('mistyped', { instanceId: 'a' } as never), /did you mean instanceIds/],
    [() => consumer.forEach(() => {}, { concurency: 1 } as never), /did you mean concurrency/],
    [() => shared.forEach({} as never), /takes a function/],
    [() => shared.acquire({ timeout: 1 } as never), /did you mean timeoutMs/],
    [() => consumer.commit([record]), /no array of records/],
    [() => consumer.subscribe([undefined as never]), /must be a string/],
    [() => kafka.shareConsumer({ groupId: 'g', topics: undefined as never }), /must be a string/],
  ];
  for (const [call, message] of wrong) await assert.rejects(async () => call(), { code: 'CONFIG', message });
});
