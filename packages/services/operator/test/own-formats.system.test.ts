import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { parsePlan } from '@skarab/rebalancer/engine';
import { startBroker } from '@skarab/testing';
import { assertFrozen, newerVersionOf, sampleOf } from '../../../../tests/harness/formats.ts';
import type { CertificateAuthority } from '../src/core/cluster/certificate-authority.ts';
import type { ClusterState, NodeState } from '../src/core/cluster/cluster-state.ts';
import { clusterStateOnPvc } from '../src/core/cluster/decide/identity.ts';
import { EARLIER_NAMES } from '../src/core/cluster/earlier-names.ts';
import { Names } from '../src/core/cluster/names.ts';
import { type NodePodTemplate, parsePodTemplate } from '../src/core/cluster/render/node.ts';
import { CONFIG_MAP, POD, PVC, SECRET } from '../src/core/kinds.ts';
import type { DataObject, KubeObject, StringMap } from '../src/core/objects.ts';
import { preconditionsIn, proposalReport } from '../src/core/rebalance/reports.ts';
import { secretData, secretText } from '../src/core/secrets.ts';
import { USER } from '../src/core/user/resource.ts';
import type { CachedClient } from '../src/host/cached-client.ts';
import { readCaState } from '../src/host/stored-state.ts';
import { World } from './simulator/world.ts';
import { becomes, Tenants } from './tenants.ts';

const ANNOTATION = 'skarab.io/cluster-state';
const start = (t: TestContext) => World.withCluster(t, {}, {}, { killsOperator: false });
const dataOf = (world: World, name: string): StringMap => world.find(CONFIG_MAP, name)!.data!;
const caOf = (world: World): string => secretText(world.find(SECRET, 'c-cluster-ca-state'), 'ca-state.json')!;
const pvcWith = (annotations: StringMap) => ({ metadata: { annotations } }) as KubeObject;

// The operator stores these values as they are. They are complete, so a change of their types fails to compile.
const NODE: Required<NodeState> = {
  id: 0,
  pool: 'a',
  roles: ['broker'],
  volumes: [{ name: 'data', isPersistent: true }],
  metadataVolume: 'data',
  isLeaving: true,
  needsReplicas: true,
};
const STATE: Required<ClusterState> = {
  revision: 3,
  clusterId: 'id',
  isNew: true,
  initialVoters: '0@a:9090:id',
  voters: '0@a:9090',
  isTakingOver: true,
  configKeys: ['log.retention.ms'],
  hasQuotas: true,
  nodes: [NODE],
};
const CERTIFICATE = { pem: 'certificate', notAfterMs: 2000 };
const SIGNER = { ...CERTIFICATE, key: 'key', chain: [CERTIFICATE] };
const CA: Required<CertificateAuthority> = {
  current: SIGNER,
  next: SIGNER,
  old: [{ ...CERTIFICATE, replacedMs: 1000 }],
  certificateGeneration: 2,
  keyGeneration: 1,
  forcedBy: 'strimzi.io/force-renew',
};
const TEMPLATE: Required<NodePodTemplate> = {
  pod: { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'c-a-0' } },
  digests: { image: 'a', configuration: 'b', pod: 'c' },
  rackLabel: 'zone',
  addressTypes: { external: 'Hostname' },
};

test('the states and the pod template have their frozen formats and names', async (t) => {
  const world = await start(t);
  assertFrozen('cluster-state', STATE);
  assertFrozen('ca-state', CA);
  assertFrozen('pod-template', TEMPLATE);

  const state = dataOf(world, 'c-kafka-state')['cluster-state.json']!;
  const template = JSON.parse(dataOf(world, 'c-a-0')['pod-template.json']!);
  assert.equal(world.find(PVC, 'data-c-a-0')!.metadata.annotations![ANNOTATION], state);
  assert.deepEqual(Object.keys(template.digests).sort(), Object.keys(TEMPLATE.digests).sort());
  for (const [written, complete] of [
    [JSON.parse(state), STATE],
    [JSON.parse(caOf(world)), CA],
    [template, TEMPLATE],
  ])
    assert.deepEqual(
      Object.keys(written).filter((name) => !(name in complete)),
      [],
    );

  const frozen = {
    state: JSON.stringify(sampleOf('cluster-state', 'v1')),
    ca: secretData({ 'ca-state.json': JSON.stringify(sampleOf('ca-state', 'v1')) }),
    template: { 'pod-template.json': JSON.stringify(sampleOf('pod-template', 'v1')) },
  };
  const secret = { ...world.find(SECRET, 'c-cluster-ca-state'), data: frozen.ca };
  assert.deepEqual(clusterStateOnPvc(pvcWith({ [ANNOTATION]: frozen.state })), STATE);
  assert.deepEqual(readCaState({ get: () => secret } as unknown as CachedClient, new Names('ns', 'c'), 'cluster'), CA);
  assert.deepEqual(parsePodTemplate({ metadata: {}, data: frozen.template } as unknown as DataObject), TEMPLATE);
});

const [NEWER_STATE, NEWER_CA, NEWER_TEMPLATE] = [
  newerVersionOf('cluster-state'),
  newerVersionOf('ca-state'),
  newerVersionOf('pod-template'),
];

test('a newer state or template makes the Kafka not ready, and nothing is written', async (t) => {
  const world = await start(t);
  const [state, ca] = [dataOf(world, 'c-kafka-state')['cluster-state.json']!, caOf(world)];
  const template = dataOf(world, 'c-a-2')['pod-template.json']!;
  const objects = () => [CONFIG_MAP, SECRET, PVC, POD].map((kind) => world.api.all<KubeObject>(kind));
  const cases = [
    [NEWER_STATE, state, (text) => world.put(CONFIG_MAP, 'c-kafka-state', { data: { 'cluster-state.json': text } })],
    [NEWER_STATE, state, (text) => world.annotate(PVC, 'data-c-a-1', ANNOTATION, text)],
    [NEWER_CA, ca, (text) => world.put(SECRET, 'c-cluster-ca-state', { data: secretData({ 'ca-state.json': text }) })],
    [NEWER_TEMPLATE, template, (text) => world.put(CONFIG_MAP, 'c-a-2', { data: { 'pod-template.json': text } })],
  ] as const satisfies [unknown, string, (text: string) => void][];

  for (const [{ json, message }, original, store] of cases) {
    store(json(original));
    const before = structuredClone(objects());
    await world.run(10);
    assert.match(world.state, message);
    assert.deepEqual(objects(), before);
    assert.ok(world.metrics.length > 0);
    store(original);
    await world.untilReady();
  }
});

test('takes over the state and the CAs that commit 4f2a0b45 has stored under other names', async (t) => {
  const { forming, formed } = sampleOf<{ forming: string; formed: string }>('cluster-state', '4f2a0b45');
  assert.match(String(clusterStateOnPvc(pvcWith({ 'skarab.io/ledger': forming }))?.initialVoters), /^0@c-a-0/);

  const earlier = { metadata: {}, data: { [EARLIER_NAMES.podTemplateKey]: JSON.stringify(TEMPLATE) } };
  assert.deepEqual(parsePodTemplate(earlier as unknown as DataObject), TEMPLATE);

  const world = await start(t);
  const { metadata, data } = world.find(CONFIG_MAP, 'c-kafka-state')!;
  const { clusterId, nodes } = JSON.parse(data!['cluster-state.json']!);
  const ledger = JSON.stringify({ ...JSON.parse(formed), clusterId, revision: 70 });
  const [ca, uids] = [JSON.stringify({ ...JSON.parse(caOf(world)), old: [], certificateGeneration: 5 }), world.uids];
  await world.switchOperator(false);
  world.api.remove(world.find(CONFIG_MAP, 'c-kafka-state')!);
  const { labels, annotations, ownerReferences } = metadata;
  world.put(
    CONFIG_MAP,
    'c-kafka-ledger',
    { data: { 'ledger.json': ledger } },
    { labels, annotations, ownerReferences },
  );
  for (const pvc of world.api.all(PVC)) world.annotate(PVC, pvc.metadata.name, ANNOTATION, null);
  world.put(SECRET, 'c-cluster-ca-state', { data: { 'ca-state.json': null, ...secretData({ 'authority.json': ca }) } });
  await world.switchOperator(true);
  await world.run(10);
  await world.untilReady();

  assert.deepEqual(JSON.parse(dataOf(world, 'c-kafka-state')['cluster-state.json']!), {
    clusterId,
    nodes,
    configKeys: [],
    revision: 70,
  });
  assert.equal(world.find(CONFIG_MAP, 'c-kafka-ledger'), undefined);
  assert.equal(world.find(SECRET, 'c-cluster-ca-cert')!.metadata.annotations!['strimzi.io/ca-cert-generation'], '5');
  assert.deepEqual(world.uids, uids);
});

test('grants have their frozen format, and one of a newer version is neither replaced nor revoked', async (t) => {
  const broker = await startBroker();
  const view = await new Tenants(t, broker.bootstrapServers).start();
  t.after(() => broker.close());
  const grants = () => view.find(CONFIG_MAP, 'c-kafka-users')!;
  const hasPassword = async () => (await view.admin.describeScramCredentials()).length > 0;
  view.put(USER, 'alice', { authentication: { type: 'scram-sha-512' } });
  await view.reaches(USER, 'alice');
  assertFrozen('user-grants', grants().data);

  const { json, message } = newerVersionOf('user-grants');
  const frozen = sampleOf<StringMap>('user-grants', 'v1');
  const data = { [Object.keys(frozen)[0]!]: json('{}') };
  view.api.put({ ...grants(), data });
  await view.reconcile(USER, 'alice');
  await view.reaches(USER, 'alice', message);
  view.put(USER, 'alice', undefined, { labels: { 'strimzi.io/cluster': 'other' } });
  await view.reconcile(USER, 'alice');
  assert.deepEqual([grants().data, await hasPassword()], [data, true]);

  view.api.put({ ...grants(), data: frozen });
  await becomes(hasPassword, false);
});

test('the preconditions of a rebalance have their frozen format, and a newer version is proposed again', () => {
  const proposal = parsePlan(sampleOf('rebalance-plan', 'v1'));
  assertFrozen('rebalance-preconditions', proposalReport(proposal)['preconditions.json']);
  const frozen = sampleOf('rebalance-preconditions', 'v1');
  assert.deepEqual(preconditionsIn({ 'preconditions.json': frozen }), proposal.preconditions);
  const newer = newerVersionOf('rebalance-preconditions').json(frozen);
  assert.equal(preconditionsIn({ 'preconditions.json': newer }), undefined);
});
