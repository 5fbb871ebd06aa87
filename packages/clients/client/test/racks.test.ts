/** Consumers in the racks of brokers. */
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
