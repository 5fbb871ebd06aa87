import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { seededRandom, silentLogger, systemClock } from '@skarab/base';
import { BrokerConfig } from '@skarab/config';
import { assertFasterThan } from '../../../../../../tests/harness/time-limits.ts';
import { bearerLogin } from './bearer-login.ts';
import { OAuthConfigs } from './oauth-configs.ts';

const PACKAGE = 'org.apache.kafka.common.security.oauthbearer';

/** Starts a token endpoint; returns the configuration of a node that uses it, and the forms that it has received. */
async function setUp(t: TestContext, properties: Record<string, string>, isSilent = false) {
  const directory = mkdtempSync(join(tmpdir(), 'bearer-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const file = join(directory, 'assertion');
  writeFileSync(file, 'signed elsewhere\n');

  const forms: Record<string, string>[] = [];
  const server = createServer((request, response) => {
    void text(request).then((form) => {
      forms.push(Object.fromEntries(new URLSearchParams(form)));
      if (!isSilent) response.end(JSON.stringify({ access_token: 'token' }));
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  t.after(() => server.closeAllConnections());
  t.after(() => server.close());

  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/token`;
  const node = {
    'process.roles': 'broker,controller',
    'node.id': '1',
    listeners: 'PLAINTEXT://:9092,CONTROLLER://:9093',
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.voters': '1@localhost:9093',
    'sasl.login.callback.handler.class': `${PACKAGE}.OAuthBearerLoginCallbackHandler`,
    'sasl.oauthbearer.token.endpoint.url': url,
  };

  const given = Object.entries({ ...node, ...properties }).map(([name, value]): [string, string] => [
    name,
    value.replace('FILE', file),
  ]);

  const allowed = new Map([
    ['org.apache.kafka.sasl.oauthbearer.allowed.urls', url],
    ['org.apache.kafka.sasl.oauthbearer.allowed.files', file],
  ]);
  const config = BrokerConfig.fromProperties(new Map(given));
  const configs = new OAuthConfigs((name) => config.get(name), undefined, {
    systemProperties: allowed,
    needsAllowlists: true,
  });

  const login = () =>
    bearerLogin(configs, { clock: systemClock, random: seededRandom(1), logger: silentLogger })
      .begin('localhost')
      .respond(new Uint8Array(0));
  return { login, forms };
}

test('a node proves its identity with the assertion of a file', async (t) => {
  const assertion = { 'sasl.oauthbearer.assertion.file': 'FILE' };
  const { login, forms } = await setUp(t, assertion);
  await login();
  assert.equal(forms[0]?.['client_assertion'], 'signed elsewhere');
  const retriever = { 'sasl.oauthbearer.jwt.retriever.class': `${PACKAGE}.JwtBearerJwtRetriever` };
  const bearer = await setUp(t, { ...assertion, ...retriever });
  await bearer.login();
  assert.equal(bearer.forms[0]?.['grant_type'], 'urn:ietf:params:oauth:grant-type:jwt-bearer');
});

test('gives up a token endpoint that does not respond in time', async (t) => {
  const retry = { 'sasl.login.retry.backoff.ms': '1', 'sasl.login.retry.backoff.max.ms': '2' };
  const secret = {
    'sasl.oauthbearer.client.credentials.client.id': 'node',
    'sasl.oauthbearer.client.credentials.client.secret': 'secret',
  };
  for (const name of ['sasl.login.connect.timeout.ms', 'sasl.login.read.timeout.ms']) {
    const { login } = await setUp(t, { ...retry, ...secret, [name]: '50' }, true);
    const startMs = performance.now();
    await assert.rejects(login(), /cannot reach the token endpoint/);
    assertFasterThan(5000, performance.now() - startMs, `a login with a short ${name}`);
  }
});

test('rejects a validator that would not check signatures', async (t) => {
  const validator = { 'sasl.oauthbearer.jwt.validator.class': `${PACKAGE}.ClientJwtValidator` };
  await assert.rejects(setUp(t, validator), /ClientJwtValidator could not be found/);
});
