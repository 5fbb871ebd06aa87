/** Applications move from a JVM broker to Skarab and back, twice. */
import { test } from 'node:test';
import { Kafka } from '@skarab/client';
import { requireKafkaJvm } from '../../../../tests/harness/kafka-jvm/jvm.ts';
import { drillTwice } from './drill.ts';
import { EACH_SECOND, fileOf, startSide } from './two-clusters.ts';

test('two drills between JVM Kafka and Skarab leave each record once on both', { timeout: 600_000 }, async (t) => {
  const jvm = await requireKafkaJvm(t, 'previous');
  if (jvm === undefined) return;

  const [broker, b] = await Promise.all([
    jvm.startBroker({ properties: { 'group.initial.rebalance.delay.ms': '0' } }),
    startSide(t),
  ]);
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers });
  const a = { kafka, admin: kafka.admin() };
  t.after(() => a.admin.close().then(() => broker.kill()));
  await a.admin.createTopics({ name: 't', partitions: 1 });

  await drillTwice(a, b, fileOf(broker.bootstrapServers, b.broker.bootstrapServers, EACH_SECOND));
});
