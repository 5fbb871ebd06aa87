import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { silentLogger, systemClock } from '@skarab/base';
import { OnDemand, prepareTopic, TopicLog } from '@skarab/service';
import { startBroker } from '@skarab/testing';

const broker = await startBroker();
after(() => broker.close());
const kafka = await broker.client();

/** Opens a log that collects the values of its records, and cannot apply the value `bad`. */
async function open(name: string, from: 'earliest' | 'latest', values: unknown[] = []): Promise<TopicLog> {
  await using admin = kafka.admin();
  const topic = await prepareTopic(
    admin,
    { name, partitions: 2, configs: { 'cleanup.policy': 'compact' }, from },
    systemClock,
  );
  return new TopicLog(topic, {
    kafka,
    clock: systemClock,
    logger: silentLogger,
    isolationLevel: 'read_committed',
    apply: ({ value }) => {
      assert.notEqual(value, 'bad');
      values.push(value);
    },
  });
}

test('replays the topic or reads only new records, and skips a record that cannot be applied', async (t) => {
  const [replayed, fresh]: [unknown[], unknown[]] = [[], []];
  const writer = await open('state', 'earliest');
  for (const value of ['old', 'bad']) await writer.append(1, 'key', value);
  const logs = [await open('state', 'earliest', replayed), await open('state', 'latest', fresh)];
  t.after(() => Promise.all([writer, ...logs].map((log) => log.close())));
  await writer.append(1, 'key', null);
  for (const log of logs) await log.readToEnd(1);
  assert.deepEqual([replayed, fresh], [['old', null], [null]]);
});

test('reads to an end that consists of aborted records and their marker', async (t) => {
  const values: unknown[] = [];
  const log = await open('transactions', 'earliest', values);
  t.after(() => log.close());
  await log.append(0, 'key', 'kept');
  await using producer = kafka.producer({ transactionalId: 'writer' });
  const transaction = await producer.beginTransaction();
  await transaction.send({ topic: 'transactions', partition: 0, key: 'key', value: 'aborted' });
  await transaction.abort();
  await log.readTo(0, 3);
  assert.deepEqual(values, ['kept']);
  assert.equal(await log.reaches(0, 4, 10), false);
});

test('closing ends the waits, and a log on demand is replaced after it has stopped', async () => {
  const onDemand = new OnDemand(() => open('closed', 'earliest'));
  const first = await onDemand.get();
  assert.equal(await onDemand.get(), first);
  const waiting = assert.rejects(first.readTo(0, 1), /was closed/);
  await first.close();
  await waiting;
  assert.notEqual(await onDemand.get(), first);
  await onDemand.close();
  await assert.rejects(onDemand.get(), /is stopping/);
});

test('a service starts although a broker does not know its new topic yet', async () => {
  broker.faults.fail('DescribeConfigs', 'UNKNOWN_TOPIC_OR_PARTITION', { times: 2 });
  await (await open('just-created', 'earliest')).close();
});
