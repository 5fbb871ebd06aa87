/** Members in this process restore large stores from a broker in another, so that the event loop is theirs alone. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Kafka, text } from '@skarab/client';
import { type Streams, type StreamsOptions, startStreams, Topology, topic } from '@skarab/streams';
import { eventually, until } from '../../harness/eventually.ts';
import { QUICK_GROUPS } from '../../harness/streams/member-process.ts';
import { scratchDirectory, skarab, startBroker } from '../../interop/harness.ts';

const valueAt = (key: number): string => String(key).padEnd(200, '.');

/** Writes the changelog of a table, and returns a function that starts a member. */
async function withChangelog(t: TestContext, partitions: number, keys: number) {
  const { bootstrapServers } = await startBroker(t, skarab, {
    ...QUICK_GROUPS,
    'group.streams.session.timeout.ms': '45000',
    'group.streams.heartbeat.interval.ms': '100',
  });
  const kafka = new Kafka({ bootstrapServers });
  await using admin = kafka.admin();
  await using producer = kafka.producer({ batchSize: 4096 });
  await admin.createTopics(
    ['in', 'app-values-changelog'].map((name) => ({ name, partitions, configs: { 'cleanup.policy': 'compact' } })),
  );
  for (let key = 0; key < keys; key++)
    if (!producer.write({ topic: 'app-values-changelog', key: String(key), value: valueAt(key) }))
      await producer.drained();

  await producer.flush();
  const app = new Topology();
  const { store } = app.table(topic('in', { key: text, value: text }), { name: 'values' });
  const stateDirectory = await scratchDirectory(t);
  const start = (options: Partial<StreamsOptions>) =>
    startStreams(kafka, app, { applicationId: 'app', stateDirectory, ...options });
  return { store, start };
}

const untilRunning = (streams: Streams, count: number): Promise<void> =>
  eventually(async () =>
    assert.deepEqual(
      streams.tasks().map(({ phase }) => phase),
      Array(count).fill('running'),
    ),
  );

test('has every entry after three members have joined one by one while the stores load', async (t) => {
  const keys = 30_000;
  const { store, start } = await withChangelog(t, 6, keys);
  // Each fetch brings one batch, and waits.
  const consumer = { maxPartitionFetchBytes: 1, fetchMinBytes: 100_000_000, fetchMaxWaitMs: 10 };
  const members: Streams[] = [];

  while (members.length < 3) {
    const streams = await start({ stateCacheBytes: 500_000, consumer });
    members.push(streams);
    await eventually(async () =>
      assert.ok(
        streams.restores().some(({ offset, startOffset }) => offset > startOffset) ||
          streams.tasks().some(({ phase }) => phase === 'running'),
      ),
    );
  }

  await Promise.all(members.slice(1).map((streams) => streams.close()));
  await members[0]!.close();

  // The first directory has parts of all tasks now, and goes on where these end.
  await using streams = await start({});
  await untilRunning(streams, 6);
  const entries = await Array.fromAsync(streams.query(store).entries());
  assert.equal(entries.filter(([key, value]) => value === valueAt(Number(key))).length, keys);
  assert.ok(streams.metrics().find(({ name }) => name.endsWith('task.restore.total'))!.value < keys);
});

test('no turn of the event loop takes 50 ms of CPU time while 64 large tasks are restored and revoked', async (t) => {
  const { start } = await withChangelog(t, 64, 128_000);
  const streams = await start({ checkpointIntervalMs: 600_000 });
  const threadMs = (): number => (process.threadCpuUsage().user + process.threadCpuUsage().system) / 1000;
  const turns: { endMs: number; usedMs: number }[] = [];
  const collections: PerformanceEntry[] = [];
  const observer = new PerformanceObserver((list) => collections.push(...list.getEntries()));

  let lastMs = threadMs();
  const timer = setInterval(() => {
    turns.push({ endMs: performance.now(), usedMs: threadMs() - lastMs });
    lastMs = threadMs();
  }, 1);
  t.after(() => {
    clearInterval(timer);
    observer.disconnect();
  });

  observer.observe({ entryTypes: ['gc'] });
  await untilRunning(streams, 64);
  await streams.close();

  // The observer reports a garbage collection up to two turns later.
  const count = turns.length + 1;
  await until(() => turns.length > count + 2);
  turns.length = count;

  // On a busy machine, V8 leaves the work of its helper threads to this one.
  for (const { startTime, duration } of collections) {
    const turn = turns.find(({ endMs }) => endMs > startTime);
    if (turn !== undefined) turn.usedMs -= duration;
  }

  const longestMs = turns.reduce((most, { usedMs }) => Math.max(most, usedMs), 0);
  t.diagnostic(`the longest turn took ${Math.round(longestMs)} ms without garbage collection`);
  assert.ok(longestMs < 50, `a turn took ${longestMs} ms`);
});
