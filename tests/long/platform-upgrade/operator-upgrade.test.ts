/** Follows docs/upgrades.md for a cluster that the baseline's operator has created, on a real Kubernetes. */
// Needs Linux: it starts Kubernetes.
import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { DEBIAN_PACKAGES } from '../../harness/containers/image.ts';
import { eventually } from '../../harness/eventually.ts';
import { Helm } from '../../harness/kubernetes/helm.ts';
import { Kubernetes } from '../../harness/kubernetes/kubernetes.ts';
import { OperatedCluster } from '../../harness/kubernetes/operated-cluster.ts';
import { runProgram } from '../../interop/harness.ts';
import { type Build, buildBaseline } from './builds.ts';

const IMAGE = { repository: 'localhost/skarab', tag: 'baseline' };
const ACLS = { type: 'simple', acls: [{ resource: { type: 'topic', name: 'orders' }, operations: ['Read'] }] };
const MEMBERS = [
  ['KafkaTopic', 'orders', { partitions: 3, replicas: 3, config: { 'retention.ms': 86_400_000 } }],
  ['KafkaUser', 'billing', { authentication: { type: 'scram-sha-512' }, authorization: ACLS }],
  ['KafkaUser', 'shipping', { authentication: { type: 'tls' }, authorization: ACLS }],
] as const;

test('the operator of this build takes over and rolls a cluster of the baseline', { timeout: 3_600_000 }, async (t) => {
  if (process.env['KUBECONFIG'] !== undefined) return t.skip('it needs a Kubernetes without the current CRDs');
  const kubernetes = await Kubernetes.start(t);
  if (kubernetes === undefined) return;
  const helm = await Helm.on(t, kubernetes);
  const cluster = new OperatedCluster(kubernetes, helm);

  console.log('installing the baseline');
  await installOperator(kubernetes, await buildBaseline());
  await cluster.applyKafka();
  await cluster.applyPool('nodes', 3, ['controller', 'broker']);
  await Promise.all([cluster.untilReady(), kubernetes.startClient()]);
  for (const [kind, name, spec] of MEMBERS) {
    const metadata = { name, labels: { 'strimzi.io/cluster': 'shop' } };
    await kubernetes.apply({ apiVersion: 'kafka.strimzi.io/v1', kind, metadata, spec });
    await kubernetes.kubectl('wait', '--for=condition=Ready', `${kind}/${name}`, '--timeout=10m');
  }
  await cluster.logIn();

  const images = async () => new Set(await cluster.pods('.spec.containers[0].image'));
  assert.deepEqual(await images(), new Set([`${IMAGE.repository}:${IMAGE.tag}`]));
  const describe = async () => ({
    clusterId: await cluster.read('kafka/shop', '.status.clusterId'),
    topicId: await cluster.read('kafkatopic/orders', '.status.topicId'),
    volumes: await kubernetes.kubectl('get', 'pvc', '--output=jsonpath={.items[*].metadata.uid}'),
    ca: await cluster.secret('shop-cluster-ca-cert', 'ca.crt'),
    password: await cluster.secret('billing', 'password'),
    certificate: await cluster.secret('shipping', 'user.crt'),
    acls: (await cluster.tool('acls', '--list')).split('\n').sort(),
    configs: await cluster.tool('configs', '--describe --topic orders'),
  });
  const before = await describe();

  console.log('upgrading the CRDs and the operator');
  const { failures } = await cluster.underLoad(async () => {
    await helm.applyCrds('--take-ownership', '--force-conflicts');
    await helm.apply('skarab-operator');
    await cluster.untilReady(async () => (await images()).symmetricDifference(new Set([kubernetes.image])).size === 0);
  });
  assert.deepEqual(failures, []);
  await cluster.checkRecords();
  assert.deepEqual(await describe(), before);

  // The new operator manages what the old one has created.
  await kubernetes.kubectl('delete', 'kafkauser/billing', '--timeout=10m');
  await eventually(async () => assert.doesNotMatch(await cluster.tool('acls', '--list'), /billing/));
  await kubernetes.kubectl('patch', 'kafkatopic/orders', '--type=merge', '--patch={"spec":{"partitions":4}}');
  await eventually(async () => assert.match(await cluster.tool('topics', '--describe --topic orders'), /Partition: 3/));
});

/** Builds the image and the chart with the baseline's own tools. */
async function installOperator(kubernetes: Kubernetes, { home }: Build): Promise<void> {
  const script = `
    import { builtImage, IMAGE_NAMES } from './tests/harness/containers/image.ts';
    await import('./tools/release/charts/main.ts');
    IMAGE_NAMES.default = '${IMAGE.repository}:${IMAGE.tag}';
    console.log(await builtImage());`;
  const options = { cwd: home, env: { SKARAB_FOREIGN: dirname(DEBIAN_PACKAGES) }, timeoutMs: 1_800_000 };
  const { code, stdout, stderr } = await runProgram(process.execPath, ['--input-type=module', '-e', script], options);
  assert.equal(code, 0, stderr);
  await kubernetes.local!('load', stdout.trim().split('\n').at(-1)!);

  const [chart] = globSync(join(home, 'dist/charts/skarab-operator-chart-*.tgz'));
  const values = JSON.stringify({ image: IMAGE, resources: { requests: { cpu: '10m' } } });
  await kubernetes.run(['helm', 'install', 'skarab-operator', chart!, '--values=-'], values);
  await eventually(() => kubernetes.kubectl('wait', '--for=condition=Established', 'crd', '--all'));
}
