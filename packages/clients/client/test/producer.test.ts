/** The producer against a real broker in this process. */
import assert from 'node:assert/strict';
import dns from 'node:dns';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { type ClientError, json, Kafka, type ProducerOptions, text } from '@skarab/client';
import { producerCases, Scene } from '@skarab/client/testing';
import { startBroker } from '@skarab/testing';
import { boundAddress } from '../../../../tests/harness/client-tests/any-broker.ts';
import { limitMs, testOnBoth, testWithFaults } from '../../../../tests/harness/client-tests/both-brokers.ts';

test('writes on any broker', async (t) => {
  await using broker = await startBroker();
  const scene = new Scene(new Kafka({ bootstrapServers: broker.bootstrapServers }));
  for (const [name, run] of Object.entries(producerCases)) await t.test(name, () => run(scene));
});

testOnBoth('writes single records and many', async (broker) => {
  await broker.createTopic({ topic: 'many-orders', partitions: 3 });
  await using producer = new Kafka({ bootstrapServers: broker.bootstrapServers }).producer({
    key: text,
    value: json<{ id: number }>(),
  });
  const first = await producer.send({ topic: 'many-orders', key: 'a', value: { id: 0 }, headers: { trace: 'x' } });
  assert.deepEqual([first.topic, first.offset], ['many-orders', 0]);
  for (let id = 1; id < 5000; id++)
    if (!producer.write({ topic: 'many-orders', key: `k${id % 7}`, value: { id } })) await producer.drained();
  await producer.flush();
  const messages = await broker.messages('many-orders');
  assert.equal(messages.length, 5000);
});

testWithFaults(
  'batches grow until they are sent, unless batchSize is set or the broker refuses them',
  async (broker) => {
    await broker.createTopic({ topic: 'large-batches' });
    await broker.createTopic({ topic: 'small-batches', configs: { 'max.message.bytes': '50000' } });
    const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers });

    /** Writes 100 KiB twice, and returns the number of batches each time, with those that the broker refuses. */
    const countBatches = async (topic: string, options: ProducerOptions): Promise<number[]> => {
      let batches = 0;
      const when = (): boolean => {
        batches++;
        return false;
      };
      broker.faults.fail('Produce', 'INVALID_RECORD', { when });
      await using producer = kafka.producer(options);
      const counts: number[] = [];
      for (let round = 0; round < 2; round++) {
        batches = 0;
        for (let i = 0; i < 100; i++) producer.write({ topic, value: 'x'.repeat(1024) });
        await producer.flush();
        counts.push(batches);
      }
      broker.faults.clear();
      return counts;
    };

    assert.deepEqual(await countBatches('large-batches', {}), [1, 1]);
    assert.deepEqual(await countBatches('large-batches', { batchSize: 20_000 }), [6, 6]);
    assert.deepEqual(await countBatches('small-batches', {}), [7, 7]);
    assert.equal((await broker.messages('small-batches')).length, 200);
  },
);

testOnBoth('no batch overtakes a larger one that is still being compressed', async (broker) => {
  await broker.createTopic({ topic: 'compressed' });
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers });
  // Without idempotence, the broker would accept them in any order.
  await using producer = kafka.producer({ acks: 1, compression: 'gzip', batchSize: 1000, lingerMs: 0 });
  await producer.send({ topic: 'compressed', value: 'first' });
  const sent = [];
  for (const size of [400_000, 1, 300_000, 1]) {
    sent.push(producer.send({ topic: 'compressed', value: 'x'.repeat(size) }));
    await setImmediate();
  }
  assert.deepEqual(
    (await Promise.all(sent)).map(({ offset }) => offset),
    [1, 2, 3, 4],
  );
});

test('a cluster that cannot be reached is reported with its address and advice', async () => {
  await using producer = new Kafka({ bootstrapServers: '127.0.0.1:1' }).producer({ maxBlockMs: 1000 });
  const error = await producer.send({ topic: 't', value: 'v' }).catch((reason: ClientError) => reason);
  assert.match(
    String(error),
    /cannot write to t: 127.0.0.1:1: .*ECONNREFUSED.* \(nothing listens at this address: check/,
  );
});

testOnBoth('an advertised address that cannot be reached is named as such', async (broker) => {
  await broker.createTopic({ topic: 'unreachable' });
  const kafka = new Kafka({ bootstrapServers: boundAddress(broker, 'UNREACHABLE'), requestTimeoutMs: limitMs(200) });
  await using producer = kafka.producer({ deliveryTimeoutMs: limitMs(250) });
  const text = `broker 1 cannot be reached at the address that it advertises (advertised.listeners): ${broker.addressOf('UNREACHABLE')}: `;
  await assert.rejects(producer.send({ topic: 'unreachable', value: 'v' }), ({ message }: Error) =>
    message.includes(text),
  );
});

testOnBoth('a name with several addresses works if only the last one does', async (broker, t) => {
  await broker.createTopic({ topic: 'named' });
  const addresses = ['127.0.0.8', '127.0.0.9', '127.0.0.1'].map((address) => ({ address, family: 4 }));
  const lookup = t.mock.method(dns, 'lookup', ((
    _host: string,
    _options: object,
    onFound: (error: null, found: object[]) => void,
  ) => onFound(null, addresses)) as typeof dns.lookup);
  await using producer = new Kafka({ bootstrapServers: broker.addressOf('NAMED') }).producer();
  const { offset } = await producer.send({ topic: 'named', value: 'v' });
  assert.deepEqual([offset, lookup.mock.calls[0]?.arguments[0]], [0, 'kafka.example']);
});

testOnBoth('a serializer that takes too long is named', async (broker) => {
  await broker.createTopic({ topic: 'unserialized' });
  const value = { serialize: () => new Promise<string>(() => {}) };
  await using producer = new Kafka({ bootstrapServers: broker.bootstrapServers }).producer({
    value,
    maxBlockMs: limitMs(200),
  });
  await assert.rejects(
    producer.send({ topic: 'unserialized', value: 'v' }),
    new RegExp(`no result of the serializer within ${limitMs(200)} ms`),
  );
});

test('records that wait for their serializer take memory', async () => {
  const producer = new Kafka({ bootstrapServers: '127.0.0.1:1' }).producer({
    bufferMemory: 1 << 20,
    value: { serialize: () => new Promise<string>(() => {}) },
    onError: () => {},
  });
  let count = 1;
  while (producer.write({ topic: 't', value: 'v' })) count++;
  assert(count < 1100, `${count} records`);
  await producer.close({ timeoutMs: 0 });
});

test('an aborted signal closes the producer at once', async () => {
  const controller = new AbortController();
  const producer = new Kafka({ bootstrapServers: '127.0.0.1:1' }).producer({ signal: controller.signal });
  const sent = producer.send({ topic: 't', value: 'v' });
  controller.abort();
  await assert.rejects(sent, /the producer was closed before the record was written/);
  await assert.rejects(producer.send({ topic: 't', value: 'v' }), /the producer is closed/);
  const late = new Kafka({ bootstrapServers: '127.0.0.1:1' }).producer({ signal: controller.signal, maxBlockMs: 100 });
  await assert.rejects(late.send({ topic: 't', value: 'v' }), /the producer is closed/);
});

testWithFaults('records wait for a producer ID until deliveryTimeoutMs', async (broker) => {
  await broker.createTopic({ topic: 'no-id' });
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers, requestTimeoutMs: limitMs(200) });
  const refuse = (times: number) => broker.faults.fail('InitProducerId', 'COORDINATOR_LOAD_IN_PROGRESS', { times });
  refuse(4);
  await using patient = kafka.producer({ deliveryTimeoutMs: limitMs(5000) });
  assert.equal((await patient.send({ topic: 'no-id', value: 'v' })).offset, 0);
  refuse(100);
  await using hasty = kafka.producer({ deliveryTimeoutMs: limitMs(400) });
  const message = new RegExp(
    `not acknowledged within ${limitMs(400)} ms.*; the last failure: .*COORDINATOR_LOAD_IN_PROGRESS`,
  );
  await assert.rejects(hasty.send({ topic: 'no-id', value: 'v' }), { code: 'TIMEOUT', message });
});

testWithFaults('a timeout says what has failed', async (broker) => {
  await broker.createTopic({ topic: 'unreplicated' });
  broker.faults.fail('Produce', 'NOT_ENOUGH_REPLICAS', { times: 1000 });
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers, requestTimeoutMs: limitMs(200) });
  await using producer = kafka.producer({ deliveryTimeoutMs: limitMs(400) });
  await assert.rejects(producer.send({ topic: 'unreplicated', value: 'v' }), {
    code: 'TIMEOUT',
    message: new RegExp(
      `not acknowledged within ${limitMs(400)} ms.* attempts; the last failure: .*NOT_ENOUGH_REPLICAS`,
    ),
  });
});

testOnBoth(
  'a record that waits for its topic is not changed by the reuse of its object and buffers',
  async (broker) => {
    await broker.createTopic({ topic: 'reused', partitions: 3 });
    const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers });
    for (const serialize of [(value: string) => value, async (value: string) => value]) {
      await using producer = kafka.producer<Uint8Array, string>({ value: { serialize } });
      const buffer = Buffer.alloc(1);
      const record = { topic: 'reused', partition: 0, key: buffer, value: 'v', headers: { name: buffer } };
      for (const partition of [0, 1, 2]) {
        buffer.write(String(partition));
        producer.write(Object.assign(record, { partition }));
      }
    }
    const stored = (await broker.messages('reused')).map(
      ({ partition, key, headers }) => `${partition}${key}${headers['name']}`,
    );
    assert.deepEqual(stored.sort(), ['000', '000', '111', '111', '222', '222']);
  },
);

testOnBoth('an absurd record fails alone', async (broker) => {
  await broker.createTopic({ topic: 'absurd' });
  await using producer = new Kafka({ bootstrapServers: broker.bootstrapServers }).producer();
  const headers = [[['name'], 'v']] as never;
  await assert.rejects(producer.send({ topic: 'absurd', value: 'v', headers }), { code: 'INVALID_RECORD' });
  await assert.rejects(producer.send({ topic: 'absurd', value: 'v', timestamp: 1e30 }), { code: 'INVALID_RECORD' });
  await assert.rejects(producer.send({ topic: 't'.repeat(40_000), value: 'v' }), { code: 'INVALID_TOPIC_EXCEPTION' });
  assert.equal((await producer.send({ topic: 'absurd', value: 'v' })).offset, 0);
});

testOnBoth('a higher level of each codec gives a smaller batch', async (broker) => {
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers });
  await using admin = kafka.admin();
  const value = Array.from({ length: 5000 }, (_, i) => `order ${(i * i) % 997}`).join();

  for (const [compression, high] of [
    ['gzip', 9],
    ['lz4', 17],
    ['zstd', 19],
  ] as const) {
    const sizes: number[] = [];
    for (const level of [1, high]) {
      const topic = `${compression}-${level}`;
      await broker.createTopic({ topic, partitions: 1 });
      await using producer = kafka.producer({ compression, [`${compression}Level`]: level });
      await producer.send({ topic, value });
      const { logDirs } = await admin.describeLogDirs(1);
      sizes.push(logDirs[0]!.replicas.find((replica) => replica.topic === topic)!.size);
    }
    assert.ok(sizes[1]! < sizes[0]!, `${compression}: ${sizes}`);
  }
});
