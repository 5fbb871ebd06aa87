/** The address of a broker passes to another cluster, as the IP address of a pod does (KIP-1242). */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Kafka, type KafkaOptions } from '@skarab/client';
import { type Dialer, type SocketEvents, tcpDialer } from '@skarab/connections';
import { startBroker } from '@skarab/testing';

/** Adds a partition after another cluster has taken the broker's address. Resolves with the partition counts. */
async function alterAcrossTheChange(options: Partial<KafkaOptions>): Promise<{ ours: number; theirs: number }> {
  await using ours = await startBroker();
  await using theirs = await startBroker();
  for (const broker of [ours, theirs]) await broker.createTopic({ topic: 'orders' });
  const [own, other] = [ours, theirs].map(({ bootstrapServers }) => Number(bootstrapServers.split(':')[1]));

  let wrongDials = 0;
  const open: (() => void)[] = [];
  const dialer: Dialer = {
    dial: ({ host }, events: SocketEvents) => {
      const port = host !== 'bootstrap' && wrongDials-- > 0 ? other! : own!;
      const socket = tcpDialer.dial({ host: '127.0.0.1', port }, events);
      open.push(() => events.onClosed('the pod has ended'));
      return socket;
    },
  };
  const kafka = new Kafka({ bootstrapServers: 'bootstrap:9092', dialer, metricsPush: false, ...options });
  await using admin = kafka.admin();
  await admin.describeCluster();
  await admin.listTopics();

  wrongDials = 1;
  for (const end of open.splice(0)) end();
  await admin.createPartitions({ topic: 'orders', total: 2 });

  const countAt = async ({ bootstrapServers }: typeof ours) => {
    await using direct = new Kafka({ bootstrapServers }).admin();
    return (await direct.describeTopics('orders')).partitions.length;
  };
  return { ours: await countAt(ours), theirs: await countAt(theirs) };
}

test('a client does not use a broker of another cluster at the address of its own', async () => {
  assert.deepEqual(await alterAcrossTheChange({}), { ours: 2, theirs: 1 });
});

test('without the cluster check, the request reaches the other cluster', async () => {
  assert.deepEqual(await alterAcrossTheChange({ clusterCheck: false }), { ours: 1, theirs: 2 });
});
