import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { exportPKCS8, generateKeyPair, jwtVerify } from 'jose';
import { clientAssertion } from './client-assertion.ts';
import { type Grant, requestToken } from './token-endpoint.ts';

interface Request {
  readonly authorization: string | undefined;
  readonly form: URLSearchParams;
}

/** Serves the given statuses, then 200. Returns a function that requests a token, and the requests. */
async function endpoint(t: TestContext, statuses: number[] = [], body: object = { access_token: 'token' }) {
  const requests: Request[] = [];
  const server = createServer((request: IncomingMessage, response) => {
    void text(request).then((form) => {
      requests.push({ authorization: request.headers.authorization, form: new URLSearchParams(form) });
      response.writeHead(statuses.shift() ?? 200).end(JSON.stringify(body));
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  t.after(() => server.close());
  const url = new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}/token`);
  const retry = { initialMs: 1, maxMs: 5000 };
  const ask = (grant: Grant): Promise<string> =>
    requestToken({ url, fetch, grant, scope: 'a b', timeoutMs: null, retry });
  return { ask, requests };
}

const secret: Grant = { kind: 'secret', clientId: 'node', clientSecret: 'secret' };

test('requests a token with a secret, and repeats the request while the endpoint is overloaded', async (t) => {
  const { ask, requests } = await endpoint(t, [503, 429]);
  assert.equal(await ask(secret), 'token');
  assert.equal(requests.length, 3);
  const [{ authorization, form }] = requests as [Request];
  assert.equal(authorization, `Basic ${Buffer.from('node:secret').toString('base64')}`);
  assert.deepEqual(Object.fromEntries(form), { grant_type: 'client_credentials', scope: 'a b' });
});

test('fails at once for a wrong secret and for a response without a token', async (t) => {
  const denied = await endpoint(t, [401]);
  await assert.rejects(denied.ask(secret), /responded with status 401/);
  assert.equal(denied.requests.length, 1);
  const empty = await endpoint(t, [], {});
  await assert.rejects(empty.ask(secret), /has no token/);
});

test('proves its identity with a signed assertion instead of a secret', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'assertion-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const [keyFile, templateFile] = [join(directory, 'key.pem'), join(directory, 'template.json')];
  const { privateKey, publicKey } = await generateKeyPair('ES256', { extractable: true });
  writeFileSync(keyFile, await exportPKCS8(privateKey));
  writeFileSync(templateFile, JSON.stringify({ header: { kid: 'k' }, payload: { tenant: 't' } }));

  const assertion = (): Promise<string> =>
    clientAssertion({
      algorithm: 'es256',
      keyFile,
      passphrase: null,
      claims: { iss: 'node', sub: 'node', aud: 'provider' },
      templateFile,
      expirySeconds: 60,
      notBeforeSeconds: 10,
      hasId: true,
      nowMs: Date.now,
    });

  const { ask, requests } = await endpoint(t);
  await ask({ kind: 'assertion', clientId: 'node', assertion });
  await ask({ kind: 'jwt-bearer', assertion });
  const [first, second] = requests as [Request, Request];
  assert.equal(first.authorization, undefined);
  assert.equal(first.form.get('client_assertion_type'), 'urn:ietf:params:oauth:client-assertion-type:jwt-bearer');
  assert.equal(second.form.get('grant_type'), 'urn:ietf:params:oauth:grant-type:jwt-bearer');

  for (const sent of [first.form.get('client_assertion'), second.form.get('assertion')]) {
    const { payload, protectedHeader } = await jwtVerify(sent!, publicKey, { audience: 'provider', issuer: 'node' });
    assert.equal(payload['tenant'], 't');
    assert.equal(typeof payload.jti, 'string');
    assert.equal(protectedHeader['kid'], 'k');
  }
});
