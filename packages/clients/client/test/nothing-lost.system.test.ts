/** Ways in which records were once lost, duplicated or changed without an error. */
import assert from 'node:assert/strict';
import { Readable, Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { promisify } from 'node:util';
import { type ConsumerRecord, json, Kafka, type Transaction, text } from '@skarab/client';
import { Scene, take } from '@skarab/client/testing';
import type { AnyBroker } from '../../../../tests/harness/client-tests/any-broker.ts';
import { limitMs, testOnBoth } from '../../../../tests/harness/client-tests/both-brokers.ts';
import { testOnClusters } from '../../../../tests/harness/client-tests/both-clusters.ts';
import { configureGroup } from '../../../../tests/harness/client-tests/groups.ts';
import { quietPeriod, simulateDelay } from '../../../../tests/harness/delays.ts';
import { until } from '../../../../tests/harness/eventually.ts';

const sceneOf = ({ bootstrapServers }: Pick<AnyBroker, 'bootstrapServers'>): Scene =>
  new Scene(new Kafka({ bootstrapServers }));

async function committedOffset({ kafka }: Scene, topic: string, groupId = topic): Promise<number | undefined> {
  await using consumer = kafka.consumer({ groupId });
  return (await consumer.committed([{ topic, partition: 0 }]))[0]?.offset;
}

testOnBoth(
  'an ended transaction does not write into the next one, and one with a refused record is not committed',
  async (broker) => {
    const { kafka, write } = sceneOf(broker);
    const topic = 'whole';
    await write(topic, 1, []);

    await using producer = kafka.producer({ transactionalId: topic });
    let ended: Transaction<string, string> | undefined;
    const refusals: ((transaction: Transaction<string, string>) => unknown)[] = [
      (t) => t.send({ topic, value: 'x'.repeat(2_000_000) }),
      (t) => t.write({ topic, value: 7 as never }),
      (t) => t.send({ topic, value: 'x' }, { signal: AbortSignal.abort() }),
      (t) => t.consumed({ next: { topic, partition: 0, offset: 0 }, group: undefined }),
    ];

    for (const refuse of refusals) {
      const incomplete = producer.transaction(async (transaction) => {
        ended = transaction;
        await transaction.send({ topic, value: 'half' });
        await assert.rejects(async () => refuse(transaction));
      });
      await assert.rejects(incomplete, { abortable: true, message: /the transaction is incomplete/ });
    }

    await producer.transaction(async (transaction) => {
      await assert.rejects(ended!.send({ topic, value: 'late' }), /this transaction has ended/);
      transaction.write({ topic, value: 'whole' });
    });

    await using consumer = kafka.consumer({ value: text, isolationLevel: 'read_committed' });
    consumer.assign([{ topic, partition: 0, offset: 0 }]);
    assert.deepEqual(await take(consumer, 1), ['whole']);
  },
);

testOnBoth('records that a signal has dropped come out of all waiting calls of close, once', async (broker) => {
  const stop = new AbortController();
  const producer = sceneOf(broker).kafka.producer({ signal: stop.signal });
  producer.write({ topic: 'dropped', value: 'v' });
  stop.abort();
  await simulateDelay(1);
  await Promise.all(
    [producer.close(), producer.close()].map((closed) => assert.rejects(closed, /1 record was not written/)),
  );
  await producer.close();
});

testOnBoth('a record without a value, or with an unknown field, is refused', async (broker) => {
  await using producer = sceneOf(broker).kafka.producer();
  const topic = 'misspelled';
  const wrong: [object, RegExp][] = [
    [{ topic, key: 'k' }, /has no value/],
    [{ topic, vaule: 'v' }, /did you mean value/],
    [{ topic, messages: [] }, /a call of its own/],
    [{ value: 'v' }, /has no topic/],
    [[{ topic, value: 'v' }], /one object/],
    [{ topic, value: 'v', headers: new Map([['a', 'b']]) }, /plain object/],
  ];
  for (const [record, message] of wrong) {
    await assert.rejects(producer.send(record as never), { code: 'INVALID_RECORD', message });
    assert.throws(() => producer.write(record as never), { code: 'INVALID_RECORD', message });
  }
});

testOnBoth('a record that the broker refuses does not fail the others of its batch', async (broker) => {
  const { kafka } = sceneOf(broker);
  const topic = 'one-without-key';
  await using admin = kafka.admin();
  await admin.createTopics({ name: topic, partitions: 1, configs: { 'cleanup.policy': 'compact' } });
  await using producer = kafka.producer();
  await producer.send({ topic, key: 'first', value: 'v' });
  const send = (key: string | null) =>
    producer.send({ topic, key, value: 'v' }).then(
      ({ offset }) => offset,
      ({ code }) => code,
    );
  assert.deepEqual(await Promise.all(['a', null, 'b'].map(send)), [1, 'INVALID_RECORD', 2]);
  assert.equal(await send('c'), 3);
});

testOnBoth('a repeated record is the one in the log, whatever the application has changed', async (broker) => {
  const { kafka } = sceneOf(broker);

  for (const compression of ['none', 'gzip'] as const) {
    const topic = `changed-${compression}`;
    await using producer = kafka.producer({ compression });
    await Promise.all(
      [1, 2].map((amount) => producer.send({ topic, partition: 0, value: JSON.stringify({ amount }) })),
    );

    await using consumer = kafka.consumer({ value: json<{ amount: number }>(), fetchMaxWaitMs: 10 });
    consumer.assign([{ topic, partition: 0, offset: 0 }]);
    const amounts: number[] = [];

    for (const change of ['object', 'bytes', 'nothing']) {
      for await (const record of consumer) {
        if (record.offset === 0) continue;
        amounts.push(record.value!.amount);
        if (change === 'object') record.value!.amount = 0;
        if (change === 'bytes') record.valueBytes!.fill(0);
        break;
      }
    }
    assert.deepEqual(amounts, [2, 2, 2]);
  }
});

testOnBoth(
  'a stream cannot read a consumer that commits on its own, but a loop can write to a stream',
  async (broker) => {
    const scene = sceneOf(broker);
    const options = await scene.filled('streamed', 1, 50);
    const newSink = () => {
      const write = ({ offset }: ConsumerRecord, _: unknown, done: (error?: Error) => void): void =>
        done(offset === 3 ? new Error('the disk is full') : undefined);
      return new Writable({ objectMode: true, write }).on('error', () => {});
    };

    await using automatic = scene.kafka.consumer(options);
    await using shared = scene.kafka.shareConsumer({ groupId: 'streamed-shared', topics: 'streamed' });
    for (const source of [automatic, automatic.batches(), shared] as AsyncIterable<unknown>[]) {
      await assert.rejects(pipeline(source, newSink()), /a stream reads ahead/);
      assert.throws(() => Readable.from(source), /a stream reads ahead/);
      assert.throws(() => ReadableStream.from(source), /a stream reads ahead/);
    }

    await using manual = scene.kafka.consumer({ ...options, autoCommit: false });
    await assert.rejects(pipeline(manual, newSink()), /the disk is full/);
    await manual.close();
    const sink = newSink();
    const write = promisify<unknown, void>(sink.write).bind(sink);
    await assert.rejects(automatic.forEach(write), /the disk is full/);
    await automatic.close();
    assert.equal(await committedOffset(scene, 'streamed'), 3);
  },
);

testOnBoth('an iterator that is ended while it waits leaves the next records to the next loop', async (broker) => {
  const { kafka, write } = sceneOf(broker);
  const topic = 'given-up';
  await write(topic, 1, []);
  await configureGroup(broker, 'given-up-shared', { 'share.auto.offset.reset': 'earliest' });
  await using consumer = kafka.consumer({ groupId: topic, topics: topic, autoOffsetReset: 'earliest', value: text });
  await using shared = kafka.shareConsumer({ groupId: 'given-up-shared', topics: topic, value: text });
  for (const iterator of [consumer[Symbol.asyncIterator](), consumer.batches(), shared[Symbol.asyncIterator]()]) {
    const waiting = iterator.next();
    await simulateDelay(20);
    await iterator.return!();
    assert.equal((await waiting).done, true);
  }
  await broker.produce(topic, 'a');
  assert.deepEqual([await take(consumer, 1), await take(shared, 1)], [['a'], ['a']]);
});

testOnBoth('every call of close waits for the record in hand, which is then done', async (broker) => {
  const scene = sceneOf(broker);
  const options = await scene.filled('in-hand', 1, 2);

  for (const form of ['forEach', 'loop', 'share']) {
    const groupId = `in-hand-${form}`;
    if (form === 'share') await configureGroup(broker, groupId, { 'share.auto.offset.reset': 'earliest' });
    const consumer =
      form === 'share'
        ? scene.kafka.shareConsumer({ groupId, topics: 'in-hand' })
        : scene.kafka.consumer({ ...options, groupId });
    const events: string[] = [];
    const begun = Promise.withResolvers<void>();

    const handle = async (): Promise<void> => {
      begun.resolve();
      await simulateDelay(300);
      events.push('handled');
    };

    const loop = async (): Promise<void> => {
      for await (const _ of consumer) await handle();
    };

    void (form === 'forEach' ? consumer.forEach(handle) : loop());
    await begun.promise;
    await Promise.all([consumer.close(), consumer.close()].map((closed) => closed.then(() => events.push('closed'))));
    assert.deepEqual(events, ['handled', 'closed', 'closed'], form);
    if (form !== 'share') assert.equal(await committedOffset(scene, 'in-hand', groupId), 1);
  }
});

testOnBoth('a loop, a handler or a listener that closes its consumer does not wait for itself', async (broker) => {
  const scene = sceneOf(broker);
  const options = await scene.filled('self', 1, 3);
  // A wait for itself would never end.
  const limits = { timeoutMs: Number.POSITIVE_INFINITY };
  const looping = scene.kafka.consumer({ ...options, onRevoked: (): Promise<void> => looping.close(limits) });
  for await (const { offset } of looping) if (offset === 1) await looping.close(limits);
  assert.equal(await committedOffset(scene, 'self'), 1);
  const handling = scene.kafka.consumer(options);
  await handling.forEach(async () => {
    await simulateDelay(1);
    await handling.close(limits);
  });
  await configureGroup(broker, 'self-shared', { 'share.auto.offset.reset': 'earliest' });
  const shared = scene.kafka.shareConsumer({ groupId: 'self-shared', topics: 'self' });
  const closeShared = (): Promise<void> => shared.close(limits);
  await shared.forEach(closeShared, { concurrency: 2 });
});

testOnBoth('a pause before the first loop applies to the partitions that come', async (broker) => {
  const scene = sceneOf(broker);
  await using consumer = scene.kafka.consumer(await scene.filled('paused-early', 1, 1));
  consumer.pause();
  const first = take(consumer, 1);
  await until(() => consumer.positions().length > 0);
  assert.equal(await Promise.race([first, quietPeriod(100).then(() => 'paused')]), 'paused');
  consumer.resume();
  assert.deepEqual(await first, ['0']);
});

testOnBoth('a new group commits the end at which it starts at once', async (broker) => {
  const scene = sceneOf(broker);
  const options = await scene.filled('from-the-end', 1, 2);
  await using consumer = scene.kafka.consumer({
    ...options,
    autoOffsetReset: 'latest',
    autoCommitIntervalMs: 3_600_000,
  });
  void take(consumer, 1);
  await until(async () => (await committedOffset(scene, 'from-the-end')) === 2);
});

testOnBoth('a fetch may wait for longer than requestTimeoutMs', async (broker) => {
  const scene = sceneOf(broker);
  const options = await scene.filled('long-wait', 1, 1);
  const limits = { requestTimeoutMs: limitMs(300), fetchMaxWaitMs: limitMs(300) + 200, fetchMinBytes: 100_000 };
  await using consumer = scene.kafka.consumer({ ...options, ...limits });
  assert.deepEqual(await take(consumer, 1), ['0']);
});

testOnClusters('old and new clients go on when the bootstrap server has left', async (cluster) => {
  const [first] = cluster.bootstrapServers.split(',');
  const kafka = new Kafka({ bootstrapServers: first! });
  await using admin = kafka.admin();
  await admin.createTopics({ name: 'outlives', partitions: 1, replicationFactor: 3 });
  await cluster.stop(1);
  await until(async () => (await admin.listTopics()).some(({ name }) => name === 'outlives'));
  await using producer = kafka.producer();
  await producer.send({ topic: 'outlives', value: 'v' });
  assert.deepEqual(await new Scene(kafka).read('outlives', 1), ['v']);
  await cluster.start(1);
});
