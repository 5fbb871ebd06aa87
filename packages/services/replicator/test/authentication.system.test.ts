/** Both clusters require a login, and each has its own. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type TestContext, test } from 'node:test';
import type { Properties } from '@skarab/connector';
import { CertificateAuthority } from '@skarab/network/testing';
import { eventually } from '../../../../tests/harness/eventually.ts';
import { Replicator, verify } from '../src/index.ts';
import { fileOf, produce, recordingLogger, startSide, valuesIn } from './two-clusters.ts';

const OAUTH = 'org.apache.kafka.common.security.oauthbearer.OAuthBearerLogin';

interface Login {
  readonly protocol: string;
  readonly broker: Properties;
  readonly client: Properties;
  /** A text that no topic and no log may have. */
  readonly secret: string;
}

const prefixed = (prefix: string, properties: Properties): Properties =>
  Object.fromEntries(Object.entries(properties).map(([name, value]) => [`${prefix}${name}`, value]));

function mutualTls(user: string): Login {
  const ca = new CertificateAuthority(`CA of ${user}`);
  const storesOf = ({ key, cert }: { key: string; cert: string }): Properties => ({
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.key': key,
    'ssl.keystore.certificate.chain': cert,
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.certificates': ca.cert,
  });
  const identity = ca.issue(user, []);
  return {
    protocol: 'SSL',
    broker: { ...storesOf(ca.issue('broker', ['localhost'])), 'ssl.client.auth': 'required' },
    client: storesOf(identity),
    secret: identity.key.split('\n')[2]!,
  };
}

async function oauth(t: TestContext, user: string): Promise<Login> {
  const secret = `secret-of-${user}`;
  const parts = [{ alg: 'none' }, { sub: user, scope: 'kafka', exp: Math.floor(Date.now() / 1000) + 3600 }];
  const token = parts.map((part) => `${Buffer.from(JSON.stringify(part)).toString('base64url')}.`).join('');
  const server = createServer(({ headers }, response) => {
    response.statusCode = headers.authorization === `Basic ${btoa(`${user}:${secret}`)}` ? 200 : 401;
    response.end(JSON.stringify({ access_token: token }));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());

  return {
    protocol: 'SASL_PLAINTEXT',
    broker: {
      'sasl.enabled.mechanisms': 'OAUTHBEARER',
      'listener.name.login.oauthbearer.sasl.jaas.config': `${OAUTH}Module required;`,
    },
    client: {
      'sasl.mechanism': 'OAUTHBEARER',
      'sasl.login.callback.handler.class': `${OAUTH}CallbackHandler`,
      'sasl.oauthbearer.token.endpoint.url': `http://127.0.0.1:${(server.address() as AddressInfo).port}/token`,
      'sasl.jaas.config': `${OAUTH}Module required clientId="${user}" clientSecret="${secret}";`,
    },
    secret,
  };
}

function startWith(t: TestContext, { protocol, broker }: Login) {
  const map = `PLAINTEXT:PLAINTEXT,LOGIN:${protocol},CONTROLLER:PLAINTEXT`;
  const config = { ...broker, 'listener.security.protocol.map': map };
  return startSide(t, { topics: ['t'], listeners: { LOGIN: { advertisedHost: 'localhost' } }, config });
}

const LOGINS = { 'mutual TLS': async (_: TestContext, user: string) => mutualTls(user), OAuth: oauth };

for (const [name, loginOf] of Object.entries(LOGINS))
  test(`copies records and offsets with ${name} on both ends, and shows no secret`, async (t) => {
    const [ofA, ofB] = await Promise.all([loginOf(t, 'reader'), loginOf(t, 'writer')]);
    const [a, b] = await Promise.all([startWith(t, ofA), startWith(t, ofB)]);
    await produce(a, 't', ['1', '2']);
    await a.admin.alterGroupOffsets('g', { topic: 't', partition: 0, offset: 1 });
    const properties = fileOf(a.broker.addressOf('LOGIN'), b.broker.addressOf('LOGIN'), {
      ...prefixed('A.', { ...ofA.client, 'security.protocol': ofA.protocol }),
      ...prefixed('B.', { ...ofB.client, 'security.protocol': ofB.protocol }),
      'B.exactly.once.source.support': 'enabled',
      'sync.group.offsets.enabled': 'true',
    });
    const lines: string[] = [];
    await using _ = await Replicator.start({ properties, logger: recordingLogger(lines) });
    await eventually(async () => assert.equal((await b.admin.listGroupOffsets('g')).offsets[0]?.offset, 1));
    await eventually(async () => assert.equal((await verify({ properties }))[0]?.verdict, 'equal'));
    const stored = [await valuesIn(b, 'mm2-configs.A.internal'), await valuesIn(b, 'mm2-status.A.internal')];
    for (const { secret } of [ofA, ofB]) assert.ok(![...stored, lines].join().includes(secret));
  });
