/** What happens to acknowledged messages when leaders refuse requests. */
import assert from 'node:assert/strict';
import type { AnyCluster } from '../../../../tests/harness/client-tests/any-cluster.ts';
import { testOnClusters } from '../../../../tests/harness/client-tests/both-clusters.ts';
import { kafkajs, type Library, openLibrary, ours } from './libraries.ts';

const SENDS = 20;
const MESSAGES_PER_SEND = 10;

/**
 * Sends messages, each time after `disturb` and until it returns false, and compares what was acknowledged with what is
 * stored.
 */
async function sendDisturbed(
  cluster: AnyCluster,
  library: Library,
  topic: string,
  replicationFactor: number,
  disturb: (send: number) => boolean,
): Promise<{ lost: number; doubled: number }> {
  await cluster.createTopic({ topic, partitions: 3, replicationFactor });
  const producer = openLibrary(library, cluster).producer({
    idempotent: true,
    retry: { initialRetryTime: 10, maxRetryTime: 20 },
  });
  await producer.connect();

  const sent: string[] = [];
  for (let i = 0; disturb(i); i++) {
    const values = Array.from({ length: MESSAGES_PER_SEND }, (_, k) => `${i}-${k}`);
    await producer.send({ topic, messages: values.map((value) => ({ value })) });
    sent.push(...values);
  }

  await producer.disconnect();
  const stored = (await cluster.messages(topic)).map(({ value }) => String(value));
  const unique = new Set(stored);
  return { lost: sent.filter((value) => !unique.has(value)).length, doubled: stored.length - unique.size };
}

testOnClusters(
  'stores acknowledged messages once when a leader refuses, while kafkajs loses and doubles them',
  async (cluster) => {
    const refuse = (send: number): boolean => {
      if (send < SENDS) cluster.faults.fail('Produce', 'NOT_LEADER_OR_FOLLOWER');
      return send < SENDS;
    };
    assert.deepEqual(await sendDisturbed(cluster, ours, 'ours', 1, refuse), { lost: 0, doubled: 0 });
    const { lost, doubled } = await sendDisturbed(cluster, kafkajs, 'kafkajs', 1, refuse);
    assert.ok(lost > 0 && doubled > 0, `${lost} lost, ${doubled} doubled`);
  },
);

testOnClusters('stores acknowledged messages once when leaders move', async (cluster) => {
  let moves: Promise<void> | undefined;
  let isMoving = true;
  let sendsAfterMoves = 0;
  const move = async (): Promise<void> => {
    await cluster.stop(2);
    await cluster.start(2);
  };
  const result = await sendDisturbed(cluster, ours, 'moving', 3, (send) => {
    if (send === 5)
      moves = move().finally(() => {
        isMoving = false;
      });
    return isMoving || sendsAfterMoves++ < 5;
  });
  await moves;
  assert.deepEqual(result, { lost: 0, doubled: 0 });
});
