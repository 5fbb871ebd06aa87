/** `plan`, and the take-over of a cluster whose objects are as Strimzi writes them. */
import assert from 'node:assert/strict';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { stringify } from 'yaml';
import type { CommandContext } from '../src/commands/command.ts';
import { plan } from '../src/commands/plan.ts';
import { DEPLOYMENT } from '../src/controllers/kafka/observe.ts';
import { Names } from '../src/core/cluster/names.ts';
import { roleLabels } from '../src/core/cluster/pods.ts';
import { KAFKA, POOL } from '../src/core/cluster/resources.ts';
import { CONFIG_MAP, POD, POD_SET, PVC, SECRET } from '../src/core/kinds.ts';
import { referenceTo } from '../src/core/ownership.ts';
import { secretData, secretText } from '../src/core/secrets.ts';
import { TOPIC, type TopicResource } from '../src/core/topic/resource.ts';
import { Pki } from '../src/host/pki.ts';
import { INSTALLATION, PLAIN, World } from './simulator/world.ts';

const CLUSTER_ID = 'MkU3OEVBNTcwNTJENDM2Qg';

async function planned({ api }: World, ...resources: readonly object[]): Promise<[number, string]> {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'plan-'));
  const path = join(directory.path, 'resources.yaml');
  writeFileSync(path, resources.map((resource) => stringify(resource)).join('---\n'));
  const lines: string[] = [];
  const count = api.writes.length;
  const code = await plan({
    operands: [path],
    options: { json: false, write: false },
    api,
    installation: { ...INSTALLATION, image: '' },
    print: (line) => void lines.push(line.trim()),
  } as Partial<CommandContext> as CommandContext);
  assert.equal(api.writes.length, count);
  return [code, lines.slice(1).join('\n')];
}

test('plan says what a change restarts, what it does not, and what is refused', async (t) => {
  const world = await World.withCluster(t, {}, { replicas: 2 }, { killsOperator: false });
  const kafka = (fields: object) => ({ ...world.find(KAFKA, 'c'), spec: { kafka: { listeners: [PLAIN], ...fields } } });
  const pool = (fields: object) => ({ ...world.find(POOL, 'a'), spec: { ...world.find(POOL, 'a')!.spec, ...fields } });
  assert.deepEqual(await planned(world, kafka({}), pool({})), [0, 'Nothing changes.']);
  assert.deepEqual(await planned(world, kafka({ config: { 'log.retention.ms': 5 } }), pool({ replicas: 3 })), [
    0,
    'Set log.retention.ms to 5, without a restart.\nCreate c-a-2, as broker and controller.',
  ]);
  assert.deepEqual(await planned(world, kafka({ image: 'skarab:2' }), pool({ replicas: 1 })), [
    0,
    'Restart c-a-0, because its image has changed.\nRemove c-a-1, once it has no replicas and is no voter.',
  ]);
  const [code, text] = await planned(world, pool({ storage: { type: 'persistent-claim', size: '1Mi' } }));
  assert.match(`${code} ${text}`, /^1 Rejected: The PVC data-c-a-0 cannot shrink/);
});

test('plan names the changes of a topic, and a pool that is taken', async (t) => {
  const world = await World.withCluster(t, {}, { replicas: 1 }, { killsOperator: false });
  const { metadata, spec } = world.find(POOL, 'a')!;
  const of = (kind: string, name: string, spec: object) => {
    return { apiVersion: KAFKA.apiVersion, kind, metadata: { name, namespace: metadata.namespace! }, spec };
  };
  const topic = (fields: object) => of('KafkaTopic', 't', { partitions: 6, config: { 'retention.ms': -1 }, ...fields });
  const live = await world.api.create(TOPIC, topic({}) as TopicResource);
  await world.api.replace(TOPIC, { ...live, status: { conditions: [{ type: 'Ready', status: 'True' }] } }, 'status');
  const stolen = { ...world.find(POOL, 'a'), metadata: { ...metadata, labels: { 'strimzi.io/cluster': 'other' } } };
  const deleting = of('KafkaNodePool', 'a', { ...spec, storage: { ...spec!.storage, deleteClaim: true } });

  for (const [expected, ...resources] of [
    [/^0 $/, topic({})],
    [/^1 .*cannot remove partitions/, topic({ partitions: 3 })],
    [/^0 Change retention\.ms from -1 to 1000\. This can delete records/, topic({ config: { 'retention.ms': 1000 } })],
    [/^1 .*Invalid value 7d/, topic({ config: { 'retention.ms': '7d' } })],
    [/^1 .*Did you mean retention\.ms/, topic({ config: { 'retension.ms': 1 } })],
    [/^1 .*more than once/, topic({}), topic({})],
    [/^1 .*belongs to the Kafka c/, stolen],
    [/^0 From now on, delete the PVCs/, { ...deleting, metadata }],
  ] as const)
    assert.match((await planned(world, ...resources)).join(' '), expected);
});

test('plan says what to do about files that the API server has not checked', async (t) => {
  const world = new World(t);
  const metadata = { name: 'c', labels: { 'strimzi.io/cluster': 'c' } };
  const of = (kind: string, spec?: object, apiVersion = KAFKA.apiVersion) => ({ apiVersion, kind, metadata, spec });
  const pool = { replicas: 1, roles: ['broker', 'controller'], storage: { type: 'ephemeral' } };
  const kafka = of('Kafka', { kafka: { listeners: [PLAIN], version: null, config: null } });
  const plugins = [{ name: 'mine', artifacts: [{ type: 'jar', url: 'https://a/mine.jar' }] }];
  const build = { output: { type: 'docker', image: 'mine' }, plugins };
  const topics = { configStorageTopic: 'c', statusStorageTopic: 's', offsetStorageTopic: 'o' };
  const connect = { replicas: 1, bootstrapServers: 'a:1', groupId: 'g', ...topics };
  const tls = { trustedCertificates: [{ secretName: 'a', certificate: 'a' }] };

  for (const [expected, ...resources] of [
    [/^0 Create c-c-0/, kafka, of('KafkaNodePool', pool), of('Kafka', {}, 'other.example/v1')],
    [
      /^1 .*not kafka.strimzi.io\/v1beta2.*operator convert/s,
      kafka,
      of('KafkaNodePool', pool, 'kafka.strimzi.io/v1beta2'),
    ],
    [/^1 .*removed MirrorMaker 1.*KafkaMirrorMaker2/, of('KafkaMirrorMaker', {})],
    [/^1 .*spec\.kafka\.listeners is required/, of('Kafka', { kafka: {} })],
    [/^1 .*spec\.target is required/s, of('KafkaMirrorMaker2', {})],
    [/^1 .*spec\.partitions must be >= 1/, of('KafkaTopic', { partitions: 0 })],
    [/^1 .*spec\.replica is an unknown field\. Did you mean replicas\?/, of('KafkaTopic', { replica: 1 })],
    [
      /^1 .*spec\.roles\[0\] is "brokers", but must be one of/,
      kafka,
      of('KafkaNodePool', { ...pool, roles: ['brokers'] }),
    ],
    [
      /^1 .*spec\.kafka\.rack: topologyKey property is required/,
      of('Kafka', { kafka: { listeners: [PLAIN], rack: {} } }),
    ],
    [/^0 Create it\.$/, of('KafkaUser', { authentication: { type: 'tls', validityDays: 30, renewalDays: 10 } })],
    [
      /^1 .*'renewalDays' must be less/,
      of('KafkaUser', { authentication: { type: 'tls', validityDays: 9, renewalDays: 10 } }),
    ],
    [
      /^1 .*must have exactly one of certificate, pattern/,
      of('KafkaConnect', { ...connect, tls: { trustedCertificates: [{ secretName: 'a' }] } }),
    ],
    [/^1 .*needs mine\.jar/, of('KafkaConnect', { ...connect, build })],
    [/^0 .*operator sets .*group\.id/, of('KafkaConnect', { ...connect, tls, config: { 'group.id': 'a' } })],
    [
      /^1 .*needs a name/,
      of('KafkaUser', {
        authorization: { type: 'simple', acls: [{ resource: { type: 'topic' }, operations: ['Read'] }] },
      }),
    ],
  ] as const)
    assert.match((await planned(world, ...resources)).join(' '), expected);
});

/** Writes a running cluster of the nodes 3 to 5, and returns the certificate of its CAs. */
async function runUnderStrimzi(world: World): Promise<string> {
  const names = new Names('ns', 'c');
  const labels = {
    ...names.selector,
    'app.kubernetes.io/instance': 'c',
    'app.kubernetes.io/managed-by': 'strimzi-cluster-operator',
  };
  const pki = new Pki(world.clock, seededRandom(2), 'ec');
  const signer = await pki.newSigner({ commonName: 'cluster-ca v0', organization: 'io.strimzi' }, 1e11);
  world.api.missingKinds.delete(POD_SET.kind);

  world.applyKafka({ kafka: { config: { 'log.retention.ms': -1 } } });
  world.applyPool('a');
  world.put(KAFKA, 'c', { status: { clusterId: CLUSTER_ID } });
  world.put(POOL, 'a', { status: { nodeIds: [3, 4, 5], roles: ['controller', 'broker'] } });
  world.put(POD_SET, 'c-a', {}, { labels });
  world.put(DEPLOYMENT, 'c-entity-operator', {}, { labels });
  for (const which of ['cluster', 'clients'] as const) {
    world.put(SECRET, names.ca(which).key, { data: secretData({ 'ca.key': signer.key }) }, { labels });
    world.put(SECRET, names.ca(which).certificate, { data: secretData({ 'ca.crt': signer.pem }) }, { labels });
  }

  for (const id of [3, 4, 5]) {
    const name = `c-a-${id}`;
    const own = { ...labels, 'strimzi.io/pool-name': 'a' };
    world.put(PVC, `data-${name}`, { spec: { resources: { requests: { storage: '1Gi' } } } }, { labels: own });
    world.put(CONFIG_MAP, name, { data: { 'server.config': 'process.roles=broker,controller' } }, { labels: own });
    const spec = {
      containers: [{ image: 'strimzi' }],
      volumes: [{ persistentVolumeClaim: { claimName: `data-${name}` } }],
    };

    world.put(
      POD,
      name,
      { spec },
      {
        labels: { ...own, ...roleLabels(['broker', 'controller']) },
        ownerReferences: [referenceTo(world.find(POD_SET, 'c-a')!)],
      },
    );
    world.kafka.voters.push({ id, directoryId: '' });
  }

  await world.run(3);
  world.kafka.createTopic('orders', 3, 3, 2);
  return signer.pem;
}

test('a cluster of Strimzi is left alone until it has the label, and then keeps its ID, volumes, quorum and CAs', async (t) => {
  const world = new World(t);
  const ca = await runUnderStrimzi(world);
  const pvcs = () => world.api.all(PVC).map(({ metadata }) => metadata.uid);
  const before = pvcs();
  assert.equal(world.api.writes.length, 0);
  assert.match(
    (await planned(world, world.find(KAFKA, 'c')!))[1],
    /^Take the cluster MkU3\S+ over.*\nRestart c-a-3, because Strimzi has started it/,
  );

  world.onChange = () =>
    assert.ok(world.kubelets.rounds.length === 0 || world.kafka.config['log.retention.ms'] === '-1');
  world.applyKafka({}, { labels: { 'skarab.io/operator': 'true' } });
  await world.untilReady();
  assert.deepEqual([world.kubelets.rounds, pvcs()], [[[4], [5], [3]], before]);
  assert.deepEqual([world.api.all(POD_SET), world.api.all(DEPLOYMENT)], [[], []]);
  assert.deepEqual(
    [world.find(KAFKA, 'c')!.status?.clusterId, secretText(world.find(SECRET, 'c-a-3'), 'cluster-ca.crt')],
    [CLUSTER_ID, ca],
  );
  assert.match(
    world.kafka.processes.get(3)!.config.get('controller.quorum.voters')!,
    /^3@c-a-3\.c-kafka-brokers\.ns\.svc\.cluster\.local:9090,4@.*,5@/,
  );

  world.applyPool('a', { replicas: 5 });
  await world.untilState(/static quorum.*nodes 3, 4, 5/);
});

test('volumes of Strimzi are not used while the ID of their cluster is unknown', async (t) => {
  const world = new World(t);
  await runUnderStrimzi(world);
  world.put(KAFKA, 'c', { status: null }, { labels: { 'skarab.io/operator': 'true' } });
  await world.untilState(/UnknownVolume: .*data-c-a-3.*skarab\.io\/cluster-id/);
  assert.deepEqual(world.api.writes, ['update Kafka/status c']);
});
