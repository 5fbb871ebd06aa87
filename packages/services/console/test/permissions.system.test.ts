import assert from 'node:assert/strict';
import { createHash, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempDisposableSync, readFileSync, rmSync } from 'node:fs';
import { createServer, get, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { after, before, type TestContext, test } from 'node:test';
import { silentLogger, systemClock, systemRandom } from '@skarab/base';
import { Kafka } from '@skarab/client';
import type { ServiceContext } from '@skarab/service';
import { startBroker, type TestBroker } from '@skarab/testing';
import { exportJWK, generateKeyPair, SignJWT, UnsecuredJWT } from 'jose';
import { eventually } from '../../../../tests/harness/eventually.ts';
import type { AclRow } from '../src/api/cluster.ts';
import type { Logout, Page, Session } from '../src/api/common.ts';
import type { Activity, CheckResult } from '../src/api/health.ts';
import type { TopicRow } from '../src/api/topics.ts';
import { ConsoleServer, consoleLogic } from '../src/server/console-server.ts';
import { startConsole, Visitor } from './visitor.ts';

const PASSWORDS = {
  'login.method': 'KAFKA',
  'user.mechanism': 'PLAIN',
  'client.security.protocol': 'SASL_PLAINTEXT',
  'client.sasl.mechanism': 'PLAIN',
  'client.sasl.jaas.config':
    'org.apache.kafka.common.security.plain.PlainLoginModule required username="root" password="root-secret";',
};
/** Nothing listens there, so a request that got past a check would fail with another status. */
const NOWHERE = {
  'connect.url': 'http://127.0.0.1:1',
  'rebalancer.url': 'http://127.0.0.1:1',
  'schema.registry.url': 'http://127.0.0.1:1',
};

let broker: TestBroker;
let address: string;

before(async () => {
  const users = ['root', 'alice', 'carol'].map((name) => `user_${name}="${name}-secret"`).join(' ');

  broker = await startBroker({
    topics: ['orders', 'salaries', 'visible'],
    listeners: { LOGIN: {} },
    config: {
      'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,LOGIN:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
      'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,OAUTHBEARER',
      'delegation.token.secret.key': 'not so secret',
      'connection.failed.authentication.delay.ms': 0,
      'listener.name.login.plain.sasl.jaas.config': `org.apache.kafka.common.security.plain.PlainLoginModule required ${users};`,
      'listener.name.login.scram-sha-256.sasl.jaas.config':
        'org.apache.kafka.common.security.scram.ScramLoginModule required;',
      'listener.name.login.oauthbearer.sasl.jaas.config':
        'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;',
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:ANONYMOUS;User:root',
    },
  });

  address = broker.addressOf('LOGIN');
  await using admin = (await broker.client()).admin();
  const acl = { resourceType: 'TOPIC', principal: 'User:alice' } as const;
  await admin.createAcls([
    { ...acl, resourceName: 'orders', operation: 'READ' },
    { ...acl, resourceName: 'visible', operation: 'DESCRIBE' },
  ]);
});

after(() => broker.close());

async function loggedIn(server: { url: string }, username: string): Promise<Visitor> {
  const visitor = new Visitor(server);
  await visitor.call('POST', '/api/session', { username, password: `${username}-secret` });
  return visitor;
}

const topicsOf = async (visitor: Visitor): Promise<string[]> =>
  (await visitor.get<Page<TopicRow>>('topics')).rows.map(({ name }) => name);

/** Returns the method and a path of every route of the API, except for those of the login. */
function allCalls(): [string, string][] {
  const context = { clock: systemClock, random: systemRandom, logger: silentLogger } as ServiceContext;
  const { routes } = consoleLogic({ kafka: new Kafka({ bootstrapServers: address }) }, context).api;
  const calls = routes.filter(({ path }) => path.startsWith('/api/') && path !== '/api/session');
  assert.ok(calls.length > 40);
  return calls.map(({ method, path }) => [
    method,
    path.replace(':cluster', 'kafka').replace(':topic', 'orders').replace(/:\w+/g, '0'),
  ]);
}

test('without a login every route responds with 401, and while read-only every change with 403', async () => {
  await using server = await startConsole(address, { ...PASSWORDS, ...NOWHERE });
  const [stranger, root] = [new Visitor(server), await loggedIn(server, 'root')];
  stranger.cookie = 'skarab-session=guessed';
  assert.deepEqual(await stranger.get<Session>('/api/session'), { login: 'kafka', isReadOnly: true, clusters: [] });
  assert.match(await stranger.outcome('GET', '/metrics'), /^401/);
  for (const [method, path] of allCalls()) {
    assert.match(await stranger.outcome(method, path), /^401/, `${method} ${path}`);
    if (method !== 'GET') assert.match(await root.outcome(method, path), /^403.*read-only/, `${method} ${path}`);
  }
});

test('no change is made without its confirmation, which a page of another origin cannot send', async () => {
  await using server = await startConsole(broker.bootstrapServers, { 'read.only': 'false' });
  for (const [method, path] of [
    ...allCalls().filter(([method]) => method !== 'GET'),
    ['POST', '/api/session'],
  ] as const)
    assert.equal((await fetch(server.url + path, { method, body: '{}' })).status, 428, `${method} ${path}`);
  const [rebound] = (await once(
    get(`${server.url}/api/clusters/kafka/topics`, { headers: { host: 'evil.example' } }),
    'response',
  )) as [IncomingMessage];
  assert.match(await text(rebound), /evil.example is not allowed/);
});

test('the ACLs of the user decide what is shown and done, also in Connect, the rebalancer and the registry', async () => {
  await using server = await startConsole(address, { ...PASSWORDS, ...NOWHERE, 'read.only': 'false' });
  const [alice, root] = [await loggedIn(server, 'alice'), await loggedIn(server, 'root')];
  assert.deepEqual(
    [await topicsOf(root), await topicsOf(alice)],
    [
      ['orders', 'salaries', 'visible'],
      ['orders', 'visible'],
    ],
  );

  await alice.search('orders');
  const record = { key: { format: 'null', text: '' }, value: { format: 'schema', text: '1' }, headers: [] };
  const forbidden: [string, string, object?][] = [
    ['GET', 'topics/salaries'],
    ['GET', 'topics/visible/records'],
    ['GET', 'topics/visible/records/0/0'],
    ['POST', 'topics/orders/records', record],
    ['DELETE', 'topics/orders'],
    ['DELETE', 'topics/orders/records', { topicId: '', rows: [] }],
    ['GET', 'topics/visible/export?format=csv'],
    ['GET', 'topics/visible/redrive'],
    ['POST', 'subjects/orders-value/versions', { schemaType: 'AVRO', schema: '"int"' }],
    ['POST', 'subjects/orders-value/compatibility', { schemaType: 'AVRO', schema: '"int"' }],
    ['POST', 'connectors/a', { config: {} }],
    ['GET', 'acls'],
    ['GET', 'health/disks'],
    ['GET', 'subjects/salaries-value'],
    ['PUT', 'connectors/a', { config: {} }],
    ['POST', 'connector-validation', { config: {} }],
    ...allCalls().filter(
      ([method, path]) =>
        /connector|rebalance/.test(path) &&
        method !== 'PUT' &&
        !/validation$/.test(path) &&
        !(method === 'POST' && path.endsWith('connectors/0')),
    ),
  ];
  for (const [method, path, body] of forbidden)
    assert.match(await alice.outcome(method, path, body), /^403/, `${method} ${path}`);

  const acl: AclRow = {
    principal: 'User:alice',
    host: '*',
    resourceType: 'TOPIC',
    resourceName: 'sal',
    patternType: 'PREFIXED',
    operation: 'READ',
    permissionType: 'ALLOW',
  };
  await root.call('POST', 'acls', acl);
  await alice.until<Page<TopicRow>>('topics', ({ total }) => assert.equal(total, 3));
  await root.call('DELETE', 'acls', acl);
  await root.until<Page<AclRow>>('acls', ({ total }) => assert.equal(total, 2));
});

test('the overview is not healthy for a user whose ACLs hide a topic, or the offsets of a group in it', async () => {
  await using admin = (await broker.client()).admin();
  const acl = {
    resourceType: 'CLUSTER',
    resourceName: 'kafka-cluster',
    principal: 'User:carol',
    operation: 'DESCRIBE',
  } as const;
  await admin.createAcls([acl, { ...acl, resourceType: 'GROUP', resourceName: '*' }]);
  await admin.alterGroupOffsets('payroll', { topic: 'salaries', partition: 0, offset: 0 });
  await using server = await startConsole(address, PASSWORDS);
  const [carol, root] = [await loggedIn(server, 'carol'), await loggedIn(server, 'root')];

  for (const [check, text] of [
    ['visibility', /^unknown Your ACLs hide 4 topics/],
    ['groups', /^unknown .* group payroll: it has no offsets in the topics that you may see/],
  ] as const) {
    await root.until<CheckResult>(`health/${check}`, ({ problems }) => assert.deepEqual(problems, []));
    await carol.until<CheckResult>(`health/${check}`, ({ problems: [one] }) =>
      assert.match(`${one?.severity} ${one?.text}`, text),
    );
  }
  await admin.deleteAcls({ principal: acl.principal });
  await carol.until<CheckResult>('health/groups', ({ problems }) => assert.match(problems[0]!.text, /may be missing/));
});

test('a redrive needs the permissions that the manual lists, and no others', async () => {
  await using admin = (await broker.client()).admin();
  await using producer = (await broker.client()).producer();
  await using server = await startConsole(address, { ...PASSWORDS, 'read.only': 'false' });
  await producer.send({ topic: 'orders', value: 'failed' });
  const allow = (
    resourceType: 'TOPIC' | 'TRANSACTIONAL_ID',
    resourceName: string,
    operation: 'READ' | 'WRITE' | 'CREATE',
  ) => ({ principal: 'User:alice', resourceType, resourceName, operation }) as const;
  const ledger = '__skarab-redrive-orders';
  const acls = [
    allow('TOPIC', 'salaries', 'WRITE'),
    ...(['READ', 'WRITE', 'CREATE'] as const).map((operation) => allow('TOPIC', ledger, operation)),
    allow('TRANSACTIONAL_ID', ledger, 'WRITE'),
  ];
  const alice = await loggedIn(server, 'alice');
  const redrive = () => alice.outcome('POST', 'topics/orders/redrive', { to: 'salaries' });

  await admin.createAcls(acls[0]!);
  await eventually(async () => assert.match(await redrive(), /remembers what was sent back.*Ask for CREATE/));
  await admin.createAcls(acls.slice(1));
  await eventually(async () => assert.match(await redrive(), /"type":"end","sent":1/));
  await admin.deleteAcls(acls);
});

test('without DESCRIBE on the cluster, the console says so and sends no request that needs it', async () => {
  await using server = await startConsole(address, PASSWORDS);
  const alice = await loggedIn(server, 'alice');
  for (const path of ['users', 'acls', 'health/quorum'])
    assert.match(await alice.outcome('GET', path), /^403 .*This needs the DESCRIBE permission on the cluster/, path);
  assert.equal((await alice.get<Activity>('activity')).lag.now, undefined);
});

test('a read of records that fails is audited as failed, and the request log names the user', async () => {
  const lines: Record<string, unknown>[] = [];
  const keep = (fields: object) => void lines.push({ ...fields });
  await using server = await startConsole(address, PASSWORDS, { ...silentLogger, info: keep, debug: keep });
  const alice = await loggedIn(server, 'alice');
  const paths = ['records', 'export?format=csv', 'records/0/0', 'records/0/0/value', 'redrive'];
  for (const path of paths) await alice.outcome('GET', `topics/visible/${path}`);
  // This one fails only after its response has begun.
  await alice.outcome('GET', 'topics/orders/redrive?to=visible');

  assert.deepEqual(
    lines.filter(({ cluster, action }) => cluster && action).map(({ outcome, error }) => `${outcome} ${error}`),
    Array(paths.length + 1).fill('failed HTTP 403'),
  );
  assert.equal(lines.find(({ path }) => String(path).endsWith('/export'))?.['caller'], 'User:alice');
});

test('a logout ends the session and its live view, and guessing passwords is throttled', async () => {
  await using server = await startConsole(address, PASSWORDS);
  const alice = await loggedIn(server, 'alice');
  const { cookie } = alice;
  const live = alice.events('GET', 'topics/orders/records?from=live');
  await live.next();
  await alice.call('DELETE', '/api/session');
  assert.match(JSON.stringify((await Array.fromAsync(live)).at(-1)), /login has ended/);
  assert.match(await Object.assign(alice, { cookie }).outcome('GET', 'topics'), /^401/);
  const guesses = await Promise.all(
    Array.from({ length: 12 }, (_, n) =>
      alice.outcome('POST', '/api/session', { username: 'root', password: `guess${n}` }),
    ),
  );
  assert.deepEqual(guesses.map((one) => one.slice(0, 3)).sort(), [...Array(10).fill('401'), '429', '429']);
  // She has logged in from this address before, so the guesser does not lock her out.
  await loggedIn(server, 'alice');
});

test('the cookie of a password has no path, so that it stays below the prefix of a proxy', async () => {
  await using server = await startConsole(address, PASSWORDS);
  const { headers } = await new Visitor(server).send('POST', '/api/session', {
    username: 'alice',
    password: 'alice-secret',
  });
  assert.match(headers.get('set-cookie')!, /^skarab-session=[\w-]+; Max-Age=\d+; HttpOnly; SameSite=Lax$/);
});

test('a mechanism that the brokers do not offer is not reported as a wrong password', async () => {
  const outcomeWith = async (mechanism: string) => {
    await using server = await startConsole(address, { ...PASSWORDS, 'user.mechanism': mechanism });
    return await new Visitor(server).outcome('POST', '/api/session', { username: 'alice', password: 'guess' });
  };
  assert.match(await outcomeWith('SCRAM-SHA-512'), /^502.*not enabled.*Check user\.mechanism/);
  assert.match(await outcomeWith('SCRAM-SHA-256'), /^401.*password is wrong/);
});

test('each change is in the audit log without its secrets, and none is made while that cannot be written', async () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'audit-'));
  const file = join(directory.path, 'audit.jsonl');
  await using server = await startConsole(address, { ...PASSWORDS, 'read.only': 'false', 'audit.log.file': file });
  const [alice, root] = [await loggedIn(server, 'alice'), await loggedIn(server, 'root')];
  await root.call('PUT', 'users/bob', { mechanism: 'SCRAM-SHA-512', password: 'hunter2' });
  await alice.outcome('DELETE', 'topics/orders');
  await alice.search('orders');
  await alice.call('DELETE', '/api/session');
  await alice.outcome('POST', '/api/session', { username: 'alice', password: 'hunter2' });
  const lines = readFileSync(file, 'utf8');
  assert.doesNotMatch(lines, /hunter2/);

  assert.deepEqual(
    lines
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line))
      .map(({ user, action, target, outcome }) => `${user}: ${action} ${Object.values(target)} ${outcome}`),
    [
      'alice: Logs in  succeeded',
      'root: Logs in  succeeded',
      'root: Sets the password of a user bob attempted',
      'root: Sets the password of a user bob succeeded',
      'alice: Deletes a topic orders attempted',
      'alice: Deletes a topic orders failed',
      'alice: Searches records orders succeeded',
      'alice: Logs out  succeeded',
      'alice: Logs in  failed',
    ],
  );

  rmSync(directory.path, { recursive: true });
  assert.match(await root.outcome('DELETE', 'topics/orders'), /^503.*nothing was changed/);
  assert.ok((await topicsOf(root)).includes('orders'));
});

test('settings that would expose the cluster, or give users the permissions of the console, prevent the start', async () => {
  const kafka = new Kafka({ bootstrapServers: address });
  await assert.rejects(async () => ConsoleServer.start({ kafka, host: '0.0.0.0', port: 0 }), /Set login\.method/);
  for (const [properties, message] of [
    [{ 'login.method': 'KAFKA' }, /needs user\.mechanism/],
    [{ ...PASSWORDS, 'clusters.b.bootstrap.servers': 'b:1' }, /the cluster b needs user\.mechanism/],
    [{ ...PASSWORDS, 'user.mechanism': 'NONE' }, /first cluster checks the passwords/],
    [{ 'login.method': 'OIDC', 'user.mechanism': 'NONE' }, /needs oidc\.issuer\.url/],
    [{ 'mask.field': 'a:b' }, /mask\.fields/],
    [{ 'mask.fields': 'email' }, /TOPIC:NAME/],
    [{ 'mask.fields': 'a:email phone' }, /TOPIC:NAME/],
    [{ 'clusters.b.bootstrap.servers': 'b:1', 'clusters.b.readOnly': 'true' }, /no effect/],
    [{ 'clusters.b.bootstrap.servers': 'b:1', 'clusters.b.login.method': 'OIDC' }, /no effect/],
    [{ 'oidc.allowed.groups': 'admins' }, /needs login.method=OIDC/],
    [{ 'oidc.write.groups': 'admins' }, /needs login.method=OIDC/],
    [{ 'oidc.required.role': 'admin' }, /no effect/],
  ] as const)
    await assert.rejects(startConsole(address, properties), message);
});

test('a further cluster can be read-only and masked on its own', async () => {
  await using server = await startConsole(broker.bootstrapServers, {
    'read.only': 'false',
    'clusters.prod.bootstrap.servers': broker.bootstrapServers,
    'clusters.prod.read.only': 'true',
    'clusters.prod.mask.fields': 'visible:email',
  });
  const [first, prod] = [new Visitor(server), new Visitor(server, 'prod')];
  const record = { key: { format: 'null', text: '' }, value: { format: 'text', text: '{"email":"a@b"}' }, headers: [] };
  assert.match(await prod.outcome('POST', 'topics/visible/records', record), /^403.*read-only/);
  await first.call('POST', 'topics/visible/records', record);
  assert.match(JSON.stringify(await first.search('visible')), /a@b/);
  assert.doesNotMatch(JSON.stringify(await prod.search('visible')), /a@b/);
});

test('a session ends with its password, also in a cluster that never sees it', async () => {
  await using admin = (await broker.client()).admin();
  const setPassword = (password: string | null) =>
    admin.alterScramCredentials({ user: 'bob', mechanism: 'SCRAM-SHA-256', password });
  await setPassword('bob-secret');
  let skippedMs = 0;
  const clock = Object.create(systemClock, { monotonicMs: { value: () => systemClock.monotonicMs() + skippedMs } });

  await using server = await ConsoleServer.start({
    kafka: new Kafka({ bootstrapServers: address }),
    settings: { login: 'KAFKA' },
    cluster: { userMechanism: 'SCRAM-SHA-256' },
    furtherClusters: [{ name: 'second', kafka: await broker.client(), userMechanism: 'NONE' }],
    port: 0,
    clock,
  });
  const bob = Object.assign(new Visitor(server, 'second'), { cookie: (await loggedIn(server, 'bob')).cookie });
  skippedMs += 10_000;
  assert.match(await bob.outcome('GET', 'topics'), /^200/);

  await setPassword(null);
  skippedMs += 10_000;
  assert.match(await bob.outcome('GET', 'topics'), /^401/);
});

/**
 * Logs everybody in as alice. Its tokens expire at once, so each request of the console renews them. Only a renewed one
 * is valid for the broker.
 */
async function startIssuer(t: TestContext) {
  const { publicKey, privateKey } = await generateKeyPair('RS256');
  const state = { url: '', challenge: '', isBlocked: false, groups: ['staff'] };

  const server = createServer(async (request, response) => {
    const send = (body: object, status = 200) =>
      response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
    const { url: issuer } = state;
    if (request.url === '/keys') return send({ keys: [await exportJWK(publicKey)] });
    if (request.url === '/user') return send({ sub: 'alice', email: 'alice@example.com' });

    if (request.url !== '/token')
      return send({
        issuer,
        authorization_endpoint: `${issuer}/authorize`,
        token_endpoint: `${issuer}/token`,
        userinfo_endpoint: `${issuer}/user`,
        end_session_endpoint: `${issuer}/logout`,
        jwks_uri: `${issuer}/keys`,
      });

    const form = new URLSearchParams(await text(request));
    const isKnown = request.headers.authorization === `Basic ${btoa('console:a-b%3Ac')}`;
    if (!isKnown && (form.has('client_secret') || !form.has('client_id')))
      return send({ error: 'invalid_client' }, 400);

    const hasProof =
      createHash('sha256')
        .update(form.get('code_verifier') ?? '')
        .digest('base64url') === state.challenge;
    if (form.has('refresh_token') ? state.isBlocked : !hasProof) return send({ error: 'invalid_grant' }, 400);

    const claims = new SignJWT({ sub: 'alice', iss: issuer, aud: 'console', groups: state.groups })
      .setIssuedAt()
      .setExpirationTime('1h');
    return send({
      token_type: 'Bearer',
      access_token: new UnsecuredJWT({ sub: 'alice', jti: randomUUID() })
        .setExpirationTime(form.has('refresh_token') ? '1h' : '-1h')
        .encode(),
      refresh_token: 'r',
      expires_in: 0,
      id_token: await claims.setProtectedHeader({ alg: 'RS256' }).sign(privateKey),
    });
  }).listen(0, '127.0.0.1');

  t.after(() => server.close().closeAllConnections());
  await once(server, 'listening');
  state.url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return state;
}

test('a user of OIDC gets the permissions of their own ACLs, returns to the shared view, and is logged out when the issuer renews no token', async (t) => {
  const issuer = await startIssuer(t);
  const oidc = {
    'login.method': 'OIDC',
    'user.mechanism': 'SCRAM-SHA-256',
    'oidc.issuer.url': issuer.url,
    'oidc.client.id': 'console',
    'public.url': 'https://example.com/kafka',
  };
  await using server = await startConsole(address, { ...PASSWORDS, ...oidc });
  const visitor = new Visitor(server);
  const begun = await visitor.send('GET', `/login?return=${encodeURIComponent('#/kafka/topics')}`);
  assert.match(begun.headers.get('set-cookie')!, /; Path=\/kafka; .*HttpOnly; SameSite=Lax; Secure$/);

  const query = new URL(begun.headers.get('location')!).searchParams;
  issuer.challenge = query.get('code_challenge')!;
  const callback = `/login/callback?code=c&state=${query.get('state')}`;
  assert.match(await new Visitor(server).outcome('GET', callback), /^401.*another browser/);
  assert.match(await visitor.outcome('GET', `${callback}x`), /^401/);
  assert.equal(
    (await visitor.send('GET', callback)).headers.get('location'),
    'https://example.com/kafka/#/kafka/topics',
  );
  assert.deepEqual(
    [(await visitor.get<Session>('/api/session')).user, await topicsOf(visitor)],
    ['alice', ['orders', 'visible']],
  );

  issuer.isBlocked = true;
  assert.match(await visitor.outcome('GET', 'topics'), /^401/);
});

test('a user for whom the console may create no delegation token is told so, and Kafka is not asked each time', async (t) => {
  const issuer = await startIssuer(t);
  const warnings: string[] = [];
  const properties = {
    ...PASSWORDS,
    'client.sasl.jaas.config': PASSWORDS['client.sasl.jaas.config'].replaceAll('root', 'carol'),
    'login.method': 'OIDC',
    'user.mechanism': 'SCRAM-SHA-256',
    'oidc.issuer.url': issuer.url,
    'oidc.client.id': 'console',
    'public.url': 'https://example.com',
  };
  await using server = await startConsole(address, properties, {
    ...silentLogger,
    warn: (_, text) => void warnings.push(text),
  });
  const visitor = new Visitor(server);
  const query = new URL((await visitor.send('GET', '/login')).headers.get('location')!).searchParams;
  issuer.challenge = query.get('code_challenge')!;
  await visitor.send('GET', `/login/callback?code=c&state=${query.get('state')}`);

  for (let count = 0; count < 10; count++)
    assert.match(await visitor.outcome('GET', 'topics'), /^403.*may not act for User:alice.*CreateTokens/);
  assert.ok(warnings.filter((text) => text.includes('in the name of a caller')).length < 10);
});

test('with OAUTHBEARER, the broker gets the newest token of the user, the charts outlive a token, and a logout leads to the issuer', async (t) => {
  const issuer = await startIssuer(t);
  await using server = await startConsole(address, {
    'client.security.protocol': 'SASL_PLAINTEXT',
    'login.method': 'OIDC',
    'user.mechanism': 'OAUTHBEARER',
    'oidc.issuer.url': issuer.url,
    'oidc.client.id': 'console',
    'oidc.client.secret': 'a-b:c',
    'oidc.scope': 'openid email offline_access',
    'oidc.user.claim': 'email',
    'public.url': 'https://example.com',
  });

  const visitor = new Visitor(server);
  const query = new URL((await visitor.send('GET', '/login')).headers.get('location')!).searchParams;
  issuer.challenge = query.get('code_challenge')!;
  await visitor.send('GET', `/login/callback?code=c&state=${query.get('state')}`);
  assert.deepEqual(
    [query.get('prompt'), (await visitor.get<Session>('/api/session')).user, await topicsOf(visitor)],
    ['consent', 'alice@example.com', ['orders', 'visible']],
  );

  await visitor.search('orders');
  assert.match(await visitor.outcome('GET', 'topics/visible/records'), /^403/);
  const firstSample = async () => (await visitor.get<Activity>('activity')).lag.history[0];
  assert.deepEqual(await firstSample(), await firstSample());

  const { cookie } = visitor;
  const { location } = await visitor.call<Logout>('DELETE', '/api/session');
  assert.ok(location!.startsWith(`${issuer.url}/logout?id_token_hint=ey`), location!);
  assert.match(await Object.assign(visitor, { cookie }).outcome('GET', 'topics'), /^401/);
});

test('OIDC groups decide who logs in and who writes, also later, and the audit log names the client behind a proxy', async (t) => {
  const issuer = await startIssuer(t);
  using directory = mkdtempDisposableSync(join(tmpdir(), 'audit-'));
  const file = join(directory.path, 'audit.jsonl');
  await using server = await startConsole(broker.bootstrapServers, {
    'read.only': 'false',
    'login.method': 'OIDC',
    'user.mechanism': 'NONE',
    'oidc.issuer.url': issuer.url,
    'oidc.client.id': 'console',
    'oidc.allowed.groups': 'staff',
    'oidc.write.groups': 'ops',
    'public.url': 'https://example.com',
    'trusted.proxies': '127.0.0.1',
    'audit.log.file': file,
  });
  const visitor = Object.assign(new Visitor(server), { headers: { 'x-forwarded-for': '203.0.113.7' } });
  const logIn = async (...groups: string[]): Promise<string> => {
    const query = new URL((await visitor.send('GET', '/login')).headers.get('location')!).searchParams;
    Object.assign(issuer, { groups, challenge: query.get('code_challenge') });
    return visitor.outcome('GET', `/login/callback?code=c&state=${query.get('state')}`);
  };
  const isReadOnly = async () => (await visitor.get<Session>('/api/session')).isReadOnly;

  assert.match(await logIn('ops'), /^403/);
  assert.match(await logIn('staff'), /^303/);
  assert.match(await visitor.outcome('GET', '/login/callback?code=c&state=x'), /^401 Th/);
  assert.match(readFileSync(file, 'utf8'), /"user":"",.*"Logs in".*"failed"\}\n$/);
  assert.equal(await isReadOnly(), true);
  await topicsOf(visitor);
  for (const [method, path] of allCalls().filter(([method]) => method !== 'GET'))
    assert.match(await visitor.outcome(method, path), /^403.*oidc\.write\.groups/, `${method} ${path}`);

  issuer.groups = ['staff', 'ops'];
  assert.equal(await isReadOnly(), false);
  await visitor.call('POST', 'topics', { name: 'draft' });
  issuer.groups = ['staff'];
  assert.match(await visitor.outcome('DELETE', 'topics/draft'), /^403/);
  issuer.groups = [];
  assert.match(await visitor.outcome('GET', 'topics'), /^401/);

  const entries = readFileSync(file, 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  assert.deepEqual(
    [0, 1, -3, -2, -1]
      .map((index) => entries.at(index))
      .map(({ address, user, action, outcome }) => `${address} ${user} ${action} ${outcome}`),
    [
      'Logs in failed',
      'Logs in succeeded',
      'Creates a topic succeeded',
      'Deletes a topic failed',
      'Is logged out succeeded',
    ].map((line) => `203.0.113.7 alice ${line}`),
  );
});
