/** The public methods of the adapter for kafkajs in random order. */
import assert from 'node:assert/strict';
import { type ConsumerRunConfig, Kafka, type KafkaMessage, logLevel, type Transaction } from '@skarab/kafkajs';
import { HANDLER_ERROR } from '../src/clients/random-calls.ts';
import { CALLS, fill, LIMIT_MS, partitions, RECORDS, readAll, testSeeds, topic, type World } from './random-world.ts';

function adapterOf({ client }: World): Kafka {
  const { bootstrapServers: brokers, environment } = client;
  // The adapter's own jitter does not come from the seed.
  const retry = { factor: 0, initialRetryTime: 50, retries: 2 };
  return new Kafka({ brokers, environment, retry, logLevel: logLevel.NOTHING });
}

const recordOf = (value: string) => ({ topic, messages: [{ partition: 0, value }] });

testSeeds('exactly the resolved sends are written, and the last of connect and disconnect counts', async (world) => {
  const { calls, wait } = world;
  const producer = adapterOf(world).producer();
  const sent: string[] = [];
  let serial = 0;
  let isWanted = false;

  const send = async (): Promise<void> => {
    const [value, wasWanted] = [String(serial++), isWanted];
    await producer.send(recordOf(value));
    assert.ok(wasWanted, 'a send has succeeded after disconnect');
    sent.push(value);
  };

  const setConnected = (isConnected: boolean): Promise<void> => {
    isWanted = isConnected;
    return isConnected ? producer.connect() : producer.disconnect();
  };

  await calls.run(CALLS, {
    connect: [3, () => setConnected(true)],
    disconnect: [2, () => setConnected(false)],
    send: [8, send],
  });
  await calls.settled();
  if (isWanted) await wait(send());
  await wait(producer.disconnect());
  assert.ok(sent.length > 0);
  assert.deepEqual((await readAll(world)).sort(), sent.sort());
});

testSeeds('exactly the messages of whole, committed transactions become visible', async (world) => {
  const { calls, wait } = world;
  const producer = adapterOf(world).producer({ transactionalId: topic });
  const begun: { handle: Transaction; values: string[]; isWhole: boolean }[] = [];
  const expected: string[] = [];
  let serial = 0;

  const send = async (isValid: boolean): Promise<void> => {
    const one = calls.recent(begun);
    const value = String(serial++);
    await one?.handle.send(recordOf(isValid ? value : (undefined as never))).catch((error: Error) => {
      one.isWhole &&= error.message.startsWith('Cannot continue to use transaction');
      throw error;
    });
    one?.values.push(value);
  };

  const commit = async (one = calls.recent(begun)): Promise<void> => {
    if (one === undefined) return;
    await one.handle.commit();
    assert.ok(one.isWhole, 'a transaction with a refused message was committed');
    expected.push(...one.values);
  };

  const offsets = { consumerGroupId: 'g', topics: [{ topic, partitions: [{ partition: 0, offset: '0' }] }] };
  await wait(producer.connect());
  await calls.run(CALLS, {
    transaction: [8, async () => begun.push({ handle: await producer.transaction(), values: [], isWhole: true })],
    send: [16, () => send(true)],
    refused: [1, () => send(false)],
    sendOffsets: [1, () => calls.recent(begun)?.handle.sendOffsets(offsets)],
    commit: [5, commit],
    abort: [3, () => calls.recent(begun)?.handle.abort()],
    connect: [3, () => producer.connect()],
    disconnect: [1, () => producer.disconnect()],
  });

  await calls.settled();
  await wait(producer.disconnect());
  assert.deepEqual(await readAll(world), expected);
});

testSeeds('a consumer commits only handled messages, and gets all of them unchanged', async (world) => {
  const { kafka, client, calls, chance, wait } = world;
  await fill(world);
  const adapter = adapterOf(world);
  const consumer = adapter.consumer({ groupId: 'g', retry: { retries: 1 }, maxBytesPerPartition: 200 });
  const admin = adapter.admin();
  const handled = new Set<string>();
  const resumes: (() => void)[] = [];
  let handlers = 0;

  const handle = async (partition: number, message: KafkaMessage, pause: () => () => void, faults: number) => {
    const name = `${partition}-${message.offset}`;
    assert.equal(String(message.value), name);
    if (chance(faults)) message.value!.fill(0);
    if (chance(faults / 2)) resumes.push(pause());
    if (chance(faults / 4)) await consumer.stop();
    handlers++;
    await client.pause(chance(0.5) ? 1 : 200);
    handlers--;
    if (chance(faults)) throw HANDLER_ERROR;
    handled.add(name);
  };

  /** The adapter retries whatever a handler throws, so a failed assertion must be reported past it. */
  const checked = (work: Promise<void>): Promise<void> => {
    calls.start('handler', () => work);
    return work;
  };

  const configOf = (faults: number): ConsumerRunConfig => ({
    partitionsConsumedConcurrently: chance(0.5) ? 1 : 2,
    ...(chance(0.5)
      ? { eachMessage: ({ partition, message, pause }) => checked(handle(partition, message, pause, faults)) }
      : {
          eachBatch: async ({ batch, pause, resolveOffset }) => {
            for (const message of batch.messages) {
              await checked(handle(batch.partition, message, pause, faults));
              resolveOffset(message.offset);
            }
          },
        }),
  });

  let runs = 0;
  const run = (): Promise<void> => {
    runs++;
    return consumer.run(configOf(0.1));
  };

  const end = async (call: () => Promise<void>): Promise<void> => {
    const runsBefore = runs;
    await call();
    assert.ok(handlers === 0 || runs > runsBefore, 'the consumer has stopped before its handler');
  };

  const observer = kafka.consumer({ groupId: 'g' });
  const checkCommits = async (): Promise<void> => {
    for (const { partition, offset } of await observer.committed(partitions))
      for (let i = 0; i < offset; i++)
        assert.ok(handled.has(`${partition}-${i}`), `${partition}-${i} was committed, but not handled`);
  };

  const partition = () => (chance(0.5) ? 0 : 1);
  const selection = () => [chance(0.5) ? { topic } : { topic, partitions: [partition()] }];
  await consumer.subscribe({ topic, fromBeginning: true });

  await calls.run(CALLS, {
    run: [8, run],
    stop: [1, () => end(consumer.stop)],
    disconnect: [1, () => end(consumer.disconnect)],
    connect: [1, () => consumer.connect()],
    subscribe: [1, () => consumer.subscribe({ topic, fromBeginning: true })],
    pause: [2, () => consumer.pause(selection())],
    resume: [4, () => consumer.resume(selection())],
    resumeOfHandler: [2, () => calls.recent(resumes)?.()],
    paused: [1, () => consumer.paused()],
    seek: [1, () => consumer.seek({ topic, partition: partition(), offset: chance(0.5) ? '0' : '-2' })],
    commitOffsets: [1, () => consumer.commitOffsets([{ topic, partition: partition(), offset: '0' }])],
    describeGroup: [1, () => consumer.describeGroup()],
    fetchOffsets: [1, () => admin.fetchOffsets({ groupId: 'g', topics: [topic] })],
    disconnectAdmin: [1, () => admin.disconnect()],
    committed: [4, checkCommits],
  });

  // The same consumer goes on, so that a pause or a partition that one of its runs has kept would show.
  await wait(consumer.stop());
  await wait(consumer.run(configOf(0)));
  await calls.simulation.until('all messages are handled', () => handled.size === RECORDS, LIMIT_MS);
  calls.start('disconnect', () => consumer.disconnect());
  await calls.settled();
  await wait(checkCommits());
});
