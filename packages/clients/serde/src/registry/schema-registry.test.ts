import assert from 'node:assert/strict';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { inspect } from 'node:util';
import { CertificateAuthority } from '@skarab/network/testing';
import { RegistryStub } from '../testing/registry-stub.ts';
import { LoadingCache } from './loading-cache.ts';
import { type Fetch, retryDelayMs } from './registry-http.ts';
import { SchemaRegistry } from './schema-registry.ts';

test('a schema is requested once, also if many wait for it', async () => {
  const stub = new RegistryStub();
  const registry = new SchemaRegistry({ url: 'http://stub', fetch: stub.fetch, cacheSize: 1 });
  await Promise.all([1, 2, 3].map(() => registry.register('a', { schema: '"int"' })));
  await Promise.all([1, 2, 3].map(() => registry.schema(1)));
  assert.deepEqual(stub.calls.splice(0), ['POST /subjects/a/versions', 'GET /schemas/ids/1']);
  await registry.register('b', { schema: '"string"' });
  await registry.schema(2);
  await registry.schema(1);
  assert.equal(stub.calls.length, 3, 'the cache holds one schema');
});

test('the latest version is requested again after a registration', async () => {
  const stub = new RegistryStub();
  const registry = new SchemaRegistry({ url: 'http://stub', fetch: stub.fetch });
  await registry.register('a', { schema: '"int"' });
  assert.equal((await registry.latest('a')).version, 1);
  // This request is overtaken by the registration.
  const [, { version }] = await Promise.all([registry.latest('a'), registry.register('a', { schema: '"string"' })]);
  assert.equal(version, 2);
  assert.equal((await registry.latest('a')).version, 2);
});

test('a value that is deleted while it loads is not kept', async () => {
  const cache = new LoadingCache<string, number>(10);
  const first = cache.load('a', async () => 1);
  cache.delete('a');
  const second = cache.load('a', async () => 2);
  assert.deepEqual([await first, await second, cache.get('a')], [1, 2, 2]);
});

test('calls go to the next node when one fails', async () => {
  const stub = new RegistryStub();
  const seen: string[] = [];

  const someFail: Fetch = async (url, init) => {
    const { host } = new URL(url);
    seen.push(host);
    if (host === 'a') throw new TypeError('fetch failed', { cause: new Error('connect ECONNREFUSED') });
    return host === 'b'
      ? Response.json({ error_code: 50003, message: 'no leader' }, { status: 500 })
      : stub.fetch(url, init);
  };

  const registry = new SchemaRegistry({ url: 'http://a,http://b/,http://c', fetch: someFail });
  assert.equal((await registry.register('s', { schema: '"int"' })).id, 1);
  await registry.schema(1);
  assert.deepEqual(seen, ['a', 'b', 'c', 'c']);

  const down = new SchemaRegistry({ url: 'http://a', fetch: someFail, retries: 0 });
  await assert.rejects(down.subjects(), {
    code: 'REGISTRY_UNAVAILABLE',
    message: /GET \/subjects failed: a: connect ECONNREFUSED \(check the option url/,
  });
});

test('errors have the code of the registry', async () => {
  const stub = new RegistryStub();
  const registry = new SchemaRegistry({ url: 'http://stub', fetch: stub.fetch });
  await assert.rejects(registry.latest('none'), { code: 'SUBJECT_NOT_FOUND', status: 404, errorCode: 40401 });
  await assert.rejects(registry.register('a', { schema: '"x"' }), { code: 'INVALID_SCHEMA', retriable: false });
  assert.equal(stub.calls.length, 2, 'such calls are not repeated');
});

test('sends credentials', async () => {
  const seen: (string | undefined)[] = [];
  const fetch: Fetch = async (url, { headers }) => {
    seen.push(`${new URL(url).username}${(headers as Record<string, string>)['Authorization']}`);
    return Response.json([]);
  };
  await new SchemaRegistry({ url: 'http://user:p%40ss@a', fetch }).subjects();
  await new SchemaRegistry({ url: 'http://a', fetch, auth: { username: 'u', password: 'p' } }).subjects();
  await new SchemaRegistry({ url: 'http://a', fetch, auth: { token: async () => 'fresh' } }).subjects();
  assert.deepEqual(seen, [`Basic ${btoa('user:p@ss')}`, `Basic ${btoa('u:p')}`, 'Bearer fresh']);
});

test('errors contain no credentials', async () => {
  for (const url of ['http://user:secret@a:99999', 'user:secret@a', 'http://a,http://user:secret@'])
    assert.throws(
      () => new SchemaRegistry({ url }),
      (error) => error instanceof TypeError && !inspect(error).includes('secret') && /option url/.test(error.message),
    );
  const registryWith = (token: string) =>
    new SchemaRegistry({ url: 'http://a', fetch: async () => Response.json([]), auth: { token } });
  assert.deepEqual(await registryWith('secret\n').subjects(), []);
  await assert.rejects(
    registryWith('first\nhidden').subjects(),
    (error) => !inspect(error).includes('hidden') && /Authorization has a character that HTTP forbids/.test(`${error}`),
  );
});

test('retries wait at most some seconds', () => {
  assert.deepEqual([retryDelayMs(0), retryDelayMs(2), retryDelayMs(50)], [100, 400, 5000]);
});

test('certificates of a private CA, and of the client', async (t) => {
  const ca = new CertificateAuthority('acme');
  const options = { ...ca.issue('registry', ['localhost']), ca: ca.cert, requestCert: true };
  const server = createServer(options, (_, response) => response.end('["a"]'));
  await new Promise<void>((resolve) => server.listen(0, 'localhost', resolve));
  t.after(() => server.close());
  const url = `https://localhost:${(server.address() as AddressInfo).port}`;
  const tls = { ...ca.issue('client'), ca: ca.cert };
  assert.deepEqual(await new SchemaRegistry({ url, tls }).subjects(), ['a']);
  const strangers = new SchemaRegistry({ url, tls: { ca: ca.cert }, retries: 0 });
  await assert.rejects(strangers.subjects(), { code: 'REGISTRY_UNAVAILABLE' });
});
