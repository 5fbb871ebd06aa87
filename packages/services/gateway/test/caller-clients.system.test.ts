import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, before, type TestContext, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { type LogFields, type Logger, silentLogger, systemClock, systemRandom } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import { Kafka } from '@skarab/client';
import { GatewayServer, parseGatewayProperties } from '@skarab/gateway';
import type { Caller } from '@skarab/http';
import { USER_TYPE } from '@skarab/security';
import { CallerClients, type CallerClientsOptions } from '@skarab/service/callers';
import { startBroker, type TestBroker } from '@skarab/testing';
import { exportJWK, generateKeyPair, SignJWT } from 'jose';
import { until } from '../../../../tests/harness/eventually.ts';
import { toRestError } from '../src/requests/kafka-failure.ts';

let broker: TestBroker;
let kafka: Kafka;

before(async () => {
  const users = ['gateway', 'alice', 'bob'].map((name) => `user_${name}="${name}-secret"`).join(' ');
  broker = await startBroker({
    topics: ['orders'],
    listeners: { LOGIN: {} },
    config: {
      'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,LOGIN:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
      'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256',
      'delegation.token.secret.key': 'not so secret',
      'listener.name.login.plain.sasl.jaas.config': `org.apache.kafka.common.security.plain.PlainLoginModule required ${users};`,
      'listener.name.login.scram-sha-256.sasl.jaas.config':
        'org.apache.kafka.common.security.scram.ScramLoginModule required;',
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:ANONYMOUS;User:gateway',
    },
  });

  await using admin = (await broker.client()).admin();
  await admin.createAcls({
    resourceType: 'TOPIC',
    resourceName: 'orders',
    principal: 'User:alice',
    operation: 'WRITE',
  });

  kafka = new Kafka({
    bootstrapServers: broker.addressOf('LOGIN'),
    sasl: { mechanism: 'PLAIN', username: 'gateway', password: 'gateway-secret' },
  });
});

after(() => broker?.close());

function callerOf(username: string, password = `${username}-secret`): Caller {
  return { principal: { type: USER_TYPE, name: username }, credentials: { kind: 'password', username, password } };
}

function openClients(clock: ManualClock, options: Partial<CallerClientsOptions> = {}): CallerClients {
  const cluster = { kafka, producers: kafka, admins: kafka };
  const defaults = { cluster, passwordMechanism: 'PLAIN', passesTokens: false, logger: silentLogger } as const;
  return new CallerClients({ ...defaults, clock, random: systemRandom, ...options });
}

/** Returns a caller without credentials to pass on, like a caller with a certificate. */
const knownByName = (name: string): Caller => ({ principal: { type: USER_TYPE, name } });

test('the ACLs of the cluster decide what each caller may do', async () => {
  const clients = openClients(new ManualClock(0));
  const write = (caller: Caller) => clients.of(caller).producer().send({ topic: 'orders', value: 'x' });
  assert.equal((await write(callerOf('alice'))).offset, 0);
  await assert.rejects(write(callerOf('bob')), { code: 'TOPIC_AUTHORIZATION_FAILED' });
  await assert.rejects(write(callerOf('alice', 'wrong')), { code: 'AUTHENTICATION' });
  // A certificate cannot be passed on, and must not give the permissions of the gateway.
  assert.throws(() => write(knownByName('CN=carol')), { status: 403 });
  await clients.close();
});

test('acts with delegation tokens in the names of callers whose credentials Kafka does not take', async () => {
  await using admin = kafka.admin();
  const tokensOf = async (name: string) => (await admin.describeDelegationTokens(`User:${name}`)).length;
  const clock = new ManualClock(0);
  const clients = openClients(clock, { tokenMechanism: 'SCRAM-SHA-256' });
  const write = (caller: Caller) => clients.of(caller).producer().send({ topic: 'orders', value: 'x' });
  await write(knownByName('alice'));
  await assert.rejects(write(knownByName('bob')), { code: 'TOPIC_AUTHORIZATION_FAILED' });
  // A caller with a password authenticates with that password.
  await write(callerOf('alice'));
  assert.deepEqual([await tokensOf('alice'), await tokensOf('bob')], [1, 1]);

  for (const ms of [100_000, 100_000]) {
    clock.advance(ms);
    await write(knownByName('alice'));
  }
  // Bob's clients were idle.
  await until(async () => (await tokensOf('bob')) <= 0);
  assert.equal(await tokensOf('alice'), 1);
  await clients.close();
  assert.equal(await tokensOf('alice'), 0);
});

test('a caller can write once the gateway may create tokens for it', async () => {
  const limited = kafka.withSasl({ mechanism: 'PLAIN', username: 'bob', password: 'bob-secret' });
  const cluster = { kafka: limited, producers: limited, admins: limited };
  const clients = openClients(new ManualClock(0), { cluster, tokenMechanism: 'SCRAM-SHA-256' });
  const write = () => clients.of(knownByName('alice')).producer().send({ topic: 'orders', value: 'x' });
  const failure = await write().then(
    () => undefined,
    (error: unknown) => toRestError(error),
  );
  assert.equal(failure?.status, 403);
  assert.match(failure.message, /may not act for User:alice/);
  await using admin = kafka.admin();
  const permission = { principal: 'User:bob', operation: 'CREATE_TOKENS' } as const;
  await admin.createAcls({ resourceType: 'USER', resourceName: 'User:alice', ...permission });
  await write();
  await clients.close();
});

/** Starts a gateway that authenticates to Kafka with the password of each caller. */
async function startGateway(t: TestContext, logger: Logger, more: Record<string, string> = {}): Promise<GatewayServer> {
  const directory = await mkdtemp(join(tmpdir(), 'gateway-'));
  t.after(() => rm(directory, { recursive: true }));
  const users = join(directory, 'users');
  await writeFile(users, 'alice: alice-secret,user\nbob: bob-secret,user\ncarol: carol-secret,user\n');
  const login = 'org.apache.kafka.common.security.plain.PlainLoginModule required';

  const properties = {
    listeners: 'http://127.0.0.1:0',
    'bootstrap.servers': broker.addressOf('LOGIN'),
    'client.security.protocol': 'SASL_PLAINTEXT',
    'client.sasl.mechanism': 'PLAIN',
    'client.sasl.jaas.config': `${login} username="gateway" password="gateway-secret";`,
    'authentication.method': 'BASIC',
    'authentication.users.file': users,
    'confluent.rest.auth.propagate.method': 'SASL',
    ...more,
  };

  const environment = { env: {}, clock: systemClock, logger };
  const { consumers, options } = parseGatewayProperties(new Map(Object.entries(properties)), environment);
  const gateway = await GatewayServer.start({ ...options, kafka: Kafka.fromProperties(consumers), logger });
  t.after(() => gateway.close());
  return gateway;
}

async function write(to: string, authorization: string): Promise<[number, string]> {
  const headers = { 'content-type': 'application/vnd.kafka.json.v2+json', authorization };
  const response = await fetch(to, { method: 'POST', headers, body: '{"records":[{"value":1}]}' });
  return [response.status, await response.text()];
}

const basic = (login: string): string => `Basic ${Buffer.from(login).toString('base64')}`;

test('requests reach Kafka with the password of their sender', async (t) => {
  const gateway = await startGateway(t, silentLogger);
  const topic = `${gateway.url}/topics/orders`;
  assert.deepEqual((await write(topic, basic('alice:alice-secret')))[0], 200);
  const [status, text] = await write(topic, basic('bob:bob-secret'));
  assert.equal(status, 403);
  assert.match(text, /"error_code":40301/);
  assert.equal((await write(topic, basic('alice:wrong')))[0], 401);
  assert.equal((await fetch(`${gateway.url}/topics`)).status, 401);
  assert.equal((await fetch(`${gateway.url}/readyz`)).status, 200);
});

test('does not start if it is to authenticate for callers whom it does not know', async (t) => {
  await assert.rejects(startGateway(t, silentLogger, { 'authentication.method': 'NONE' }), { code: 'CONFIG' });
});

test('no log line contains a password or token, whatever fails', async (t) => {
  const lines: string[] = [];
  const log = (fields: LogFields, message: string): void => void lines.push(JSON.stringify([fields, message]));
  const logger: Logger = { debug: log, info: log, warn: log, error: log, child: () => logger };
  const { privateKey, publicKey } = await generateKeyPair('ES256');
  const jwks = Buffer.from(JSON.stringify({ keys: [{ ...(await exportJWK(publicKey)), kid: 'k', alg: 'ES256' }] }));
  const keys = join(await mkdtemp(join(tmpdir(), 'gateway-')), 'jwks.json');
  t.after(() => rm(dirname(keys), { recursive: true }));
  await writeFile(keys, jwks);

  const bearer = {
    'authentication.method': 'BASIC,BEARER',
    'sasl.oauthbearer.jwks.endpoint.url': pathToFileURL(keys).href,
    'sasl.oauthbearer.expected.audience': 'kafka',
    'sasl.oauthbearer.expected.issuer': 'issuer',
  };
  const signed = new SignJWT({ sub: 'alice', aud: 'kafka', iss: 'issuer' }).setProtectedHeader({
    alg: 'ES256',
    kid: 'k',
  });
  const token = await signed.setIssuedAt().setExpirationTime('5m').sign(privateKey);
  const gateway = await startGateway(t, logger, bearer);

  const lost = await startGateway(t, logger, {
    ...bearer,
    'bootstrap.servers': 'localhost:1',
    'client.max.block.ms': '300',
    'client.default.api.timeout.ms': '300',
    'client.request.timeout.ms': '200',
  });
  const path = '/topics/orders?access_token=query-secret';
  const logins = ['alice:alice-secret', 'bob:bob-secret', 'carol:carol-secret', 'alice:wrong-secret'].map(basic);
  const credentials = [...logins, `Bearer ${token}`, 'Bearer invalid-secret'];
  const statuses = await Promise.all(credentials.map(async (one) => (await write(`${gateway.url}${path}`, one))[0]));
  assert.deepEqual(statuses, [200, 403, 401, 401, 403, 401]);

  const { status } = await fetch(`${lost.url}${path}`, { headers: { authorization: logins[0]! } });
  assert.ok(status >= 500, `${status}`);

  const socket = connect(Number(new URL(gateway.url).port), '127.0.0.1');
  socket.write(`GET http://alice:url-secret@a/topics/absolute HTTP/1.1\r\nhost: a\r\nconnection: close\r\n\r\n`);
  assert.match(Buffer.concat(await socket.toArray()).toString(), /^HTTP\/1.1 401 /);

  await Promise.all([gateway.close(), lost.close()]);
  const text = lines.join('\n');
  assert.match(text, /"path":"\/topics\/absolute"/);
  assert.match(text, /"path":"\/topics\/orders","status":5/);

  for (const secret of ['-secret', token, ...logins.map((login) => login.slice('Basic '.length))])
    assert.deepEqual(
      lines.filter((line) => line.includes(secret)),
      [],
    );
});

test('closes the clients of idle callers, and refuses more callers than it may have', async () => {
  const clock = new ManualClock(0);
  const clients = openClients(clock, { maxCallers: 2 });
  const alice = clients.of(callerOf('alice'));
  clients.of(callerOf('bob'));
  assert.throws(() => clients.of(callerOf('gateway')), { status: 503 });
  clock.advance(170_000);
  assert.equal(clients.of(callerOf('alice')), alice);
  clock.advance(20_000);
  clients.of(callerOf('gateway'));
  assert.equal(clients.of(callerOf('alice')), alice);
  await clients.close();
});

test('a user with many tokens leaves room for the clients of others', async () => {
  const clients = openClients(new ManualClock(0), { maxCallers: 100, passesTokens: true });
  const open = (name: string, token: string) =>
    clients.of({ ...knownByName(name), credentials: { kind: 'token', token } });
  for (let i = 0; i < 90; i++) open('alice', `token-${i}`);
  assert.throws(() => open('alice', 'one more'), { status: 503 });
  open('bob', 'his first');
  await clients.close();
});
