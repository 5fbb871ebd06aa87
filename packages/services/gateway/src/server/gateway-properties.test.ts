import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { silentLogger, systemClock } from '@skarab/base';
import { Kafka } from '@skarab/client';
import { CertificateAuthority } from '@skarab/network/testing';
import { SchemaRegistry } from '@skarab/serde';
import { parseGatewayProperties } from './gateway-properties.ts';
import { GatewayServer } from './gateway-server.ts';

const environment = { env: {}, clock: systemClock, logger: silentLogger };

test("reads Confluent's property file", () => {
  const { consumers, producers, options, ignored } = parseGatewayProperties(
    new Map([
      ['id', 'kafka-rest-1'],
      ['listeners', 'http://0.0.0.0:8085'],
      ['host.name', 'rest1'],
      ['bootstrap.servers', 'kafka:9092'],
      ['schema.registry.url', 'http://registry:8081'],
      ['schema.registry.basic.auth.user.info', 'user:pass:word'],
      ['client.security.protocol', 'SASL_SSL'],
      ['client.sasl.mechanism', 'SCRAM-SHA-512'],
      ['consumer.request.timeout.ms', '500'],
      ['consumer.threads', '50'],
      ['consumer.fetch.max.wait.ms', '100'],
      ['producer.compression.type', 'zstd'],
      ['confluent.rest.auth.propagate.method', 'SASL'],
      ['access.control.allow.origin', '*'],
    ]),
    environment,
  );

  const { http, ...others } = options;
  assert.deepEqual(http?.cors?.origins, ['*']);

  const common = {
    'client.id': 'gateway',
    'bootstrap.servers': 'kafka:9092',
    'security.protocol': 'SASL_SSL',
    'sasl.mechanism': 'SCRAM-SHA-512',
  };
  assert.deepEqual(Object.fromEntries(consumers), { ...common, 'fetch.max.wait.ms': '100' });
  assert.deepEqual(Object.fromEntries(producers), { ...common, 'compression.type': 'zstd' });
  assert.deepEqual(ignored, ['id', 'consumer.threads']);

  assert.deepEqual(others, {
    host: '0.0.0.0',
    port: 8085,
    advertisedHost: 'rest1',
    advertisedUrl: undefined,
    tokenMechanism: undefined,
    restProxy: { requestTimeoutMs: 500, requestMaxBytes: 4 << 20, minBytes: 1, idleMs: 300_000, maxInstances: 1000 },
    schemaRegistry: { url: 'http://registry:8081', auth: { username: 'user', password: 'pass:word' } },
    passwordMechanism: 'SCRAM-SHA-512',
    passesTokens: false,
  });
});

test('refuses values that it cannot honour', () => {
  for (const [name, value] of [
    ['listeners', 'ftp://0.0.0.0:8085'],
    ['consumer.request.timeout.ms', 'soon'],
    ['consumer.instance.timeout.ms', ''],
    ['consumer.instance.timeout.ms', '-5'],
    ['confluent.rest.auth.propagate.method', 'SSL'],
    ['webhooks.file', 'no-such-file.json'],
  ] as const)
    assert.throws(() => parseGatewayProperties(new Map([[name, value]]), environment), { code: 'CONFIG' });
});

test('names the upper limit of an integer that is too large', () => {
  const properties = new Map([['consumer.instance.timeout.ms', '9999999999']]);
  assert.throws(() => parseGatewayProperties(properties, environment), /at most 2147483647/);
});

test('reaches a schema registry that has a private issuer and requires certificates', async (t) => {
  const ca = new CertificateAuthority('ca');
  const tls = { ...ca.issue('registry', ['127.0.0.1']), ca: ca.cert, requestCert: true };
  const server = createServer(tls, (_, response) => response.end('["orders-value"]'));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  const { key, cert } = ca.issue('gateway');
  const properties = {
    'schema.registry.url': `https://127.0.0.1:${(server.address() as AddressInfo).port}`,
    'schema.registry.ssl.truststore.type': 'PEM',
    'schema.registry.ssl.truststore.certificates': ca.cert,
    'schema.registry.ssl.keystore.type': 'PEM',
    'schema.registry.ssl.keystore.key': key,
    'schema.registry.ssl.keystore.certificate.chain': cert,
  };
  const { options } = parseGatewayProperties(new Map(Object.entries(properties)), environment);
  assert.deepEqual(await new SchemaRegistry(options.schemaRegistry!).call('GET', '/subjects'), ['orders-value']);
});

test('puts an advertised IPv6 address in brackets in its URLs', async () => {
  const { consumers, options } = parseGatewayProperties(new Map([['host.name', '::1']]), environment);
  await using gateway = await GatewayServer.start({ ...options, port: 0, kafka: Kafka.fromProperties(consumers) });
  const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: '{"name":"one"}' };
  assert.deepEqual(await (await fetch(`${gateway.url}/consumers/readers`, request)).json(), {
    instance_id: 'one',
    base_uri: `http://[::1]:${new URL(gateway.url).port}/consumers/readers/instances/one`,
  });
});
