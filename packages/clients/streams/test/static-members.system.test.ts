import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { Topology } from '@skarab/streams';
import { eventually } from '../../../../tests/harness/eventually.ts';
import { KEEPS_DESCRIPTIONS } from '../../../../tests/harness/streams/shop.ts';
import { type RunningMember, sceneOf, textTopic, wordCount } from './running-scene.ts';

function copying(): Topology {
  const app = new Topology();
  app.stream(textTopic('in')).to(textTopic('out'));
  return app;
}

const tasksOf = ({ streams }: RunningMember): string[] => streams.tasks().map(({ task }) => task);

for (const groupProtocol of ['streams', 'classic'] as const)
  test(`in a ${groupProtocol} group, the tasks of a static member wait for its successor on another disk`, async (t) => {
    const { start, directory } = await sceneOf(t, { in: 2, out: 1 });
    const named = (groupInstanceId: string, disk: string) =>
      start(copying(), { groupProtocol, groupInstanceId, stateDirectory: join(directory, disk) });
    const [one, two] = [await named('one', 'a'), await named('two', 'b')];
    for (const member of [one, two]) await member.running(1);
    const [tasks, eventCount] = [tasksOf(two), one.events.length];

    await two.streams.close();
    const successor = await named('two', 'c');
    await successor.running(1);
    assert.deepEqual(tasksOf(successor), tasks);
    assert.deepEqual(one.events.slice(eventCount), []);
  });

test('a duplicate of a static member gets no tasks until that member has closed', async (t) => {
  const { start, admin } = await sceneOf(t, { in: 2, out: 1 });
  const first = await start(copying(), { groupInstanceId: 'one' });
  await first.running(2);
  const waiting = Promise.withResolvers<string>();
  const starting = start(copying(), { groupInstanceId: 'one', onEvent: ({ message }) => waiting.resolve(message) });
  assert.match(await waiting.promise, /another member has its groupInstanceId/);
  const { members } = await admin.describeStreamsGroups('app');
  assert.deepEqual([members.map(({ instanceId }) => instanceId), tasksOf(first).length], [['one'], 2]);
  await first.streams.close();
  await (await starting).running(2);
});

test('a static member replaces a predecessor with its state directory that has not left', async (t) => {
  const { broker, start, admin } = await sceneOf(t, { in: 1, out: 1 });
  const first = await start(copying(), { groupInstanceId: 'one' });
  await first.running(1);
  const { epoch } = await admin.describeStreamsGroups('app');
  broker.faults.fail('StreamsGroupHeartbeat', 'COORDINATOR_LOAD_IN_PROGRESS', { times: 1_000_000 });
  await first.streams.close();
  broker.faults.clear();
  assert.equal((await admin.describeStreamsGroups('app')).members[0]!.epoch, epoch);

  const second = await start(copying(), { groupInstanceId: 'one', leaveGroup: 'always' });
  await second.running(1);
  assert.equal((await admin.describeStreamsGroups('app')).epoch, epoch);
  assert.ok(!second.events.some(({ type }) => type === 'waiting'));
  await second.streams.close();
  assert.deepEqual((await admin.describeStreamsGroups('app')).members, []);
});

test('a new topology does not wait for the closed static members of the old one', async (t) => {
  const { start } = await sceneOf(t, { in: 1, out: 1, lines: 1, counts: 1 });
  await (await start(copying(), { groupInstanceId: 'one', engine: 'memory' })).streams.close();
  await (await start(wordCount().app, { groupInstanceId: 'one', engine: 'memory' })).running(2);
});

test('sends its tags, and runs with a warning if the group requires others', async (t) => {
  const { start, admin } = await sceneOf(
    t,
    { in: 1, out: 1 },
    { 'group.streams.rack.aware.assignment.tags': 'zone,rack' },
  );
  const member = await start(copying(), { clientTags: { zone: 'a' } });
  await member.running(1);
  assert.deepEqual((await admin.describeStreamsGroups('app')).members[0]!.clientTags, { zone: 'a' });
  const warnings = member.events.filter(({ type }) => type === 'warning').map(({ message }) => message);
  assert.deepEqual(warnings, [
    'Missing required client tags for rack-aware standby assignment: [rack] (set them in the option clientTags)',
  ]);
});

test('sends the description of its topology, unless that is turned off', async (t) => {
  const { start, admin } = await sceneOf(t, { in: 1, out: 1, lines: 1, counts: 1 }, KEEPS_DESCRIPTIONS);
  const describe = (groupId: string) => admin.describeStreamsGroups(groupId, { includeTopologyDescription: true });
  await (await start(copying(), { applicationId: 'quiet', topologyDescriptionPush: false })).running(1);
  await start(wordCount().app);
  await eventually(async () => {
    const { topologyDescription } = await describe('app');
    const nodes = topologyDescription!.subtopologies.flatMap((subtopology) => subtopology.nodes);
    assert.deepEqual(nodes.flatMap(({ topics, stores }) => [...topics, ...stores]).sort(), [
      'app-words-repartition',
      'app-words-repartition',
      'counts',
      'lines',
      'totals',
    ]);
  });
  assert.equal((await describe('quiet')).topologyDescriptionStatus, 'NOT_STORED');
});
