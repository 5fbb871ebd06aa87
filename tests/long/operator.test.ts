/**
 * Long end-to-end scenarios of a cluster under the operator, on three machines, with the RBAC rules of the chart, and
 * under load.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { simulateDelay } from '../harness/delays.ts';
import { KAFKA_SPEC, OperatedCluster } from '../harness/kubernetes/operated-cluster.ts';
import { assertFasterThan } from '../harness/time-limits.ts';

const DUAL = ['controller', 'broker'];
/** Every resource gets a pass within this time. */
const RESYNC_MS = 125_000;
const SPREAD = {
  maxSkew: 1,
  topologyKey: 'kubernetes.io/hostname',
  whenUnsatisfiable: 'DoNotSchedule',
  labelSelector: { matchLabels: { 'strimzi.io/pool-name': 'nodes' } },
};
const jbod = (ids: readonly number[], size = '1Gi') => ({
  storage: { type: 'jbod', volumes: ids.map((id) => ({ id, type: 'persistent-claim', size })) },
  template: { pod: { topologySpreadConstraints: [SPREAD] } },
});
const SPEC = {
  ...KAFKA_SPEC,
  kafka: {
    ...KAFKA_SPEC.kafka,
    metadataVersion: '4.2',
    rack: { topologyKey: 'topology.kubernetes.io/zone' },
    listeners: [
      ...KAFKA_SPEC.kafka.listeners,
      { name: 'outside', port: 9094, type: 'nodeport', tls: true, authentication: { type: 'tls' } },
    ],
  },
};

/**
 * Each scenario runs under load. `isGraceful` is false if a node ends without warning, because writes then pause until
 * its session has expired.
 */
type Scenario = readonly [name: string, run: (cluster: OperatedCluster) => Promise<void>, isGraceful?: boolean];

const uidsOf = (cluster: OperatedCluster) => cluster.pods('.metadata.uid');
const statusOf = async (cluster: OperatedCluster, field: string) =>
  new RegExp(`${field}:\\s*(.*)`).exec(await cluster.tool('metadata-quorum', 'describe --status'))![1]!;
const votersOf = async (cluster: OperatedCluster): Promise<{ id: number; directoryId: string }[]> =>
  JSON.parse(await statusOf(cluster, 'CurrentVoters'));
const untilMessage = (cluster: OperatedCluster, pattern: RegExp) =>
  cluster.kubernetes.untilNo(async () => {
    const message = await cluster.read('kafka/shop', '.status.conditions[*].message');
    return pattern.test(message) ? undefined : message;
  });

async function applyMember(cluster: OperatedCluster, kind: string, name: string, spec: object): Promise<void> {
  const annotations = { 'strimzi.io/rebalance-auto-approval': 'true' };
  const metadata = { name, labels: { 'strimzi.io/cluster': 'shop' }, annotations };
  await cluster.kubernetes.apply({ apiVersion: 'kafka.strimzi.io/v1', kind, metadata, spec });
  await cluster.kubernetes.kubectl('wait', '--for=condition=Ready', `${kind}/${name}`, '--timeout=10m');
}

/** Returns what the operator has asked of the API server apart from its lease, such as `get pods`. */
async function requestsOf({ kubernetes }: OperatedCluster): Promise<string[]> {
  // The last line may be incomplete.
  const lines = (await kubernetes.local!('audit')).split('\n').slice(0, -1);
  return lines
    .map((line) => JSON.parse(line))
    .filter(({ user, objectRef }) => user.username.endsWith(':skarab-operator') && objectRef?.resource !== 'leases')
    .map(({ verb, objectRef, requestURI }) => `${verb} ${objectRef?.resource ?? requestURI}`);
}

async function upgrade(cluster: OperatedCluster): Promise<void> {
  const { kubernetes } = cluster;
  const before = new Set(await uidsOf(cluster));
  await cluster.change({ image: 'localhost/skarab:missing' });
  await untilMessage(cluster, /cannot start/);
  assert.equal((await uidsOf(cluster)).filter((uid) => before.has(uid)).length, 2);
  const image = 'localhost/skarab:next';
  for (const machine of ['1', '2', '3'])
    await kubernetes.local!('on', machine, 'ctr', '-n', 'k8s.io', 'images', 'tag', kubernetes.image, image);
  await cluster.applyPool('nodes', 3, DUAL, jbod([0, 1]));
  await cluster.change({ image, metadataVersion: '4.4-IV2' });
  await cluster.untilReady();
  assert.deepEqual(await cluster.pods('.spec.containers[0].image'), [image, image, image]);
  assert.equal(await cluster.read('kafka/shop', '.status.kafkaMetadataVersion'), '4.4-IV2');
  for (const [, leader, first] of (await cluster.tool('topics', '--describe --topic orders')).matchAll(
    /Leader: (\d+)\s+Replicas: (\d+)/g,
  ))
    assert.equal(leader, first);
}

async function removeVolume(cluster: OperatedCluster): Promise<void> {
  const [before, epoch] = [new Set(await uidsOf(cluster)), Number(await statusOf(cluster, 'LeaderEpoch'))];
  // New replicas go to the volume that has the fewest.
  await applyMember(cluster, 'KafkaTopic', 'invoices', { partitions: 2 });
  await cluster.applyPool('nodes', 3, DUAL, jbod([0]));
  await untilMessage(cluster, /keeps the volume data-1/);
  const moveReplicasOffVolumes = [0, 1, 2].map((brokerId) => ({ brokerId, volumeIds: [1] }));
  await applyMember(cluster, 'KafkaRebalance', 'empty', { mode: 'remove-disks', moveReplicasOffVolumes });
  await cluster.untilReady(async () => !(await uidsOf(cluster)).some((uid) => before.has(uid)));
  assert.doesNotMatch(await cluster.tool('log-dirs', '--describe'), /data-1/);
  assert.doesNotMatch(await cluster.tool('configs', '--describe --entity-type brokers'), /cordoned/);
  // The active controller has gone last. Its election can take a second round.
  assert.ok(Number(await statusOf(cluster, 'LeaderEpoch')) <= epoch + 2);
}

/** A local volume has no size, so this only shows that Kubernetes accepts the larger claims. */
async function growVolumes(cluster: OperatedCluster): Promise<void> {
  const before = await uidsOf(cluster);
  await cluster.applyPool('nodes', 3, DUAL, jbod([0], '2Gi'));
  const sizeOf = (id: number) => cluster.read(`pvc/data-0-shop-nodes-${id}`, '.spec.resources.requests.storage');
  await cluster.untilReady(async () => (await Promise.all([0, 1, 2].map(sizeOf))).every((size) => size === '2Gi'));
  await cluster.applyPool('nodes', 3, DUAL, jbod([0]));
  await untilMessage(cluster, /cannot shrink from 2Gi to 1Gi/);
  await cluster.applyPool('nodes', 3, DUAL, jbod([0], '2Gi'));
  await cluster.untilReady();
  assert.deepEqual(await uidsOf(cluster), before);
}

async function changeControllers(cluster: OperatedCluster): Promise<void> {
  for (const replicas of [2, 0]) {
    await cluster.applyPool('more', replicas, ['controller']);
    // A pool does not change the generation of the Kafka, whose status can still be the old one when the pods exist.
    await cluster.untilReady(async () =>
      [await uidsOf(cluster), await votersOf(cluster)].every(({ length }) => length === 3 + replicas),
    );
  }
  const lost = (await votersOf(cluster)).find(({ id }) => id === 1)!.directoryId;
  await cluster.kubernetes.kubectl('annotate', 'pod/shop-nodes-1', 'strimzi.io/delete-pod-and-pvc=true');
  await cluster.untilReady(async () =>
    (await votersOf(cluster)).some(({ id, directoryId }) => id === 1 && directoryId !== lost),
  );
}

async function drain(cluster: OperatedCluster): Promise<void> {
  const { kubernetes } = cluster;
  const [first, second] = await cluster.pods('.spec.nodeName');

  const drainMachine = (name: string) =>
    kubernetes.kubectl(
      'drain',
      name,
      '--pod-selector=app.kubernetes.io/name',
      '--delete-emptydir-data',
      '--timeout=10m',
    );

  await drainMachine(first!);
  // The volume is local, so the pod waits for its machine.
  assert.match(await cluster.evict('shop-nodes-1'), /disruption budget/);

  await kubernetes.kubectl('uncordon', first!);
  await drainMachine(second!);
  await kubernetes.kubectl('uncordon', second!);
  await untilMessage(cluster, /shop-nodes-1/);
  await cluster.untilReady();
}

async function cutPower(cluster: OperatedCluster): Promise<void> {
  const own = await cluster.read('pod/client', '.spec.nodeName');
  const machine = (await cluster.pods('.spec.nodeName')).find((name) => name !== own)!.replace('node-', '');
  await cluster.kubernetes.local!('stop-node', machine);
  await untilMessage(cluster, /is not ready/);
  await cluster.kubernetes.local!('start-node', machine);
  await cluster.untilReady();
}

/** The first outage is as short as it can be. The second outlasts the lease, so the operator that works ends. */
async function restartApiServer(cluster: OperatedCluster): Promise<void> {
  const { kubernetes } = cluster;
  const before = new Set(await uidsOf(cluster));
  const countOld = async () => (await uidsOf(cluster)).filter((uid) => before.has(uid)).length;
  await kubernetes.kubectl('annotate', 'kafka/shop', 'strimzi.io/manual-rolling-update=true');
  for (const [index, outageMs] of [0, 20_000].entries()) {
    await kubernetes.untilNo(async () => ((await countOld()) < 3 - index ? undefined : 'the roll does not go on'));
    await kubernetes.local!('stop-api');
    await simulateDelay(outageMs);
    await kubernetes.local!('start-api');
  }
  await cluster.untilReady(async () => (await countOld()) === 0);
  assert.deepEqual(await cluster.pods('.status.containerStatuses[0].restartCount'), ['0', '0', '0']);
}

const SCENARIOS: readonly Scenario[] = [
  ['a wrong image is corrected, and the image, the metadata and the volumes are upgraded', upgrade],
  ['a volume is emptied, and removed in a roll that ends with the active controller', removeVolume],
  ['the volumes grow without a restart, and cannot shrink', growVolumes],
  ['the API server is killed twice in a roll', restartApiServer],
  ['the controllers go from three to five and back, and one loses its volume', changeControllers],
  ['two Kubernetes nodes are drained in a row', drain],
  ['a Kubernetes node loses power', cutPower, false],
];

test('long end-to-end scenarios of the operator', { timeout: 3_400_000 }, async (t) => {
  const cluster = await OperatedCluster.start(t);
  if (cluster === undefined) return;
  const { kubernetes } = cluster;
  if (kubernetes.local === undefined) return t.skip('it needs the machines of local-cluster');
  const apply = async (size?: string): Promise<void> => {
    await Promise.all([cluster.applyKafka(SPEC), cluster.applyPool('nodes', 3, DUAL, jbod([0], size))]);
    await cluster.untilReady();
    await cluster.logIn();
  };

  await t.test(
    'the brokers have the racks of their Kubernetes nodes, and a client reaches them at their node ports',
    async () => {
      const startMs = performance.now();
      await apply();
      t.diagnostic(`from apply to Ready: ${Math.round(performance.now() - startMs)} ms`);
      await cluster.tool('topics', '--create --topic orders --partitions 6');
      const outside = await cluster.read('kafka/shop', '.status.listeners[1].bootstrapServers');
      const brokers = await kubernetes.shell(
        `kafka-broker-api-versions.sh --bootstrap-server ${outside} --command-config /tmp/client.properties`,
      );
      assert.deepEqual(
        [...brokers.matchAll(/^10\.99\.0\.1(\d):3\d+ .*rack: zone-\1.*\($/gm)].map(([, machine]) => machine).sort(),
        ['1', '2', '3'],
      );
    },
  );

  for (const [name, run, isGraceful = true] of SCENARIOS) {
    await t.test(name, async (scenarioTest) => {
      const { failures, pauseMs } = await cluster.underLoad(() => run(cluster));
      scenarioTest.diagnostic(`longest pause of writes: ${pauseMs} ms`);
      assert.deepEqual(failures, []);
      await cluster.checkRecords();
      if (isGraceful) assertFasterThan(2000, pauseMs, 'the slowest write');
    });
  }

  await t.test('an idle operator writes nothing but its lease, although every resource is reconciled', async (idle) => {
    await applyMember(cluster, 'KafkaUser', 'billing', { authentication: { type: 'tls' } });
    await simulateDelay(5000);
    const { length } = await requestsOf(cluster);
    await simulateDelay(RESYNC_MS);
    const requests = (await requestsOf(cluster)).slice(length);
    idle.diagnostic(`${requests.length} requests in ${RESYNC_MS} ms`);
    assert.ok(requests.includes('watch pods'));
    assert.deepEqual(
      requests.filter((request) => !/^(get|watch) /.test(request)),
      [],
    );
  });

  await t.test('the records survive the resources and the operator, and the CRDs survive their chart', async () => {
    await kubernetes.kubectl('delete', 'kafka,kafkanodepool', '--all');
    await kubernetes.untilNo(async () => (await uidsOf(cluster))[0]);
    await cluster.helm.apply('skarab-operator', { replicas: 1 });
    await cluster.helm.uninstall('skarab-operator', 'skarab-operator-crds');
    assert.equal(await cluster.read('crd/kafkas.kafka.strimzi.io', '.spec.names.kind'), 'Kafka');
    await cluster.helm.applyCrds();
    await cluster.helm.apply('skarab-operator');
    await apply('2Gi');
    await cluster.checkRecords();
  });

  await t.test('the namespace is deleted with the operator, the cluster, a topic and a user in it', async () => {
    for (const member of ['kafkatopic/invoices', 'kafkauser/billing'])
      await kubernetes.untilNo(async () =>
        (await cluster.read(member, '.metadata.finalizers[0]')) === '' ? `${member} has no finalizer` : undefined,
      );
    await kubernetes.kubectl('delete', 'namespace', kubernetes.namespace, '--timeout=10m');
  });
});
