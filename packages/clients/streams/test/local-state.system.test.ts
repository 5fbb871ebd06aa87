/** When local state is kept, when it is rebuilt, and when it is the last copy. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { type StreamsOptions, Topology } from '@skarab/streams';
import { eventually, until } from '../../../../tests/harness/eventually.ts';
import { type RunningMember, type Scene, sceneOf, textTopic, warningsOf } from './running-scene.ts';

const CHANGELOG = 'app-values-changelog';

function tableOf(kind: 'table' | 'globalTable' = 'table') {
  const app = new Topology();
  return { app, store: app[kind](textTopic('in'), { name: 'values' }).store };
}

const rowsOf = async ({ streams }: RunningMember, kind?: 'globalTable'): Promise<Record<string, string>> =>
  Object.fromEntries(await Array.fromAsync(streams.query(tableOf(kind).store, { timeoutMs: 60_000 }).entries()));

/** Grows an application to three members with a disk each, and fills its six tasks. */
async function threeMembers(t: TestContext, options: Partial<StreamsOptions>) {
  const scene = await sceneOf(
    t,
    { in: 6 },
    { 'group.initial.rebalance.delay.ms': options.leaveGroup === 'never' ? '0' : '1500' },
  );
  const start = (disk: string, more?: Partial<StreamsOptions>) =>
    scene.start(tableOf().app, { ...options, ...more, stateDirectory: join(scene.directory, disk) });
  const members: RunningMember[] = [];
  for (const disk of 'abc') {
    members.push(await start(disk));
    for (const member of members) await member.running(6 / members.length);
  }

  await scene.broker.produce(
    'in',
    Array.from({ length: 60 }, (_, index) => ({ key: `key-${index}`, value: 'x' })),
  );
  await eventually(async () => {
    const rows = await Promise.all(members.map((member) => rowsOf(member)));
    assert.equal(rows.flatMap(Object.keys).length, 60);
  });
  return { scene, members, start };
}

const restoredBy = (members: readonly RunningMember[]): number[] =>
  members.map(({ metric }) => metric('task.restore.total'));

for (const groupProtocol of ['streams', 'classic'] as const) {
  test(`restores nothing when all members of a ${groupProtocol} group restart with their disks`, async (t) => {
    const { members, start } = await threeMembers(t, { groupProtocol });
    await Promise.all(members.map(({ streams }) => streams.close()));
    const again = await Promise.all([...'cab'].map((disk) => start(disk)));
    for (const member of again) await member.running(2);
    assert.deepEqual(restoredBy(again), [0, 0, 0]);
  });

  test(`restores nothing in a rolling restart of a ${groupProtocol} group whose members do not leave`, async (t) => {
    const { members, start } = await threeMembers(t, { groupProtocol, leaveGroup: 'never' });
    for (const [index, disk] of [...'abc'].entries()) {
      await members[index]!.streams.close();
      members.push(await start(disk));
      await members.at(-1)!.running(2);
    }
    assert.deepEqual(restoredBy(members), [0, 0, 0, 0, 0, 0]);
  });
}

test('reports its offsets, so that an empty streams group assigns the tasks by what is on each disk', async (t) => {
  const { scene, members, start } = await threeMembers(t, { leaveGroup: 'always' });
  await Promise.all(members.map(({ streams }) => streams.close()));
  await scene.admin.alterConfigs({ type: 'GROUP', name: 'app', set: { 'streams.initial.rebalance.delay.ms': 3000 } });
  const again = await Promise.all([...'cab'].map((disk) => start(disk)));
  for (const member of again) await member.running(2);
  assert.deepEqual(restoredBy(again), [0, 0, 0]);

  await eventually(async () => {
    const described = (await scene.admin.describeStreamsGroups('app')).members;
    const ends = described.flatMap(({ taskEndOffsets }) => taskEndOffsets);
    assert.equal(ends.length, 6);
    assert.ok(ends.reduce((sum, { offset }) => sum + offset, 0) >= 60);
  });
});

test('does not wait for the closed members of a streams group that have been replaced', async (t) => {
  const { scene, members, start } = await threeMembers(t, {});
  await scene.admin.alterConfigs({ type: 'GROUP', name: 'app', set: { 'streams.session.timeout.ms': 60_000 } });
  await Promise.all(members.map(({ streams }) => streams.close()));
  assert.equal((await scene.admin.describeStreamsGroups('app')).members.length, 3);
  await start('other');
  assert.equal((await scene.admin.describeStreamsGroups('app')).members.length, 1);
});

test('keeps a complete state after retention has emptied its changelog', async (t) => {
  const { broker, admin, start } = await sceneOf(t, { in: 1, [CHANGELOG]: 1 });
  const first = await start(tableOf().app);
  await broker.produce('in', { key: 'a', value: 'kept' });
  await eventually(async () => assert.deepEqual(await rowsOf(first), { a: 'kept' }));
  await first.streams.close();
  await eventually(async () => void (await admin.deleteRecords({ topic: CHANGELOG, partition: 0, before: 2 })));
  assert.deepEqual(await rowsOf(await start(tableOf().app)), { a: 'kept' });
});

const COMPACTIONS = [
  { what: 'has lost a tombstone', retentionMs: 0, isCompacted: true, drops: 1 },
  { what: 'was compacted, but keeps its tombstones', retentionMs: 86_400_000, isCompacted: true, drops: 0 },
  { what: 'was not compacted', retentionMs: 0, isCompacted: false, drops: 0 },
];

async function deleteEve(
  { broker, admin }: Scene,
  topic: string,
  { retentionMs, isCompacted, drops }: Omit<(typeof COMPACTIONS)[number], 'what'>,
): Promise<void> {
  const policy = isCompacted ? 'compact' : 'delete';
  const set = {
    'cleanup.policy': policy,
    'delete.retention.ms': retentionMs,
    'segment.ms': 1,
    'min.cleanable.dirty.ratio': 0,
  };
  await admin.alterConfigs({ type: 'TOPIC', name: topic, set });
  for (const value of ['user', null]) await broker.produce(topic, { key: 'eve', value });
  await until(async () => {
    await broker.produce(topic, { key: 'bob', value: 'user' });
    const left = (await broker.messages(topic)).filter(({ key }) => key === 'eve').length;
    return !isCompacted || left <= 1 - drops;
  });
}

for (const kind of ['table', 'globalTable'] as const)
  for (const { what, retentionMs, isCompacted, drops } of COMPACTIONS)
    test(`${drops > 0 ? 'rebuilds' : 'keeps'} the state of a ${kind} whose topic ${what}`, async (t) => {
      const scene = await sceneOf(t, { in: 1, [CHANGELOG]: 1 }, { 'log.cleaner.backoff.ms': '20' });
      const { broker, start } = scene;
      const topic = kind === 'table' ? CHANGELOG : 'in';
      await broker.produce(topic, { key: 'eve', value: 'admin' });
      const first = await start(tableOf(kind).app);
      await eventually(async () => assert.deepEqual(await rowsOf(first), { eve: 'admin' }));
      await first.streams.close();

      await deleteEve(scene, topic, { retentionMs, isCompacted, drops });

      const second = await start(tableOf(kind).app);
      assert.deepEqual(await rowsOf(second), { bob: 'user' });
      assert.equal(second.metric('state.dropped.total'), drops);
    });

test('ends and keeps its disk if a changelog is deleted while it runs, until it is reset', async (t) => {
  const { broker, admin, start } = await sceneOf(t, { in: 1 });
  const run = () => start(tableOf().app).then(({ streams }) => streams.closed);
  const first = await start(tableOf().app);
  await broker.produce('in', { key: 'a', value: 'kept' });
  await eventually(async () => assert.deepEqual(await rowsOf(first), { a: 'kept' }));

  const failure = assert.rejects(first.streams.closed, { code: 'CHANGELOG_DELETED' });
  await admin.deleteTopics(CHANGELOG);
  await failure;
  await assert.rejects(run(), { code: 'CHANGELOG_DELETED' });
  assert.equal(first.metric('state.dropped.total'), 0);

  await admin.alterGroupOffsets('app', { topic: 'in', partition: 0, offset: 1 });
  assert.deepEqual(await rowsOf(await start(tableOf().app)), {});
});

test('follows new partitions of a global table, reloads its recreated topic, and ends if that is deleted', async (t) => {
  const { broker, admin, start } = await sceneOf(t, { in: 1 }, { 'auto.create.topics.enable': 'false' });
  await broker.produce('in', { key: 'a', value: 'first' });
  const member = await start(tableOf('globalTable').app);
  const untilRows = (rows: object) => eventually(async () => assert.deepEqual(await rowsOf(member), rows));
  await untilRows({ a: 'first' });
  await admin.createPartitions({ topic: 'in', total: 2 });
  await broker.produce('in', { key: 'b', value: 'added', partition: 1 });
  await untilRows({ a: 'first', b: 'added' });

  await admin.deleteTopics('in');
  await broker.createTopic({ topic: 'in', partitions: 1 });
  await broker.produce('in', { key: 'c', value: 'new' });
  await untilRows({ c: 'new' });

  const failure = assert.rejects(member.streams.closed, { code: 'MISSING_SOURCE_TOPICS' });
  await admin.deleteTopics('in');
  await failure;
});

for (const { what, retentionMs, isCompacted, drops } of COMPACTIONS)
  test(`${drops > 0 ? 'warns' : 'does not warn'} of a table whose input ${what} meanwhile`, async (t) => {
    const scene = await sceneOf(t, { in: 1 }, { 'log.cleaner.backoff.ms': '20' });
    await scene.broker.produce('in', { key: 'eve', value: 'admin' });
    const first = await scene.start(tableOf().app);
    await eventually(async () => assert.deepEqual(await rowsOf(first), { eve: 'admin' }));
    await first.streams.close();
    await deleteEve(scene, 'in', { retentionMs, isCompacted, drops });

    const second = await scene.start(tableOf().app, { engine: 'memory' });
    await eventually(async () => {
      assert.deepEqual(await rowsOf(second), drops > 0 ? { eve: 'admin', bob: 'user' } : { bob: 'user' });
      assert.deepEqual(warningsOf(second), Array(drops).fill('TOMBSTONES_MISSED'));
    });
  });
