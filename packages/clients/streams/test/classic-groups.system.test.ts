import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { NotOwnerError, Topology } from '@skarab/streams';
import { eventually, until } from '../../../../tests/harness/eventually.ts';
import { lines, protocolOf, type RunningMember, sceneOf, textTopic, wordCount } from './running-scene.ts';

const CLASSIC = { groupProtocol: 'classic' } as const;

/** Counts the records of each key. `withCopy` adds a store, which makes it another topology. */
function counting(withCopy = false) {
  const app = new Topology();
  const input = app.stream(textTopic('in'));
  const counts = input.groupByKey().count({ name: 'totals' });
  if (withCopy) input.toTable({ name: 'copy' });
  counts.toStream().mapValues(String).to(textTopic('out'));
  return { app, store: counts.store };
}

/** These keys are in partitions 0 and 1 of two. */
const BOTH = [
  { key: 'a', value: '' },
  { key: 'd', value: '' },
];

const rolesOf = ({ streams }: RunningMember): string[] =>
  streams
    .tasks()
    .map(({ role }) => role)
    .sort();

test('runs in a classic group if the brokers have no streams groups, and stays there when they gain them', async (t) => {
  const { broker, admin, start, untilLatest } = await sceneOf(t, { lines: 2, counts: 1 });
  await admin.updateFeatures({ name: 'streams.version', level: 0, type: 'safe-downgrade' });
  const first = await start(wordCount().app);
  await broker.produce('lines', lines('a b', 'a'));
  await untilLatest('counts', { a: '2', b: '1' });

  await admin.updateFeatures({ name: 'streams.version', level: 1 });
  const second = await start(wordCount().app);
  for (const member of [first, second]) await member.running(2);
  const { members } = await admin.describeConsumerGroups('app');
  assert.deepEqual(
    members.flatMap(({ assignment }) => assignment.map(({ topic, partition }) => `${topic} ${partition}`)).sort(),
    ['app-words-repartition 0', 'app-words-repartition 1', 'lines 0', 'lines 1'],
  );
  await Promise.all([first.streams.close(), second.streams.close()]);

  const third = await start(wordCount().app);
  await third.streams.close();
  const fourth = await start(wordCount().app, { groupProtocol: 'streams', standbyReplicas: 1 });
  await broker.produce('lines', lines('a'));
  await untilLatest('counts', { a: '3', b: '1' });
  assert.deepEqual([first, second, third, fourth].map(protocolOf), ['classic', 'classic', 'classic', 'streams']);
  assert.match(fourth.events.find(({ type }) => type === 'joined')!.message, /which ignores standbyReplicas/);
});

test('keeps a task running until its next owner has warmed up, and tells queries where it is', async (t) => {
  const { broker, directory, start, untilLatest } = await sceneOf(t, { in: 2, out: 1 });
  const { app, store } = counting();
  const options = { ...CLASSIC, acceptableRecoveryLag: 0 };
  const first = await start(app, { ...options, applicationServer: 'one:1' });
  await broker.produce('in', BOTH);
  await untilLatest('out', { a: '1', d: '1' });

  broker.faults.fail('Fetch', 'NOT_LEADER_OR_FOLLOWER', { clientId: 'app-restore-consumer', times: 1_000_000 });
  const second = await start(app, { ...options, applicationServer: 'two:2', stateDirectory: join(directory, 'b') });
  await eventually(async () => assert.deepEqual(rolesOf(second), ['standby']));
  await broker.produce('in', BOTH);
  await untilLatest('out', { a: '2', d: '2' });
  assert.deepEqual([rolesOf(first), rolesOf(second)], [['active', 'active'], ['standby']]);

  broker.faults.clear();
  await eventually(async () => assert.deepEqual([rolesOf(first), rolesOf(second)], [['active'], ['active']]));
  await broker.produce('in', BOTH);
  await untilLatest('out', { a: '3', d: '3' });
  const error = await first.streams
    .query(store)
    .get('d')
    .catch((thrown: unknown) => thrown);
  assert.ok(error instanceof NotOwnerError);
  assert.deepEqual(error.owner.active, { host: 'two', port: 2 });
});

test('commits a transaction whose generation ends meanwhile', async (t) => {
  const { broker, start, untilLatest } = await sceneOf(t, { in: 1, out: 1 });
  const first = await start(counting().app, CLASSIC);
  await first.running(1);
  let isHeld = false;
  const when = (): boolean => {
    isHeld = true;
    return true;
  };
  broker.faults.fail('TxnOffsetCommit', 'COORDINATOR_LOAD_IN_PROGRESS', { when, times: 1_000_000 });
  await broker.produce('in', BOTH);
  await until(() => isHeld);
  await start(counting().app, CLASSIC);
  broker.faults.clear();
  await untilLatest('out', { a: '1', d: '1' });
  assert.equal(first.metric('thread.abort.total'), 0);
});

test('changes its topology in a rolling restart, and counts exactly', async (t) => {
  const { broker, start, untilLatest } = await sceneOf(t, { in: 2, out: 1 });
  const members = [await start(counting().app, CLASSIC), await start(counting().app, CLASSIC)];
  let count = 0;
  const add = async (): Promise<void> => {
    await broker.produce('in', BOTH);
    await untilLatest('out', { a: String(++count), d: String(count) });
  };

  await add();
  for (const index of [0, 1]) {
    await members[index]!.streams.close();
    members[index] = await start(counting(true).app, CLASSIC);
    await add();
  }
  assert.ok(members[0]!.events.some(({ message }) => /the group runs another topology/.test(message)));
  await untilLatest('app-copy-changelog', { a: '', d: '' });
  await eventually(async () => assert.deepEqual(members.map(rolesOf), [['active'], ['active']]));
});

test('rejects a member whose topics are wrong, without disturbing the group', async (t) => {
  const { start } = await sceneOf(t, { in: 2, out: 1 }, { 'auto.create.topics.enable': 'false' });
  const first = await start(counting().app, CLASSIC);
  const app = new Topology();
  app.stream(textTopic('absent')).to(textTopic('out'));
  await Promise.all([
    assert.rejects(start(app, CLASSIC), { message: /Source topics absent are missing \(create them/ }),
    assert.rejects(start(counting().app, { ...CLASSIC, sessionTimeoutMs: 200 }), {
      message: /sessionTimeoutMs must be between/,
    }),
  ]);
  await first.running(2);
});

test('reads partitions that are added to an input, whether they need a new task or not', async (t) => {
  const { broker, admin, start, untilLatest } = await sceneOf(t, { small: 1, large: 2, out: 1 });
  const app = new Topology();
  app
    .stream(textTopic('small'))
    .merge(app.stream(textTopic('large')))
    .to(textTopic('out'));
  await (await start(app, CLASSIC)).running(2);
  await admin.createPartitions({ topic: 'small', total: 3 });
  await broker.produce(
    'small',
    [1, 2].map((partition) => ({ key: String(partition), value: 'new', partition })),
  );
  await untilLatest('out', { 1: 'new', 2: 'new' });
});
