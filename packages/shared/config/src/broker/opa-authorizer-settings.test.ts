import assert from 'node:assert/strict';
import { test } from 'node:test';
import { opaAuthorizerSettings } from './opa-authorizer-settings.ts';

const url = 'https://opa:8181/v1/data/kafka/authz/allow';
const settingsOf = (properties: Record<string, string>) => opaAuthorizerSettings(new Map(Object.entries(properties)));

test('has the defaults of the JVM plugin', () => {
  assert.deepEqual(settingsOf({ 'opa.authorizer.url': url }), {
    url: new URL(url),
    allowsOnError: false,
    cache: { maxSize: 50_000, lifetimeMs: 3_600_000 },
    trustStore: null,
    hasMetrics: false,
    token: null,
  });
});

test('reads all settings', () => {
  const settings = settingsOf({
    'opa.authorizer.url': url,
    'opa.authorizer.allow.on.error': 'true',
    'opa.authorizer.cache.maximum.size': '7',
    'opa.authorizer.cache.expire.after.seconds': '60',
    'opa.authorizer.truststore.path': '/opa.p12',
    'opa.authorizer.metrics.enabled': 'true',
    'opa.authorizer.token': 'secret',
  });
  assert.deepEqual(settings, {
    url: new URL(url),
    allowsOnError: true,
    cache: { maxSize: 7, lifetimeMs: 60_000 },
    trustStore: { path: '/opa.p12', password: 'changeit' },
    hasMetrics: true,
    token: 'secret',
  });
});

test('names the setting that is invalid', () => {
  for (const wrong of ['', 'opa:8181', 'ftp://opa/allow'])
    assert.throws(() => settingsOf({ 'opa.authorizer.url': wrong }), /configuration opa\.authorizer\.url/);
  const size = 'opa.authorizer.cache.maximum.size';
  assert.throws(() => settingsOf({ 'opa.authorizer.url': url, [size]: 'many' }), new RegExp(size));
});
