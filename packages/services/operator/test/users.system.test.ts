import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { after, type TestContext, test } from 'node:test';
import { createSecureContext } from 'node:tls';
import { seededRandom } from '@skarab/base';
import { startBroker } from '@skarab/testing';
import { until } from '../../../../tests/harness/eventually.ts';
import { seeds } from '../../../../tests/harness/seeds.ts';
import { Names, OPERATOR_NAME } from '../src/core/cluster/names.ts';
import { KAFKA } from '../src/core/cluster/resources.ts';
import { POD_SET, SECRET } from '../src/core/kinds.ts';
import { secretData, secretText } from '../src/core/secrets.ts';
import { TOPIC } from '../src/core/topic/resource.ts';
import { aclSteps, buildAclBindings } from '../src/core/user/acls.ts';
import { checkPasswordSource, checkPrivileges } from '../src/core/user/privilege-checks.ts';
import { USER, usernameOf } from '../src/core/user/resource.ts';
import { becomes, NAMESPACE, newSigner, Tenants } from './tenants.ts';

const AUTHORIZED = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
};
const broker = await startBroker({ config: AUTHORIZED });
after(() => broker.close());

async function start(t: TestContext, kafka: object = { authorization: { type: 'simple' } }): Promise<Tenants> {
  const view = new Tenants(t, broker.bootstrapServers, { kafka });
  view.signer = await newSigner();
  return view.start();
}

const putSecret = (
  { api }: Tenants,
  name: string,
  values: Record<string, string>,
  metadata = {},
  namespace = NAMESPACE,
) =>
  api.put({ apiVersion: 'v1', kind: 'Secret', metadata: { namespace, name, ...metadata }, data: secretData(values) });

async function permissionsOf({ admin }: Tenants, user: string) {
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
  const view = await start(t);
  const acls = [
    READ,
    { type: 'deny', resource: { type: 'transactionalId', name: 'x' }, operations: ['Write'] },
    { resource: { type: 'cluster' }, operations: ['DescribeConfigs'] },
  ];
  view.put(USER, 'ann', {
    authentication: SCRAM,
    authorization: { type: 'simple', acls },
    quotas: { producerByteRate: 1000, requestPercentage: 50 },
  });

  const { status } = await view.reaches(USER, 'ann');
  assert.deepEqual([status?.username, status?.secret], ['ann', 'ann']);

  const password = secretText(view.find(SECRET, 'ann'), 'password')!;
  assert.match(
    secretText(view.find(SECRET, 'ann'), 'sasl.jaas.config')!,
    new RegExp(`username="ann" password="${password}";$`),
  );

  await becomes(() => permissionsOf(view, 'ann'), {
    acls: [
      'ALLOW DESCRIBE_CONFIGS CLUSTER LITERAL kafka-cluster',
      'ALLOW READ TOPIC PREFIXED a',
      'DENY WRITE TRANSACTIONAL_ID LITERAL x',
    ],
    quotas: { producer_byte_rate: 1000, request_percentage: 50 },
    hasPassword: true,
  });

  view.put(USER, 'ann', { authorization: { acls: [READ] }, quotas: { requestPercentage: null } });
  await view.reaches(USER, 'ann');
  await becomes(() => permissionsOf(view, 'ann'), {
    acls: ['ALLOW READ TOPIC PREFIXED a'],
    quotas: { producer_byte_rate: 1000 },
    hasPassword: true,
  });
  assert.equal(secretText(view.find(SECRET, 'ann'), 'password'), password);

  await view.stop();
  view.api.remove(view.find(USER, 'ann')!);
  await view.start();
  await until(() => view.find(SECRET, 'ann') === undefined, 'the Secret has gone');
  await becomes(() => permissionsOf(view, 'ann'), NOTHING);
});

test('each reconciliation sets the same credential, so that no authentication in flight fails', async (t) => {
  const view = await start(t);
  const { mock } = t.mock.method(view.admin, 'alterScramCredentials');
  view.put(USER, 'amy', { authentication: SCRAM });
  await view.reaches(USER, 'amy');
  await view.reconcile(USER, 'amy');
  const [first, second] = mock.calls.flatMap((call) => call.arguments[0] ?? []);
  assert.ok(first?.salt);
  assert.deepEqual(second, first);
});

test('a change of the authentication removes all permissions from the former principal', async (t) => {
  const view = await start(t);
  view.put(USER, 'bob', {
    authentication: SCRAM,
    authorization: { type: 'simple', acls: [READ] },
    quotas: { consumerByteRate: 5 },
  });
  await view.reaches(USER, 'bob');
  view.put(USER, 'bob', { authentication: { type: 'tls-external' } });
  const { status } = await view.reaches(USER, 'bob');
  assert.deepEqual([status?.username, status?.secret, view.find(SECRET, 'bob')], ['CN=bob', undefined, undefined]);
  await becomes(() => permissionsOf(view, 'bob'), NOTHING);
  await becomes(async () => (await permissionsOf(view, 'CN=bob')).acls.length, 1);
});

test('a certificate stays until the CA changes, a renewal is forced, or it is about to expire', async (t) => {
  const view = await start(t);
  view.put(
    USER,
    'cat',
    { authentication: { type: 'tls', validityDays: 40 } },
    { labels: { 'strimzi.io/cluster': 'c', team: 'a', 'argocd.argoproj.io/instance': 'x' } },
  );
  await view.reaches(USER, 'cat');

  const secret = () => view.find(SECRET, 'cat')!;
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

  const writes = view.api.writes.length;
  await view.reconcile(USER, 'cat');
  assert.deepEqual(view.api.writes.slice(writes), []);

  const signer = await newSigner();
  const causes = [
    () => {
      view.signer = signer;
      putSecret(view, 'c-clients-ca-state', {}, { labels: { 'strimzi.io/cluster': 'c' } });
    },
    () => view.annotate(SECRET, 'cat', { 'strimzi.io/force-renew': 'true' }),
    () => view.put(USER, 'cat', { authentication: { validityDays: 100, renewalDays: 50 } }),
  ];

  for (const cause of causes) {
    const { serialNumber } = certificate();
    cause();
    await until(() => certificate().serialNumber !== serialNumber, 'a renewal');
    await view.reconcile(USER, 'cat');
    assert.equal(certificate().subject, 'CN=cat');
    assert.ok(certificate().verify(new X509Certificate(signer.pem).publicKey));
  }
  assert.equal(secret().metadata.annotations?.['strimzi.io/force-renew'], undefined);
});

test("a user named like the CA's Secret or another owner's is NotReady, and the Secret stays as it is", async (t) => {
  const view = await start(t);
  const ofKafka = { labels: { 'strimzi.io/cluster': 'c' }, annotations: { 'skarab.io/owner': 'Kafka/c' } };
  for (const secret of [
    putSecret(view, 'c-cluster-ca', { 'ca.key': 'key' }, ofKafka),
    putSecret(view, 'stranger', { password: 'theirs' }),
  ]) {
    const { name } = secret.metadata;
    view.put(USER, name, { authentication: SCRAM });
    await view.reaches(USER, name, /ObjectNotOwned/);
    await becomes(() => permissionsOf(view, name), NOTHING);
    view.put(USER, name, { authentication: null });
    await view.reaches(USER, name);
    await view.remove(USER, name);
    assert.deepEqual(view.find(SECRET, name), secret);
  }
});

test('a password comes only from a Secret of the same namespace that belongs to no Kafka', async (t) => {
  const view = await start(t);
  const from = (name: string) =>
    view.put(USER, 'dan', {
      authentication: { ...SCRAM, password: { valueFrom: { secretKeyRef: { name, key: 'k' } } } },
    });

  putSecret(view, 'far', { k: 'far' }, {}, 'other');
  putSecret(view, 'authority', { k: 'key' }, { annotations: { 'skarab.io/owner': 'Kafka/c' } });
  putSecret(view, 'c-cluster-ca', { k: 'a key that a user has brought' });
  putSecret(view, 'eve', { k: 'key' }, { annotations: { 'skarab.io/owner': 'KafkaUser/eve' } });
  putSecret(view, 'unlabelled', { k: 'of a database' });
  putSecret(view, 'own', { k: 'a"b' }, { labels: { 'strimzi.io/cluster': 'c' } });

  for (const [name, condition] of [
    ['far', /MissingSecret/],
    ['authority', /belongs to a Kafka/],
    ['c-cluster-ca', /belongs to a Kafka/],
    ['eve', /credentials of something else/],
    ['unlabelled', /needs the label/],
    ['own', /^Ready/],
  ] as const) {
    from(name);
    await view.reaches(USER, 'dan', condition);
  }
  assert.match(secretText(view.find(SECRET, 'dan'), 'sasl.jaas.config')!, /password="a\\"b";$/);
});

test('an ACL may have a CIDR range as its host, and an invalid range is reported', async (t) => {
  const view = await start(t);
  const userWith = (host: string) => ({
    authentication: SCRAM,
    authorization: { type: 'simple', acls: [{ ...READ, host }] },
  });
  view.put(USER, 'ida', userWith('10.0.0.0/8'));
  view.put(USER, 'joe', userWith('10.0.0.0/33'));
  await view.reaches(USER, 'ida');
  await view.reaches(USER, 'joe', /Invalid CIDR notation/);
});

test('ACLs are refused in a cluster that would not check them', async (t) => {
  const view = await start(t, {});
  view.put(USER, 'eve', { authentication: SCRAM, authorization: { type: 'simple', acls: [READ] } });
  await view.reaches(USER, 'eve', /checks no ACLs/);
  assert.equal(view.find(SECRET, 'eve'), undefined);
});

test('a new denial comes before any new permission, and an old one goes last', () => {
  const rules = (name: string) =>
    buildAclBindings('u', [
      { ...READ, host: name },
      { ...READ, type: 'deny', host: name },
    ]);
  const steps = aclSteps(rules('new'), rules('old')).map(({ type, acls }) => `${type} ${acls[0]?.permissionType}`);
  assert.deepEqual(steps, ['create DENY', 'create ALLOW', 'delete ALLOW', 'delete DENY']);
});

test("no user becomes one of the operator's own super users, whatever its name", async (t) => {
  const view = await start(t);
  // Their names have an organization, and Kubernetes allows neither a comma nor an equals sign in the name of a
  // resource.
  for (const name of [new Names(NAMESPACE, 'c').component, OPERATOR_NAME]) {
    view.put(USER, name, { authentication: { type: 'tls' } });
    const { status } = await view.reaches(USER, name);
    const { subject } = new X509Certificate(secretText(view.find(SECRET, name), 'user.crt')!);
    assert.deepEqual([subject, status?.username], [`CN=${name}`, `CN=${name}`]);
  }
});

test('by default, a user gets no Secret without a label, no name of a super user, and no power over the cluster', () => {
  const kafkaWith = (annotations: object) =>
    ({
      metadata: { name: 'c', annotations },
      spec: { kafka: { authorization: { type: 'simple', superUsers: ['CN=root'] } } },
    }) as never;
  const kafka = kafkaWith({ 'skarab.io/admin-users': 'ops, boss' });
  const secretWith = (labels: object) => ({ metadata: { name: 'any', labels } }) as never;
  const onCluster = (operation: string) => [{ resourceType: 'CLUSTER', permissionType: 'ALLOW', operation }] as never;
  checkPasswordSource(secretWith({ 'strimzi.io/cluster': 'c' }), 'dan', kafka);
  checkPrivileges('dan', 'dan', onCluster('DESCRIBE'), kafka);
  checkPrivileges('boss', 'boss', onCluster('ALL'), kafka);
  assert.throws(() => checkPasswordSource(secretWith({}), 'dan', kafkaWith({})), /needs the label/);
  assert.throws(() => checkPrivileges('root', 'CN=root', [], kafkaWith({})), /super user/);
  assert.throws(() => checkPrivileges('dan', 'dan', onCluster('ALTER_CONFIGS'), kafka), /add dan to the annotation/);

  const open = kafkaWith({ 'skarab.io/restrict-users': 'false' });
  checkPasswordSource(secretWith({}), 'dan', open);
  checkPrivileges('root', 'CN=root', onCluster('ALL'), open);
});

test('a Secret that is restored without its annotations keeps its password', async (t) => {
  const view = await start(t);
  view.put(USER, 'fay', { authentication: SCRAM });
  await view.reaches(USER, 'fay');
  const { metadata, data } = view.find(SECRET, 'fay')!;
  await view.remove(USER, 'fay');
  view.api.put({ ...SECRET, metadata: { namespace: NAMESPACE, name: 'fay', labels: metadata.labels! }, data: data! });
  view.put(USER, 'fay', { authentication: SCRAM });
  await view.reaches(USER, 'fay');
  assert.deepEqual(view.find(SECRET, 'fay')!.data, data);
});

test('an unchanged user adds no record to the metadata log', async (t) => {
  await using own = await startBroker({ config: { 'metadata.max.idle.interval.ms': 0 } });
  const view = await new Tenants(t, own.bootstrapServers).start();
  view.put(USER, 'gus', { authentication: SCRAM });
  await view.reaches(USER, 'gus');
  const { highWatermark } = await view.admin.describeMetadataQuorum();
  await view.reconcile(USER, 'gus');
  assert.equal((await view.admin.describeMetadataQuorum()).highWatermark, highWatermark);
});

test('beside Strimzi, the users and topics of a deleted Kafka lose their finalizers, and those of Strimzi keep theirs', async (t) => {
  const view = new Tenants(t, broker.bootstrapServers);
  view.api.missingKinds.delete(POD_SET.kind);
  view.put(KAFKA, 'c', undefined, { labels: { 'skarab.io/operator': 'true' } });
  view.put(
    TOPIC,
    'theirs',
    {},
    { labels: { 'strimzi.io/cluster': 'gone' }, finalizers: ['strimzi.io/topic-operator'] },
  );
  await view.start();
  view.put(USER, 'hal', { authentication: SCRAM });
  view.put(TOPIC, 'ours', {});
  await Promise.all([view.reaches(USER, 'hal'), view.reaches(TOPIC, 'ours')]);

  await view.stop();
  view.api.remove(view.find(KAFKA, 'c')!);
  view.api.remove(view.find(TOPIC, 'theirs')!);
  await view.start();
  await Promise.all([view.remove(USER, 'hal'), view.remove(TOPIC, 'ours')]);
  assert.equal(view.find(TOPIC, 'theirs')?.metadata.finalizers?.length, 1);
});

for (const seed of seeds(2)) {
  test(`after random moves, edits and deletions, each principal has exactly what its user asks for (seed ${seed})`, async (t) => {
    await using other = await startBroker({ config: AUTHORIZED });
    const spec = { kafka: { listeners: [], authorization: { type: 'simple' } } };
    const [view, random, name] = [await start(t), seededRandom(seed), `random-${seed}`];
    const second = new Tenants(t, other.bootstrapServers);
    view.others.set('d', second.admin);
    view.put(KAFKA, 'd', spec);
    const pick = <Item>(...items: Item[]): Item => items[random.int(items.length)]!;
    const user = () => view.find(USER, name);

    const put = () =>
      view.put(
        USER,
        name,
        {
          authentication: { type: pick('scram-sha-512', 'tls') },
          authorization: { type: 'simple', acls: [READ] },
          quotas: { producerByteRate: 1 },
        },
        { labels: { 'strimzi.io/cluster': pick('c', 'c', 'd', 'd', 'none') } },
      );
    const remove = (isForced: boolean) => () => void (user() && view.api.remove(user()!, isForced));
    const withoutKafka = (change: () => void) => async () => {
      view.api.remove(view.find(KAFKA, 'd')!);
      change();
      await view.start();
      if (user()?.metadata.deletionTimestamp) await until(() => user() === undefined, 'the user has gone');
      await view.stop();
      view.put(KAFKA, 'd', spec);
    };

    for (let round = 0; round < 12; round++) {
      await view.stop();
      await pick(put, put, put, remove(false), remove(true), withoutKafka(remove(false)))();
      await view.start();
      await until(() => user()?.metadata.deletionTimestamp === undefined, 'the user has gone');

      for (const [cluster, tenants] of [
        ['c', view],
        ['d', second],
      ] as const) {
        for (const principal of [name, `CN=${name}`]) {
          const isClaimed =
            user()?.metadata.labels?.['strimzi.io/cluster'] === cluster && usernameOf(user()!) === principal;
          const all = {
            acls: ['ALLOW READ TOPIC PREFIXED a'],
            quotas: { producer_byte_rate: 1 },
            hasPassword: principal === name,
          };
          await becomes(() => permissionsOf(tenants, principal), isClaimed ? all : NOTHING);
        }
      }
    }
  });
}
