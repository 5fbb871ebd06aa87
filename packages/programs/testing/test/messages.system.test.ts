/** `produce`, `messages` and `waitForMessages`, with third-party clients on the other side. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { type StartBrokerOptions, startBroker, startCluster, type TestBroker } from '@skarab/testing';
import { Kafka, logLevel, Partitioners } from 'kafkajs';

async function brokerFor(t: TestContext, options: StartBrokerOptions = { topics: ['orders'] }): Promise<TestBroker> {
  const broker = await startBroker(options);
  t.after(() => broker.close());
  return broker;
}

function kafkaOf({ bootstrapServers }: { readonly bootstrapServers: string }): Kafka {
  return new Kafka({ brokers: bootstrapServers.split(','), logLevel: logLevel.NOTHING });
}

test('messages are decoded: text, JSON, bytes, tombstones and headers', async (t) => {
  const broker = await brokerFor(t);
  const sentAt = new Date('2026-01-02T03:04:05.678Z');
  const positions = await broker.produce('orders', [
    'text',
    { key: 'a', value: { id: 1 }, headers: { source: 'test', trace: Buffer.of(0, 255) }, timestamp: sentAt },
    { key: 'a', value: null },
    { value: Buffer.of(0, 0, 0, 0, 7, 65) },
    { value: [1, 2] },
  ]);
  assert.deepEqual(
    positions,
    [0, 1, 2, 3, 4].map((offset) => ({ partition: 0, offset })),
  );

  const messages = await broker.messages('orders');
  assert.deepEqual(
    messages.map(({ key, value }) => [key, value]),
    [
      [null, 'text'],
      ['a', '{"id":1}'],
      ['a', null],
      [null, Buffer.of(0, 0, 0, 0, 7, 65)],
      [null, '[1,2]'],
    ],
  );

  const [text, order] = messages;
  assert.deepEqual(
    { ...order },
    {
      topic: 'orders',
      partition: 0,
      offset: 1,
      timestamp: sentAt,
      key: 'a',
      value: '{"id":1}',
      headers: { source: 'test', trace: Buffer.of(0, 255) },
    },
  );

  assert.deepEqual(order?.json<{ id: number }>(), { id: 1 });
  assert.deepEqual(order?.valueBytes, Buffer.from('{"id":1}'));
  assert.throws(() => text?.json(), {
    name: 'SyntaxError',
    message: "the value of this message is not JSON: orders-0 offset 0: value 'text'",
  });
});

test('selects the same partitions as the clients for a key', async (t) => {
  const broker = await brokerFor(t, { topics: [{ topic: 'events', partitions: 7 }] });
  const keys = Array.from({ length: 40 }, (_, i) => 'key-é'.slice(0, i % 6) + i);
  const positions = await broker.produce(
    'events',
    keys.map((key) => ({ key, value: key })),
  );
  const producer = kafkaOf(broker).producer({ createPartitioner: Partitioners.DefaultPartitioner });
  await producer.connect();
  await producer.send({ topic: 'events', messages: keys.map((key) => ({ key, value: key })) });
  await producer.disconnect();
  const messages = await broker.messages('events');
  assert.equal(messages.length, 80);
  for (const [i, key] of keys.entries()) {
    const partitions = new Set(messages.filter((message) => message.key === key).map(({ partition }) => partition));
    assert.deepEqual([...partitions], [positions[i]?.partition]);
  }
});

test('messages without a key go to one partition per call', async (t) => {
  const broker = await brokerFor(t, { topics: [{ topic: 'events', partitions: 2 }] });
  const partitions: number[][] = [];
  for (let call = 0; call < 3; call++)
    partitions.push((await broker.produce('events', ['a', 'b'])).map(({ partition }) => partition));
  assert.deepEqual(partitions, [
    [0, 0],
    [1, 1],
    [0, 0],
  ]);
  await assert.rejects(broker.produce('events', { value: 'x', partition: 2 }), {
    name: 'RangeError',
    message: "topic 'events' has no partition 2; its partitions are 0 to 1",
  });
});

test('a topic is created for the first message unless the broker does not create topics', async (t) => {
  const broker = await brokerFor(t, { config: { 'num.partitions': 3 } });
  await broker.produce('new', { value: 'x', partition: 2 });
  assert.equal((await broker.messages('new')).length, 1);
  const strict = await brokerFor(t, { topics: ['orders', 'events'], config: { 'auto.create.topics.enable': false } });
  await assert.rejects(strict.produce('ordres', 'x'), {
    message: "topic 'ordres' does not exist; did you mean 'orders'? (topics: events, orders)",
  });
  await assert.rejects(strict.messages('customers'), {
    message: "topic 'customers' does not exist (topics: events, orders)",
  });
});

test('rejects what is not a message', async (t) => {
  const broker = await brokerFor(t);
  const produce = (message: unknown): Promise<unknown> => broker.produce('orders', message as string);
  const expected = 'expected { value, key, headers, partition, timestamp } or a string';
  await assert.rejects(produce({ id: 1 }), { name: 'TypeError', message: `a message needs a value; ${expected}` });
  await assert.rejects(produce({ value: 1, kye: 'a' }), { message: `unknown field 'kye' in a message; ${expected}` });
  await assert.rejects(produce({ value: 1, key: 5 }), {
    message: 'the key of a message must be a string, bytes or null, not a number',
  });
  await assert.rejects(produce({ value: 'x'.repeat(2_000_000) }), {
    name: 'ApiError',
    message: /^cannot produce to orders-0: /,
  });
});

test('shows only committed messages unless asked for all', async (t) => {
  const broker = await brokerFor(t);
  const producer = kafkaOf(broker).producer({ transactionalId: 'tx', maxInFlightRequests: 1, idempotent: true });
  await producer.connect();
  for (const outcome of ['commit', 'abort', 'commit'] as const) {
    const transaction = await producer.transaction();
    await transaction.send({ topic: 'orders', messages: [{ value: outcome }] });
    await transaction[outcome]();
  }

  const open = await producer.transaction();
  await open.send({ topic: 'orders', messages: [{ value: 'open' }] });
  const valuesOf = async (isolationLevel?: 'read_uncommitted'): Promise<unknown[]> =>
    (await broker.messages('orders', isolationLevel && { isolationLevel })).map(({ value }) => value);
  assert.deepEqual(await valuesOf(), ['commit', 'commit']);
  assert.deepEqual(await valuesOf('read_uncommitted'), ['commit', 'abort', 'commit', 'open']);
  await assert.rejects(broker.waitForMessages('orders', 3, { timeoutMs: 20 }), {
    message:
      "expected 3 messages in topic 'orders' within 20 ms, but found 2:\n" +
      "  orders-0 offset 0: value 'commit'\n" +
      "  orders-0 offset 4: value 'commit'\n" +
      '  1 message in or after open transactions',
  });

  await open.abort();
  await producer.disconnect();
});

test('reads all codecs, and skips deleted records', async (t) => {
  const codecs = ['gzip', 'snappy', 'lz4', 'zstd'];
  const topics = codecs.map((codec) => ({ topic: codec, configs: { 'compression.type': codec } }));
  const broker = await brokerFor(t, { topics });

  for (const codec of codecs) {
    await broker.produce(codec, ['a'.repeat(1000), 'b', 'c']);
    const admin = kafkaOf(broker).admin();
    await admin.connect();
    await admin.fetchTopicMetadata({ topics: [codec] });

    await admin.deleteTopicRecords({ topic: codec, partitions: [{ partition: 0, offset: '1' }] });
    await admin.disconnect();
    assert.deepEqual(
      (await broker.messages(codec)).map(({ offset, value }) => [offset, value]),
      [
        [1, 'b'],
        [2, 'c'],
      ],
    );
  }
});

test('waits for messages of a client, while timers are mocked and the broker is paused', async (t) => {
  const broker = await brokerFor(t, {});
  const producer = kafkaOf(broker).producer();
  await producer.connect();

  const waiting = broker.waitForMessages('later', 2);
  const matching = broker.waitForMessages('later', ({ key }) => key === 'b');
  await producer.send({ topic: 'later', messages: [{ value: '1' }] });
  await producer.send({ topic: 'later', messages: [{ key: 'b', value: '2' }] });
  assert.deepEqual(
    (await waiting).map(({ value }) => value),
    ['1', '2'],
  );
  assert.deepEqual(
    (await matching).map(({ value }) => value),
    ['2'],
  );

  await producer.disconnect();
  broker.pause();
  t.mock.timers.enable();
  const third = broker.waitForMessages('later', 3);
  await broker.produce('later', '3');
  assert.equal((await third).length, 3);
  await assert.rejects(broker.waitForMessages('later', 4, { timeoutMs: 10 }), /^Error: expected 4 messages/);
  broker.resume();
});

test('the error after a timeout shows what is there', async (t) => {
  const broker = await brokerFor(t, { topics: ['orders', 'events'] });
  const messageOf = (expected: number | (() => boolean), topic = 'orders'): Promise<string> =>
    broker.waitForMessages(topic, expected, { timeoutMs: 15 }).then(
      () => 'resolved',
      ({ message }) => message,
    );

  assert.equal(await messageOf(1), "expected 1 message in topic 'orders' within 15 ms, but found none");
  assert.equal(
    await messageOf(1, 'order'),
    "expected 1 message in topic 'order' within 15 ms, but topic 'order' does not exist; did you mean 'orders'? (topics: events, orders)",
  );

  await broker.produce('orders', { key: 'a', value: 'x'.repeat(100), headers: { source: 'test' } });
  const first = `\n  orders-0 offset 0: key 'a', value '${'x'.repeat(80)}…', headers {"source":"test"}`;
  assert.equal(
    await messageOf(() => false),
    `expected a message that satisfies () => false in topic 'orders' within 15 ms, but found 1:${first}`,
  );

  await broker.produce('orders', Array(11).fill('y'));
  const others = Array.from({ length: 9 }, (_, i) => `\n  orders-0 offset ${i + 1}: value 'y'`).join('');
  assert.equal(
    await messageOf(13),
    `expected 13 messages in topic 'orders' within 15 ms, but found 12:${first}${others}\n  … and 2 more`,
  );
});

test('large calls are split into several batches', async (t) => {
  const broker = await brokerFor(t);
  const positions = await broker.produce('orders', Array(30).fill('x'.repeat(100_000)));
  assert.deepEqual(
    positions.map(({ offset }) => offset),
    Array.from({ length: 30 }, (_, i) => i),
  );
  assert.equal((await broker.messages('orders')).length, 30);
});

test('a cluster is read and written at the leaders, also after one has failed', async (t) => {
  const cluster = await startCluster({ topics: [{ topic: 'orders', partitions: 3 }] });
  t.after(() => cluster.close());
  await cluster.produce(
    'orders',
    [0, 1, 2].map((partition) => ({ partition, value: 'before' })),
  );
  await cluster.kill(cluster.partitionState('orders', 0).leader);
  await cluster.produce(
    'orders',
    [0, 1, 2].map((partition) => ({ partition, value: 'after' })),
  );
  const messages = await cluster.messages('orders');
  assert.deepEqual(
    messages.map(({ partition, value }) => [partition, value]),
    [0, 1, 2].flatMap((partition) => ['before', 'after'].map((value) => [partition, value])),
  );
});
