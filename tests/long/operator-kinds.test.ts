/**
 * An end-to-end scenario for the resource kinds other than Kafka, on a real Kubernetes and with the RBAC rules of the
 * chart.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { KAFKA_SPEC, OperatedCluster } from '../harness/kubernetes/operated-cluster.ts';

const SCRAM = 'shop-kafka-bootstrap:9094';
const tls = { trustedCertificates: [{ secretName: 'shop-cluster-ca-cert', pattern: '*.crt' }] };
const ALL = ['topic', 'group', 'cluster'].map((type) => ({ resource: { type, name: '*' }, operations: ['All'] }));
const withPassword = {
  bootstrapServers: SCRAM,
  tls,
  authentication: {
    type: 'scram-sha-512',
    username: 'ann',
    passwordSecret: { secretName: 'ann', password: 'password' },
  },
};
const withCertificate = {
  bootstrapServers: 'shop-kafka-bootstrap:9093',
  tls,
  authentication: { type: 'tls', certificateAndKey: { secretName: 'bob', certificate: 'user.crt', key: 'user.key' } },
};

const groupOf = (name: string) => ({
  groupId: name,
  ...Object.fromEntries(['config', 'status', 'offset'].map((kind) => [`${kind}StorageTopic`, `${name}-${kind}`])),
  config: { 'offset.storage.partitions': 1, 'status.storage.partitions': 1 },
});

const resourceOf = (kind: string, name: string, spec: object, annotations = {}) => ({
  apiVersion: /Registry|Gateway/.test(kind) ? 'skarab.io/v1alpha1' : 'kafka.strimzi.io/v1',
  kind,
  metadata: { name, labels: { 'strimzi.io/cluster': 'shop' }, annotations },
  spec,
});

const apply = ({ kubernetes }: OperatedCluster, ...items: object[]) =>
  kubernetes.apply({ apiVersion: 'v1', kind: 'List', items });

function untilState(cluster: OperatedCluster, object: string, type = 'Ready'): Promise<void> {
  return cluster.kubernetes.untilNo(async () => {
    const { metadata, status } = JSON.parse(await cluster.kubernetes.kubectl('get', object, '--output=json'));
    const [first, second] = status?.conditions ?? [];
    return status?.observedGeneration === metadata.generation && first.type === type && second?.type !== 'Reconciling'
      ? undefined
      : `${object}: ${JSON.stringify(status)}`;
  });
}

/** The image has no curl. */
function http(
  { kubernetes }: OperatedCluster,
  host: string,
  port: number,
  path: string,
  body: string,
  type = 'text/plain',
): Promise<string> {
  const head = `POST ${path} HTTP/1.1\\r\\nhost: ${host}\\r\\nconnection: close\\r\\ncontent-type: ${type}\\r\\ncontent-length: ${body.length}`;
  return kubernetes.shell(`exec 3<>/dev/tcp/${host}/${port}; printf '${head}\\r\\n\\r\\n%s' '${body}' >&3; cat <&3`);
}

const firstRecordOf = (cluster: OperatedCluster, topic: string) =>
  cluster.tool(
    'console-consumer',
    `--topic ${topic} --partition 0 --offset earliest --max-messages 1 --timeout-ms 300000`,
  );

async function topicsAndUsers(cluster: OperatedCluster): Promise<void> {
  const { kubernetes } = cluster;
  await untilState(cluster, 'kafkatopic/orders');
  await untilState(cluster, 'kafkauser/bob');
  await kubernetes.shell(`echo ${await cluster.read('secret/bob', '.data.user\\.p12')} | base64 -d >/tmp/bob.p12
    printf '%s\\n' security.protocol=SSL ssl.truststore.{type=PEM,location=/tmp/ca.pem} ssl.keystore.{type=PKCS12,location=/tmp/bob.p12,password=${await cluster.secret('bob', 'user.password')}} >/tmp/bob.properties`);
  const exported = await kubernetes.shell(
    'skarab operator export shop --bootstrap-server shop-kafka-bootstrap:9093 --command-config /tmp/bob.properties',
  );
  assert.match(exported, /name: orders.*replicas: 2.*flush\.ms: "9223372036854775807"/s);
  await kubernetes.run(['kubectl', 'apply', '--filename=-'], exported);
  await untilState(cluster, 'kafkatopic/orders');
}

async function services(cluster: OperatedCluster): Promise<void> {
  const build = {
    output: { type: 'docker', image: 'none' },
    plugins: [{ name: 'file', artifacts: [{ type: 'maven', artifact: 'connect-file' }] }],
  };
  const group = groupOf('connect');

  const mirror = {
    source: { alias: 'a', ...withCertificate },
    sourceConnector: {},
    checkpointConnector: {},
    topicsPattern: 'orders',
  };

  await apply(
    cluster,
    resourceOf('KafkaGateway', 'shop', { replicas: 1, ...withCertificate }),
    resourceOf('KafkaSchemaRegistry', 'shop', { replicas: 2, ...withPassword }),
    resourceOf(
      'KafkaConnect',
      'shop',
      {
        replicas: 2,
        build,
        ...withPassword,
        ...group,
        config: { ...group.config, 'file.connectors.directory': '/etc' },
      },
      { 'strimzi.io/use-connector-resources': 'true' },
    ),
    resourceOf('KafkaConnector', 'lines', {
      class: 'FileStreamSource',
      config: { file: '/etc/hosts', topic: 'lines' },
    }),
    resourceOf('KafkaMirrorMaker2', 'shop', {
      replicas: 1,
      target: { alias: 'b', ...withPassword, ...groupOf('mirror') },
      mirrors: [mirror],
    }),
  );

  for (const kind of ['gateway', 'schemaregistry', 'connect', 'mirrormaker2'])
    await untilState(cluster, `kafka${kind}/shop`);
  await untilState(cluster, 'kafkaconnector/lines');
  assert.match(await http(cluster, 'shop-gateway-api', 8082, '/v1/topics/orders/records', 'tea'), /^HTTP\/1.1 20/);

  for (const pod of [0, 1]) {
    const host = `shop-schema-registry-${pod}.shop-schema-registry`;
    assert.match(
      await http(cluster, host, 8081, `/subjects/s${pod}/versions`, '{"schema":"\\"int\\""}', 'application/json'),
      /"id":1/,
    );
  }
  assert.match(await firstRecordOf(cluster, 'a.orders'), /tea/);
  assert.match(await firstRecordOf(cluster, 'lines'), /Kubernetes/);
}

async function hasNoPermissions({ kubernetes }: OperatedCluster): Promise<void> {
  for (const account of ['gateway', 'schema-registry', 'connect', 'mirrormaker2']) {
    const as = `--as=system:serviceaccount:${kubernetes.namespace}:shop-${account}`;
    assert.equal((await kubernetes.attempt(['kubectl', 'auth', 'can-i', 'get', 'secrets', as])).stdout.trim(), 'no');
  }
}

async function newPasswordAndFix(cluster: OperatedCluster): Promise<void> {
  const { kubernetes } = cluster;
  const uid = await cluster.read('pod/shop-connect-0', '.metadata.uid');
  await kubernetes.kubectl('delete', 'secret/ann');
  await kubernetes.untilNo(async () =>
    (await cluster.read('pod/shop-connect-0', '.metadata.uid')) === uid ? 'no restart' : undefined,
  );

  for (const object of [
    'kafkaconnect/shop',
    'kafkaconnector/lines',
    'kafkamirrormaker2/shop',
    'kafkaschemaregistry/shop',
  ])
    await untilState(cluster, object);

  await apply(
    cluster,
    resourceOf('KafkaGateway', 'shop', {
      replicas: 1,
      ...withCertificate,
      config: { 'max.consumer.instances': 'many' },
    }),
  );

  await kubernetes.untilNo(async () => {
    const message = await cluster.read('kafkagateway/shop', '.status.conditions[0].message');
    return /has ended/.test(message) ? undefined : message;
  });

  await apply(cluster, resourceOf('KafkaGateway', 'shop', { replicas: 1, ...withCertificate }));
  await untilState(cluster, 'kafkagateway/shop');
  await kubernetes.kubectl(
    'delete',
    'kafkaconnectors,kafkaconnects,kafkamirrormaker2s,kafkagateways,kafkaschemaregistries',
    '--all',
  );
}

async function rebalance(cluster: OperatedCluster): Promise<void> {
  await cluster.tool('topics', '--create --topic uneven --replica-assignment 0,0,0,0,0,0,0,0,0');
  await apply(cluster, resourceOf('KafkaRebalance', 'even', {}));
  await untilState(cluster, 'kafkarebalance/even', 'ProposalReady');
  await cluster.kubernetes.kubectl('annotate', 'kafkarebalance/even', 'strimzi.io/rebalance=approve');
  await untilState(cluster, 'kafkarebalance/even');
  assert.match(await cluster.tool('topics', '--describe --topic uneven'), /Replicas: [12]/);
}

test('the kinds beside a Kafka on Kubernetes', { timeout: 3_000_000 }, async (t) => {
  const cluster = await OperatedCluster.start(t, 1);
  if (cluster === undefined) return;

  const authorization = { type: 'simple', acls: ALL };
  await apply(
    cluster,
    resourceOf('KafkaTopic', 'orders', { partitions: 1, replicas: 2, config: { 'flush.ms': 2 ** 63 } }),
    resourceOf('KafkaUser', 'ann', { authentication: { type: 'scram-sha-512' }, authorization }),
    resourceOf('KafkaUser', 'bob', { authentication: { type: 'tls' }, authorization }),
  );

  const scram = { name: 'scram', port: 9094, type: 'internal', tls: true, authentication: { type: 'scram-sha-512' } };
  await cluster.applyKafka({
    ...KAFKA_SPEC,
    kafka: { ...KAFKA_SPEC.kafka, listeners: [...KAFKA_SPEC.kafka.listeners, scram] },
  });
  await cluster.kubernetes.kubectl('annotate', 'kafka/shop', 'skarab.io/admin-users=ann,bob');
  await cluster.applyPool('nodes', 3, ['controller', 'broker']);
  await cluster.untilReady();
  await cluster.logIn();

  await t.test('a topic and users that came before their cluster are served, and a user exports the topic', () =>
    topicsAndUsers(cluster),
  );

  await t.test('the gateway, the registry, a connector and a mirror work with the credentials of those users', () =>
    services(cluster),
  );
  await t.test('their pods have no RBAC permissions', () => hasNoPermissions(cluster));
  await t.test('a new password restarts the services, and a fix reaches a broken pod', () =>
    newPasswordAndFix(cluster),
  );
  await t.test('an approved proposal spreads a topic', () => rebalance(cluster));

  await t.test('no finalizer outlives the cluster', async () => {
    await cluster.kubernetes.kubectl('delete', 'kafka/shop');
    await cluster.kubernetes.kubectl(
      'delete',
      '--raw',
      `/apis/kafka.strimzi.io/v1/namespaces/${cluster.kubernetes.namespace}/kafkatopics`,
    );
    await cluster.kubernetes.kubectl('delete', 'kafkausers,kafkarebalances,kafkanodepools', '--all');
    await cluster.kubernetes.untilNo(
      async () => (await cluster.kubernetes.kubectl('get', 'kafkatopics')).slice(0, 500) || undefined,
    );
  });
});

test('the Job of the benchmark writes its report, and leaves no cluster', { timeout: 3_000_000 }, async (t) => {
  const cluster = await OperatedCluster.start(t, 1);
  if (cluster === undefined) return;

  const { kubernetes } = cluster;
  const job = readFileSync(new URL('../../deploy/operator/benchmark.yaml', import.meta.url), 'utf8')
    .replace('YOUR-REPOSITORY:VERSION', kubernetes.image)
    .replace('operator=skarab', 'cpu=10m, memory=512Mi, seconds=3, megabytes=200, topics=50');
  await kubernetes.run(['kubectl', 'apply', '--filename=-'], job);
  await kubernetes.untilNo(async () =>
    (await cluster.read('job/benchmark', '.status.conditions')) ? undefined : 'the Job runs',
  );

  const log = await kubernetes.kubectl('logs', 'job/benchmark');
  t.diagnostic(log);
  assert.equal(await cluster.read('job/benchmark', '.status.succeeded'), '1', log);

  const { results } = JSON.parse(await cluster.read('configmap/bench-report', '.data.report\\.json'));
  assert.ok(results['Fetch batches of 64 KiB, MB/s'] > 0);
  assert.deepEqual(
    [
      results['Writes during the rolling update that are failed'],
      results['Writes during the rolling update that are missing'],
    ],
    [0, 0],
  );

  await kubernetes.untilNo(
    async () => (await kubernetes.kubectl('get', 'kafkas,kafkanodepools,kafkatopics,pvc')) || undefined,
  );
});
