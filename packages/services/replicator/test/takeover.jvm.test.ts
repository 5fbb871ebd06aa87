/**
 * The JVM's MirrorMaker 2 and ours take over from each other with the same file, between a Skarab broker and a JVM
 * broker.
 */
import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { Kafka } from '@skarab/client';
import { LISTENERS, newBrokerConfig } from '../../../../tests/harness/client-tests/any-broker.ts';
import { startMirrorProcess } from '../../../../tests/harness/connect/mirror-process.ts';
import { eventually } from '../../../../tests/harness/eventually.ts';
import { type Distribution, requireKafkaJvm, writeProperties } from '../../../../tests/harness/kafka-jvm/jvm.ts';
import { skarab } from '../../../../tests/harness/raw-client/brokers.ts';
import { lastCheckpointIn, numbers, recordsIn, startSide, valuesIn } from './two-clusters.ts';

const INTERNAL = [
  'checkpoints.topic',
  'heartbeats.topic',
  'offset-syncs.topic',
  'offset.storage',
  'status.storage',
  'config.storage',
];

/** The sample of Kafka's distribution, with authentication at A and shorter waits. */
const fileOf = (a: string, b: string): Record<string, string> => ({
  clusters: 'A, B',
  'A.bootstrap.servers': a,
  'B.bootstrap.servers': b,
  'A->B.enabled': 'true',
  'A->B.topics': '.*',
  'B->A.enabled': 'true',
  'B->A.topics': '.*',
  'replication.factor': '1',
  ...Object.fromEntries(INTERNAL.map((name) => [`${name}.replication.factor`, '1'])),
  'A.security.protocol': 'SASL_PLAINTEXT',
  'A.sasl.mechanism': 'PLAIN',
  'A.sasl.jaas.config':
    'org.apache.kafka.common.security.plain.PlainLoginModule required username="alice" password="secret";',
  'offset.storage.partitions': '1',
  'status.storage.partitions': '1',
  'emit.checkpoints.interval.seconds': '1',
  'refresh.topics.interval.seconds': '5',
  'A.plugin.discovery': 'service_load',
  'B.plugin.discovery': 'service_load',
});

test('each continues where the other has stopped, and the JVM reads our topics', { timeout: 600_000 }, async (t) => {
  const jvm = await requireKafkaJvm(t, 'previous');
  if (jvm === undefined) return;

  const directory = await mkdtemp(join(tmpdir(), 'mirror-'));
  const [a, broker, classes] = await Promise.all([
    startSide(t, { topics: ['t'], config: newBrokerConfig().config, listeners: LISTENERS }),
    jvm.startBroker({ properties: { 'group.initial.rebalance.delay.ms': '0' } }),
    jvm.compile(join(import.meta.dirname, 'ReadMirrorTopics.java')),
  ]);
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers });
  const b = { kafka, admin: kafka.admin() };
  t.after(() => Promise.all([b.admin.close(), broker.kill(), rm(directory, { recursive: true })]));
  await b.admin.createTopics({ name: 't', partitions: 1 });
  const file = fileOf(a.broker.addressOf('LOGIN'), broker.bootstrapServers);

  /** Runs one of the two until it has copied another 1,000 records each way, and translated `offset` to `expected`. */
  const run = async (
    distribution: Distribution,
    from: number,
    more: Record<string, string>,
    offset: number,
    expected: number,
  ) => {
    for (const side of [a, b]) {
      await using producer = side.kafka.producer({ compression: 'gzip' });
      await Promise.all(numbers(from, from + 1000).map((value) => producer.send({ topic: 't', value })));
    }

    await a.admin.alterGroupOffsets('g', { topic: 't', partition: 0, offset });
    const mirror = startMirrorProcess(
      distribution,
      await writeProperties(join(directory, 'mm2.properties'), { ...file, ...more }),
    );

    try {
      await eventually(async () => {
        for (const [side, topic] of [
          [b, 'A.t'],
          [a, 'B.t'],
        ] as const)
          assert.ok((await valuesIn(side, topic)).join() === numbers(0, from + 1000).join(), topic);
        assert.deepEqual(await lastCheckpointIn(b), [offset, expected]);
        await b.admin.describeTopics('A.heartbeats');
      });
    } catch (error) {
      t.diagnostic(
        mirror
          .log()
          .split('\n')
          .filter((line) => /WARN|ERROR/.test(line))
          .slice(-30)
          .join('\n'),
      );
      throw error;
    } finally {
      await mirror.stop();
    }
  };

  const offsetKeys = async () => new Set((await recordsIn(b, 'mm2-offsets.A.internal')).map(({ key }) => key));

  await run(jvm, 0, {}, 0, 0);
  const keys = await offsetKeys();
  await run(skarab, 1000, { 'B.exactly.once.source.support': 'enabled' }, 1234, 1234);
  assert.deepEqual(await offsetKeys(), keys);

  const { stdout, stderr } = await jvm.runClass(
    'ReadMirrorTopics',
    [a.broker.bootstrapServers, broker.bootstrapServers],
    { classes },
  );
  assert.match(stdout, /^upstream \[A]\ntranslated A\.t-0 1234$/m, stderr);
  assert.match(stdout, /OffsetSync{topicPartition=t-0, upstreamOffset=1999, downstreamOffset=1999}/);
  assert.match(
    stdout,
    /Checkpoint{consumerGroupId=g, topicPartition=A\.t-0, upstreamOffset=1234, downstreamOffset=1234/,
  );
  assert.match(stdout, /Heartbeat{sourceClusterAlias=A, targetClusterAlias=B, timestamp=\d{13}}\n$/);

  // Only our sync knows this offset.
  await run(jvm, 2000, {}, 1999, 1999);
});
