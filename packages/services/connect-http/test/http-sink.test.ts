import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, type IncomingHttpHeaders, type RequestListener } from 'node:http';
import { createServer as createSecureServer, type ServerOptions } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import type { TLSSocket } from 'node:tls';
import {
  type Clock,
  Decimal,
  type Properties,
  RetriableError,
  SinkRun,
  schemaOf,
  validateConnector,
} from '@skarab/connector';
import { retryAfterMs } from '../src/core/responses.ts';
import { httpSink } from '../src/index.ts';

interface Received {
  readonly path: string;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
  readonly hasCertificate: boolean;
}

/** A status, or a whole response. The status 0 closes the connection. */
type Respond = (
  request: Received,
  count: number,
) => number | { status: number; headers?: Record<string, string>; body?: string };

/** Starts an endpoint. `start` starts a sink for it, whose clock jumps over each wait. */
async function endpoint(t: TestContext, respond: Respond = () => 204, tls?: ServerOptions) {
  const received: Received[] = [];
  const listener: RequestListener = async (request, response) => {
    const hasCertificate = tls !== undefined && (request.socket as TLSSocket).getPeerX509Certificate() !== undefined;
    const one = { hasCertificate, path: request.url!, headers: request.headers, body: await text(request) };
    const result = respond(one, received.push(one));
    const { status, headers = {}, body = '' } = typeof result === 'number' ? { status: result } : result;
    if (status === 0) request.socket.destroy();
    else response.writeHead(status, headers).end(body);
  };

  const server = tls === undefined ? createServer(listener) : createSecureServer(tls, listener);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  const url = `http${tls ? 's' : ''}://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const waits: number[] = [];
  const nowMs = (): number => waits.reduce((sum, wait) => sum + wait, 0);

  const after: Clock['after'] = (delayMs, callback) => {
    waits.push(delayMs);
    setImmediate(callback);
    return { cancel() {} };
  };

  const clock = { nowMs, monotonicMs: nowMs, after, soon: setImmediate };
  const start = (properties: Properties = {}) =>
    SinkRun.start(httpSink, { 'http.url': `${url}/hook?key=secret`, ...properties }, { clock });
  return { url, received, waits, start, bodies: () => received.map(({ body }) => body) };
}

const records = (...values: unknown[]) => values.map((value) => ({ topic: 't', value }));
const BATCHES = { 'batching.enabled': 'true', 'batch.prefix': '[', 'batch.separator': ', ', 'batch.suffix': ']' };

test('each record is posted with the headers: a string or bytes as they are, and other values as JSON', async (t) => {
  const { start, received, bodies } = await endpoint(t);
  await using run = await start({
    'http.authorization.type': 'static',
    'http.headers.authorization': 'Token abc',
    'http.headers.content.type': 'application/json',
    'http.headers.additional': 'X-Origin: http://a,X-Two:2',
    'decimal.format': 'NUMERIC',
  });

  const struct = {
    topic: 't',
    valueSchema: schemaOf.struct({ price: schemaOf.decimal(2) }),
    value: { price: Decimal.parse('1.50') },
  };
  await run.put([...records('tea', Buffer.from('ü'), { id: 2n ** 60n }), struct]);
  assert.deepEqual(bodies(), ['tea', 'ü', '{"id":1152921504606846976}', '{"price":1.50}']);

  const { path, headers } = received[0]!;
  assert.deepEqual(
    [path, headers.authorization, headers['content-type'], headers['x-origin']],
    ['/hook?key=secret', 'Token abc', 'application/json', 'http://a'],
  );
});

test('batches have a limit, and are lines unless they have another frame', async (t) => {
  const { start, bodies } = await endpoint(t);
  for (const properties of [{ 'batching.enabled': 'true' }, BATCHES]) {
    await using run = await start({ ...properties, 'batch.max.size': '2' });
    await run.put(records('1', '2', '3'));
  }
  assert.deepEqual(bodies(), ['1\n2\n', '3\n', '[1, 2]', '[3]']);
});

test('a failed request is repeated before any later record, and a retry of the worker skips what was delivered', async (t) => {
  const { start, bodies, waits } = await endpoint(t, (_, count) => [200, 503, 0][count - 1] ?? 200);
  await using run = await start({ 'kafka.retry.backoff.ms': '5000' });
  await assert.rejects(
    run.put(records('a', 'b', 'c')),
    (error: Error) => error instanceof RetriableError && !error.message.includes('secret'),
  );
  assert.deepEqual(await run.flush(), [{ topic: 't', partition: 0, offset: 0 }]);
  await run.put(records('a', 'b', 'c'));
  assert.deepEqual(
    [bodies(), waits],
    [
      ['a', 'b', 'b', 'b', 'c'],
      [3000, 5000],
    ],
  );
});

test('records are sent again when their offsets come again after a success or a rebalance', async (t) => {
  const { start, bodies } = await endpoint(t, (_, count) => (count === 2 ? 500 : 200));
  await using run = await start({ 'max.retries': '0' });
  await assert.rejects(run.put(records('a', 'b')), RetriableError);
  await run.revoke();
  for (const value of ['c', 'd']) await run.put([{ topic: 't', value, offset: 0 }]);
  assert.deepEqual(bodies(), ['a', 'b', 'c', 'd']);
});

test('Retry-After is obeyed, and a long wait returns to the worker in between', async (t) => {
  const { start, bodies, waits } = await endpoint(t, (_, count) =>
    count === 1 ? { status: 429, headers: { 'retry-after': '15' } } : 200,
  );
  await using run = await start();
  await assert.rejects(run.put(records('a')), /5 more seconds/);
  await run.put(records('a'));
  assert.deepEqual(
    [bodies(), waits],
    [
      ['a', 'a'],
      [10_000, 5000],
    ],
  );
  assert.deepEqual(
    ['Thu, 01 Jan 1970 00:01:00 GMT', 'soon', '99999999'].map((header) => retryAfterMs(header, 1000)),
    [59_000, 0, 3_600_000],
  );
});

test('only the records that the endpoint does not accept are rejected, and the rest of their batch keeps its order', async (t) => {
  const { start, bodies } = await endpoint(t, ({ body }) =>
    body.includes('bad') ? { status: 422, body: `no such\ncustomer ${'x'.repeat(5000)}` } : 200,
  );
  await using run = await start({ ...BATCHES, 'errors.tolerance': 'all' });
  await run.put(records('1', 'bad', '3', '4', null, '6'));
  assert.deepEqual(
    bodies().filter((body) => !body.includes('bad')),
    ['[1]', '[3, 4]', '[6]'],
  );
  assert.deepEqual(
    run.rejected.map(({ record }) => record.origin.offset),
    [1, 4],
  );
  await using strict = await start();
  await assert.rejects(strict.put(records('bad')), (error: Error) =>
    /status 422: no such customer x{1007}$/.test(error.message),
  );
});

test('a status that concerns all records fails the task, even if errors are tolerated', async (t) => {
  const { start } = await endpoint(t, ({ body }) => Number(body));
  await using run = await start({ 'errors.tolerance': 'all' });
  for (const status of ['301', '401', '403', '404', '415'])
    await assert.rejects(run.put(records(status)), /Check http\.url/);
  assert.deepEqual(run.rejected, []);
});

test('a token is kept until it is rejected or about to expire', async (t) => {
  let tokens = 0;
  const { start, url, received, waits } = await endpoint(t, ({ path, headers, body }) => {
    if (path === '/token')
      return { status: 200, body: JSON.stringify({ access_token: `t${++tokens}`, expires_in: 100 }) };
    return body === 'c' && headers.authorization === 'Bearer t1' ? 401 : 200;
  });

  const oauth = {
    'http.authorization.type': 'oauth2',
    'oauth2.access.token.url': `${url}/token`,
    'oauth2.client.id': 'id',
    'oauth2.client.secret': 's&',
  };
  await using run = await start({ ...oauth, 'oauth2.client.scope': 'write' });
  await run.put(records('a', 'b', 'c'));
  waits.push(80_000);
  await run.put(records('d'));

  const login = `grant_type=client_credentials&scope=write Basic ${btoa('id:s&')}`;
  assert.deepEqual(
    received.map(({ body, headers }) => `${body} ${headers.authorization}`),
    [login, 'a Bearer t1', 'b Bearer t1', 'c Bearer t1', login, 'c Bearer t2', login, 'd Bearer t3'],
  );

  await using inForm = await start({ ...oauth, 'oauth2.client.authorization.mode': 'url' });
  await inForm.put(records('e'));
  assert.equal(received.at(-2)!.body, 'grant_type=client_credentials&client_id=id&client_secret=s%26');
});

test('with TLS, the endpoint must be trusted, and the sink shows the certificate of its key store', async (t) => {
  const stores = join(import.meta.dirname, '../../../shared/security/src/tls/testdata');
  const { start, bodies, received } = await endpoint(t, undefined, {
    requestCert: true,
    rejectUnauthorized: false,
    pfx: readFileSync(join(stores, 'broker-keytool.p12')),
    passphrase: 'secret1',
  });
  await using untrusting = await start({ 'max.retries': '0' });
  await assert.rejects(untrusting.put(records('a')), /certificate/);

  await using trusting = await start({
    'http.ssl.truststore.location': join(stores, 'trust.jks'),
    'http.ssl.truststore.password': 'secret1',
    'http.ssl.keystore.location': join(stores, 'broker-keytool.p12'),
    'http.ssl.keystore.password': 'secret1',
  });
  await trusting.put(records('b'));

  await using careless = await start({ 'http.ssl.trust.all.certs': 'true' });
  await careless.put(records('c'));
  assert.deepEqual(bodies(), ['b', 'c']);
  assert.deepEqual(
    received.map(({ hasCertificate }) => hasCertificate),
    [true, false],
  );
});

test('validation names each setting that cannot work, and quotes no header', async () => {
  const cases: [Properties, string[]][] = [
    [{}, []],
    [{ 'http.url': 'ftp://a' }, ['http.url']],
    [{ 'http.authorization.type': 'static' }, ['http.headers.authorization']],
    [{ 'http.headers.authorization': 'secret' }, ['http.headers.authorization']],
    [
      { 'http.authorization.type': 'oauth2', 'oauth2.client.id': 'a' },
      ['oauth2.access.token.url', 'oauth2.client.secret'],
    ],
    ...['secret', 'a:secret,A:2', 'Authorization:secret'].map((headers): [Properties, string[]] => [
      { 'http.headers.additional': headers },
      ['http.headers.additional'],
    ]),
    [{ 'http.ssl.truststore.location': '/no/such/file' }, ['http.ssl.truststore.location']],
    [{ 'http.proxy.host': 'proxy' }, ['http.proxy.host']],
  ];

  for (const [properties, expected] of cases) {
    const problems = await validateConnector(httpSink, { 'http.url': 'https://example.com', ...properties });
    assert.deepEqual(
      problems.map(({ setting }) => setting),
      expected,
    );
    assert.doesNotMatch(problems.map(({ message }) => message).join(), /secret/);
  }
});
