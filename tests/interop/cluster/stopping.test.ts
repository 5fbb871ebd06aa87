import { test } from 'node:test';
import { ClusterWatch } from '../../harness/cluster/cluster-watch.ts';
import type { NodeProcess } from '../../harness/cluster/node-process.ts';
import { assertFasterThan } from '../../harness/time-limits.ts';
import { skarab } from '../harness.ts';
import { pollUntil, startCluster } from './harness.ts';

const MAX_STOP_MS = 4000;
const VOTERS = [1, 2, 3];
/** A shutdown that waited for this timeout would hang, and `stop` rejects then. */
const properties = { 'request.timeout.ms': '3600000' };

async function stopMs(node: NodeProcess): Promise<number> {
  const startMs = performance.now();
  await node.stop();
  return performance.now() - startMs;
}

test('the last voter and a broker stop within seconds after the other voters', async (t) => {
  const voters = VOTERS.map((id) => ({ id, roles: 'broker,controller' as const, distribution: skarab }));
  const cluster = await startCluster(t, {
    properties,
    nodes: [...voters, { id: 4, roles: 'broker', distribution: skarab }],
  });
  const watch = new ClusterWatch('stopped', new Map(cluster.brokers.map(({ id, port }) => [id, port!])));
  await watch.createTopic(6, VOTERS.length, {});
  await stopMs(cluster.node(1));
  // With two of three voters left, there is still an active controller.
  await stopMs(cluster.node(2));
  const times = await Promise.all([stopMs(cluster.node(3)), stopMs(cluster.node(4))]);
  t.diagnostic(`${times.map(Math.round)} ms`);
  assertFasterThan(MAX_STOP_MS, Math.max(...times), 'stopping all nodes');
});

test('an active controller stops within seconds after the other voters were killed', async (t) => {
  const nodes = VOTERS.map((id) => ({ id, roles: 'broker,controller' as const, distribution: skarab }));
  const cluster = await startCluster(t, { nodes, properties });
  const watch = new ClusterWatch('killed', new Map(cluster.brokers.map(({ id, port }) => [id, port!])));
  await watch.createTopic(6, VOTERS.length, {});
  const poll = (): Promise<number | undefined> => watch.activeController();
  const active = (await pollUntil(poll, (found) => found !== undefined, 'an active controller'))!;
  await Promise.all(cluster.nodes.filter(({ id }) => id !== active).map((node) => node.kill()));
  const tookMs = await stopMs(cluster.node(active));
  assertFasterThan(MAX_STOP_MS, tookMs, 'stopping');
});
