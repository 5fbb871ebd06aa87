/** An application does not run if its offsets, changelogs and repartition topics no longer belong together. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { text } from '@skarab/client';
import { type StreamsOptions, Topology } from '@skarab/streams';
import { eventually } from '../../../../tests/harness/eventually.ts';
import { lines, sceneOf, textTopic, warningsOf, wordCount } from './running-scene.ts';

const CHANGELOG = 'app-totals-changelog';

/** Counts the word `a` once, and stops. */
async function afterFirstRun(t: TestContext, options: Partial<StreamsOptions> = {}) {
  const scene = await sceneOf(t, { lines: 1, counts: 1 });
  const start = (more?: Partial<StreamsOptions>) => scene.start(wordCount().app, { ...options, ...more });
  await scene.broker.produce('lines', lines('a'));
  const { streams } = await start();
  await scene.untilLatest('counts', { a: '1' });
  await streams.close();
  return { ...scene, start };
}

for (const groupProtocol of ['streams', 'classic'] as const)
  test(`does not count its input again after the ${groupProtocol} group was deleted, unless it is told to`, async (t) => {
    const { admin, start, untilLatest } = await afterFirstRun(t, { groupProtocol });
    await admin.deleteGroups('app');
    await assert.rejects(start(), { code: 'OFFSETS_LOST', message: /no offsets for lines.*reset the application/ });
    assert.deepEqual((await admin.listGroupOffsets('app')).offsets, []);

    const member = await start({ tolerate: ['OFFSETS_LOST'] });
    await untilLatest('counts', { a: '2' });
    assert.deepEqual(warningsOf(member), ['OFFSETS_LOST']);
  });

test('does not count a repartition topic again after only the offsets of the inputs were restored', async (t) => {
  const { broker, admin, start } = await afterFirstRun(t, { groupProtocol: 'classic' });
  const { name } = (await admin.listTopics()).find((topic) => topic.name.endsWith('-repartition'))!;
  // A member that is killed has not purged the topic.
  await broker.produce(name, { key: 'a', value: 'a' });
  await admin.deleteGroups('app');
  await admin.alterGroupOffsets('app', { topic: 'lines', partition: 0, offset: 1 });
  await assert.rejects(start(), { code: 'OFFSETS_LOST', message: /no offsets for app-.*-repartition/ });
});

test('tells an input whose offsets were deleted from one that is new in the topology', async (t) => {
  const { broker, admin, start, untilLatest } = await sceneOf(t, { a: 1, b: 1, out: 1 });
  const run = (...names: string[]) => {
    const app = new Topology();
    const inputs = names.map((name) => app.stream(textTopic(name))).reduce((all, one) => all.merge(one));
    inputs.groupByKey().count({ name: 'n' }).toStream().mapValues(String).to(textTopic('out'));
    return start(app, { groupProtocol: 'classic' });
  };
  for (const name of ['a', 'b']) await broker.produce(name, { key: 'k', value: 'x' });
  for (const names of [['a'], ['a', 'b']]) {
    const { streams } = await run(...names);
    await untilLatest('out', { k: String(names.length) });
    await streams.close();
  }

  await admin.deleteGroupOffsets('app', [{ topic: 'b', partition: 0 }]);
  await assert.rejects(run('a', 'b'), { code: 'OFFSETS_LOST', message: /no offsets for b,/ });
});

test('does not take the aborted first transaction for state', async (t) => {
  const { broker, kafka, start, untilLatest } = await sceneOf(t, { lines: 1, counts: 1, [CHANGELOG]: 1 });
  await using crashed = kafka.producer({ transactionalId: 'crashed' });
  const transaction = await crashed.beginTransaction();
  await transaction.send({ topic: CHANGELOG, key: 'a', value: 'aborted' });
  await transaction.abort();
  await broker.produce('lines', lines('a'));
  await start(wordCount().app);
  await untilLatest('counts', { a: '1' });
});

test('writes no state before its first offsets with at-least-once, also in a task that starts late', async (t) => {
  const { broker, admin, start, untilLatest } = await sceneOf(t, { early: 1, late: 1 });
  const app = new Topology();
  for (const name of ['early', 'late']) app.table(textTopic(name), { name });
  const committed = async () => (await admin.listGroupOffsets('app')).offsets.map(({ topic }) => topic).sort();
  broker.faults.fail('ListOffsets', 'NOT_LEADER_OR_FOLLOWER', {
    topic: 'app-late-changelog',
    times: 1_000_000,
  });
  await start(app, { guarantee: 'at-least-once', commitIntervalMs: 3_600_000, recordCacheBytes: 0 });
  await eventually(async () => assert.deepEqual(await committed(), ['early']));

  await broker.produce('late', { key: 'k', value: 'x' });
  broker.faults.clear();
  await untilLatest('app-late-changelog', { k: 'x' });
  assert.deepEqual(await committed(), ['early', 'late']);
});

test('does not count on from 0 after its changelog was deleted, unless it is told to once', async (t) => {
  const { broker, admin, start, untilLatest } = await afterFirstRun(t);
  await admin.deleteTopics([CHANGELOG, 'app-words-repartition']);
  for (const engine of ['sqlite', 'memory'] as const)
    await assert.rejects(start({ engine }), { code: 'CHANGELOG_DELETED', message: /offsets of lines were not reset/ });

  const member = await start({ tolerate: ['CHANGELOG_DELETED'] });
  await member.running(2);
  await member.streams.close();
  await broker.produce('lines', lines('a a a'));
  await start();
  await untilLatest('counts', { a: '3' });
});

test('starts with empty state after a reset of both its offsets and its changelog', async (t) => {
  const { broker, admin, start, untilLatest } = await afterFirstRun(t);
  await admin.deleteTopics([CHANGELOG, 'app-words-repartition']);
  await admin.alterGroupOffsets('app', { topic: 'lines', partition: 0, offset: 0 });
  await broker.produce('lines', lines('a'));
  await start();
  await untilLatest('counts', { a: '2' });
});

test('rejects a changelog whose retention would delete state, and warns of one that is too short', async (t) => {
  const { broker, admin, start } = await sceneOf(t, { lines: 1, counts: 1 });
  const app = wordCount().app;
  app.stream(textTopic('counts')).groupByKey().windowedBy({ size: '1d' }).count({ name: 'days' });
  await broker.createTopic({ topic: CHANGELOG, partitions: 1 });
  await broker.createTopic({ topic: 'app-days-changelog', partitions: 1, configs: { 'retention.ms': '3600000' } });
  await assert.rejects(start(app), { code: 'CHANGELOG_NOT_COMPACTED', message: /has cleanup.policy=delete/ });

  await admin.alterConfigs({ type: 'TOPIC', name: CHANGELOG, set: { 'cleanup.policy': 'compact' } });
  assert.deepEqual(warningsOf(await start(app)), ['CHANGELOG_RETENTION_TOO_SHORT']);
});

test('does not abandon the records in a repartition topic that a new topology no longer has', async (t) => {
  const { broker, kafka, start, untilLatest } = await sceneOf(t, { in: 1, out: 1 });
  const run = (name: string) => {
    const app = new Topology();
    app.stream(textTopic('in')).repartition({ name, key: text }).to(textTopic('out'));
    return start(app);
  };
  const first = await run('old');
  await broker.produce('in', { key: 'a', value: 'x' });
  await untilLatest('out', { a: 'x' });
  await first.streams.close();
  await broker.produce('app-old-repartition', { key: 'b', value: 'left' });
  await assert.rejects((await run('new')).streams.closed, { code: 'REPARTITION_NOT_DRAINED' });

  const again = await run('old');
  await untilLatest('out', { a: 'x', b: 'left' });
  await again.streams.close();
  await using crashed = kafka.producer({ transactionalId: 'crashed' });
  const transaction = await crashed.beginTransaction();
  await transaction.send({ topic: 'app-old-repartition', key: 'c', value: 'aborted' });
  await transaction.abort();
  await (await run('new')).running(2);
});
