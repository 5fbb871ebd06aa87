/**
 * Ten thousand partitions with three replicas on three nodes. The test creates them, kills one node and then all, shuts
 * the nodes down and restarts them. None of this may block a node's event loop for long.
 */
import { readdirSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import type { NodeProcess } from '../harness/cluster/node-process.ts';
import { ProcessCluster } from '../harness/cluster/process-cluster.ts';
import { simulateDelay } from '../harness/delays.ts';
import { freePorts } from '../harness/ports.ts';
import { scratchDirectory } from '../harness/raw-client/brokers.ts';
import { assertNotBlocked, NodeMetrics } from '../system/durability/node-metrics.ts';
import { WideTopics } from '../system/durability/wide-topics.ts';

const IDS = [1, 2, 3];
/** A clean shutdown syncs the files of all 30,000 replicas, which share one disk. */
const STOP_TIMEOUT_MS = 900_000;

/** Three nodes and their metrics. */
class WatchedCluster {
  readonly cluster: ProcessCluster;
  readonly #t: TestContext;
  readonly #metrics: ReadonlyMap<number, NodeMetrics>;

  static async prepare(t: TestContext): Promise<WatchedCluster> {
    const metrics = new Map((await freePorts(IDS.length)).map((port, i) => [IDS[i]!, new NodeMetrics(port)]));
    const nodes = await Promise.all(
      IDS.map(async (id) => {
        const distribution = metrics.get(id)!.distribution(await scratchDirectory(t));
        return { id, roles: 'broker,controller' as const, distribution };
      }),
    );
    const cluster = await ProcessCluster.prepare({ nodes, properties: { 'min.insync.replicas': '2' } });
    t.after(() => cluster.end());
    return new WatchedCluster(t, cluster, metrics);
  }

  private constructor(t: TestContext, cluster: ProcessCluster, metrics: ReadonlyMap<number, NodeMetrics>) {
    this.#t = t;
    this.cluster = cluster;
    this.#metrics = metrics;
  }

  /** Returns the ports for clients, by node ID. */
  ports(ids: readonly number[] = IDS): ReadonlyMap<number, number> {
    return new Map(ids.map((id) => [id, this.cluster.node(id).port!]));
  }

  async start(nodes: readonly NodeProcess[] = this.cluster.nodes): Promise<void> {
    await Promise.all(nodes.map((node) => node.start()));
    for (const { id } of nodes) await this.#metrics.get(id)!.untilReady();
  }

  /** Performs an action, reports its duration, and asserts that it did not block an event loop. */
  async stage(what: string, act: () => Promise<void>, ids: readonly number[] = IDS): Promise<void> {
    const startedAt = performance.now();
    await act();
    const tookMs = Math.round(performance.now() - startedAt);
    const blockedMs = await Promise.all(ids.map((id) => this.#metrics.get(id)!.maxBlockedMs()));
    this.#t.diagnostic(`${what}: ${tookMs} ms; event loops blocked for ${blockedMs.join(', ')} ms`);
    assertNotBlocked(what, blockedMs);
  }
}

test('ten thousand partitions do not block the event loop of any node', { timeout: 3_000_000 }, async (t) => {
  const watched = await WatchedCluster.prepare(t);
  const { cluster } = watched;
  const topics = new WideTopics(['wide-a', 'wide-b'], 5000);
  const write = (ids?: readonly number[]) => topics.write(watched.ports(ids));
  await watched.stage('start', () => watched.start());
  await watched.stage('creation', async () => {
    await topics.create(cluster.node(1).port!, IDS.length);
    await write();
  });
  await watched.stage('idle', () => simulateDelay(2000));
  const pids = cluster.nodes.map(({ pid }) => pid!);
  t.diagnostic(`descriptors: ${pids.map((pid) => readdirSync(`/proc/${pid}/fd`).length).join(', ')}`);

  const survivors = [1, 2];
  await cluster.node(3).kill();
  await watched.stage('failover', () => write(survivors), survivors);
  await watched.stage('return', async () => {
    await watched.start([cluster.node(3)]);
    await topics.until(cluster.node(1).port!, ({ isrNodes }) => isrNodes.length === IDS.length);
  });

  await Promise.all(cluster.nodes.map((node) => node.kill()));
  await watched.stage('start after kill -9', () => watched.start());
  await watched.stage('writing after kill -9', () => write());
  const stopping = performance.now();
  await Promise.all(cluster.nodes.map((node) => node.stop(STOP_TIMEOUT_MS)));
  t.diagnostic(`clean shutdown: ${Math.round(performance.now() - stopping)} ms`);
  await watched.stage('start after a clean shutdown', () => watched.start());
  await watched.stage('writing after a clean shutdown', () => write());
});
