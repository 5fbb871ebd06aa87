/** Consumers and producers in the racks of brokers. */
import assert from 'node:assert/strict';
import { Kafka, text } from '@skarab/client';
import { take } from '@skarab/client/testing';
import { RACKS } from '../../../../tests/harness/client-tests/any-cluster.ts';
import { testOnClusters } from '../../../../tests/harness/client-tests/both-clusters.ts';

testOnClusters('a consumer with a rack reads from the follower in it', async (cluster) => {
  await cluster.createTopic({ topic: 'near' });
  await cluster.produce('near', 'x');
  await cluster.untilInSync(['near']);
  const { leader, replicas } = await cluster.partitionState('near', 0);
  const follower = replicas.find((replica) => replica !== leader)!;
  // Used up by the first request that the follower receives from the client.
  cluster.faults.delay('Fetch', 0, { clientId: 'reader', brokerId: follower });
  const reader = new Kafka({ bootstrapServers: cluster.bootstrapServers, clientId: 'reader' });
  for (const [broker, unused] of [
    [leader, 1],
    [follower, 0],
  ] as const) {
    await using consumer = reader.consumer({ value: text, clientRack: RACKS[broker - 1]! });
    consumer.assign([{ topic: 'near', partition: 0, offset: 0 }]);
    assert.deepEqual(await take(consumer, 1), ['x']);
    assert.equal(cluster.faults.pending.length, unused);
  }
});

testOnClusters('a rack-aware producer sends records without a key to the leaders in its rack', async (cluster) => {
  await cluster.createTopic({ topic: 'zoned', partitions: 6 });
  await cluster.untilInSync(['zoned']);
  const kafka = new Kafka({ bootstrapServers: cluster.bootstrapServers });
  assert.throws(() => kafka.producer({ rackAwarePartitioning: true }), /requires clientRack/);
  const leadersUsedFrom = async (clientRack: string) => {
    await using producer = kafka.producer({ rackAwarePartitioning: true, clientRack, batchSize: 1 });
    const sent = await Promise.all(Array.from({ length: 100 }, () => producer.send({ topic: 'zoned', value: 'v' })));
    const leaders = new Set<number>();
    for (const partition of new Set(sent.map((one) => one.partition)))
      leaders.add((await cluster.partitionState('zoned', partition)).leader);
    return [...leaders].sort();
  };
  assert.deepEqual(await leadersUsedFrom(RACKS[1]!), [2]);
  assert.deepEqual(await leadersUsedFrom('no-such-rack'), [1, 2, 3]);
});
