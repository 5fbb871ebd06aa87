/** Kafka's tools for streams applications, the JVM's and ours, on an application of our library. */
import assert from 'node:assert/strict';
import { Kafka } from '@skarab/client';
import { long, startStreams } from '@skarab/streams';
import { requireKafkaJvm } from '../../harness/kafka-jvm/jvm.ts';
import { committedOutput } from '../../harness/streams/committed-output.ts';
import { untilDrained } from '../../harness/streams/group-progress.ts';
import { QUICK_GROUPS } from '../../harness/streams/member-process.ts';
import { topologyNamed } from '../../harness/streams/topologies.ts';
import { runProgram, scratchDirectory, skarab, testOnBoth } from '../harness.ts';

testOnBoth(
  'the tools describe and reset an application, which then drops its local state and may change its topology',
  async (t, startBroker) => {
    const jvm = await requireKafkaJvm(t);
    const broker = jvm && (await startBroker(QUICK_GROUPS));
    if (jvm === undefined || broker === undefined) return;
    const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers });
    await using admin = kafka.admin();
    await using producer = kafka.producer();
    await admin.createTopics(['in', 'out'].map((name) => ({ name, partitions: 1 })));
    await producer.send({ topic: 'in', key: 'a', value: 'x' });
    const options = { applicationId: 'app', stateDirectory: await scratchDirectory(t) };
    const count = () => startStreams(kafka, topologyNamed('count', 'in', 'out'), options);

    for (const distribution of [jvm, skarab]) {
      const tool = async (name: string, args: string): Promise<string> => {
        const all = ['--bootstrap-server', broker.bootstrapServers, ...args.split(' ')];
        const { code, stdout, stderr } = await runProgram(distribution.bin(name), all, { timeoutMs: 240_000 });
        assert.equal(code, 0, stdout + stderr);
        return stdout;
      };

      await using streams = await count();
      await untilDrained(admin, 'app', ['in']);
      assert.match(await tool('kafka-streams-groups', '--describe --group app --members'), /ACTIVE: 0:\[0\]/);
      assert.match(await tool('kafka-streams-groups', '--describe --group app --offsets'), /app +in +0 +0/);
      await streams.close();
      await tool('kafka-streams-application-reset', '--application-id app --input-topics in');
    }

    await using again = await count();
    await untilDrained(admin, 'app', ['in']);
    await again.close();
    assert.deepEqual(await committedOutput(kafka, 'out', long), [
      ['a', 1],
      ['a', 1],
      ['a', 1],
    ]);

    await using _changed = await startStreams(kafka, topologyNamed('map', 'in', 'out'), options);
    assert.deepEqual(
      (await admin.listGroupOffsets('app')).offsets.map(({ offset }) => offset),
      [1],
    );
  },
);
