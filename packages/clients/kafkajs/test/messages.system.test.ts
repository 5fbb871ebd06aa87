/** Producing and consuming with the adapter and with kafkajs itself. */
import assert from 'node:assert/strict';
import { type AddressInfo, connect } from 'node:net';
import { connect as connectSecurely, createServer } from 'node:tls';
import { Kafka as Client } from '@skarab/client';
import { CompressionTypes, type ICustomPartitioner, Kafka, logLevel, Partitioners } from '@skarab/kafkajs';
import { CertificateAuthority } from '@skarab/network/testing';
import type { AnyBroker } from '../../../../tests/harness/client-tests/any-broker.ts';
import { limitMs, testOnBoth, testWithFaults } from '../../../../tests/harness/client-tests/both-brokers.ts';
import { deleteTopic, untilPartitions } from '../../../../tests/harness/client-tests/topics.ts';
import { simulateDelay } from '../../../../tests/harness/delays.ts';
import { eventually } from '../../../../tests/harness/eventually.ts';
import { compare, openLibrary, ours } from './libraries.ts';

const timestamp = String(Date.now());

testOnBoth('sends messages and passes them to eachMessage', (broker) =>
  compare(async (library, name) => {
    const topic = `messages-${name}`;
    await broker.createTopic({ topic, partitions: 3 });
    const kafka = openLibrary(library, broker);
    const producer = kafka.producer();
    await producer.connect();

    const requests = new Set<string>();
    producer.on(producer.events.REQUEST, ({ type, payload }) => {
      const { apiName, apiKey, clientId, broker: address, ...rest } = payload;
      if (apiName === 'Produce')
        requests.add(JSON.stringify([type, apiKey, clientId, address, Object.keys(rest).sort()]));
    });

    const keys = ['a', 'b', 'c', 'd', 'e'];
    const written = await producer.send({
      topic,
      messages: keys.map((key, i) => ({
        key,
        value: i === 4 ? null : `${i}`,
        headers: { h: ['1', '2'], i: key },
        timestamp,
      })),
    });
    const consumer = kafka.consumer({ groupId: topic, maxWaitTimeInMs: 100 });
    await consumer.connect();
    await consumer.subscribe({ topics: [topic], fromBeginning: true });

    const received: object[] = [];
    const all = Promise.withResolvers<void>();
    await consumer.run({
      eachMessage: async ({ partition, message }) => {
        const { key, value, offset, headers, timestamp } = message;
        received.push({ partition, key, value, offset, headers, timestamp });
        if (received.length === keys.length) all.resolve();
      },
    });

    await all.promise;
    await consumer.disconnect();
    await producer.disconnect();
    const sorted = written
      .map(({ logStartOffset: _, topicName: __, ...rest }) => rest)
      .sort((a, b) => a.partition - b.partition);
    return { requests, sorted, received: received.sort((a, b) => JSON.stringify(a).localeCompare(JSON.stringify(b))) };
  }),
);

testOnBoth('accepts the digits of a partition', (broker) =>
  compare(async (library, name) => {
    const topic = `digits-${name}`;
    await broker.createTopic({ topic, partitions: 3 });
    const producer = openLibrary(library, broker).producer();
    await producer.connect();
    const written = await producer.send({ topic, messages: [{ value: 'a', partition: '2' as unknown as number }] });
    await producer.disconnect();
    return written.map(({ partition }) => partition);
  }),
);

testOnBoth('only the broker limits the size of messages, after compression', (broker) =>
  compare(async (library, name) => {
    const topic = `large-${name}`;
    await broker.createTopic({ topic, partitions: 1 });
    const producer = openLibrary(library, broker).producer();
    await producer.connect();
    const messages = [{ value: 'a'.repeat(2 ** 21) }];
    const written = await producer.send({ topic, messages, compression: CompressionTypes.GZIP });
    const refusal = await producer
      .send({ topic, messages })
      .catch(({ name: error, type, code }) => [error, type, code]);
    await producer.disconnect();
    return [written[0]?.baseOffset, refusal];
  }),
);

testOnBoth('sends to the partitions that a topic has after it was created again', async (broker) => {
  const topic = 'smaller';
  await broker.createTopic({ topic, partitions: 6 });
  const kafka = new Kafka({
    brokers: [broker.bootstrapServers],
    retry: { initialRetryTime: 10, retries: 2 },
    requestTimeout: limitMs(500),
    logLevel: logLevel.NOTHING,
  });
  const producer = kafka.producer();
  await producer.connect();

  const messages = Array.from({ length: 20 }, (_, i) => ({ key: `${i}`, value: 'a' }));
  await producer.send({ topic, messages });
  await deleteTopic(broker, topic);
  await broker.createTopic({ topic, partitions: 1 });
  // Only the error of a request shows that partitions are missing.
  await assert.rejects(producer.send({ topic, messages }));

  const written = await producer.send({ topic, messages });
  assert.deepEqual(
    written.map(({ partition }) => partition),
    [0],
  );
  await producer.disconnect();
});

testOnBoth('eachBatch continues after the resolved messages when the handler has failed', (broker) =>
  compare(async (library, name) => {
    const topic = `batches-${name}`;
    await broker.createTopic({ topic, partitions: 1 });
    await broker.produce(
      topic,
      Array.from({ length: 10 }, (_, i) => `${i}`),
    );

    const consumer = openLibrary(library, broker).consumer({ groupId: topic, retry: { initialRetryTime: 10 } });
    await consumer.subscribe({ topic, fromBeginning: true });
    const notes: unknown[] = [];
    const { COMMIT_OFFSETS, GROUP_JOIN, START_BATCH_PROCESS, END_BATCH_PROCESS } = consumer.events;
    consumer.on(GROUP_JOIN, ({ type, payload }) => notes.push([type, Object.values(payload.memberAssignment)]));
    consumer.on(COMMIT_OFFSETS, ({ type, payload }) => notes.push([type, payload.topics[0]?.partitions]));
    for (const event of [START_BATCH_PROCESS, END_BATCH_PROCESS])
      consumer.on(event, ({ type, payload: { topic: _, duration: __, ...payload } }) => notes.push([type, payload]));

    const done = Promise.withResolvers<void>();
    consumer.on(COMMIT_OFFSETS, ({ payload }) => {
      if (payload.topics[0]?.partitions[0]?.offset === '10') done.resolve();
    });

    await consumer.run({
      eachBatch: async ({ batch, resolveOffset, heartbeat, isRunning, isStale, uncommittedOffsets }) => {
        for (const { offset, value } of batch.messages) {
          notes.push([offset, String(value), isRunning(), isStale(), uncommittedOffsets().topics[0]?.partitions]);
          if (offset === '4' && batch.firstOffset() === '0') throw new Error('failed once');
          resolveOffset(offset);
          await heartbeat();
        }
      },
    });

    await done.promise;
    await consumer.disconnect();
    return notes;
  }),
);

testOnBoth('seeks, pauses and resumes', (broker) =>
  compare(async (library, name) => {
    const topic = `seeks-${name}`;
    await broker.createTopic({ topic, partitions: 1 });
    await broker.produce(
      topic,
      Array.from({ length: 4 }, (_, i) => `${i}`),
    );

    const consumer = openLibrary(library, broker).consumer({ groupId: topic, maxWaitTimeInMs: 50 });
    await consumer.subscribe({ topics: [/^seeks-/], fromBeginning: false });
    const offsets: string[] = [];
    const done = Promise.withResolvers<void>();

    await consumer.run({
      eachMessage: async ({ message, topic: received, pause }) => {
        if (received !== topic) return;
        offsets.push(message.offset);
        if (offsets.length === 2) {
          const resume = pause();
          offsets.push(JSON.stringify(consumer.paused().find((one) => one.topic === topic)?.partitions));
          setTimeout(resume, 20);
        }
        if (message.offset === '3') done.resolve();
      },
    });

    consumer.seek({ topic, partition: 0, offset: '1' });
    await done.promise;
    await consumer.disconnect();
    return offsets;
  }),
);

/** JVM Kafka writes the markers after it has responded. */
async function untilTransactionEnds({ bootstrapServers }: AnyBroker, transactionalId: string): Promise<void> {
  await using admin = new Client({ bootstrapServers }).admin();
  await eventually(async () => assert.match((await admin.describeTransactions(transactionalId)).state, /^complete/i));
}

testOnBoth('commits and aborts transactions with the offsets of a group', (broker) =>
  compare(async (library, name) => {
    const topic = `transactions-${name}`;
    await broker.createTopic({ topic, partitions: 1 });
    const kafka = openLibrary(library, broker);
    const producer = kafka.producer({ transactionalId: topic, idempotent: true, maxInFlightRequests: 1 });
    const admin = kafka.admin();
    await Promise.all([producer.connect(), admin.connect()]);
    const notes: unknown[] = [];

    for (const [i, end] of (['commit', 'abort', 'commit'] as const).entries()) {
      const transaction = await producer.transaction();
      await producer.transaction().catch((error: Error) => notes.push(error.message));
      await transaction.send({ topic, messages: [{ value: `${i}` }] });
      const partitions = [{ partition: 0, offset: `${i + 1}` }];
      await transaction.sendOffsets({ consumerGroupId: topic, topics: [{ topic, partitions }] });
      notes.push(transaction.isActive());
      await transaction[end]();
      notes.push(transaction.isActive());
      await transaction.commit().catch((error: Error) => notes.push(error.message));
      await untilTransactionEnds(broker, topic);
      notes.push((await admin.fetchOffsets({ groupId: topic, topics: [topic] }))[0]?.partitions);
    }

    await Promise.all([producer.disconnect(), admin.disconnect()]);
    const stored = await broker.messages(topic);
    return [notes, stored.map(({ value }) => String(value))];
  }),
);

testOnBoth('only the first messages wait for partitions that a topic has lost', async (broker) => {
  const topic = 'narrowed';
  const messages = ['a', 'b', 'c', 'd'].map((key) => ({ key, value: key }));
  const open = (requestTimeout: number) =>
    new Kafka({ brokers: [broker.bootstrapServers], requestTimeout, logLevel: logLevel.NOTHING });

  // A message without a value is not sent; its error shows how many partitions the producer knows.
  const createPartitioner: ICustomPartitioner = () => {
    const partitioner = Partitioners.DefaultPartitioner();
    return (args) =>
      args.message.value === null ? assert.fail(`${args.partitionMetadata.length} known`) : partitioner(args);
  };

  const admin = open(3_600_000).admin();
  const producer = open(3_600_000).producer({ createPartitioner });
  const impatient = open(3000).producer({ retry: { retries: 2 } });
  await Promise.all([admin, producer, impatient].map((client) => client.connect()));
  await broker.createTopic({ topic, partitions: 10 });
  await producer.send({ topic, messages });
  await impatient.send({ topic, messages });

  await deleteTopic(broker, topic);
  await admin.createTopics({ topics: [{ topic, numPartitions: 1 }] });
  await untilPartitions(broker, topic, 1);
  const first = producer.send({ topic, messages });
  await assert.rejects(impatient.send({ topic, messages }), { name: 'KafkaJSNumberOfRetriesExceeded' });
  await eventually(() => assert.rejects(producer.send({ topic, messages: [{ value: null }] }), { message: '1 known' }));
  assert.deepEqual(
    (await producer.send({ topic, messages })).map(({ partition }) => partition),
    [0],
  );

  await admin.createPartitions({ topicPartitions: [{ topic, count: 10 }] });
  await first;
  await Promise.all([admin, producer, impatient].map((client) => client.disconnect()));
});

testWithFaults('messages wait for the end of an outage', async (broker) => {
  const topic = 'outage';
  await broker.createTopic({ topic, partitions: 1 });
  const producer = openLibrary(ours, broker).producer({ retry: { retries: 1, initialRetryTime: 10 } });
  await producer.connect();
  await producer.send({ topic, messages: [{ value: 'before' }] });
  const outage = broker.network.cut();
  const sends = [producer.send({ topic, messages: [{ value: 'early' }] })];
  await simulateDelay(1500);
  sends.push(producer.send({ topic, messages: [{ value: 'late' }] }));
  await simulateDelay(500);
  outage.heal();
  await Promise.all(sends);
  await producer.disconnect();
});

testOnBoth('a transaction is over after an error that leaves nothing to abort', (broker) =>
  compare(async (library, name) => {
    const topic = `fenced-${name}`;
    await broker.createTopic({ topic, partitions: 1 });
    const config = { transactionalId: topic, idempotent: true, maxInFlightRequests: 1 };
    const [fenced, next] = [0, 1].map(() => openLibrary(library, broker).producer(config));
    await Promise.all([fenced!.connect(), next!.connect()]);
    const transaction = await fenced!.transaction();
    await transaction.send({ topic, messages: [{ value: 'a' }] });
    await (await next!.transaction()).abort();
    const notes: unknown[] = [];
    await transaction.commit().catch((error: Error) => notes.push(error.name));
    notes.push(transaction.isActive());
    await transaction.abort().catch((error: Error) => notes.push(error.message));
    await fenced!.transaction().catch(() => notes.push('needs another producer'));
    await Promise.all([fenced!.disconnect(), next!.disconnect()]);
    return notes;
  }),
);

testOnBoth('a producer that was connected again begins a new transaction', async (broker) => {
  const topic = 'reconnected';
  await broker.createTopic({ topic, partitions: 1 });
  const producer = openLibrary(ours, broker).producer({ transactionalId: topic });
  for (const value of ['aborted', 'committed']) {
    await producer.connect();
    const transaction = await producer.transaction();
    await transaction.send({ topic, messages: [{ value }] });
    if (value === 'committed') await transaction.commit();
    await producer.disconnect();
  }
  const stored = await broker.waitForMessages(topic, 1);
  assert.deepEqual(
    stored.map(({ value }) => value),
    ['committed'],
  );
});

testOnBoth('the example of the documentation works', async (broker, t) => {
  process.env['KAFKA_BOOTSTRAP_SERVERS'] = broker.bootstrapServers;
  await broker.createTopic({ topic: 'letters', partitions: 1 });
  const printed = Promise.withResolvers<string>();
  t.mock.method(console, 'log', printed.resolve);
  t.mock.method(console, 'info', () => {});
  const name = 'from-kafkajs';
  await import(`../../../../examples/client/${name}.ts`);
  assert.equal(await printed.promise, 'anna: hello');
  process.emit('SIGTERM');
  await broker.untilConsumed('post');
});

testOnBoth(
  'a consumer restarts after an error that outlasts its retries, but not after a programming error',
  (broker) =>
    compare(async (library, name) => {
      const topic = `crashes-${name}`;
      await broker.createTopic({ topic, partitions: 1 });
      await broker.produce(topic, ['0', '1']);
      const retry = { initialRetryTime: 10, retries: 1 };
      const consumer = openLibrary(library, broker).consumer({ groupId: topic, maxWaitTimeInMs: 50, retry });
      await consumer.subscribe({ topic, fromBeginning: true });

      const crashes: unknown[] = [];
      const ended = Promise.withResolvers<void>();
      consumer.on(consumer.events.CRASH, ({ payload: { error, restart } }) => {
        // kafkajs also crashes on connections that it has just closed.
        if (!error.name.startsWith('KafkaJSConnection')) crashes.push([error.name, error.message, restart]);
        if (!restart) ended.resolve();
      });

      let calls = 0;
      await consumer.run({
        eachMessage: async ({ message }) => {
          if (message.offset === '1') throw new TypeError('wrong');
          if (calls++ < 2) throw new Error('later');
        },
      });
      await ended.promise;
      await consumer.disconnect();
      return crashes;
    }),
);

testOnBoth('a consumer also restarts after handlers that throw no errors', (broker) =>
  compare(async (library, name) => {
    const topic = `thrown-${name}`;
    await broker.createTopic({ topic, partitions: 1 });
    await broker.produce(topic, '0');

    const retry = { initialRetryTime: 10, retries: 0 };
    const consumer = openLibrary(library, broker).consumer({ groupId: topic, maxWaitTimeInMs: 50, retry });
    await consumer.subscribe({ topic, fromBeginning: true });
    const crashed = Promise.withResolvers<unknown>();
    consumer.on(consumer.events.CRASH, ({ payload: { error, restart } }) =>
      crashed.resolve([error.name, error.message, restart]),
    );

    let calls = 0;
    await consumer.run({
      eachMessage: async () => {
        if (calls++ === 0) throw 'no error';
      },
    });

    const crash = await crashed.promise;
    await broker.untilConsumed(topic);
    await consumer.disconnect();
    return crash;
  }),
);

testOnBoth('reads and writes all codecs, over TLS sockets of the application', async (broker, t) => {
  const ca = new CertificateAuthority('test CA');
  const { cert, key } = ca.issue('broker');
  const proxy = createServer({ cert, key }, (secured) => {
    const plain = connect({ host: '127.0.0.1', port: broker.port });
    secured.pipe(plain).pipe(secured);
    for (const socket of [secured, plain]) socket.on('error', () => {});
  });
  await new Promise<void>((resolve) => proxy.listen(0, '127.0.0.1', resolve));
  t.after(() => proxy.close());

  const { port } = proxy.address() as AddressInfo;
  const kafka = new Kafka({
    brokers: [broker.bootstrapServers],
    ssl: { ca: ca.cert, checkServerIdentity: () => undefined },
    socketFactory: ({ ssl, onConnect }) => connectSecurely({ host: '127.0.0.1', port, ...ssl }, onConnect),
    logLevel: logLevel.NOTHING,
  });
  await broker.createTopic({ topic: 'codecs', partitions: 1 });

  const producer = kafka.producer();
  await producer.connect();
  const codecs = Object.entries(CompressionTypes);
  for (const [value, compression] of codecs)
    await producer.send({ topic: 'codecs', compression, messages: [{ value: value.repeat(100) }] });
  await producer.disconnect();

  const consumer = kafka.consumer({ groupId: 'codecs' });
  await consumer.subscribe({ topic: 'codecs', fromBeginning: true });
  const values: string[] = [];
  const received = Promise.withResolvers<void>();
  await consumer.run({
    eachMessage: async ({ message }) => {
      if (values.push(String(message.value)) === codecs.length) received.resolve();
    },
  });

  await received.promise;
  await consumer.disconnect();
  assert.deepEqual(
    values,
    codecs.map(([value]) => value.repeat(100)),
  );
});
