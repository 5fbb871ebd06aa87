/** Real members with SQLite count on three real nodes, while members and nodes are killed and paused. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LineProcess } from '@skarab/bench';
import { Kafka } from '@skarab/client';
import { long } from '@skarab/streams';
import { ProcessCluster } from '../../harness/cluster/process-cluster.ts';
import { quietPeriod, simulateDelay } from '../../harness/delays.ts';
import { until } from '../../harness/eventually.ts';
import { committedOutput } from '../../harness/streams/committed-output.ts';
import { untilDrained } from '../../harness/streams/group-progress.ts';
import { QUICK_GROUPS, startOurMember } from '../../harness/streams/member-process.ts';
import { isFullRun } from '../../harness/time-limits.ts';
import { scratchDirectory, skarab } from '../../interop/harness.ts';

const KEYS = 200;
const TIMEOUT_MS = 240_000;

test('counts stay exact while members and nodes are killed and paused, and a restart restores only the tail', {
  timeout: 900_000,
}, async (t) => {
  const nodes = [1, 2, 3].map((id) => ({ id, roles: 'broker,controller' as const, distribution: skarab }));
  const properties = { ...QUICK_GROUPS, 'default.replication.factor': '3', 'group.streams.session.timeout.ms': '4000' };
  const cluster = await ProcessCluster.start({ nodes, properties });
  t.after(() => cluster.end());
  const { bootstrapServers } = cluster;
  const kafka = new Kafka({ bootstrapServers });
  await using admin = kafka.admin();
  await using producer = kafka.producer();
  await admin.createTopics(['in', 'out'].map((name) => ({ name, partitions: 4, replicationFactor: 3 })));

  const stateDirectory = await scratchDirectory(t);
  const options = {
    topology: 'count',
    input: 'in',
    output: 'out',
    applicationId: 'app',
    bootstrapServers,
    stateDirectory,
  };

  const start = async (): Promise<[LineProcess, restored: number]> => {
    const member = await startOurMember();
    t.after(() => member.close());
    const settings = { recordCacheBytes: 0, checkpointIntervalMs: 200, transactionTimeoutMs: 4000 };
    const metrics = await member.run('start', { ...options, ...settings }, TIMEOUT_MS);
    return [member, metrics['org.apache.kafka.stream.task.restore.total']!];
  };

  const kill = async (member: LineProcess): Promise<void> => {
    process.kill(member.pid, 'SIGKILL');
    await member.close();
  };

  let rounds = 0;
  const write = async (): Promise<void> => {
    rounds++;
    for (let key = 0; key < KEYS; key++) producer.write({ topic: 'in', key: String(key), value: '' });
    await producer.flush();
  };
  const drained = (): Promise<void> => untilDrained(admin, 'app', ['in']);

  while (rounds < 20) await write();
  let [first] = await start();
  await drained();
  // The member may learn of its last commit later than this process, so one look is not enough.
  for (let times = 0; times < 3; await quietPeriod(50)) {
    const metrics = await first.run('metrics', {}, TIMEOUT_MS);
    times = metrics['org.apache.kafka.stream.state.unwritten.bytes'] === 0 ? times + 1 : 0;
  }
  await write();
  await kill(first);
  const [restarted, restored] = await start();
  first = restarted;
  assert.ok(restored <= 2 * KEYS, `${restored} records were restored`);

  const stop = new AbortController();
  const writing = (async () => {
    for (; !stop.signal.aborted; await simulateDelay(200)) await write();
  })();

  for (let node = 1; node <= (isFullRun ? 3 : 1); node++) {
    const [second] = await start();
    await cluster.node(node).kill();
    await kill(first);
    [first] = await start();
    process.kill(second.pid, 'SIGSTOP');
    await until(
      async () => (await first.run('metrics', {}, TIMEOUT_MS))['org.apache.kafka.stream.thread.active.tasks']! >= 4,
    );
    process.kill(second.pid, 'SIGCONT');
    await cluster.node(node).start();
    await second.run('stop', {}, TIMEOUT_MS);
  }

  stop.abort();
  await writing;
  await drained();

  const counts = Map.groupBy(await committedOutput(kafka, 'out', long), ([key]) => key);
  assert.equal(counts.size, KEYS);
  const expected = Array.from({ length: rounds }, (_, index) => index + 1);
  for (const [key, records] of counts)
    assert.deepEqual(
      records.map(([, count]) => count),
      expected,
      `the counts of ${key}`,
    );
});
