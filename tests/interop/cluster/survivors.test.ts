/**
 * Clients write to three nodes that are killed, paused and restarted. No acknowledged record may be lost; with an
 * idempotent producer, none may be duplicated or reordered.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { ClusterWatch } from '../../harness/cluster/cluster-watch.ts';
import type { NodeProcess } from '../../harness/cluster/node-process.ts';
import type { ProcessCluster } from '../../harness/cluster/process-cluster.ts';
import { simulateDelay } from '../../harness/delays.ts';
import { type Distribution, requireKafkaJvm } from '../../harness/kafka-jvm/jvm.ts';
import { requireThirdParty, skarab } from '../harness.ts';
import { pollUntil, startCluster } from './harness.ts';
import { type Findings, NumberWriter } from './number-writer.ts';

const TOPIC = 'survivors';
const IDS = [1, 2, 3];
/** Acknowledgements between a recovery and the next fault. */
const SETTLED = 300;
const PAUSE_MS = 3000;

type Fault = (cluster: ProcessCluster, watch: ClusterWatch) => Promise<void>;

const crashLeader: Fault = (cluster, watch) => crash(cluster.node([...watch.partitions.values()][0]!.leaderId));
const crashController: Fault = async (cluster, watch) => crash(await controllerOf(cluster, watch));
const suspendLeader: Fault = (cluster, watch) => suspend(cluster.node([...watch.partitions.values()][1]!.leaderId));

const crashAll: Fault = async ({ nodes }) => {
  await Promise.all(nodes.map(crash));
};

const restartAll: Fault = async ({ nodes }, watch) => {
  for (const node of nodes) {
    await node.stop();
    await node.start();
    await untilInSync(watch);
  }
};

/** `program` is a command that also takes the addresses of the brokers and the topic. */
async function survive(
  t: TestContext,
  program: readonly [string, ...string[]],
  distribution: Distribution = skarab,
  faults: readonly Fault[] = [crashLeader, crashController, crashAll, suspendLeader, restartAll],
): Promise<Findings> {
  const nodes = IDS.map((id) => ({ id, roles: 'broker,controller' as const, distribution }));
  const cluster = await startCluster(t, { nodes });
  const watch = new ClusterWatch(TOPIC, new Map(cluster.brokers.map(({ id, port }) => [id, port!])));
  await watch.createTopic(6, IDS.length, { 'min.insync.replicas': '2' });
  await untilInSync(watch);

  const [command, ...args] = program;
  const writer = new NumberWriter(t, command, [...args, cluster.bootstrapServers, TOPIC]);
  for (const fault of faults) {
    await writer.more(SETTLED);
    await fault(cluster, watch);
    await untilInSync(watch);
  }

  await writer.more(SETTLED);
  const found = await writer.end();
  t.diagnostic(JSON.stringify(found));
  return found;
}

/** Kills a node and restarts it. */
async function crash(node: NodeProcess): Promise<void> {
  await node.kill();
  await simulateDelay(500);
  await node.start();
}

/** Suspends a node for longer than its broker session. */
async function suspend(node: NodeProcess): Promise<void> {
  node.pause();
  await simulateDelay(PAUSE_MS);
  node.resume();
}

async function controllerOf(cluster: ProcessCluster, watch: ClusterWatch): Promise<NodeProcess> {
  const id = await pollUntil(
    () => watch.activeController(),
    (found) => found !== undefined,
    'an active controller',
  );
  return cluster.node(id!);
}

async function untilInSync(watch: ClusterWatch): Promise<void> {
  await pollUntil(
    () => watch.isInSync(),
    (isInSync) => isInSync,
    'all replicas to be in sync',
    60_000,
  );
}

test('franz-go with idempotence: no record is lost, duplicated or reordered', async (t) => {
  const software = await requireThirdParty(t, 'go');
  if (software === undefined) return;
  const found = await survive(t, [software.go('survive'), 'franz-go']);
  assert.deepEqual(found, { Acked: found.Acked, Lost: 0, Twice: 0, OutOfOrder: 0 });
});

test('kafka-go, which may retry acknowledged records: no record is lost', async (t) => {
  const software = await requireThirdParty(t, 'go');
  if (software === undefined) return;
  const found = await survive(t, [software.go('survive'), 'kafka-go']);
  assert.deepEqual([found.Lost, found.OutOfOrder], [0, 0]);
});

const OURS = [process.execPath, join(import.meta.dirname, 'survive.ts')] as const;

test('@skarab/client: no record is lost, duplicated or reordered', async (t) => {
  const found = await survive(t, OURS);
  assert.deepEqual(found, { Acked: found.Acked, Lost: 0, Twice: 0, OutOfOrder: 0 });
});

test('@skarab/client on JVM nodes: no record is lost, duplicated or reordered', async (t) => {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return;
  const found = await survive(t, OURS, jvm, [crashLeader, crashController, suspendLeader]);
  assert.deepEqual(found, { Acked: found.Acked, Lost: 0, Twice: 0, OutOfOrder: 0 });
});
