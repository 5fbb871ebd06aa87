/**
 * A gateway that passes the tokens of its callers on to Kafka. The tokens have no signature;
 * test/admission.system.test.ts of @skarab/http checks those.
 */
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { systemClock } from '@skarab/base';
import { Kafka } from '@skarab/client';
import { GatewayServer } from '@skarab/gateway';
import { Authentication } from '@skarab/http';
import { checkUnsecuredToken } from '@skarab/security';
import { startBroker } from '@skarab/testing';

const broker = await startBroker({
  topics: ['orders'],
  listeners: { LOGIN: {} },
  config: {
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,LOGIN:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
    'sasl.enabled.mechanisms': 'OAUTHBEARER',
    'listener.name.login.oauthbearer.sasl.jaas.config':
      'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;',
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS;User:gateway;User:alice',
  },
});

function tokenOf(sub: string, leftSeconds = 600): string {
  const parts = [{ alg: 'none' }, { sub, exp: Math.floor(Date.now() / 1000) + leftSeconds }];
  return parts.map((part) => `${Buffer.from(JSON.stringify(part)).toString('base64url')}.`).join('');
}

const gateway = await GatewayServer.start({
  kafka: new Kafka({
    bootstrapServers: broker.addressOf('LOGIN'),
    sasl: { mechanism: 'OAUTHBEARER', token: async () => tokenOf('gateway') },
  }),
  http: {
    authentication: new Authentication({
      // The gateway still accepts tokens that have expired for the broker.
      tokens: (token, onChecked) => onChecked(checkUnsecuredToken(token, new Map(), Date.now() - 600_000)),
      allowsAnonymous: false,
      realm: 'test',
      clock: systemClock,
    }),
  },
  passesTokens: true,
  port: 0,
});

after(async () => {
  await gateway.close();
  await broker.close();
});

async function call(token: string, request: string, body?: object): Promise<[status: number, text: string]> {
  const [method = '', path] = request.split(' ');
  const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
  const response = await fetch(`${gateway.url}${path}`, { method, headers, body: body ? JSON.stringify(body) : null });
  return [response.status, await response.text()];
}

test('requests reach Kafka with the token of their sender', async () => {
  const write = async (user: string) => (await call(tokenOf(user), 'POST /v1/topics/orders/records', {}))[0];
  assert.deepEqual([await write('alice'), await write('bob')], [200, 403]);
});

test('a consumer instance authenticates with the next token once its first one has expired', async () => {
  await broker.produce('orders', { value: 'tea' });
  const [expired, next] = [tokenOf('alice', -60), tokenOf('alice')];
  const instance = '/consumers/readers/instances/one';
  await call(expired, 'POST /consumers/readers', { name: 'one', 'auto.offset.reset': 'earliest' });
  await call(expired, `POST ${instance}/assignments`, { partitions: [{ topic: 'orders', partition: 0 }] });
  assert.deepEqual(await call(expired, `GET ${instance}/records?timeout=100`), [200, '[]']);
  for (let text = ''; !text.includes(btoa('tea')); ) {
    const response = await call(next, `GET ${instance}/records`);
    text = response[1];
    assert.equal(response[0], 200, text);
  }
  assert.equal((await call(next, `DELETE ${instance}`))[0], 204);
});
