/** Consumers of a topic while one of its partitions has no leader. */
import assert from 'node:assert/strict';
import { Kafka, text } from '@skarab/client';
import { take } from '@skarab/client/testing';
import { testOnClusters } from '../../../../tests/harness/client-tests/both-clusters.ts';
import { until } from '../../../../tests/harness/eventually.ts';

testOnClusters('a new group reads the other partitions from the start', async (cluster) => {
  await cluster.createTopic({ topic: 'offline', partitions: 2, replicationFactor: 1 });
  const kafka = new Kafka({ bootstrapServers: cluster.bootstrapServers });
  await using producer = kafka.producer();
  for (const partition of [0, 1]) await producer.send({ topic: 'offline', partition, value: String(partition) });
  const offline = (await cluster.partitionState('offline', 1)).leader;
  await cluster.kill(offline);
  await until(async () => (await cluster.partitionState('offline', 1)).leader < 0);
  const options = { topics: 'offline', autoOffsetReset: 'earliest', value: text } as const;
  await using consumer = kafka.consumer({ ...options, groupId: 'offline' });
  assert.deepEqual(await take(consumer, 1), ['0']);
  await cluster.start(offline);
  assert.deepEqual(await take(consumer, 2), ['0', '1']);
});
