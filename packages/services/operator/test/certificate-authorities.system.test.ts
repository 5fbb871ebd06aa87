import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { certificatesIn } from '@skarab/security';
import { EVENT, PVC, SECRET } from '../src/core/kinds.ts';
import { secretData, secretText } from '../src/core/secrets.ts';
import { Pki } from '../src/host/pki.ts';
import { World } from './simulator/world.ts';

const YEAR_MS = 365 * 86_400_000;
const textOf = (world: World, name: string, key: string): string => secretText(world.find(SECRET, name), key)!;
const bundleOf = (world: World, which = 'cluster'): X509Certificate[] =>
  certificatesIn(textOf(world, `c-${which}-ca-cert`, 'ca.crt'));

/** Whether a client that trusts these CAs accepts the chain. */
function accepts(trusted: readonly X509Certificate[], pem: string): boolean {
  const chain = certificatesIn(pem);
  const end = chain.findIndex((one) => trusted.some(({ publicKey }) => one.verify(publicKey)));
  return (
    end >= 0 &&
    chain
      .slice(0, end)
      .every((one, index) => one.checkIssued(chain[index + 1]!) && one.verify(chain[index + 1]!.publicKey))
  );
}

test('a new key of the cluster CA fails neither a client that follows the Secret nor one that never does, and restarts no pod', async (t) => {
  const world = await World.withCluster(t);
  const first = bundleOf(world);
  const password = textOf(world, 'c-cluster-ca-cert', 'ca.password');
  world.onChange = () => {
    for (const { files } of world.kafka.processes.values())
      assert.ok(accepts(first, files.chain) && accepts(bundleOf(world), files.chain));
  };
  world.annotate(SECRET, 'c-cluster-ca', 'strimzi.io/force-replace');
  await world.untilReady();
  assert.deepEqual(
    bundleOf(world).map(({ subject }) => subject),
    ['O=io.strimzi\nCN=cluster-ca v1'],
  );
  assert.equal(textOf(world, 'c-cluster-ca-cert', 'ca.password'), password);
  assert.equal(world.find(SECRET, 'c-cluster-ca')!.metadata.annotations?.['strimzi.io/ca-key-generation'], '1');
  assert.deepEqual(world.kubelets.rounds, []);
});

test('a new key of the clients CA signs only after all nodes trust it, and the old one is trusted for the days of a renewal', async (t) => {
  const world = await World.withCluster(t);
  const key = textOf(world, 'c-clients-ca', 'ca.key');
  world.kubelets.crashing.add(2);
  world.kubelets.end(world.pods[2]!, true);
  world.annotate(SECRET, 'c-clients-ca', 'strimzi.io/force-replace');
  await world.run(10);
  assert.equal(textOf(world, 'c-clients-ca', 'ca.key'), key);

  world.kubelets.crashing.clear();
  await world.untilReady();
  assert.notEqual(textOf(world, 'c-clients-ca', 'ca.key'), key);

  for (const [days, count] of [
    [29, 2],
    [2, 1],
  ] as const) {
    await world.skip(days);
    await world.untilReady();
    assert.equal(certificatesIn(textOf(world, 'c-a-0', 'clients-ca.crt')).length, count);
  }
});

test('certificates are renewed with the same key, in a maintenance window or on their last day', async (t) => {
  // The simulated clock starts on a Tuesday, and Quartz counts from Sunday.
  const world = await World.withCluster(t, {
    maintenanceTimeWindows: ['* * 0-1 ? * 2'],
    clientsCa: { validityDays: 340 },
  });
  const [cluster, clients] = [bundleOf(world)[0]!, bundleOf(world, 'clients')[0]!];

  const renewals = async (days: number): Promise<boolean[]> => {
    await world.skip(days);
    await world.untilReady();
    return [!bundleOf(world)[0]!.raw.equals(cluster.raw), !bundleOf(world, 'clients')[0]!.raw.equals(clients.raw)];
  };

  assert.deepEqual(await renewals(339.5), [false, true]);
  assert.deepEqual(await renewals(1.5), [false, true]);
  assert.deepEqual(await renewals(1), [true, true]);
  assert.ok(bundleOf(world)[0]!.publicKey.equals(cluster.publicKey));
  assert.ok(
    new X509Certificate(textOf(world, 'c-a-0', 'c-a-0.crt')).validToDate.getTime() > world.clock.nowMs() + YEAR_MS / 2,
  );
});

test("a user's own CA is used and replaced, and its Secrets are never written", async (t) => {
  const world = new World(t);
  const pki = new Pki(world.clock, seededRandom(2), 'ec');
  world.applyKafka({ clusterCa: { generateCertificateAuthority: false } });
  world.applyPool('a');
  await world.untilState(/MissingCertificateAuthority/);
  for (const commonName of ['first', 'second']) {
    const signer = await pki.newSigner({ commonName, organization: 'us' }, YEAR_MS);
    world.put(SECRET, 'c-cluster-ca', { data: secretData({ 'ca.key': signer.key }) });
    world.put(SECRET, 'c-cluster-ca-cert', { data: secretData({ 'ca.crt': signer.pem }) });
    await world.until(() => world.state === 'Ready' && textOf(world, 'c-a-0', 'cluster-ca.crt') === signer.pem);
    assert.ok(accepts(certificatesIn(signer.pem), world.kafka.processes.get(0)!.files.chain));
  }
  assert.deepEqual(
    world.api.writes.filter((write) => /c-cluster-ca(-cert)?$/.test(write)),
    [],
  );
});

test('a CA that is restored too late is overwritten with a warning, and can be brought back as the manual says', async (t) => {
  const world = await World.withCluster(t, {}, {}, { killsOperator: false });
  const signer = await new Pki(world.clock, seededRandom(2), 'ec').newSigner(
    { commonName: 'old', organization: 'us' },
    YEAR_MS,
  );
  const restore = (): void => {
    world.put(SECRET, 'c-cluster-ca', { data: secretData({ 'ca.key': signer.key }) });
    world.put(SECRET, 'c-cluster-ca-cert', { data: secretData({ 'ca.crt': signer.pem }) });
  };
  restore();
  await world.until(() => JSON.stringify(world.api.all(EVENT)).includes('SecretOverwritten'));

  world.applyKafka({ clusterCa: { generateCertificateAuthority: false } });
  await world.run(5);
  restore();
  await world.until(() => world.state === 'Ready' && textOf(world, 'c-a-0', 'cluster-ca.crt') === signer.pem);
});

test('an object of another owner is neither changed nor used', async (t) => {
  for (const [kind, name] of [
    [SECRET, 'c-cluster-ca'],
    [SECRET, 'c-a-1'],
    [PVC, 'data-c-a-1'],
  ] as const) {
    const world = new World(t, { killsOperator: false });
    world.put(kind, name, { data: { a: 'Yg==' } }, { labels: { 'strimzi.io/cluster': kind === PVC ? 'other' : 'c' } });
    const before = world.api.find<never>(kind as never, 'ns', name);
    world.applyKafka();
    world.applyPool('a');
    await world.untilState(new RegExp(`${name} exists and does not belong to this Kafka`));
    assert.equal(world.api.find<never>(kind as never, 'ns', name), before);
    assert.ok(world.pods.every(({ metadata }) => metadata.name !== 'c-a-1'));
  }
});

test('labels are passed on, except those by which GitOps tools prune', async (t) => {
  const world = new World(t, { killsOperator: false });
  const tracking = {
    'argocd.argoproj.io/instance': 'x',
    'app.kubernetes.io/instance': 'x',
    'kustomize.toolkit.fluxcd.io/name': 'x',
  };
  world.applyKafka({}, { labels: { team: 'shop', ...tracking } });
  world.applyPool('a');
  await world.untilReady();
  const labels = () =>
    [...world.api.all(SECRET), ...world.api.all(PVC), ...world.pods].map(({ metadata }) => metadata.labels!);
  assert.ok(labels().every((own) => own['team'] === 'shop' && !Object.values(own).includes('x')));
  world.applyKafka({}, { labels: { team: null } });
  await world.untilReady();
  assert.deepEqual([labels().filter((own) => 'team' in own).length, world.kubelets.rounds], [0, []]);
});

test('a ready pod that cannot be reached is not said to have an old certificate', async (t) => {
  const world = await World.withCluster(t);
  const observe = world.kafka.observe.bind(world.kafka);
  world.kafka.observe = async () => {
    const live = await observe();
    return { ...live, serials: new Map([...live.serials, [1, '']]) };
  };
  await world.untilState(/^NotReady/);
  assert.equal(world.state, 'NotReady Pods: The pod c-a-1 does not respond.');
});
