import assert from 'node:assert/strict';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type TestContext, test } from 'node:test';
import { type Clock, silentLogger, systemClock } from '@skarab/base';
import { until } from '../../../../../tests/harness/eventually.ts';
import { OtlpExporter } from './otlp-exporter.ts';

/** Starts a collector that responds with `statusOf(body)`, and an exporter that retries at once. */
async function scene(t: TestContext, statusOf: (body: string, count: number) => number) {
  const received: string[] = [];
  const headers: unknown[] = [];
  const collector = createServer(async (request, response) => {
    const body = Buffer.concat(await request.toArray()).toString();
    received.push(body);
    headers.push([request.headers['content-type'], request.headers.authorization]);
    response.writeHead(statusOf(body, received.length)).end();
  });

  await new Promise<void>((resolve) => collector.listen(0, '127.0.0.1', resolve));
  t.after(() => {
    collector.close();
    collector.closeAllConnections();
  });

  const dropped = { count: 0 };
  const clock: Clock = { ...systemClock, after: (_delayMs, callback) => systemClock.after(1, callback) };
  const exporter = new OtlpExporter({
    url: new URL(`http://u:p%40%@127.0.0.1:${(collector.address() as AddressInfo).port}/v1/metrics`),
    what: 'metrics',
    onDropped: () => dropped.count++,
    clock,
    logger: silentLogger,
  });
  t.after(() => exporter.stop());

  const untilReceived = async (count: number): Promise<void> => {
    await until(() => received.length >= count);
  };
  return { exporter, received, headers, dropped, untilReceived };
}

test('sends what arrives during a request with the next one', async (t) => {
  const { exporter, received, headers, untilReceived } = await scene(t, () => 200);
  for (const metrics of ['a', 'b', 'c']) exporter.add(Buffer.from(metrics));
  await untilReceived(2);
  assert.deepEqual(received, ['a', 'bc']);
  assert.deepEqual(headers[0], ['application/x-protobuf', `Basic ${Buffer.from('u:p@%').toString('base64')}`]);
});

test('repeats a request that the collector could not handle', async (t) => {
  const { exporter, received, dropped, untilReceived } = await scene(t, (_body, count) => (count < 3 ? 503 : 200));
  exporter.add(Buffer.from('a'));
  await untilReceived(3);
  assert.deepEqual([received, dropped.count], [['a', 'a', 'a'], 0]);
});

test('drops only the metrics that the collector rejects', async (t) => {
  const { exporter, received, dropped, untilReceived } = await scene(t, (body) => (body.includes('x') ? 400 : 200));
  for (const metrics of ['a', 'b', 'x', 'c']) exporter.add(Buffer.from(metrics));
  await untilReceived(5);
  exporter.add(Buffer.from('d'));
  await untilReceived(6);
  assert.deepEqual([received, dropped.count], [['a', 'bxc', 'b', 'x', 'c', 'd'], 1]);
});

test('drops the oldest metrics if the collector is unreachable for long', async (t) => {
  const { exporter, dropped } = await scene(t, () => 503);
  for (let i = 0; i < 20; i++) exporter.add(Buffer.alloc(1 << 20));
  assert.equal(dropped.count, 3);
});
