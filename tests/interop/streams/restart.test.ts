/** Members of a streams group tag themselves when they close, which the JVM's coordinator must accept and show. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { Kafka } from '@skarab/client';
import { type Streams, startStreams } from '@skarab/streams';
import { until } from '../../harness/eventually.ts';
import { untilDrained } from '../../harness/streams/group-progress.ts';
import { QUICK_GROUPS } from '../../harness/streams/member-process.ts';
import { topologyNamed } from '../../harness/streams/topologies.ts';
import { scratchDirectory, testOnBoth } from '../harness.ts';

const untilRunning = (streams: Streams, count: number): Promise<unknown> =>
  until(() => streams.tasks().filter(({ phase }) => phase === 'running').length === count, `${count} tasks run`);

testOnBoth(
  'a streams group keeps its assignment if all members restart, but not if one closes',
  async (t, startBroker) => {
    const hour = { 'group.streams.max.session.timeout.ms': '3600000', 'group.streams.session.timeout.ms': '3600000' };
    const broker = await startBroker({ ...QUICK_GROUPS, ...hour });
    if (broker === undefined) return;
    const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers });
    await using admin = kafka.admin();
    await using producer = kafka.producer();
    await admin.createTopics(['in', 'out'].map((name) => ({ name, partitions: 4 })));
    const directory = await scratchDirectory(t);
    const start = (disk: string) =>
      startStreams(kafka, topologyNamed('count', 'in', 'out'), {
        applicationId: 'app',
        stateDirectory: join(directory, disk),
      });

    await using first = await start('a');
    await using second = await start('b');
    for (const member of [first, second]) await untilRunning(member, 2);
    for (let key = 0; key < 40; key++) await producer.send({ topic: 'in', key: String(key), value: '' });
    await untilDrained(admin, 'app', ['in']);
    await Promise.all([first.close(), second.close()]);

    await using early = await start('b');
    await untilRunning(early, 2);
    await using late = await start('a');
    await untilRunning(late, 2);
    for (const member of [early, late])
      assert.equal(member.metrics().find(({ name }) => name.endsWith('.task.restore.total'))?.value, 0);

    await late.close();
    await untilRunning(early, 4);
    await early.close();
    assert.deepEqual((await admin.describeStreamsGroups('app')).members, []);
  },
);
