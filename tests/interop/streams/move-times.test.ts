/** Java's library takes over from ours, whose commit metadata is compact and whose changelogs hold times, and back. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { Kafka } from '@skarab/client';
import { long } from '@skarab/streams';
import { requireKafkaJvm } from '../../harness/kafka-jvm/jvm.ts';
import { committedOutput } from '../../harness/streams/committed-output.ts';
import { untilDrained } from '../../harness/streams/group-progress.ts';
import { QUICK_GROUPS, startJavaMember, startOurMember } from '../../harness/streams/member-process.ts';
import { CARD_WINDOWS } from '../../harness/streams/topologies.ts';
import { scratchDirectory, testOnBoth } from '../harness.ts';

const INPUTS = ['in', 'in-refunds', 'in-limits'];
const TIMEOUT_MS = 240_000;
const START_MS = Math.floor(Date.now() / 1000 - 600) * 1000;
/** Java otherwise emits final results at most once a second, and only when a record arrives. */
const EMITS_AT_ONCE = { '__emit.interval.ms.kstreams.windowed.aggregation__': 0 };

testOnBoth('each final result is sent once, although Java takes over and hands back', async (t, startBroker) => {
  const jvm = await requireKafkaJvm(t);
  const broker = jvm && (await startBroker(QUICK_GROUPS));
  if (jvm === undefined || broker === undefined) return;

  const { bootstrapServers } = broker;
  const kafka = new Kafka({ bootstrapServers });
  await using admin = kafka.admin();
  await using producer = kafka.producer();
  await admin.createTopics([...INPUTS, 'out'].map((name) => ({ name, partitions: 1 })));
  const [java, ours] = await Promise.all([
    startJavaMember(jvm, ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC']),
    startOurMember(),
  ]);
  t.after(() => Promise.all([java.close(), ours.close()]));
  const directory = await scratchDirectory(t);
  const application = { topology: 'cards', input: 'in', output: 'out', applicationId: 'cards', bootstrapServers };
  const changelogs: string[][] = [];

  // Each member gets the second record of the open window, a whole window, and the first record of the next.
  for (const [round, member] of [ours, java, ours].entries()) {
    for (const sinceMs of [500, 1000, 1500, 2000])
      for (const topic of INPUTS)
        await producer.send({ topic, key: 'card', value: 'x', timestamp: START_MS + 2000 * round + sinceMs });
    const options = { ...application, stateDirectory: join(directory, String(round)) };
    await member.run('start', member === java ? { ...options, ...EMITS_AT_ONCE } : options, TIMEOUT_MS);
    await untilDrained(admin, 'cards', INPUTS);
    await member.run('stop', {}, TIMEOUT_MS);
    changelogs.push(
      (await admin.listTopics())
        .map(({ name }) => name)
        .filter((name) => name.startsWith('cards-'))
        .sort(),
    );
  }

  const expected = Array.from({ length: 6 * CARD_WINDOWS }, (_, index) => {
    const window = index % 6;
    return [`${Math.floor(index / 6)}@${START_MS + 1000 * window}`, window === 0 ? 1 : 2];
  });
  assert.deepEqual((await committedOutput(kafka, 'out', long)).sort(), expected.sort());
  assert.deepEqual(changelogs[1], changelogs[0]);
  const { offsets } = await admin.listGroupOffsets('cards');
  assert.doesNotMatch(Buffer.from(offsets[0]!.metadata, 'base64').toString(), /window-0#0/);
});
