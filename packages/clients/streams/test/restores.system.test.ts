import assert from 'node:assert/strict';
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { text } from '@skarab/client';
import { Topology } from '@skarab/streams';
import { eventually } from '../../../../tests/harness/eventually.ts';
import { lines, type RunningMember, sceneOf, textTopic, wordCount } from './running-scene.ts';

const CHANGELOG = 'app-values-changelog';

function tableOf() {
  const app = new Topology();
  return { app, store: app.table(textTopic('in'), { name: 'values' }).store };
}

const dropsOf = ({ events }: RunningMember): string[] =>
  events.filter(({ type }) => type === 'state-dropped').map(({ message }) => message);

test('restores nothing after a clean shutdown, and all of a state that is deleted or corrupted', async (t) => {
  const { broker, directory, start, untilLatest } = await sceneOf(t, { lines: 1, counts: 1 });
  const file = join(directory, 'app', '0', '1_0.sqlite');
  const changes = {
    'an empty changelog': () => {},
    'a changelog that ends with a marker': () => {},
    'a deleted directory': () => rmSync(directory, { recursive: true }),
    'a file that is no database': () => writeFileSync(file, 'garbage'.repeat(1000)),
    'a changed row': () => {
      // The count is the last of the eight bytes of an int64.
      const changed = readFileSync(file, 'latin1').replaceAll(`${'\0'.repeat(7)}\x04`, `${'\0'.repeat(7)}M`);
      writeFileSync(file, changed, 'latin1');
    },
  };
  const seen = [];

  for (const [index, change] of Object.values(changes).entries()) {
    change();
    const member = await start(wordCount().app);
    await broker.produce('lines', lines('word'));
    await untilLatest('counts', { word: String(index + 1) });
    seen.push([member.metric('task.restore.total'), dropsOf(member).length]);
    await member.streams.close();
  }

  assert.deepEqual(seen, [
    [0, 0],
    [0, 0],
    [2, 0],
    [3, 1],
    [4, 1],
  ]);
});

test('waits for an open transaction in the changelog, because committed records may be behind it', async (t) => {
  const { broker, kafka, start } = await sceneOf(t, { in: 1, [CHANGELOG]: 1 });
  const { app, store } = tableOf();
  await using formerOwner = kafka.producer({ transactionalId: 'former' });
  const open = await formerOwner.beginTransaction();
  await open.send({ topic: CHANGELOG, key: 'a', value: 'aborted' });
  await broker.produce(CHANGELOG, { key: 'b', value: 'committed' });
  const { streams } = await start(app);
  await eventually(async () =>
    assert.deepEqual(streams.tasks(), [{ task: '0_0', role: 'active', phase: 'restoring', lag: 2 }]),
  );
  await assert.rejects(streams.query(store, { timeoutMs: 0 }).get('b'), { code: 'STORE_NOT_READY', retriable: true });
  await open.abort();
  assert.deepEqual(await Array.fromAsync(streams.query(store, { timeoutMs: 60_000 }).entries()), [['b', 'committed']]);
});

test('drops the state and starts at the beginning if records are deleted during a restore', async (t) => {
  const { broker, admin, start } = await sceneOf(t, { in: 1, [CHANGELOG]: 1 });
  const { app, store } = tableOf();
  for (const key of 'abcd') await broker.produce(CHANGELOG, { key, value: key });
  let fetches = 0;
  broker.faults.fail('Fetch', 'NOT_LEADER_OR_FOLLOWER', {
    clientId: 'app-restore-consumer',
    when: () => ++fetches > 1,
    times: 1_000_000,
  });

  const member = await start(app, { autoOffsetReset: 'latest', consumer: { maxPartitionFetchBytes: 1 } });
  await eventually(async () => assert.equal(member.streams.restores()[0]?.offset, 1));
  await admin.deleteRecords({ topic: CHANGELOG, partition: 0, before: 2 });
  broker.faults.clear();
  await member.running(1);
  assert.deepEqual(await Array.fromAsync(member.streams.query(store).entries()), [
    ['c', 'c'],
    ['d', 'd'],
  ]);
  assert.match(dropsOf(member).join(), /app-values-changelog-0 no longer has the offset/);
});

test('drops the state of a changelog that was created again, even if that has the same offsets', async (t) => {
  const { broker, admin, start } = await sceneOf(t, { in: 1, [CHANGELOG]: 1 });
  const { app, store } = tableOf();
  await broker.produce(CHANGELOG, { key: 'old', value: '1' });
  const first = await start(app);
  await first.running(1);
  await first.streams.close();
  await admin.deleteTopics(CHANGELOG);
  await broker.createTopic({ topic: CHANGELOG, partitions: 1, configs: { 'cleanup.policy': 'compact' } });
  await broker.produce(CHANGELOG, { key: 'new', value: '2' });
  const second = await start(app);
  await second.running(1);
  assert.deepEqual(await Array.fromAsync(second.streams.query(store).entries()), [['new', '2']]);
});

test('restores a table from its source topic only up to the committed offset', async (t) => {
  const { broker, directory, start, untilLatest } = await sceneOf(t, { in: 1, out: 1 });
  const app = new Topology();
  app
    .table(textTopic('in'), { name: 'values', changelog: 'source' })
    .groupBy((value) => ({ key: value, value }), { name: 'groups', key: text, value: text })
    .count({ name: 'sizes' })
    .toStream()
    .mapValues(String)
    .to(textTopic('out'));

  await broker.produce('in', [
    { key: 'a', value: 'red' },
    { key: 'b', value: 'red' },
  ]);

  const first = await start(app);
  await untilLatest('out', { red: '2' });
  await first.streams.close();
  rmSync(directory, { recursive: true });
  await broker.produce('in', { key: 'a', value: 'blue' });
  await start(app);
  await untilLatest('out', { red: '1', blue: '1' });
});

test('deletes the state of a task that the member has not had for a while', async (t) => {
  const { directory, start } = await sceneOf(t, { in: 2 });
  const first = await start(tableOf().app, { stateCleanupDelayMs: 20 });
  await first.running(2);
  await (await start(tableOf().app)).running(1);
  await eventually(async () => {
    const files = readdirSync(join(directory, 'app', '0')).filter((name) => name.endsWith('.sqlite'));
    assert.deepEqual(files, [`${first.streams.tasks()[0]!.task}.sqlite`]);
  });
});
