import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger, systemClock } from '@skarab/base';
import { parseRegistryProperties, registryVariables } from './registry-properties.ts';

const environment = { env: {}, clock: systemClock, logger: silentLogger };

test("reads Confluent's property file", () => {
  const properties = new Map([
    ['listeners', 'http://0.0.0.0:8085'],
    ['kafkastore.bootstrap.servers', 'SASL_SSL://kafka:9092'],
    ['kafkastore.security.protocol', 'SASL_SSL'],
    ['kafkastore.topic', 'schemas'],
    ['schema.compatibility.level', 'full'],
    ['debug', 'true'],
  ]);
  const { client, options, ignored } = parseRegistryProperties(properties, environment);
  assert.deepEqual(Object.fromEntries(client), {
    'bootstrap.servers': 'SASL_SSL://kafka:9092',
    'client.id': 'schema-registry',
    'security.protocol': 'SASL_SSL',
  });
  const { host, port, topic, compatibilityLevel, isEligible } = options;
  assert.deepEqual([host, port, topic, compatibilityLevel, isEligible], ['0.0.0.0', 8085, 'schemas', 'FULL', true]);
  assert.deepEqual(ignored, ['debug']);
});

test('variables set properties as in the container image', () => {
  const properties = registryVariables({
    SCHEMA_REGISTRY_HOST_NAME: 'registry',
    SCHEMA_REGISTRY_LISTENERS: 'http://0.0.0.0:8081',
    SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS: 'broker:9092',
    SCHEMA_REGISTRY_SCHEMA_COMPATIBILITY_LEVEL: 'full',
    SCHEMA_REGISTRY_URL: 'http://other',
    SCHEMA_REGISTRY_OPTS: '-Dx=y',
    HOST_NAME: 'x',
  });
  assert.deepEqual(Object.fromEntries(properties), {
    'host.name': 'registry',
    listeners: 'http://0.0.0.0:8081',
    'kafkastore.bootstrap.servers': 'broker:9092',
    'schema.compatibility.level': 'full',
  });
});

test('refuses listeners and levels that it does not have', () => {
  for (const [name, value] of [
    ['listeners', 'https://0.0.0.0:8085'],
    ['schema.compatibility.level', 'some'],
  ] as const)
    assert.throws(() => parseRegistryProperties(new Map([[name, value]]), environment), { code: 'CONFIG' });
});

test('reads flags in any case, and names the setting whose value cannot be read', () => {
  const parse = (name: string, value: string) => parseRegistryProperties(new Map([[name, value]]), environment).options;
  assert.equal(parse('leader.eligibility', 'False').isEligible, false);
  assert.throws(() => parse('leader.eligibility', 'no'), /leader\.eligibility: must be true or false/);
  assert.throws(() => parse('inter.instance.secret', 'hunter2'), /Invalid value \[hidden\] for configuration inter/);
});
