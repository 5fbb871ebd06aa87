import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect as connectHttp2 } from 'node:http2';
import { request as httpsRequest, type RequestOptions } from 'node:https';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Duplex } from 'node:stream';
import { after, type TestContext, test } from 'node:test';
import { connect as connectTls } from 'node:tls';
import { pathToFileURL } from 'node:url';
import { silentLogger, systemClock } from '@skarab/base';
import { hashPassword, json, parseHttpProperties, type Route, text } from '@skarab/http';
import { CertificateAuthority } from '@skarab/network/testing';
import { MetricsRegistry, renderPrometheus } from '@skarab/telemetry';
import { exportJWK, generateKeyPair, SignJWT } from 'jose';
import { WebSocket } from 'ws';
import { until } from '../../../../tests/harness/eventually.ts';
import { type Running, start } from './test-server.ts';

const directory = mkdtempSync(join(tmpdir(), 'skarab-http-'));
after(() => rmSync(directory, { recursive: true }));

function fileWith(name: string, content: string): string {
  const path = join(directory, name);
  writeFileSync(path, content);
  return path;
}

const whoami: Route = {
  method: 'GET',
  path: '/whoami',
  handle: ({ caller }) => json(200, [caller.principal.name, caller.credentials?.kind]),
};
const health: Route = { method: 'GET', path: '/healthz', isPublic: true, handle: () => text(200, 'ok') };

function startWith(t: TestContext, properties: Record<string, string>, metrics?: MetricsRegistry): Promise<Running> {
  const environment = { env: {}, clock: systemClock, logger: silentLogger };
  const { port: _, ...options } = parseHttpProperties(new Map(Object.entries(properties)), environment);
  return start(t, {
    ...options,
    ...(metrics !== undefined && { metrics }),
    routes: [whoami, health],
    sockets: [{ path: '/socket', connect: async ({ caller }, socket) => socket.send(caller.principal.name) }],
    nodeRoutes: [
      { prefix: '/rpc/', handle: (_incoming, outgoing, { caller }) => void outgoing.end(caller.principal.name) },
    ],
  });
}

async function statusAndBody(url: string, headers: Record<string, string> = {}): Promise<[number, string]> {
  const response = await fetch(url, { headers });
  return [response.status, await response.text()];
}

const basic = (login: string) => ({ authorization: `Basic ${Buffer.from(login).toString('base64')}` });

test('with passwords, nothing but public routes is reachable without one', async (t) => {
  const users = `alice: ${await hashPassword('grüße:1')},admin\nbob: secret, admin\ncarol: secret,guest\n`;
  const metrics = new MetricsRegistry();
  const { url } = await startWith(
    t,
    {
      'authentication.method': 'BASIC',
      'authentication.roles': 'admin,writer',
      'authentication.users.file': fileWith('users', users),
    },
    metrics,
  );
  assert.equal((await fetch(`${url}/healthz`)).status, 200);

  for (const path of ['/whoami', '/unknown', '/rpc/a', '/socket']) {
    const { status, headers } = await fetch(`${url}${path}`);
    assert.deepEqual([status, headers.get('www-authenticate')], [401, 'Basic realm="Skarab", charset="UTF-8"'], path);
  }

  const logins = ['alice:grüße:1', 'bob:secret', 'carol:secret', 'alice:wrong', 'dave:secret', ':', 'alice'];
  const responses = await Promise.all(logins.map((login) => statusAndBody(`${url}/whoami`, basic(login))));
  assert.deepEqual(responses.slice(0, 2), [
    [200, '["alice","password"]'],
    [200, '["bob","password"]'],
  ]);
  assert.deepEqual(
    responses.slice(2).map(([status]) => status),
    [401, 401, 401, 401, 401],
  );
  assert.deepEqual(await statusAndBody(`${url}/rpc/a`, basic('alice:grüße:1')), [200, 'alice']);

  const socket = new WebSocket(`${url.replace('http', 'ws')}/socket`, { headers: basic('bob:secret') });
  assert.equal(String((await once(socket, 'message'))[0]), 'bob');
  const [refused] = await once(new WebSocket(`${url.replace('http', 'ws')}/socket`), 'error');
  assert.match(String(refused), /401/);

  const page = [...renderPrometheus(metrics, () => 0)].join('');
  assert.match(page, /_count\{method="GET",route="\/whoami",status="200"\} 2\n/);
  assert.match(page, /_count\{method="",route="",status="401"\} 1\n/);
});

test('checks signature, issuer, audience and scope of tokens', async (t) => {
  const { privateKey, publicKey } = await generateKeyPair('ES256');
  const keys = { keys: [{ ...(await exportJWK(publicKey)), kid: 'k', alg: 'ES256' }] };
  const { url } = await startWith(t, {
    'authentication.method': 'BEARER',
    'authentication.scopes': 'schemas',
    'sasl.oauthbearer.jwks.endpoint.url': pathToFileURL(fileWith('jwks.json', JSON.stringify(keys))).href,
    'sasl.oauthbearer.expected.issuer': 'https://issuer',
    'sasl.oauthbearer.expected.audience': 'registry',
  });

  const request = async (claims: object, key = privateKey) => {
    const token = new SignJWT({ sub: 'alice', iss: 'https://issuer', aud: 'registry', scope: 'a schemas', ...claims });
    const text = await token
      .setProtectedHeader({ alg: 'ES256', kid: 'k' })
      .setIssuedAt()
      .setExpirationTime('5m')
      .sign(key);
    const response = await fetch(`${url}/whoami`, { headers: { authorization: `Bearer ${text}` } });
    return [response.status, await response.text()];
  };

  assert.deepEqual(await request({}), [200, '["alice","token"]']);
  assert.deepEqual(await request({ scope: 'a' }), [403, 'the token lacks a scope\n']);
  for (const claims of [{ iss: 'https://other' }, { aud: 'other' }]) assert.equal((await request(claims))[0], 401);
  assert.equal((await request({}, (await generateKeyPair('ES256')).privateKey))[0], 401);
  assert.equal((await statusAndBody(`${url}/whoami`, { authorization: 'Bearer x' }))[0], 401);
});

test('closes an HTTP/2 connection after a record that cannot be decrypted, instead of keeping what follows', async (t) => {
  const { cert, key } = new CertificateAuthority('ca').issue('server');
  const { server } = await startWith(t, {
    listeners: 'https://127.0.0.1:8081',
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.location': fileWith('forged.pem', `${key}${cert}`),
  });
  const raw = connect({ port: server.port, host: '127.0.0.1', allowHalfOpen: true }).on('error', () => {});
  t.after(() => raw.destroy());
  const socket = new Duplex({ read: () => {}, write: (chunk, _encoding, done) => raw.write(chunk, done) });
  const secured = connectTls({ socket, rejectUnauthorized: false }).on('error', () => {});
  raw.on('data', (chunk) => socket.push(chunk));
  secured.write('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');
  await once(secured, 'data');
  raw.removeAllListeners('data').write(Buffer.concat([Buffer.of(23, 3, 3, 0, 40), Buffer.alloc(40)]));
  const mebibyte = Buffer.alloc(1 << 20);
  for (let i = 0; i < 64 && !raw.destroyed; i++) await new Promise((resolve) => raw.write(mebibyte, resolve));
  assert.ok(raw.destroyed);
});

test('serves HTTPS to clients with certificates, and replaces its own', async (t) => {
  const ca = new CertificateAuthority('ca');
  const store = (name: string, { cert, key }: { cert: string; key: string }) => fileWith(name, `${key}${cert}`);
  const keyStore = store('server.pem', ca.issue('first', ['localhost']));

  const { server } = await startWith(t, {
    listeners: 'https://127.0.0.1:8081',
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.location': keyStore,
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.location': fileWith('ca.pem', ca.cert),
    'ssl.client.authentication': 'REQUIRED',
    'ssl.principal.mapping.rules': 'RULE:^CN=(.*)$/$1/U',
  });
  const alice = { ca: ca.cert, ...ca.issue('alice') };

  const get = async (tls: RequestOptions) => {
    const request = httpsRequest({ host: 'localhost', port: server.port, path: '/whoami', agent: false, ...tls }).end();
    const [response] = await once(request, 'response');
    const { subject } = response.socket.getPeerCertificate();
    return [subject.CN, Buffer.concat(await response.toArray()).toString()];
  };
  assert.deepEqual(await get(alice), ['first', '["ALICE",null]']);
  await assert.rejects(get({ ca: ca.cert }));
  await assert.rejects(get({ ca: ca.cert, ...new CertificateAuthority('other').issue('alice') }));

  const session = connectHttp2(`https://localhost:${server.port}`, alice);
  const stream = session.request({ ':path': '/whoami' });
  assert.equal(Buffer.concat(await stream.toArray()).toString(), '["ALICE",null]');
  session.close();

  // A second handshake could bring a certificate that nothing verifies.
  const socket = connectTls({ host: 'localhost', port: server.port, maxVersion: 'TLSv1.2', ...alice });
  await once(socket, 'secureConnect');
  const outcome = new Promise((resolve) => socket.on('error', resolve).resume().renegotiate({}, resolve));
  assert.match(String(await outcome), /no renegotiation/);

  socket.destroy();
  store('server.pem', ca.issue('second', ['localhost']));
  await until(async () => (await get(alice))[0] === 'second');
});

test('tells browsers which pages may read responses, and accepts WebSockets from these alone', async (t) => {
  const page = { origin: 'https://page' };
  const preflight = { ...page, 'access-control-request-method': 'POST' };
  const allowed = ({ headers }: Response) => [
    headers.get('access-control-allow-origin'),
    headers.get('access-control-allow-credentials'),
    headers.get('access-control-allow-methods'),
  ];

  const opens = async (url: string, origin: string, headers = {}) => {
    const socket = new WebSocket(`${url.replace('http', 'ws')}/socket`, { origin, headers });
    return once(socket, 'open').then(
      () => true,
      () => false,
    );
  };

  const closed = await startWith(t, {});
  assert.deepEqual(allowed(await fetch(`${closed.url}/whoami`, { headers: page })), [null, null, null]);
  assert.equal((await fetch(`${closed.url}/whoami`, { method: 'OPTIONS', headers: preflight })).status, 403);
  assert.deepEqual([await opens(closed.url, page.origin), await opens(closed.url, closed.url)], [false, true]);

  const properties = { 'access.control.allow.origin': 'https://page', 'access.control.allow.methods': 'GET,POST' };
  const users = fileWith('cors-users', 'alice: secret');
  const login = { 'authentication.method': 'BASIC', 'authentication.users.file': users };
  const open = await startWith(t, { ...properties, ...login });
  const response = await fetch(`${open.url}/whoami`, { method: 'OPTIONS', headers: preflight });
  assert.deepEqual([response.status, ...allowed(response)], [200, page.origin, 'true', 'GET, POST']);
  assert.deepEqual(allowed(await fetch(`${open.url}/whoami`, { headers: page })), [page.origin, 'true', null]);
  assert.deepEqual(allowed(await fetch(`${open.url}/whoami`, { headers: { origin: 'https://b' } })), [
    null,
    null,
    null,
  ]);

  const anyWithLogin = await startWith(t, { 'access.control.allow.origin': '*', ...login });
  const stored = { authorization: `Basic ${btoa('alice:secret')}` };
  assert.deepEqual(
    [await opens(open.url, page.origin, stored), await opens(anyWithLogin.url, page.origin, stored)],
    [true, false],
  );

  const any = await startWith(t, { 'access.control.allow.origin': '*' });
  assert.deepEqual(allowed(await fetch(`${any.url}/whoami`, { headers: page })), ['*', null, null]);
});

test('limits the requests of each caller', async (t) => {
  const { url } = await startWith(t, {
    'dos.filter.enabled': 'true',
    'dos.filter.max.requests.per.connection.per.sec': '3',
    'max.requests.in.flight.per.caller': '5',
  });
  const statuses = await Promise.all(Array.from({ length: 5 }, () => statusAndBody(`${url}/whoami`)));
  assert.deepEqual(statuses.map(([status]) => status).sort(), [200, 200, 200, 429, 429]);
  assert.equal((await fetch(`${url}/healthz`)).status, 200);
});

test('refuses settings that would be less safe than they look', () => {
  const parse = (properties: Record<string, string>) =>
    parseHttpProperties(new Map(Object.entries(properties)), { env: {}, clock: systemClock, logger: silentLogger });
  const login = { 'authentication.method': 'BASIC' };
  assert.throws(() => parse(login), /needs authentication.users.file/);

  const md5 = fileWith('md5', 'alice: MD5:5ebe2294ecd0e0f08eab7690d2a6ee69');
  assert.throws(() => parse({ ...login, 'authentication.users.file': md5 }), /alice has a password in the form MD5/);
  assert.throws(() => parse({ 'authentication.method': 'DIGEST' }), /must be NONE, or some of BASIC, BEARER/);
  assert.throws(() => parse({ 'authentication.method': 'BEARER' }), /sasl.oauthbearer.jwks.endpoint.url/);

  const bearer = { 'authentication.method': 'BEARER', 'sasl.oauthbearer.jwks.endpoint.url': 'file:///keys.json' };
  assert.throws(() => parse({ ...bearer, 'sasl.oauthbearer.expected.audience': 'a' }), /expected\.issuer/);
  assert.throws(() => parse({ ...bearer, 'sasl.oauthbearer.expected.issuer': 'i' }), /expected\.audience/);
  assert.throws(() => parse({ 'sasl.oauthbearer.expected.audience': 'a' }), /needs authentication.method=BEARER/);
  assert.throws(() => parse({ 'dos.filter.max.requests.per.connection.per.sec': '1' }), /dos.filter.enabled/);
  assert.throws(() => parse({ 'allowed.hosts': 'https://a.example' }), /names without ports/);
  assert.throws(() => parse({ 'authentication.method': 'CERTIFICATE' }), /needs listeners=https/);
  assert.throws(() => parse({ listeners: 'https://localhost:1' }), /ssl.keystore.location is not set/);

  const users = fileWith('some-users', 'alice: secret');
  const guessable = { ...login, 'authentication.users.file': users, 'inter.instance.secret': '' };
  assert.throws(() => parse(guessable), /at least 16 characters/);

  for (const ineffective of [
    { 'ssl.client.auth': 'True' },
    { 'ssl.client.authentication': 'required' },
    { 'authentication.users.file': users },
    { 'authentication.roles': 'admin' },
    { ...login, 'authentication.users.file': users, 'authentication.scopes': 'schemas' },
  ])
    assert.throws(() => parse(ineffective), /would have no effect/);

  assert.throws(() => parse({ 'dos.filter.enabled': 'yes' }), /must be true or false/);
  assert.equal(parse({ 'dos.filter.enabled': 'TRUE' }).callerLimits?.requestsPerSecond, 25);
  assert.deepEqual(parse({ 'server.connection.limit': '5', 'max.connections.per.ip': '2' }).connectionLimits, {
    maxConnections: 5,
    maxConnectionsPerAddress: 2,
  });
  assert.throws(() => parse({ listeners: 'ftp://localhost:1' }), /listeners/);
});
