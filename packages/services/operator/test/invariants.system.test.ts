/** What must hold whatever other actors do to a cluster. */
import assert from 'node:assert/strict';
import { createPrivateKey, createPublicKey, X509Certificate } from 'node:crypto';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { certificatesIn, writeCertificate } from '@skarab/security';
import { seeds } from '../../../../tests/harness/seeds.ts';
import type { Signer } from '../src/core/cluster/certificate-authority.ts';
import { KAFKA, POOL } from '../src/core/cluster/resources.ts';
import { CONFIG_MAP, DISRUPTION_BUDGET, POD, PVC, SECRET, SERVICE } from '../src/core/kinds.ts';
import { secretData, secretText } from '../src/core/secrets.ts';
import { Pki } from '../src/host/pki.ts';
import { Intruder } from './simulator/intruder.ts';
import { BROKEN_IMAGE } from './simulator/kubelets.ts';
import { World } from './simulator/world.ts';

const CALM = { killsOperator: false };
const NEW_IMAGE = { kafka: { image: 'skarab:2' } };

for (const seed of seeds(4)) {
  test(`the invariants hold under random edits, deletions and restores (seed ${seed})`, async (t) => {
    const world = await World.withCluster(t, {}, {}, CALM);
    world.kafka.createTopic('lonely', 1, 1, 1, [[seed % 3]]);
    const [intruder, random] = [new Intruder(world, seed), seededRandom(seed)];
    world.onChange = () => intruder.check();
    for (let round = 0; round < 3; round++) {
      world.killsOperator = round === 1;
      for (let count = 0; count < 6; count++) {
        intruder.act();
        await world.run(random.int(4));
      }
      await intruder.settle();
    }
  });
}

test('a retention that moves between a dynamic value and a variable never falls back to the default', async (t) => {
  const world = await World.withCluster(t, { kafka: { config: { 'log.retention.ms': -1 } } }, {}, CALM);
  const { config, processes } = world.kafka;
  world.onChange = () =>
    assert.ok(processes.values().every((one) => config['log.retention.ms'] ?? one.config.get('log.retention.ms')));
  world.applyKafka({ kafka: { config: { 'log.retention.ms': '$'.concat('{strimzienv:A}') } } });
  await world.untilReady();
  assert.equal(config['log.retention.ms'], undefined);

  // Kafka rejects the request, so the files must keep a retention.
  world.applyKafka({ kafka: { config: { 'log.retention.ms': -1, 'max.connections': 0 } } });
  await world.untilState(/StepFailed/);
  world.kubelets.end(world.pods[0]!, true);
  await world.until(() => world.kafka.isServing(0));
});

test('deletion begins only after all nodes have the retention of the same change', async (t) => {
  const configOf = (policy: string, variable: string) => ({
    kafka: { config: { 'log.cleanup.policy': policy, 'log.retention.ms': `$\{strimzienv:${variable}}` } },
  });
  const world = await World.withCluster(t, configOf('compact', 'HOUR'), {}, CALM);
  const { config, processes } = world.kafka;
  world.applyKafka(configOf('delete', 'YEAR'));
  await world.until(() => config['log.cleanup.policy'] === 'delete');
  const retentions = new Set(processes.values().map((one) => one.config.get('log.retention.ms')));
  assert.match([...retentions].join(), /^[^,]*YEAR.$/);
});

test('deletion ends before a node has the retention of the same change, even if the rest of the change waits', async (t) => {
  const retention = (variable: string) => ({ 'log.retention.ms': `$\{strimzienv:${variable}}` });
  const world = await World.withCluster(t, { kafka: { config: { ...retention('YEAR'), 'log.roll.ms': 9 } } }, {}, CALM);
  const { config, processes } = world.kafka;
  world.applyKafka({
    kafka: { config: { ...retention('HOUR'), 'log.roll.ms': null, 'log.cleanup.policy': 'compact' } },
  });
  await world.until(() => processes.values().some((one) => one.config.get('log.retention.ms')!.includes('HOUR')));
  assert.equal(config['log.cleanup.policy'], 'compact');

  world.applyKafka({ kafka: { config: { 'log.cleanup.policy': '$'.concat('{strimzienv:POLICY}') } } });
  await world.untilState(/^NotReady .*cannot have a variable/);
});

test('a pod whose PVC is marked for deletion is neither restarted nor evicted, even if it is broken', async (t) => {
  const world = await World.withCluster(t, {}, {}, CALM);
  const pvc = world.find(PVC, 'data-c-a-1')!;
  assert.partialDeepStrictEqual(pvc.metadata.annotations, {
    'argocd.argoproj.io/sync-options': 'Prune=false,Delete=false',
    'kustomize.toolkit.fluxcd.io/prune': 'disabled',
  });
  world.api.remove(pvc);
  world.applyKafka(NEW_IMAGE);
  await world.untilState(/^NotReady VolumeMarkedForDeletion: The PVC data-c-a-1 .*Retain/);
  await world.run(20);
  world.kubelets.crashing.add(1);
  world.kafka.stop(1, true);
  await world.run(5);
  assert.equal(world.find(PVC, 'data-c-a-1')?.metadata.uid, pvc.metadata.uid);
  assert.partialDeepStrictEqual(world.find(DISRUPTION_BUDGET, 'c-kafka')!['spec'], {
    minAvailable: 3,
    unhealthyPodEvictionPolicy: 'IfHealthyBudget',
  });
});

test('a PVC that is marked for deletion while its Kafka is paused stops evictions, and shows in a metric', async (t) => {
  const world = await World.withCluster(t, {}, {}, CALM);
  world.annotate(KAFKA, 'c', 'strimzi.io/pause-reconciliation');
  await world.untilState(/ReconciliationPaused/);
  world.api.remove(world.find(PVC, 'data-c-a-1')!);
  await world.run(5);
  assert.partialDeepStrictEqual(world.find(DISRUPTION_BUDGET, 'c-kafka')!['spec'], { minAvailable: 3 });
  assert.ok(world.metrics.includes('skarab_operator_pvcs_marked_for_deletion{name=c,resource_namespace=ns} 1'));
});

for (const type of ['ephemeral', 'persistent-claim']) {
  test(`a restart erases the last replica on ${type} storage only with consent`, async (t) => {
    const world = await World.withCluster(t, {}, { storage: { type, size: '1Gi' } }, CALM);
    world.kafka.createTopic('lonely', 1, 1, 1, [[1]]);
    world.annotate(POD, 'c-a-1', `strimzi.io/${type === 'ephemeral' ? 'manual-rolling-update' : 'delete-pod-and-pvc'}`);
    await world.untilState(/^NotReady LastCopy: .*last in-sync replica of lonely-0/);
    assert.deepEqual(world.kubelets.rounds, []);
    world.annotate(POD, 'c-a-1', 'skarab.io/allow-data-loss');
    await world.untilReady();
    assert.deepEqual(world.kafka.harms.splice(0), ['erasing node 1 lost lonely-0']);
  });
}

test('a broker that leaves without the scale-down check keeps a PVC with the last replica', async (t) => {
  const world = await World.withCluster(t, {}, {}, CALM);
  world.applyPool('b', {
    replicas: 1,
    roles: ['broker'],
    storage: { type: 'persistent-claim', size: '1Gi', deleteClaim: true },
  });
  await world.untilReady();
  world.kafka.createTopic('lonely', 1, 1, 1, [[3]]);
  world.annotate(KAFKA, 'c', 'strimzi.io/skip-broker-scaledown-check');
  world.applyPool('b', { replicas: 0 });
  await world.untilReady();
  assert.deepEqual([world.pods.length, world.find(PVC, 'data-c-b-3')?.kind], [3, PVC.kind]);
  assert.deepEqual(world.kafka.harms.splice(0), ['broker 3 was removed with replicas']);
});

test('nodes trust only an intermediate CA itself, and not its root', async (t) => {
  const world = new World(t, CALM);
  const pki = new Pki(world.clock, seededRandom(2), 'ec');
  const [root, { key }] = (await Promise.all(
    [0, 1].map(() => pki.newSigner({ commonName: 'root', organization: 'us' }, 1e11)),
  )) as [Signer, Signer];
  const own = writeCertificate(
    {
      subject: { commonName: 'kafka' },
      publicKey: createPublicKey(key),
      isCa: true,
      notBeforeMs: 0,
      notAfterMs: root.notAfterMs,
      serial: new Uint8Array(16),
    },
    { key: createPrivateKey(root.key), certificate: new X509Certificate(root.pem) },
  );
  for (const which of ['cluster', 'clients']) {
    world.put(SECRET, `c-${which}-ca`, { data: secretData({ 'ca.key': key }) });
    world.put(SECRET, `c-${which}-ca-cert`, { data: secretData({ 'ca.crt': `${root.pem}${own}` }) });
    world.applyKafka({ [`${which}Ca`]: { generateCertificateAuthority: false } });
  }
  world.applyPool('a');
  await world.untilReady();
  for (const file of ['cluster-ca.crt', 'clients-ca.crt'])
    assert.deepEqual(
      certificatesIn(secretText(world.find(SECRET, 'c-a-0'), file)!).map(({ subject }) => subject),
      ['CN=kafka'],
    );
});

test('restoring an old state brings back neither a replaced CA key nor an old list of nodes', async (t) => {
  const world = await World.withCluster(t, {}, {}, CALM);
  const backup = [world.find(SECRET, 'c-cluster-ca-state')!, world.find(CONFIG_MAP, 'c-kafka-state')!];
  world.annotate(SECRET, 'c-cluster-ca', 'strimzi.io/force-replace');
  world.applyPool('b', { replicas: 1, roles: ['broker'] }, { 'strimzi.io/next-node-ids': '[7]' });
  await world.untilReady();
  const key = secretText(world.find(SECRET, 'c-cluster-ca'), 'ca.key');

  world.applyPool('b', {}, { 'strimzi.io/next-node-ids': null });
  for (const object of backup) world.api.put(object);
  await world.untilReady();
  assert.deepEqual(
    [secretText(world.find(SECRET, 'c-cluster-ca'), 'ca.key'), world.find(POOL, 'b')!.status?.nodeIds],
    [key, [7]],
  );
});

test('an edit is reverted although the API server adds defaults, and the defaults cause no writes', async (t) => {
  const world = new World(t, CALM);
  world.api.admit = (object) =>
    object.kind === SERVICE.kind
      ? { ...object, spec: { ...(object['spec'] as object), sessionAffinity: 'None' } }
      : object;
  world.applyKafka();
  world.applyPool('a');
  await world.untilReady();
  const count = world.api.writes.length;
  await world.run(10);
  assert.equal(world.api.writes.length, count);
  world.put(SERVICE, 'c-kafka-brokers', { spec: { externalIPs: ['10.0.0.1'] } });
  await world.run(1);
  assert.ok(!('externalIPs' in world.find(SERVICE, 'c-kafka-brokers')!.spec!));
});

test('a pod restarts if its image is edited, or the annotations of its template change', async (t) => {
  const world = await World.withCluster(t, {}, {}, CALM);
  world.put(POD, 'c-a-1', { spec: { containers: [{ name: 'kafka', image: 'edited' }] } });
  await world.untilReady();
  assert.deepEqual(world.kubelets.rounds, [[1]]);
  world.applyPool('a', { template: { pod: { metadata: { annotations: { checksum: 'a' } } } } });
  await world.untilReady();
  assert.equal(world.kubelets.rounds.length, 4);
});

test('a healthy roll stays Ready, and reports its generation only at its end', async (t) => {
  const world = await World.withCluster(t);
  world.onChange = () => {
    const { metadata, status } = world.find(KAFKA, 'c')!;
    assert.equal(world.conditions[0]!.type, 'Ready', world.state);
    if (status?.observedGeneration === metadata.generation) assert.equal(world.kubelets.rounds.length, 3);
  };
  world.applyKafka(NEW_IMAGE);
  await world.untilReady();
});

test('a roll becomes NotReady if a pod fails, or a step takes five minutes', async (t) => {
  const world = await World.withCluster(t, {}, {}, CALM);
  world.applyKafka({ kafka: { image: BROKEN_IMAGE } });
  await world.untilState(/cannot start/);
  assert.match(world.state, /^NotReady/);
  world.applyKafka({ kafka: { image: null } });
  await world.untilReady();

  world.kafka.lagging.add(world.kafka.leaderId!);
  await world.run(1);
  for (const one of world.kafka.partitions) one.isr = one.isr.filter((id) => id !== world.kafka.leaderId);
  world.applyKafka(NEW_IMAGE);
  await world.untilState(/^Reconciling Availability/);
  await world.skip(301 / 86_400);
  await world.run(1);
  assert.match(world.state, /^NotReady Availability/);
});

test('a cluster is NotReady as soon as the pods of two of its three controllers are gone', async (t) => {
  const world = await World.withCluster(t, {}, {}, CALM);
  // The remaining broker still responds, with the leaders that it knew last.
  const [observe, { kafka }] = [world.kafka.observe.bind(world.kafka), await world.kafka.observe()];
  world.kafka.observe = async () => ({ ...(await observe()), kafka });
  for (const pod of world.pods.slice(1)) world.kubelets.end(pod, true);
  await world.run(0);
  assert.match(world.state, /^NotReady Pods/);
});

test('the metrics show the state of each resource and the expiry of each certificate', async (t) => {
  const world = await World.withCluster(t, {}, {}, CALM);
  const expiryOf = (secret: string, key: string) =>
    new X509Certificate(secretText(world.find(SECRET, secret), key)!).validToDate.getTime();
  for (const line of [
    'strimzi_resources{kind=KafkaNodePool,namespace=ns} 1',
    'strimzi_resource_state{kind=Kafka,name=c,resource_namespace=ns,reason=none} 1',
    `strimzi_certificate_expiration_timestamp_ms{cluster=c,type=client-ca,resource_namespace=ns} ${expiryOf('c-clients-ca-cert', 'ca.crt')}`,
    `skarab_operator_certificate_expiration_timestamp_seconds{secret=c-a-0,key=node.pem,resource_namespace=ns} ${expiryOf('c-a-0', 'c-a-0.crt') / 1000}`,
  ])
    assert.ok(world.metrics.includes(line), `${line}\n${world.metrics.join('\n')}`);

  world.applyKafka({ kafka: { unknown: 1 } });
  await world.untilState(/^NotReady/);
  assert.ok(
    world.metrics.includes('strimzi_resource_state{kind=Kafka,name=c,resource_namespace=ns,reason=UnsupportedField} 0'),
  );
  world.annotate(KAFKA, 'c', 'strimzi.io/pause-reconciliation');
  await world.run(1);
  assert.ok(world.metrics.includes('strimzi_resources_paused{kind=Kafka,namespace=ns} 1'));
});
