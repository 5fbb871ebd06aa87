/**
 * @skarab/client: what its clients do on any broker; codecs, acks and transactions, read by Kafka's console consumer.
 */
import assert from 'node:assert/strict';
import { type ConsumerOptions, Kafka, text } from '@skarab/client';
import {
  consumerCases,
  FAST_GROUPS,
  handoverCases,
  producerCases,
  Scene,
  shareCases,
  transactionCases,
} from '@skarab/client/testing';
import { simulateDelay } from '../../harness/delays.ts';
import { requireKafkaJvm } from '../../harness/kafka-jvm/jvm.ts';
import { testOnBoth } from '../harness.ts';

testOnBoth('@skarab/client reads and writes', async (t, start) => {
  const jvm = await requireKafkaJvm(t);
  const broker = await start(FAST_GROUPS);
  if (jvm === undefined || broker === undefined) return;

  const { bootstrapServers } = broker;
  const kafka = new Kafka({ bootstrapServers });
  const scene = new Scene(kafka);
  const cases = { ...producerCases, ...consumerCases, ...handoverCases, ...shareCases, ...transactionCases };
  for (const [name, run] of Object.entries(cases)) await t.test(name, () => run(scene));
  const expected: string[] = [];

  for (const compression of ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const) {
    await using producer = kafka.producer({ compression });
    for (let i = 0; i < 100; i++) {
      producer.write({
        topic: 'many',
        key: `k${i % 3}`,
        value: `${compression} ${i}`,
        headers: { codec: compression },
      });
      expected.push(`codec:${compression}\tk${i % 3}\t${compression} ${i}`);
    }
    await producer.flush();
  }

  for (const acks of [0, 1, 'all'] as const) {
    await using producer = kafka.producer({ acks });
    const { offset } = await producer.send({ topic: 'many', value: `acks ${acks} é` });
    assert.equal(offset >= 0, acks !== 0);
    expected.push(`NO_HEADERS\tnull\tacks ${acks} é`);
  }

  await using producer = kafka.producer({ transactionalId: 'bank' });
  for (const value of ['committed', 'aborted', 'last']) {
    const transaction = await producer.beginTransaction();
    transaction.write({ topic: 'many', key: 'k', value });
    if (value !== 'aborted') expected.push(`NO_HEADERS\tk\t${value}`);
    // Aborting drops what was not sent.
    await producer.flush();
    await (value === 'aborted' ? transaction.abort() : transaction.commit());
  }

  await noticesLostRecords(kafka);
  const columns = ['print.headers=true', 'print.key=true'].flatMap((column) => ['--formatter-property', column]);
  const { stdout, stderr } = await jvm.run('console-consumer', [
    ...['--bootstrap-server', bootstrapServers, '--topic', 'many', '--from-beginning', '--timeout-ms', '20000'],
    ...['--max-messages', String(expected.length), '--isolation-level', 'read_committed', ...columns],
  ]);
  assert.deepEqual(stdout.trimEnd().split('\n').sort(), expected.sort(), stderr);
});

/** A group has committed an offset that the log, after an unclean election, does not reach any more. */
async function noticesLostRecords(kafka: Kafka): Promise<void> {
  await using producer = kafka.producer();
  for (const value of ['a', 'b']) await producer.send({ topic: 'truncated', value });
  const options = { groupId: 'truncated', topics: 'truncated', value: text } as const;

  const read = async (autoOffsetReset: ConsumerOptions['autoOffsetReset']): Promise<string | null> => {
    await using consumer = kafka.consumer({ ...options, autoOffsetReset });
    for await (const { value } of consumer) return value;
    return null;
  };

  const offsets = [{ topic: 'truncated', partition: 0, offset: 9, leaderEpoch: 0 }];
  const committer = kafka.consumer({ groupId: 'truncated' });
  await committer.commit(offsets);
  await committer.close();
  await assert.rejects(read('none'), { code: 'LOG_TRUNCATION', message: /from offset 2 to 9/ });

  const next = read('earliest');
  // The consumer continues at the end of the log as it is at that time.
  while ((await Promise.race([next, simulateDelay(100)])) === undefined)
    await producer.send({ topic: 'truncated', value: 'c' });
  assert.equal(await next, 'c');
}
