import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import { BrokerConfig } from '@skarab/config';
import { bearerTokens } from './bearer-tokens.ts';
import { listenerOAuth } from './listener-oauth.ts';
import type { LoginContexts } from './login-contexts.ts';

const KEYS = 'file:///keys.json';
const PREFIX = 'listener.name.plaintext.oauthbearer.';

function start(more: Record<string, string>): void {
  const properties = {
    'process.roles': 'broker',
    'node.id': '1',
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.voters': '0@localhost:9093',
    'sasl.oauthbearer.jwks.endpoint.url': KEYS,
    [`${PREFIX}sasl.server.callback.handler.class`]:
      'org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler',
    ...more,
  };
  const config = BrokerConfig.fromProperties(new Map(Object.entries(properties)));
  const systemProperties = new Map([['org.apache.kafka.sasl.oauthbearer.allowed.urls', KEYS]]);
  const configs = listenerOAuth(config, 'PLAINTEXT', undefined, { systemProperties } as unknown as LoginContexts);
  bearerTokens(configs, new ManualClock(0), silentLogger);
}

test('signed tokens need an issuer and an audience, unless each is waived as in Kafka 4.4', () => {
  const [issuer, audience] = [
    { 'sasl.oauthbearer.expected.issuer': 'i' },
    { 'sasl.oauthbearer.expected.audience': 'a' },
  ];
  assert.throws(() => start(audience), /Set sasl.oauthbearer.expected.issuer/);
  assert.throws(() => start({ ...issuer, 'sasl.oauthbearer.allow.unverified.issuer': 'true' }), /expected.audience/);
  start({ ...issuer, ...audience });
  for (const prefix of ['', 'listener.name.plaintext.', PREFIX])
    start({ ...issuer, [`${prefix}sasl.oauthbearer.allow.unverified.audience`]: 'true' });
});

test('the validator of signed tokens does not start without keys (CVE-2026-110985)', () => {
  const expected = { 'sasl.oauthbearer.expected.issuer': 'i', 'sasl.oauthbearer.expected.audience': 'a' };
  assert.throws(() => start({ ...expected, 'sasl.oauthbearer.jwks.endpoint.url': '' }), /jwks.endpoint.url.* required/);
  const unverifying = 'org.apache.kafka.common.security.oauthbearer.ClientJwtValidator';
  assert.throws(() => start({ ...expected, 'sasl.oauthbearer.jwt.validator.class': unverifying }), /validator.class/);
});
