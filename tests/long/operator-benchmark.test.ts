/** Measures the operator on one machine, and prints the results. They mean something only if that machine is quiet. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { simulateDelay } from '../harness/delays.ts';
import type { Kubernetes } from '../harness/kubernetes/kubernetes.ts';
import { OperatedCluster } from '../harness/kubernetes/operated-cluster.ts';
import { assertFasterThan } from '../harness/time-limits.ts';

const TOPICS = 1000;
/** kubectl creates one resource at a time, so one alone would measure itself. */
const WRITERS = 4;
const SPEC = { kafka: { listeners: [{ name: 'tls', port: 9093, type: 'internal', tls: true }] } };
const WAIT = ['wait', '--for=condition=Ready', '--timeout=10m'];

async function millisecondsOf(work: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await work();
  return performance.now() - startMs;
}

async function createCluster(cluster: OperatedCluster, name: string): Promise<void> {
  await cluster.applyPool(name, 3, ['controller', 'broker'], {}, name);
  await cluster.applyKafka(SPEC, name);
  await cluster.kubernetes.kubectl(...WAIT, `kafka/${name}`);
}

async function createTopics(kubernetes: Kubernetes): Promise<void> {
  const writers = Array.from({ length: WRITERS }, async (_, writer) => {
    const items = Array.from({ length: TOPICS / WRITERS }, (_, index) => ({
      apiVersion: 'kafka.strimzi.io/v1',
      kind: 'KafkaTopic',
      metadata: { name: `t-${writer}-${index}`, labels: { 'strimzi.io/cluster': 'shop' } },
      spec: { partitions: 1, replicas: 3 },
    }));
    const list = JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
    await kubernetes.run(['kubectl', 'create', '--validate=false', '--filename=-'], list);
    return `kafkatopic/${items.at(-1)!.metadata.name}`;
  });
  // A list of all topics costs the API server much, so the first comes when the last topics are Ready.
  await kubernetes.kubectl(...WAIT, ...(await Promise.all(writers)));
  await kubernetes.untilNo(async () => {
    const ready = (await kubernetes.kubectl('get', 'kafkatopics')).match(/^t-.*True/gm)?.length;
    return ready === TOPICS ? undefined : `${ready} are Ready`;
  });
}

/** Returns the use of the operator that has the lease. */
async function usageOf(cluster: OperatedCluster) {
  const [pod] = (await cluster.read('lease/skarab-operator', '.spec.holderIdentity')).split('_');
  const text = await cluster.kubernetes.kubectl('exec', pod!, '--', 'cat', '/proc/1/stat', '/proc/1/status');
  const mebibytes = (name: string) => Math.round(Number(new RegExp(`${name}:\\s*(\\d+)`).exec(text)![1]) / 1024);
  const [user, system] = text.split(' ').slice(13);
  return {
    seconds: (Number(user) + Number(system)) / 100,
    memory: `${mebibytes('VmRSS')} MiB resident (at most ${mebibytes('VmHWM')}): ${mebibytes('RssAnon')} of its own, and ${mebibytes('RssFile')} of files that all pods of the image share`,
  };
}

test('measurements of the operator', { timeout: 3_000_000 }, async (t) => {
  const cluster = await OperatedCluster.start(t, 1);
  if (cluster === undefined) return;
  const readyMs = await millisecondsOf(() => createCluster(cluster, 'shop'));
  t.diagnostic(`From apply to Ready, with three nodes: ${(readyMs / 1000).toFixed(1)} s (goal: 20)`);
  await Promise.all(['second', 'third'].map((name) => createCluster(cluster, name)));
  const before = await usageOf(cluster);
  const topicsMs = await millisecondsOf(() => createTopics(cluster.kubernetes));
  const after = await usageOf(cluster);
  t.diagnostic(`Until ${TOPICS} KafkaTopics are Ready: ${(topicsMs / 1000).toFixed(1)} s (goal: 30)`);
  t.diagnostic(`The operator's CPU time for them: ${(after.seconds - before.seconds).toFixed(1)} s`);
  await simulateDelay(20_000);
  t.diagnostic(`The operator 20 s later, with three clusters: ${(await usageOf(cluster)).memory} (goal: 100)`);
  assert.equal((await cluster.kubernetes.kubectl('get', 'kafkas')).match(/True/g)?.length, 3);
  assertFasterThan(20_000, readyMs, 'the cluster');
  assertFasterThan(30_000, topicsMs, 'the topics');
});
