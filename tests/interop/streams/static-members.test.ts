/** Static members and topology descriptions, with both libraries and on both brokers. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Admin, Kafka, text } from '@skarab/client';
import { type Streams, type StreamsEvent, startStreams, Topology, topic } from '@skarab/streams';
import { eventually, until } from '../../harness/eventually.ts';
import { requireKafkaJvm } from '../../harness/kafka-jvm/jvm.ts';
import { QUICK_GROUPS } from '../../harness/streams/member-process.ts';
import { KEEPS_DESCRIPTIONS } from '../../harness/streams/shop.ts';
import { scratchDirectory, startBroker, testOnBoth } from '../harness.ts';
import { WordCount } from '../jvm-tools/word-count.ts';

const LONG_SESSIONS = {
  ...QUICK_GROUPS,
  'group.streams.max.session.timeout.ms': '3600000',
  'group.streams.session.timeout.ms': '3600000',
};
const TOPICS = ['lines', 'counts'].map((name) => ({ name, partitions: 2 }));

/** The topology of WordCount.java. */
function wordCount(): Topology {
  const texts = (name: string) => topic(name, { key: text, value: text });
  const app = new Topology();
  app
    .stream(texts('lines'))
    .peek(() => {})
    .flatMapValues((line) => line.split(' '))
    .groupBy((word) => word, { key: text, value: text })
    .count({ name: 'store' })
    .toStream()
    .mapValues(String)
    .to(texts('counts'));
  return app;
}

const untilRunning = (streams: Streams, count: number): Promise<unknown> =>
  until(() => streams.tasks().filter(({ phase }) => phase === 'running').length === count, `${count} tasks run`);

async function descriptionOf(admin: Admin, groupId: string): Promise<unknown> {
  const describe = () => admin.describeStreamsGroups(groupId, { includeTopologyDescription: true });
  await eventually(async () => assert.equal((await describe()).topologyDescriptionStatus, 'AVAILABLE'));
  return JSON.parse(JSON.stringify((await describe()).topologyDescription).replaceAll(`"${groupId}-`, '"APP-'));
}

testOnBoth('static members of both libraries restart without a rebalance, and describe alike', async (t, start) => {
  const jvm = await requireKafkaJvm(t);
  const broker = jvm && (await start({ ...LONG_SESSIONS, ...KEEPS_DESCRIPTIONS }));
  if (jvm === undefined || broker === undefined) return;
  const { bootstrapServers } = broker;
  const kafka = new Kafka({ bootstrapServers });
  await using admin = kafka.admin();
  await admin.createTopics(TOPICS);

  const restartKeepsEpoch = async (groupId: string, launch: () => Promise<{ close(): Promise<void> }>) => {
    const first = await launch();
    await descriptionOf(admin, groupId);
    const before = await admin.describeStreamsGroups(groupId);
    await first.close();
    assert.equal((await admin.describeStreamsGroups(groupId)).members[0]?.epoch, -2);
    const second = await launch();
    const { epoch, assignor, members } = await admin.describeStreamsGroups(groupId);
    await second.close();
    assert.deepEqual([epoch, assignor, members.length], [before.epoch, 'sticky', 1]);
    assert.deepEqual([members[0]!.assignment, members[0]!.clientTags], [before.members[0]!.assignment, { zone: 'a' }]);
    assert.match(members[0]!.instanceId!, /^one/);
  };

  const stateDirectory = await scratchDirectory(t);
  const settings = { 'group.instance.id': 'one', 'client.tag.zone': 'a' };
  await restartKeepsEpoch('java', () =>
    WordCount.start(t, jvm, { bootstrapServers, application: 'java', stateDirectory, settings }),
  );
  await restartKeepsEpoch('ours', async () => {
    const options = { applicationId: 'ours', stateDirectory, groupInstanceId: 'one', clientTags: { zone: 'a' } };
    const streams = await startStreams(kafka, wordCount(), options);
    t.after(() => streams.close());
    await untilRunning(streams, 4);
    return streams;
  });
  assert.deepEqual(await descriptionOf(admin, 'ours'), await descriptionOf(admin, 'java'));
});

test('a static member runs on a broker whose streams groups have none, and restarts at once', async (t) => {
  const jvm = await requireKafkaJvm(t, 'previous');
  if (jvm === undefined) return;
  const kafka = new Kafka({ bootstrapServers: (await startBroker(t, jvm, LONG_SESSIONS)).bootstrapServers });
  await using admin = kafka.admin();
  await admin.createTopics(TOPICS);
  const warnings: string[] = [];
  const onEvent = (event: StreamsEvent) => void (event.type === 'warning' && warnings.push(event.code));
  const options = { applicationId: 'app', stateDirectory: await scratchDirectory(t), groupInstanceId: 'one', onEvent };

  await using producer = kafka.producer();
  await producer.send({ topic: 'lines', key: 'a', value: 'word' });
  const hasCounted = async (): Promise<boolean> =>
    (await admin.listGroupOffsets('app')).offsets.some(({ topic, offset }) => topic !== 'lines' && offset > 0);

  // The second join reports the state on the disk, which this broker rejects too.
  for (let round = 0; round < 2; round++) {
    await using streams = await startStreams(kafka, wordCount(), options);
    await untilRunning(streams, 4);
    await until(hasCounted);
  }
  assert.deepEqual(warnings, ['NO_STATIC_MEMBERS', 'NO_STATIC_MEMBERS']);
  assert.equal((await admin.describeStreamsGroups('app')).assignor, null);
  await assert.rejects(admin.describeStreamsGroups('app', { includeTopologyDescription: true }), {
    code: 'UNSUPPORTED_VERSION',
  });
});
