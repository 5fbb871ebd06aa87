/** Real members on a JVM broker of Kafka 3.9, which has no streams groups. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import type { LineProcess } from '@skarab/bench';
import { Kafka } from '@skarab/client';
import { long } from '@skarab/streams';
import { simulateDelay } from '../../harness/delays.ts';
import { until } from '../../harness/eventually.ts';
import { committedOutput } from '../../harness/streams/committed-output.ts';
import { untilDrained } from '../../harness/streams/group-progress.ts';
import { startOurMember } from '../../harness/streams/member-process.ts';
import { requireKafka3, startCluster } from '../cluster/harness.ts';
import { scratchDirectory } from '../harness.ts';

const KEYS = 100;
const TIMEOUT_MS = 240_000;

test('counts stay exact on Kafka 3.9 while members are killed and paused, and a restart restores nothing', {
  timeout: 900_000,
}, async (t) => {
  const distribution = await requireKafka3(t);
  if (distribution === undefined) return;
  const { bootstrapServers } = await startCluster(t, {
    nodes: [{ id: 1, roles: 'broker,controller', distribution }],
    properties: {
      'group.initial.rebalance.delay.ms': '3000',
      'offsets.topic.replication.factor': '1',
      'transaction.state.log.replication.factor': '1',
      'transaction.state.log.min.isr': '1',
      'transaction.state.log.num.partitions': '1',
      'transaction.abort.timed.out.transaction.cleanup.interval.ms': '1000',
    },
  });
  const kafka = new Kafka({ bootstrapServers });
  await using admin = kafka.admin();
  await using producer = kafka.producer();
  await admin.createTopics(['in', 'out'].map((name) => ({ name, partitions: 4 })));

  const directory = await scratchDirectory(t);
  const launch = async (): Promise<LineProcess> => {
    const member = await startOurMember();
    t.after(() => member.close());
    return member;
  };
  const start = async (member: LineProcess, disk: string): Promise<LineProcess> => {
    const times = { sessionTimeoutMs: 6000, heartbeatIntervalMs: 300, transactionTimeoutMs: 4000 };
    const state = { stateDirectory: join(directory, disk), recordCacheBytes: 0, acceptableRecoveryLag: 200 };
    const options = { topology: 'count', input: 'in', output: 'out', applicationId: 'app', bootstrapServers };
    await member.run('start', { ...options, ...times, ...state }, TIMEOUT_MS);
    return member;
  };
  const metric = async (member: LineProcess, name: string): Promise<number> =>
    (await member.run('metrics', {}, TIMEOUT_MS))[`org.apache.kafka.stream.${name}`]!;
  const untilActive = (member: LineProcess, count: number) =>
    until(async () => (await metric(member, 'thread.active.tasks')) === count, `a member runs ${count} tasks`);

  let rounds = 0;
  const stop = new AbortController();
  const writing = (async () => {
    for (; !stop.signal.aborted; await simulateDelay(200)) {
      rounds++;
      for (let key = 0; key < KEYS; key++) producer.write({ topic: 'in', key: String(key), value: '' });
      await producer.flush();
    }
  })();
  t.after(() => stop.abort());

  let first = await start(await launch(), 'a');
  const second = await start(await launch(), 'b');
  await untilActive(second, 2);
  process.kill(first.pid, 'SIGKILL');
  await first.close();
  first = await start(await launch(), 'a');
  await untilActive(first, 2);
  process.kill(second.pid, 'SIGSTOP');
  await untilActive(first, 4).finally(() => process.kill(second.pid, 'SIGCONT'));
  await untilActive(first, 2);
  await untilActive(second, 2);

  stop.abort();
  await writing;
  await untilDrained(admin, 'app', ['in']);
  await Promise.all([first, second].map((member) => member.run('stop', {}, TIMEOUT_MS)));
  await Promise.all([start(first, 'b'), start(second, 'a')]);
  for (const member of [first, second]) await untilActive(member, 2);
  assert.deepEqual([await metric(first, 'task.restore.total'), await metric(second, 'task.restore.total')], [0, 0]);

  const counts = Map.groupBy(await committedOutput(kafka, 'out', long), ([key]) => key);
  const expected = Array.from({ length: rounds }, (_, index) => index + 1);
  assert.equal(counts.size, KEYS);
  for (const [key, records] of counts)
    assert.deepEqual(
      records.map(([, count]) => count),
      expected,
      `the counts of ${key}`,
    );
});
