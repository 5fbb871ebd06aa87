/** The producer while brokers stop, restart and lose connections. */
import assert from 'node:assert/strict';
import { Kafka, type RecordMetadata } from '@skarab/client';
import { testOnClusters } from '../../../../tests/harness/client-tests/both-clusters.ts';
import { until } from '../../../../tests/harness/eventually.ts';

testOnClusters('acknowledged records are written exactly once and in order while leaders move', async (cluster) => {
  await cluster.createTopic({ topic: 'crashes', partitions: 3 });
  await using producer = new Kafka({ bootstrapServers: cluster.bootstrapServers }).producer();
  const acknowledged = new Map<string, RecordMetadata>();
  let isRunning = true;
  let written = 0;

  const write = async (partition: number): Promise<void> => {
    while (isRunning) {
      const values = Array.from({ length: 5 }, () => String(written++));
      const sent = await Promise.all(values.map((value) => producer.send({ topic: 'crashes', partition, value })));
      for (const [i, value] of values.entries()) acknowledged.set(value, sent[i]!);
    }
  };

  const writers = [0, 1, 2].map(write);
  for (const broker of [1, 2, 3]) {
    await cluster.kill(broker);
    await cluster.start(broker);
    await cluster.untilInSync(['crashes']);
    const before = written;
    await until(() => written >= before + 60);
  }

  isRunning = false;
  await Promise.all(writers);
  const messages = await cluster.messages('crashes');
  const stored = messages.map(({ value, partition, offset }) => `${String(value)} ${partition} ${offset}`);
  const expected = [...acknowledged].map(([value, { partition, offset }]) => `${value} ${partition} ${offset}`);
  assert.ok(expected.length > 100);
  assert.deepEqual(stored.sort(), expected.sort());
});
