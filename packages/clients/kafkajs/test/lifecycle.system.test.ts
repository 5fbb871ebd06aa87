/** Runs, pauses, transactions and connections at their beginnings and ends, and what must not be lost there. */
import assert from 'node:assert/strict';
import { connect } from 'node:net';
import type { Consumer, ConsumerConfig, EachBatchPayload, ISocketFactory } from 'kafkajs';
import type { AnyBroker } from '../../../../tests/harness/client-tests/any-broker.ts';
import { testOnBoth } from '../../../../tests/harness/client-tests/both-brokers.ts';
import { testOnClusters } from '../../../../tests/harness/client-tests/both-clusters.ts';
import { simulateDelay } from '../../../../tests/harness/delays.ts';
import { until } from '../../../../tests/harness/eventually.ts';
import { openLibrary, ours } from './libraries.ts';

const QUICK = { retries: 1, initialRetryTime: 10 };

/** Returns a consumer of a new topic, which has a, b and c in its first partition. */
async function consumerOf(
  broker: AnyBroker,
  topic: string,
  config: Partial<ConsumerConfig> = {},
  fromBeginning = true,
): Promise<Consumer> {
  await broker.createTopic({ topic, partitions: 1 });
  await broker.produce(topic, ['a', 'b', 'c']);
  const consumer = openLibrary(ours, broker).consumer({ groupId: topic, maxWaitTimeInMs: 20, ...config });
  await consumer.subscribe({ topic, fromBeginning });
  return consumer;
}

const valuesOf = async (broker: AnyBroker, topic: string): Promise<string> =>
  (await broker.messages(topic)).map(({ value }) => value).join();

testOnBoth('seek, pause and commitOffsets work right after a run that was not awaited', async (broker) => {
  const topic = 'right-after';
  const consumer = await consumerOf(broker, topic);
  const values: string[] = [];
  void consumer.run({ autoCommit: false, eachMessage: async ({ message }) => void values.push(String(message.value)) });
  consumer.pause([{ topic }]);
  consumer.seek({ topic, partition: 0, offset: 2 as never });
  await consumer.commitOffsets([{ topic, partition: 0, offset: '1' }]);
  assert.deepEqual([consumer.paused(), values], [[{ topic, partitions: [0] }], []]);
  consumer.resume([{ topic }]);
  await until(() => values.length > 0);
  await consumer.disconnect();
  assert.deepEqual(values, ['c']);
});

testOnBoth('a pause ends with its run, and heartbeat does not take it for a rebalance', async (broker) => {
  const topic = 'paused-run';
  const consumer = await consumerOf(broker, topic, { retry: { retries: 0, initialRetryTime: 10 } });
  let resume: (() => void) | undefined;
  const values: string[] = [];

  await consumer.run({
    eachMessage: async ({ message, pause, heartbeat }) => {
      if (resume === undefined) {
        resume = pause();
        throw new Error('too many requests');
      }
      values.push(String(message.value));
      consumer.pause([{ topic }]);
      // It belongs to the run that has crashed.
      resume();
      await heartbeat();
      values.push(`${consumer.paused().length}`);
      consumer.resume([{ topic }]);
    },
  });

  await until(() => values.length >= 6);
  await consumer.disconnect();
  assert.equal(values.join(''), 'a1b1c1');
});

testOnBoth('the retries of a message run out while another partition succeeds', async (broker) => {
  const topic = 'poisoned';
  await broker.createTopic({ topic, partitions: 2 });
  const kafka = openLibrary(ours, broker);
  const producer = kafka.producer();
  await producer.connect();

  const send = (partition: number) => producer.send({ topic, messages: [{ partition, value: 'v' }] });
  await send(0);
  const retry = { retries: 2, initialRetryTime: 50, restartOnFailure: async () => false };
  const consumer = kafka.consumer({ groupId: topic, retry, maxWaitTimeInMs: 5 });
  const crashed = new Promise((resolve) => consumer.on(consumer.events.CRASH, resolve));
  let attempts = 0;
  await consumer.subscribe({ topic, fromBeginning: true });

  await consumer.run({
    eachMessage: async ({ partition }) => {
      if (partition === 1) return;
      attempts++;
      await send(1);
      throw new Error('cannot be handled');
    },
  });

  await crashed;
  await Promise.all([consumer.disconnect(), producer.disconnect()]);
  assert.equal(attempts, 3);
});

testOnBoth('a group that starts at the end skips nothing if it restarts before its first commit', async (broker) => {
  for (const autoCommit of [true, false]) {
    const topic = `first-end-${autoCommit}`;
    let consumer = await consumerOf(broker, topic, {}, false);
    await consumer.run({ autoCommit, eachMessage: async () => {} });
    await consumer.disconnect();
    await broker.produce(topic, 'meanwhile');
    consumer = openLibrary(ours, broker).consumer({ groupId: topic });
    await consumer.subscribe({ topic });
    const values: string[] = [];
    await consumer.run({ autoCommit, eachMessage: async ({ message }) => void values.push(String(message.value)) });
    await broker.produce(topic, 'later');
    await until(() => values.includes('later'));
    await consumer.disconnect();
    assert.deepEqual(values, ['meanwhile', 'later']);
  }
});

testOnBoth('with commitFirstOffsets: false, only the same consumer remembers where it has started', async (broker) => {
  const topic = 'never-committed';
  const read = async (consumer: Consumer, last: string): Promise<string[]> => {
    const values: string[] = [];
    const config = { autoCommit: false, commitFirstOffsets: false };
    await consumer.run({ ...config, eachMessage: async ({ message }) => void values.push(String(message.value)) });
    await broker.produce(topic, last);
    await until(() => values.includes(last));
    await consumer.disconnect();
    return values;
  };
  const first = await consumerOf(broker, topic, {}, false);
  assert.deepEqual([await read(first, 'd'), await read(first, 'e')], [['d'], ['d', 'e']]);
  const second = openLibrary(ours, broker).consumer({ groupId: topic });
  await second.subscribe({ topic });
  assert.deepEqual(await read(second, 'f'), ['f']);
});

testOnBoth('a handler can stop its consumer, and other calls of stop wait for the handler', async (broker) => {
  const consumer = await consumerOf(broker, 'stops-itself');
  const events: string[] = [];
  consumer.on(consumer.events.STOP, () => events.push('STOP'));
  await consumer.run({
    eachMessage: async () => {
      await consumer.disconnect();
      events.push('stopping');
      await simulateDelay(100);
      events.push('handled');
    },
  });
  await until(() => events.length > 0);
  await Promise.all([consumer.stop(), consumer.stop()]);
  assert.deepEqual(events, ['stopping', 'handled', 'STOP']);
  assert.throws(() => consumer.pause([{ topic: 'stops-itself' }]), /run must be called first/);
});

testOnBoth('a repeated message has the bytes of the log', async (broker) => {
  const consumer = await consumerOf(broker, 'overwritten', { retry: QUICK });
  const values: string[] = [];
  await consumer.run({
    eachMessage: async ({ message }) => {
      if (values.push(String(message.value)) > 1) return;
      message.value!.fill('x');
      throw new Error('again');
    },
  });
  await until(() => values.length === 4);
  await consumer.disconnect();
  assert.equal(values.join(''), 'aabc');
});

testOnBoth(
  'a send that was not awaited belongs to its transaction, and fails its commit if it fails',
  async (broker) => {
    const topic = 'not-awaited';
    await broker.createTopic({ topic, partitions: 1 });
    const kafka = openLibrary(ours, broker);
    const producer = kafka.producer({ transactionalId: topic });
    await producer.connect();

    const send = (to: Pick<typeof producer, 'send'>, value: string) => to.send({ topic, messages: [{ value }] });
    const aborted = await producer.transaction();
    const late = assert.rejects(send(aborted, 'aborted'));
    await aborted.abort();
    const failed = await producer.transaction();
    await Promise.all([late, send(failed, 'half'), assert.rejects(send(failed, undefined as never))]);
    await assert.rejects(failed.commit(), /A call of this transaction has failed/);

    await failed.abort();
    const committed = await producer.transaction();
    await assert.rejects(failed.commit(), /once ended/);

    await Promise.all([send(committed, 'committed'), committed.commit(), producer.disconnect(), producer.disconnect()]);
    const consumer = kafka.consumer({ groupId: topic });
    await consumer.subscribe({ topic, fromBeginning: true });
    const first = new Promise(
      (resolve) => void consumer.run({ eachMessage: async ({ message }) => resolve(String(message.value)) }),
    );
    assert.equal(await first, 'committed');
    await consumer.disconnect();
  },
);

testOnBoth('a partition stores all messages of a call or none, whatever happens to other calls', async (broker) => {
  const topic = 'all-or-none';
  const kafka = openLibrary(ours, broker);
  const [admin, producer] = [kafka.admin(), kafka.producer()];
  const configEntries = [{ name: 'cleanup.policy', value: 'compact' }];
  await admin.createTopics({ topics: [{ topic, numPartitions: 1, configEntries }] });
  await producer.connect();
  const keyed = (value: string) => ({ key: value.slice(0, 1), value });

  const send = (...messages: object[]) =>
    producer.send({ topic, messages: messages as never }).then(
      () => 'ok',
      ({ type = 'invalid' }) => type,
    );

  await send(keyed('a'));
  const withoutKey = [send(keyed('b')), send(keyed('x'), { value: 'no key' }), send(keyed('c'), keyed('d'))];
  assert.deepEqual(await Promise.all(withoutKey), ['ok', 'INVALID_RECORD', 'ok']);

  const tooLarge = [send(keyed('e')), send(keyed('x'), keyed('y'.repeat(2_000_000)), keyed('z')), send(keyed('f'))];
  assert.deepEqual(await Promise.all(tooLarge), ['ok', 'MESSAGE_TOO_LARGE', 'ok']);
  assert.equal(await send(keyed('x'), { key: 'k', value: 7 }), 'invalid');
  await Promise.all([admin.disconnect(), producer.disconnect()]);
  assert.equal(await valuesOf(broker, topic), 'a,b,c,d,e,f');
});

testOnBoth('takes options as loosely as kafkajs, and timeouts of calls open no connections', async (broker) => {
  const topic = 'loose';
  await broker.createTopic({ topic, partitions: 1 });
  let [lookUps, sockets] = [0, 0];
  const brokers = async () => [++lookUps === 1 ? '127.0.0.1:1' : broker.bootstrapServers];

  const socketFactory: ISocketFactory = ({ host, port, onConnect }) => {
    sockets++;
    return connect({ host, port }, onConnect);
  };

  const loose = { ssl: null, sasl: null, clientId: null, requestTimeout: '30000', retry: { initialRetryTime: '10' } };
  const kafka = new ours.Kafka({ brokers, socketFactory, logLevel: ours.logLevel.NOTHING, ...(loose as object) });
  const producer = kafka.producer({ maxInFlightRequests: null as never });
  await producer.connect();
  for (let timeout = 0; timeout < 20; timeout++)
    await producer.send({ topic, acks: '1' as never, timeout, messages: [{ value: 'v' }] });
  assert.ok(sockets <= 5, `${sockets} connections`);

  const consumer = kafka.consumer({ groupId: topic, sessionTimeout: '10000' as never, heartbeatInterval: 10_000 / 3 });
  await consumer.subscribe({ topic, fromBeginning: true });
  await new Promise((resolve) => void consumer.run({ eachMessage: async () => resolve(undefined) }));
  await Promise.all([consumer.disconnect(), producer.disconnect()]);
});

testOnClusters('old and new clients go on when the broker in brokers has left', async (cluster) => {
  const kafka = openLibrary(ours, { bootstrapServers: cluster.bootstrapServers.split(',')[0]! });
  const [admin, producer] = [kafka.admin(), kafka.producer()];
  await cluster.createTopic({ topic: 'left-behind', partitions: 1, replicationFactor: 3 });
  await Promise.all([admin.connect(), producer.connect()]);
  await cluster.stop(1);
  await producer.send({ topic: 'left-behind', messages: [{ value: 'v' }] });
  assert.ok((await admin.listTopics()).includes('left-behind'));
  const later = kafka.producer();
  await later.connect();
  await Promise.all([admin.disconnect(), producer.disconnect(), later.disconnect()]);
  await cluster.start(1);
});

testOnBoth('messages are sent as they were at the call, also if the application reuses its objects', async (broker) => {
  const topic = 'reused-messages';
  await broker.createTopic({ topic, partitions: 1 });
  const producer = openLibrary(ours, broker).producer();
  await producer.connect();
  const message = { value: 'a' };
  const messages = [message];
  const first = producer.send({ topic, messages });
  message.value = 'b';
  const second = producer.send({ topic, messages });
  messages.length = 0;
  await Promise.all([first, second, producer.disconnect()]);
  assert.equal(await valuesOf(broker, topic), 'a,b');
});

testOnBoth(
  'a handler can pause, return, and resolve its offsets later; its resume ends no later pause',
  async (broker) => {
    const topic = 'resolved-later';
    const consumer = await consumerOf(broker, topic);
    const calls: { payload: EachBatchPayload; resume: () => void }[] = [];
    let ended = 0;
    consumer.on(consumer.events.END_BATCH_PROCESS, () => ended++);
    await consumer.run({
      eachBatchAutoResolve: false,
      eachBatch: async (payload) => void calls.push({ payload, resume: payload.pause() }),
    });

    await until(() => ended === 1);
    const { payload, resume } = calls[0]!;
    assert.throws(() => payload.resolveOffset(undefined as never), /Invalid offset/);

    payload.resolveOffset('0');
    resume();
    await until(() => ended === 2);
    resume();
    assert.deepEqual([calls[1]!.payload.batch.firstOffset(), consumer.paused().length], ['1', 1]);
    await consumer.disconnect();
  },
);

testOnBoth(
  'a timer of an earlier message that disconnects waits for the handler of the current one',
  async (broker) => {
    const consumer = await consumerOf(broker, 'stopped-later');
    const events: string[] = [];
    await consumer.run({
      eachMessage: async ({ message }) => {
        if (message.offset === '0') {
          void until(() => events.length > 0)
            .then(() => consumer.disconnect())
            .then(() => events.push('disconnected'));
          return;
        }
        events.push('begun');
        await simulateDelay(100);
        events.push('handled');
      },
    });
    await until(() => events.includes('disconnected'));
    assert.equal(events.at(-2), 'handled');
  },
);

testOnBoth('disconnect ends the retries of connect', async (broker) => {
  let address = '127.0.0.1:1';
  let attempts = 0;
  const brokers = () => {
    attempts++;
    return [address];
  };
  const producer = new ours.Kafka({ brokers, logLevel: ours.logLevel.NOTHING }).producer();
  const connecting = assert.rejects(producer.connect());
  await until(() => attempts > 1);
  await producer.disconnect();
  address = broker.bootstrapServers;
  await connecting;
});
