/** Transactional producers against a real broker in this process, with both versions of transactions. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import { Kafka, text } from '@skarab/client';
import { Scene, take, transactionCases } from '@skarab/client/testing';
import { startBroker } from '@skarab/testing';
import { lasting } from '../../../../tests/harness/client-tests/any-faults.ts';
import { limitMs, testAlone, testWithFaults } from '../../../../tests/harness/client-tests/both-brokers.ts';
import { simulateDelay } from '../../../../tests/harness/delays.ts';
import { eventually, until } from '../../../../tests/harness/eventually.ts';

async function useVersion(kafka: Kafka, level: number): Promise<void> {
  await using admin = kafka.admin();
  const type = level === 1 ? 'safe-downgrade' : 'upgrade';
  await admin.updateFeatures({ name: 'transaction.version', level, type });
  await eventually(async () => {
    const { features } = await admin.describeFeatures();
    assert.equal(features.find(({ name }) => name === 'transaction.version')?.level, level);
  });
}

async function runCases(t: TestContext, kafka: Kafka): Promise<void> {
  for (const [name, run] of Object.entries(transactionCases)) await t.test(name, () => run(new Scene(kafka)));
}

test('transactions of version 2', async (t) => {
  await using broker = await startBroker();
  await runCases(t, new Kafka({ bootstrapServers: broker.bootstrapServers }));
});

testAlone('transactions of version 1', async ({ bootstrapServers }, t) => {
  const kafka = new Kafka({ bootstrapServers });
  await useVersion(kafka, 1);
  await runCases(t, kafka);
});

test('flush waits for the unsent records that fail together with their transaction', async () => {
  await using broker = await startBroker();
  await broker.createTopic({ topic: 'refused' });
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers });
  await using producer = kafka.producer({ transactionalId: 'refused', batchSize: 100 });
  const transaction = await producer.beginTransaction();
  broker.faults.fail('Produce', 'INVALID_RECORD');
  let failures = 0;
  // The second batch waits for the response to the first.
  for (const letter of 'ab') transaction.send({ topic: 'refused', value: letter.repeat(100) }).catch(() => failures++);
  await producer.flush();
  assert.equal(failures, 2);
});

test('the process stays alive while a transactional producer looks for a broker', async () => {
  const program = `
    import { Kafka } from '@skarab/client';
    const kafka = new Kafka({ bootstrapServers: '127.0.0.1:1', requestTimeoutMs: 100 });
    const producer = kafka.producer({ transactionalId: 'bank', maxBlockMs: 100 });
    await producer.beginTransaction().catch((error) => console.log(error.code));`;
  const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '--eval', program], {
    cwd: import.meta.dirname,
  });
  assert.equal(stdout, 'REFUSED\n');
});

testAlone('a transaction ends as it began when the cluster is upgraded meanwhile', async (broker) => {
  await broker.createTopic({ topic: 'upgraded', partitions: 2 });
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers });
  await useVersion(kafka, 1);
  await using producer = kafka.producer({ transactionalId: 'upgraded' });
  const transaction = await producer.beginTransaction();
  await transaction.send({ topic: 'upgraded', value: 'a' });
  await useVersion(kafka, 2);
  broker.dropConnections();
  await transaction.send({ topic: 'upgraded', value: 'b' });
  await transaction.commit();
  for (const value of ['c', 'd']) await producer.transaction((next) => next.send({ topic: 'upgraded', value }));
  await using consumer = kafka.consumer({ value: text, isolationLevel: 'read_committed' });
  consumer.assign([0, 1].map((partition) => ({ topic: 'upgraded', partition, offset: 0 })));
  assert.deepEqual((await take(consumer, 4)).sort(), ['a', 'b', 'c', 'd']);
});

testWithFaults(
  'records are processed once although the coordinator does not respond to the commit in time',
  async (broker) => {
    for (const topic of ['late-words', 'late-shouts']) await broker.createTopic({ topic });
    await broker.produce('late-words', ['a', 'b']);
    const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers });
    await using producer = kafka.producer({ transactionalId: 'late-shouter', maxBlockMs: limitMs(200) });
    const options = { topics: 'late-words', value: text, autoOffsetReset: 'earliest', autoCommit: false } as const;
    await using consumer = kafka.consumer({ ...options, groupId: 'late-shouter', maxPollRecords: 1 });
    broker.faults.fail('EndTxn', 'COORDINATOR_LOAD_IN_PROGRESS', lasting(limitMs(200) + 500));

    const shout = async (): Promise<void> => {
      for await (const batch of consumer.batches()) {
        await producer.transaction(async (transaction) => {
          for (const { value } of batch) transaction.write({ topic: 'late-shouts', value: `${value}!` });
          await transaction.consumed(batch);
        });
        if (batch.lastOffset === 1) break;
      }
    };

    // As an application that starts again after errors.
    await shout().catch(shout);
    await using reader = kafka.consumer({ value: text, isolationLevel: 'read_committed' });
    reader.assign([{ topic: 'late-shouts', partition: 0, offset: 0 }]);
    assert.deepEqual(await take(reader, 2), ['a!', 'b!']);
  },
);

testAlone('requests that are repeated after a lost connection do not reach the next transaction', async (broker, t) => {
  await broker.createTopic({ topic: 'repeated' });
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers });

  for (const version of [2, 1])
    await t.test(`version ${version}`, async () => {
      await useVersion(kafka, version);
      await using producer = kafka.producer({ transactionalId: `repeated-${version}` });
      const api = version === 1 ? 'AddPartitionsToTxn' : 'TxnOffsetCommit';
      broker.faults.clear();
      broker.faults.dropConnection(api).dropConnection(api);
      const failed = producer.transaction(async (transaction) => {
        transaction.write({ topic: 'repeated', value: 'lost' });
        const offsets = [{ topic: 'repeated', partition: 0, offset: 1 }];
        transaction.sendOffsets(offsets, { groupId: 'repeated' }).catch(() => {});
        await until(() => broker.faults.pending.length <= 1);
        throw new Error('no funds');
      });
      await assert.rejects(failed, /no funds/);
      await producer.transaction(async (transaction) => {
        await simulateDelay(1000);
        await transaction.send({ topic: 'repeated', value: 'paid' });
      });
    });
});
