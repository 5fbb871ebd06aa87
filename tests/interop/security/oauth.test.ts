/**
 * Tests authentication with OAUTHBEARER: Kafka's Java client and ours with client credentials, and kafkajs with tokens
 * of every kind. The provider has its own CA.
 */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Kafka as SkarabKafka } from '@skarab/client';
import { exportPKCS8, generateKeyPair } from 'jose';
import { Kafka, logLevel } from 'kafkajs';
import { requireKafkaJvm } from '../../harness/kafka-jvm/jvm.ts';
import { scratchDirectory, testOnBoth, writeProperties } from '../harness.ts';
import { AUDIENCE, IdentityProvider, SECRET } from './identity-provider.ts';

const PACKAGE = 'org.apache.kafka.common.security.oauthbearer';
const MODULE = `${PACKAGE}.OAuthBearerLoginModule required`;

const listener = {
  'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:SASL_PLAINTEXT',
  'sasl.enabled.mechanisms': 'OAUTHBEARER',
  'sasl.mechanism.inter.broker.protocol': 'OAUTHBEARER',
};

/** Authenticates with kafkajs, which does not report why a token is rejected. */
async function canLogIn(bootstrapServers: string, token: string): Promise<boolean> {
  const sasl = { mechanism: 'oauthbearer' as const, oauthBearerProvider: async () => ({ value: token }) };
  const brokers = [bootstrapServers];
  const admin = new Kafka({ brokers, sasl, logLevel: logLevel.NOTHING, retry: { retries: 0 } }).admin();
  try {
    await admin.connect();
    await admin.listTopics();
    return true;
  } catch {
    return false;
  } finally {
    await admin.disconnect();
  }
}

testOnBoth('clients log in with signed tokens', async (t, start) => {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return;

  const provider = await IdentityProvider.start(t);
  const [jwks, tokens] = [`${provider.securedUrl}/jwks`, `${provider.securedUrl}/token`];
  const files = await scratchDirectory(t);
  const [keyFile, caFile] = [join(files, 'client.pem'), join(files, 'ca.pem')];
  await writeFile(caFile, provider.ca.cert);

  const trustingModule = `${MODULE} ssl.truststore.type="PEM" ssl.truststore.location="${caFile}";`;
  const { privateKey, publicKey } = await generateKeyPair('ES256', { extractable: true });
  await writeFile(keyFile, await exportPKCS8(privateKey));
  provider.clientKey = publicKey;
  const allowed = '-Dorg.apache.kafka.sasl.oauthbearer.allowed';
  process.env['KAFKA_OPTS'] = `${allowed}.urls=${jwks},${tokens},${provider.issuer}/token ${allowed}.files=${keyFile}`;
  t.after(() => delete process.env['KAFKA_OPTS']);

  const endpoint = {
    'sasl.login.callback.handler.class': `${PACKAGE}.OAuthBearerLoginCallbackHandler`,
    'sasl.oauthbearer.token.endpoint.url': tokens,
  };
  const login = {
    ...endpoint,
    'sasl.oauthbearer.client.credentials.client.id': 'alice',
    'sasl.oauthbearer.client.credentials.client.secret': SECRET,
  };

  const signedLogin = {
    ...endpoint,
    'sasl.oauthbearer.assertion.algorithm': 'ES256',
    'sasl.oauthbearer.assertion.private.key.file': keyFile,
    'sasl.oauthbearer.assertion.claim.iss': 'alice',
    'sasl.oauthbearer.assertion.claim.sub': 'alice',
    'sasl.oauthbearer.assertion.claim.aud': tokens,
  };

  const client = {
    'security.protocol': 'SASL_PLAINTEXT',
    'sasl.mechanism': 'OAUTHBEARER',
    'sasl.jaas.config': trustingModule,
  };
  const own = Object.entries({
    ...login,
    'sasl.server.callback.handler.class': `${PACKAGE}.OAuthBearerValidatorCallbackHandler`,
    'sasl.jaas.config': trustingModule,
  }).map(([name, value]) => [`listener.name.plaintext.oauthbearer.${name}`, value]);

  const broker = await start({
    ...listener,
    ...Object.fromEntries(own),
    'sasl.oauthbearer.jwks.endpoint.url': jwks,
    'sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms': '200',
    'sasl.oauthbearer.expected.audience': AUDIENCE,
    'sasl.oauthbearer.expected.issuer': provider.issuer,
  });
  if (broker === undefined) return;

  await t.test('the Java client requests a token with its credentials or a signed assertion', async (t) => {
    const tools = jvm.toolServer();
    t.after(() => tools.close());
    const directory = await scratchDirectory(t);
    for (const [topic, own] of Object.entries({ t: login, signed: signedLogin })) {
      const file = await writeProperties(join(directory, `${topic}.properties`), { ...client, ...own });
      const server = ['--bootstrap-server', broker.bootstrapServers, '--command-config', file];
      const { code, stdout, stderr } = await tools.tool('topics', [...server, '--create', '--topic', topic]);
      assert.equal(code, 0, stdout + stderr);
    }
  });

  const server = broker.bootstrapServers;
  await t.test('@skarab/client requests a token with its credentials', async () => {
    const credentials = { tokenEndpoint: `${provider.issuer}/token`, clientId: 'alice', clientSecret: SECRET };
    const sasl = { mechanism: 'OAUTHBEARER', ...credentials } as const;
    const signed = SkarabKafka.fromProperties({ 'bootstrap.servers': server, ...client, ...signedLogin });
    for (const kafka of [new SkarabKafka({ bootstrapServers: server, sasl }), signed]) {
      await using producer = kafka.producer();
      await producer.send({ topic: 't', value: 'x' });
    }
  });

  for (const [what, changes] of [
    ['another issuer', { issuer: 'http://other' }],
    ['another audience', { audience: 'other' }],
    ['an expired token', { expiresInSeconds: -60 }],
  ] as const) {
    await t.test(`rejects ${what}`, async () =>
      assert.equal(await canLogIn(server, await provider.token('bob', changes)), false),
    );
  }

  for (const algorithm of ['PS256', 'ES384', 'RS512', 'EdDSA']) {
    await t.test(`accepts ${algorithm} after the key was replaced`, async () => {
      await provider.rotate(algorithm);
      const token = await provider.token('bob');
      for (let i = 0; i < 50 && !(await canLogIn(server, token)); i++);
      assert.equal(await canLogIn(server, token), true);
    });
  }
});

testOnBoth('clients log in with unsecured tokens unless a validator is configured', async (_t, start) => {
  const jaas = `${MODULE} unsecuredLoginStringClaim_sub="admin" unsecuredValidatorRequiredScope="kafka";`;
  const broker = await start({ ...listener, 'listener.name.plaintext.oauthbearer.sasl.jaas.config': jaas });
  if (broker === undefined) return;
  const encode = (part: object): string => Buffer.from(JSON.stringify(part)).toString('base64url');
  const token = (claims: object) => `${encode({ alg: 'none' })}.${encode({ exp: Date.now() / 1000 + 60, ...claims })}.`;
  for (const [claims, isValid] of [
    [{ sub: 'bob', scope: ['kafka', 'other'] }, true],
    [{ sub: 'bob', scope: 'kafka' }, true],
    [{ sub: 'bob', scope: 'kafka other' }, false],
    [{ sub: 'bob' }, false],
    [{ scope: 'kafka' }, false],
  ] as const)
    assert.equal(await canLogIn(broker.bootstrapServers, token(claims)), isValid, JSON.stringify(claims));
});
