/**
 * Upgrades three nodes from an older release to the latest one, step by step and in one step, and downgrades them where
 * that is safe. In between, the cluster is used and restarted. The output must be the same as with JVM Kafka.
 */
import { test } from 'node:test';
import { type ClusterSession, compareClusters, type Mask } from './cluster-session.ts';

const MASK: Mask = [
  [/Epoch: \d+/g, 'Epoch: N'],
  [/\s+/g, ' '],
];

const newest = 'upgrade --release-version 4.4';

/** Describes the features on every node, once the node knows this level. */
async function describe(s: ClusterSession, feature: string, level: string): Promise<void> {
  const row = new RegExp(`Feature: ${feature}\\s.*FinalizedVersionLevel: ${level.replaceAll('.', '\\.')}\\s`);
  for (const id of [1, 2, 3]) {
    await s.viaOnce(id, 'features', 'describe', (text) => row.test(text), { mask: MASK });
  }
}

/** Creates a topic, and writes and reads records, each on another node. */
async function use(s: ClusterSession, topic: string): Promise<void> {
  await s.via(1, 'topics', `--create --topic ${topic} --replica-assignment 1:2:3 --config min.insync.replicas=2`);
  for (const id of [1, 2, 3]) await s.untilVia(id, 'topics', '--list', (list) => list.includes(topic));
  await s.via(2, 'console-producer', `--topic ${topic}`, { input: 'a\nb\n' });
  await s.via(3, 'console-consumer', `--topic ${topic} --from-beginning --max-messages 2 --timeout-ms 20000`);
}

async function restart(s: ClusterSession): Promise<void> {
  for (const node of s.cluster.nodes) {
    await node.stop();
    await node.start();
    await s.untilVia(node.id, 'topics', '--describe --under-replicated-partitions', (text) => !text.includes('Topic:'));
  }
}

test('upgrades and downgrades features like JVM Kafka', { timeout: 1_500_000 }, (t) =>
  compareClusters(
    t,
    [],
    async (s) => {
      await describe(s, 'metadata.version', '3.9-IV0');
      await use(s, 'old');
      await s.via(1, 'features', 'upgrade --feature share.version=1');
      await s.via(2, 'features', 'upgrade --metadata 4.1-IV1');
      await describe(s, 'metadata.version', '4.1-IV1');
      await s.via(3, 'features', 'upgrade --metadata 4.0-IV3');
      await s.via(3, 'features', 'downgrade --metadata 3.9-IV0');
      await s.via(2, 'cluster', 'unregister-controller --id 9');

      // After its election, the leader learns what its voters support only after a fetch timeout (2 s).
      await s.untilVia(3, 'features', `${newest} --dry-run`, (text) => !text.includes('not all of the voters support'));
      await s.via(3, 'features', newest);
      await describe(s, 'metadata.version', '4.4-IV2');
      await restart(s);
      await describe(s, 'share.version', '2');
      await use(s, 'new');
      await s.via(2, 'cluster', 'unregister-controller --id 9');
      await s.via(1, 'features', 'downgrade --metadata 4.3-IV0 --dry-run');
      await s.via(1, 'features', 'downgrade --metadata 4.2-IV1 --dry-run');
      await s.via(1, 'features', 'downgrade --metadata 3.3-IV3');

      await s.via(1, 'features', 'downgrade --feature kraft.version=0');
      await s.via(1, 'features', 'downgrade --feature group.version=0');
      await s.via(2, 'features', 'downgrade --feature share.version=0');
      await s.via(2, 'features', 'downgrade --metadata 4.2-IV1');
      await s.via(2, 'features', 'downgrade --release-version 4.0');
      await describe(s, 'share.version', '0');
      await restart(s);
      await use(s, 'again');
      await describe(s, 'share.version', '0');
    },
    { formatOptions: ['--release-version', '3.9'] },
  ),
);
