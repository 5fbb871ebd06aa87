/**
 * Skarab and JVM Kafka with Aiven's plugin in one cluster, with SASL and an authorizer. Each leads a part of the
 * metadata topic.
 */
import assert from 'node:assert/strict';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { type Admin, Kafka, type TopicPartition } from '@skarab/client';
import { REMOTE_LOG_METADATA_TOPIC } from '@skarab/tiered';
import type { NodeProcess } from '../../harness/cluster/node-process.ts';
import { aivenBrokerProperties } from '../../harness/tiered/aiven-plugin.ts';
import { pollUntil, requireTools, startCluster } from '../cluster/harness.ts';
import { requireThirdParty, scratchDirectory } from '../harness.ts';
import { assertDumpAgrees } from './remote-metadata.ts';
import { PATIENCE_MS, TieredTopic } from './tiered-topic.ts';

const LOGIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required username="node" password="n"';
const CLIENT = 'rlmm.config.remote.log.metadata.common.client';

const SECURED = {
  'listener.security.protocol.map': 'CONTROLLER:SASL_PLAINTEXT,PLAINTEXT:SASL_PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN',
  'sasl.mechanism.controller.protocol': 'PLAIN',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'listener.name.controller.plain.sasl.jaas.config': `${LOGIN} user_node="n";`,
  'listener.name.plaintext.plain.sasl.jaas.config': `${LOGIN} user_node="n";`,
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:node',
  [`${CLIENT}.security.protocol`]: 'SASL_PLAINTEXT',
  [`${CLIENT}.sasl.mechanism`]: 'PLAIN',
  [`${CLIENT}.sasl.jaas.config`]: `${LOGIN};`,
};

/** Assigns replicas, and waits until the first one leads. */
async function assign(admin: Admin, at: TopicPartition, nodes: readonly NodeProcess[]): Promise<void> {
  const replicas = nodes.map(({ id }) => id);
  await admin.alterPartitionReassignments({ ...at, replicas });
  const poll = async () => {
    await admin.electLeaders('PREFERRED', [at]).catch(() => {});
    const { leader, inSyncReplicas } = (await admin.describeTopics(at.topic)).partitions[at.partition]!;
    return leader === replicas[0] && inSyncReplicas.length === replicas.length;
  };
  await pollUntil(poll, (isDone) => isDone, `${at.topic} to move to ${replicas}`, PATIENCE_MS);
}

async function firstSegmentOf(node: NodeProcess, { at }: TieredTopic): Promise<number> {
  const names = await readdir(join(node.dataDir, `${at.topic}-0`));
  return Math.min(...names.filter((name) => name.endsWith('.log')).map((name) => Number.parseInt(name, 10)));
}

/** Adds a follower, which must start from a remote segment. Then it leads, and then the first leader does again. */
async function handOver(admin: Admin, topic: TieredTopic, nodes: NodeProcess[], skipsTiered: boolean): Promise<void> {
  const [first, second] = nodes as [NodeProcess, NodeProcess];
  const retain = (bytes: number) =>
    admin.alterConfigs({ type: 'TOPIC', name: topic.at.topic, set: { 'local.retention.bytes': bytes } });
  await topic.create([first.id]);
  await topic.append(9);
  await topic.untilRemote(20);

  // From now on, the files of the follower show where it has started.
  await retain(-1);
  await topic.append(6);
  await topic.untilRemote(20);
  const [local, tiered] = [await topic.offset('earliest-local'), await topic.offset('latest-tiered')];
  await assign(admin, topic.at, [first, second]);
  const startOffset = await firstSegmentOf(second, topic);
  assert.ok(skipsTiered ? startOffset > tiered : local <= startOffset && startOffset < tiered, `at ${startOffset}`);

  await retain(1);
  for (const replicas of [nodes.toReversed(), nodes]) {
    await assign(admin, topic.at, replicas);
    await topic.append(6);
    await topic.untilRemote(-50);
    await topic.assertReadable();
  }
}

test('followers of each kind start from the remote segments of the other, and leadership moves both ways', async (t) => {
  const [software, tools] = [await requireThirdParty(t, 'aiven'), await requireTools(t)];
  if (software === undefined || tools === undefined) return;

  const cluster = await startCluster(t, {
    nodes: [
      { id: 1, roles: 'broker,controller', distribution: tools.ours },
      { id: 2, roles: 'broker', distribution: tools.jvm },
    ],
    properties: {
      ...aivenBrokerProperties(software.aiven, await scratchDirectory(t), { 'chunk.size': '4096' }),
      ...SECURED,
      'rlmm.config.remote.log.metadata.topic.replication.factor': '2',
      'rlmm.config.remote.log.metadata.topic.num.partitions': '2',
    },
  });

  const sasl = { mechanism: 'PLAIN', username: 'node', password: 'n' } as const;
  const kafka = new Kafka({ bootstrapServers: cluster.bootstrapServers, sasl });
  await using admin = kafka.admin();
  const orders = [[...cluster.nodes], cluster.nodes.toReversed()];
  const topic = REMOTE_LOG_METADATA_TOPIC;

  await pollUntil(
    () => admin.listTopics(),
    (topics) => topics.some(({ name }) => name === topic),
    topic,
    PATIENCE_MS,
  );

  await Promise.all(orders.map((nodes, partition) => assign(admin, { topic, partition }, nodes)));
  for (const skipsTiered of [false, true]) {
    const name = 'follower.fetch.last.tiered.offset.enable';
    await admin.alterConfigs({ type: 'BROKER', name: '', set: { [name]: skipsTiered } });
    const moves = orders.map((nodes) =>
      handOver(admin, new TieredTopic(kafka, admin, `from-${nodes[0]!.id}-${skipsTiered}`), nodes, skipsTiered),
    );
    await Promise.all(moves);
  }

  await Promise.all(cluster.nodes.map((node) => node.kill()));
  await assertDumpAgrees(tools, cluster.node(1).dataDir);
});
