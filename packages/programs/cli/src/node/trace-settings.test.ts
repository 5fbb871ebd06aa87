import assert from 'node:assert/strict';
import { hostname } from 'node:os';
import { test } from 'node:test';
import { silentLogger } from '@skarab/base';
import { traceSettings } from './trace-settings.ts';

const OTLP = 'OTEL_EXPORTER_OTLP';
const read = (env: Record<string, string>) => traceSettings(env, silentLogger);

test('reads the variables of OpenTelemetry', () => {
  assert.deepEqual(
    read({
      [`${OTLP}_ENDPOINT`]: 'http://collector:4318/',
      [`${OTLP}_HEADERS`]: 'authorization=Basic%20eA==, team = a',
      OTEL_RESOURCE_ATTRIBUTES: 'service.name=x,deployment.environment=test',
      OTEL_SERVICE_NAME: 'orders-kafka',
    }),
    {
      url: new URL('http://collector:4318/v1/traces'),
      headers: { authorization: 'Basic eA==', team: 'a' },
      resource: { 'service.name': 'orders-kafka', 'host.name': hostname(), 'deployment.environment': 'test' },
    },
  );
  const own = { [`${OTLP}_ENDPOINT`]: 'http://a', [`${OTLP}_TRACES_ENDPOINT`]: 'https://b/otlp' };
  assert.equal(read(own)?.url.href, 'https://b/otlp');
});

test('exports no traces without an endpoint, if they are switched off, and by gRPC', () => {
  const endpoint = { [`${OTLP}_ENDPOINT`]: 'http://collector:4318' };
  assert.equal(read({}), undefined);
  assert.equal(read({ ...endpoint, OTEL_SDK_DISABLED: 'true' }), undefined);
  assert.equal(read({ ...endpoint, OTEL_TRACES_EXPORTER: 'none' }), undefined);
  assert.equal(read({ ...endpoint, [`${OTLP}_PROTOCOL`]: 'grpc' }), undefined);
  assert.equal(read({ [`${OTLP}_ENDPOINT`]: 'collector:4317' }), undefined);
});

test('exports no traces with headers that HTTP does not allow, and logs only their names', () => {
  for (const header of ['api key=secret', 'key=secret%E2%82%AC']) {
    const warnings: string[] = [];
    const logger = { ...silentLogger, warn: (...parts: unknown[]) => void warnings.push(JSON.stringify(parts)) };
    const env = { [`${OTLP}_ENDPOINT`]: 'http://a', [`${OTLP}_HEADERS`]: header };
    assert.equal(traceSettings(env, logger), undefined);
    assert.match(warnings.join(), /the HTTP header .*key/);
    assert.doesNotMatch(warnings.join(), /secret/);
  }
});
