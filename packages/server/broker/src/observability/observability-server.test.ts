import assert from 'node:assert/strict';
import { once } from 'node:events';
import { request } from 'node:http';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { silentLogger } from '@skarab/base';
import { MetricsRegistry } from '@skarab/telemetry';
import { observabilityServer } from './observability-server.ts';

test('serves metrics, health and readiness, and names its paths elsewhere', async (t) => {
  const metrics = new MetricsRegistry();
  metrics.gauge('a_gauge', 'Help.', () => 7);
  let reason: string | undefined = 'the broker is fenced';

  const server = observabilityServer({
    host: '127.0.0.1',
    port: 0,
    metrics,
    reasonNotReady: () => reason,
    logger: silentLogger,
  });
  await server.start();
  t.after(() => server.stop(0));

  const get = async (path: string): Promise<[number, string]> => {
    const response = await fetch(`http://127.0.0.1:${server.port}${path}`);
    return [response.status, await response.text()];
  };
  assert.deepEqual(await get('/healthz'), [200, 'ok\n']);
  assert.deepEqual(await get('/readyz'), [503, 'the broker is fenced\n']);
  reason = undefined;
  assert.deepEqual(await get('/readyz?verbose'), [200, 'ready\n']);

  const [status, body] = await get('/metrics');
  assert.equal(status, 200);
  assert.match(body, /^a_gauge 7$/m);
  assert.deepEqual(await get('/'), [404, 'not found: try /metrics, /healthz or /readyz\n']);

  const headers = { host: 'alias.example.com' };
  const [rejected] = await once(request({ host: '127.0.0.1', port: server.port, headers }).end(), 'response');
  assert.match(await text(rejected), /alias.example.com is not allowed: add it to --metrics-allowed-hosts/);
});
