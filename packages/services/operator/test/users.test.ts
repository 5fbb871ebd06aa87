import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { after, type TestContext, test } from 'node:test';
import { createSecureContext } from 'node:tls';
import { startBroker } from '@skarab/testing';
import { until } from '../../../../tests/harness/eventually.ts';
import { Names, OPERATOR_NAME } from '../src/core/cluster/names.ts';
import { SECRET } from '../src/core/kinds.ts';
import { secretData, secretText } from '../src/core/secrets.ts';
import { checkPasswordSource, checkPrivileges } from '../src/core/user/limits.ts';
import { USER } from '../src/core/user/resource.ts';
import { aclSteps, aclsOf } from '../src/core/user/rights.ts';
import { becomes, NAMESPACE, newSigner, Tenants } from './tenants.ts';

const broker = await startBroker({
  config: {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
  },
});
after(() => broker.close());

async function start(t: TestContext, kafka: object = { authorization: { type: 'simple' } }): Promise<Tenants> {
  const site = new Tenants(t, broker.bootstrapServers, { kafka });
  site.signer = await newSigner();
  return site.start();
}

const putSecret = (
  { api }: Tenants,
  name: string,
  values: Record<string, string>,
  metadata = {},
  namespace = NAMESPACE,
) =>
  api.put({ apiVersion: 'v1', kind: 'Secret', metadata: { namespace, name, ...metadata }, data: secretData(values) });

async function rightsOf({ admin }: Tenants, user: string) {
  const acls = await admin.describeAcls({ principal: `User:${user}` });
  return {
    acls: acls
      .map((acl) => `${acl.permissionType} ${acl.operation} ${acl.resourceType} ${acl.patternType} ${acl.resourceName}`)
      .sort(),
    quotas: (await admin.describeQuotas({ entity: { user } }))[0]?.quotas,
    hasPassword: (await admin.describeScramCredentials()).some((one) => one.user === user),
  };
}

const NOTHING = { acls: [], quotas: undefined, hasPassword: false };
const READ = { resource: { type: 'topic', name: 'a', patternType: 'prefix' }, operations: ['Read'] } as const;
const SCRAM = { type: 'scram-sha-512' };

test('a user gets a password, ACLs and quotas, loses what is no longer listed, and loses all with its resource', async (t) => {
  const site = await start(t);
  const acls = [
    READ,
    { type: 'deny', resource: { type: 'transactionalId', name: 'x' }, operations: ['Write'] },
    { resource: { type: 'cluster' }, operations: ['DescribeConfigs'] },
  ];
  site.put(USER, 'ann', {
    authentication: SCRAM,
    authorization: { type: 'simple', acls },
    quotas: { producerByteRate: 1000, requestPercentage: 50 },
  });
  const { status } = await site.reaches(USER, 'ann');
  assert.deepEqual([status?.username, status?.secret], ['ann', 'ann']);
  const password = secretText(site.find(SECRET, 'ann'), 'password')!;
  assert.match(
    secretText(site.find(SECRET, 'ann'), 'sasl.jaas.config')!,
    new RegExp(`username="ann" password="${password}";$`),
  );
  await becomes(() => rightsOf(site, 'ann'), {
    acls: [
      'ALLOW DESCRIBE_CONFIGS CLUSTER LITERAL kafka-cluster',
      'ALLOW READ TOPIC PREFIXED a',
      'DENY WRITE TRANSACTIONAL_ID LITERAL x',
    ],
    quotas: { producer_byte_rate: 1000, request_percentage: 50 },
    hasPassword: true,
  });
  site.put(USER, 'ann', { authorization: { acls: [READ] }, quotas: { requestPercentage: null } });
  await site.reaches(USER, 'ann');
  await becomes(() => rightsOf(site, 'ann'), {
    acls: ['ALLOW READ TOPIC PREFIXED a'],
    quotas: { producer_byte_rate: 1000 },
    hasPassword: true,
  });
  assert.equal(secretText(site.find(SECRET, 'ann'), 'password'), password);
  await site.stop();
  site.api.remove(site.find(USER, 'ann')!);
  await site.start();
  await until(() => site.find(SECRET, 'ann') === undefined, 'the Secret has gone');
  await becomes(() => rightsOf(site, 'ann'), NOTHING);
});

test('each pass sets the same credential, so that no login in flight fails', async (t) => {
  const site = await start(t);
  const { mock } = t.mock.method(site.admin, 'alterScramCredentials');
  site.put(USER, 'amy', { authentication: SCRAM });
  await site.reaches(USER, 'amy');
  await site.pass(USER, 'amy');
  const [first, second] = mock.calls.flatMap((call) => call.arguments[0] ?? []);
  assert.ok(first?.salt);
  assert.deepEqual(second, first);
});

test('a change of the authentication takes all rights from the former principal', async (t) => {
  const site = await start(t);
  site.put(USER, 'bob', {
    authentication: SCRAM,
    authorization: { type: 'simple', acls: [READ] },
    quotas: { consumerByteRate: 5 },
  });
  await site.reaches(USER, 'bob');
  site.put(USER, 'bob', { authentication: { type: 'tls-external' } });
  const { status } = await site.reaches(USER, 'bob');
  assert.deepEqual([status?.username, status?.secret, site.find(SECRET, 'bob')], ['CN=bob', undefined, undefined]);
  await becomes(() => rightsOf(site, 'bob'), NOTHING);
  await becomes(async () => (await rightsOf(site, 'CN=bob')).acls.length, 1);
});

test('a certificate stays until the authority changes, a renewal is forced, or it is about to expire', async (t) => {
  const site = await start(t);
  site.put(
    USER,
    'cat',
    { authentication: { type: 'tls', validityDays: 40 } },
    { labels: { 'strimzi.io/cluster': 'c', team: 'a', 'argocd.argoproj.io/instance': 'x' } },
  );
  await site.reaches(USER, 'cat');
  const secret = () => site.find(SECRET, 'cat')!;
  const certificate = () => new X509Certificate(secretText(secret(), 'user.crt')!);
  assert.deepEqual(Object.keys(secret().data!).sort(), ['ca.crt', 'user.crt', 'user.key', 'user.p12', 'user.password']);
  assert.deepEqual(
    [secret().metadata.labels?.['team'], secret().metadata.labels?.['argocd.argoproj.io/instance']],
    ['a', undefined],
  );
  createSecureContext({
    pfx: Buffer.from(secret().data!['user.p12']!, 'base64'),
    passphrase: secretText(secret(), 'user.password')!,
  });
  const writes = site.api.writes.length;
  await site.pass(USER, 'cat');
  assert.deepEqual(site.api.writes.slice(writes), []);
  const signer = await newSigner();
  const causes = [
    () => {
      site.signer = signer;
      putSecret(site, 'c-clients-ca-state', {}, { labels: { 'strimzi.io/cluster': 'c' } });
    },
    () => site.annotate(SECRET, 'cat', { 'strimzi.io/force-renew': 'true' }),
    () => site.put(USER, 'cat', { authentication: { validityDays: 100, renewalDays: 50 } }),
  ];
  for (const cause of causes) {
    const { serialNumber } = certificate();
    cause();
    await until(() => certificate().serialNumber !== serialNumber, 'a renewal');
    await site.pass(USER, 'cat');
    assert.equal(certificate().subject, 'CN=cat');
    assert.ok(certificate().verify(new X509Certificate(signer.pem).publicKey));
  }
  assert.equal(secret().metadata.annotations?.['strimzi.io/force-renew'], undefined);
});

test("a user named like the authority's Secret or a stranger's is NotReady, and the Secret stays as it is", async (t) => {
  const site = await start(t);
  const ofKafka = { labels: { 'strimzi.io/cluster': 'c' }, annotations: { 'skarab.io/owner': 'Kafka/c' } };
  for (const secret of [
    putSecret(site, 'c-cluster-ca', { 'ca.key': 'key' }, ofKafka),
    putSecret(site, 'stranger', { password: 'theirs' }),
  ]) {
    const { name } = secret.metadata;
    site.put(USER, name, { authentication: SCRAM });
    await site.reaches(USER, name, /ForeignObject/);
    await becomes(() => rightsOf(site, name), NOTHING);
    site.put(USER, name, { authentication: null });
    await site.reaches(USER, name);
    await site.remove(USER, name);
    assert.deepEqual(site.find(SECRET, name), secret);
  }
});

test('a password comes only from a Secret of the same namespace that belongs to no Kafka', async (t) => {
  const site = await start(t);
  const from = (name: string) =>
    site.put(USER, 'dan', {
      authentication: { ...SCRAM, password: { valueFrom: { secretKeyRef: { name, key: 'k' } } } },
    });
  putSecret(site, 'far', { k: 'far' }, {}, 'other');
  putSecret(site, 'authority', { k: 'key' }, { annotations: { 'skarab.io/owner': 'Kafka/c' } });
  putSecret(site, 'c-cluster-ca', { k: 'a key that a user has brought' });
  putSecret(site, 'eve', { k: 'key' }, { annotations: { 'skarab.io/owner': 'KafkaUser/eve' } });
  putSecret(site, 'own', { k: 'a"b' });
  for (const [name, condition] of [
    ['far', /MissingSecret/],
    ['authority', /belongs to a Kafka/],
    ['c-cluster-ca', /belongs to a Kafka/],
    ['eve', /credentials of something else/],
    ['own', /^Ready/],
  ] as const) {
    from(name);
    await site.reaches(USER, 'dan', condition);
  }
  assert.match(secretText(site.find(SECRET, 'dan'), 'sasl.jaas.config')!, /password="a\\"b";$/);
});

test('ACLs are refused in a cluster that would not check them', async (t) => {
  const site = await start(t, {});
  site.put(USER, 'eve', { authentication: SCRAM, authorization: { type: 'simple', acls: [READ] } });
  await site.reaches(USER, 'eve', /checks no ACLs/);
  assert.equal(site.find(SECRET, 'eve'), undefined);
});

test('a new denial comes before any new permission, and an old one goes last', () => {
  const rules = (name: string) =>
    aclsOf('u', [
      { ...READ, host: name },
      { ...READ, type: 'deny', host: name },
    ]);
  const steps = aclSteps(rules('new'), rules('old')).map(({ type, acls }) => `${type} ${acls[0]?.permissionType}`);
  assert.deepEqual(steps, ['create DENY', 'create ALLOW', 'delete ALLOW', 'delete DENY']);
});

test("no user becomes one of the operator's own super users, whatever its name", async (t) => {
  const site = await start(t);
  // Their names have an organization, and Kubernetes allows neither a comma nor an equals sign in the name of a resource.
  for (const name of [new Names(NAMESPACE, 'c').component, OPERATOR_NAME]) {
    site.put(USER, name, { authentication: { type: 'tls' } });
    const { status } = await site.reaches(USER, name);
    const { subject } = new X509Certificate(secretText(site.find(SECRET, name), 'user.crt')!);
    assert.deepEqual([subject, status?.username], [`CN=${name}`, `CN=${name}`]);
  }
});

test('with restrict-users, a user gets no Secret without a label, no name of a super user, and no power over the cluster', () => {
  const kafka = {
    metadata: { name: 'c', annotations: { 'skarab.io/restrict-users': 'true' } },
    spec: { kafka: { authorization: { type: 'simple', superUsers: ['root'] } } },
  } as never;
  const secretWith = (labels: object) => ({ metadata: { name: 'any', labels } }) as never;
  const onCluster = (operation: string) => [{ resourceType: 'CLUSTER', permissionType: 'ALLOW', operation }] as never;
  checkPasswordSource(secretWith({ 'strimzi.io/cluster': 'c' }), 'dan', kafka);
  checkPrivileges('dan', onCluster('DESCRIBE'), kafka);
  assert.throws(() => checkPasswordSource(secretWith({}), 'dan', kafka), /needs the label/);
  assert.throws(() => checkPrivileges('root', [], kafka), /super user/);
  assert.throws(() => checkPrivileges('dan', onCluster('ALTER_CONFIGS'), kafka), /only Describe/);
});
