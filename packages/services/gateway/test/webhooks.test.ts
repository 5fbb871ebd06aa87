/** Webhooks between a gateway and an endpoint in this process. */

import assert from 'node:assert/strict';
import { createServer, type IncomingHttpHeaders, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { after, before, test } from 'node:test';
import { type Clock, silentLogger as logger, systemClock, systemRandom } from '@skarab/base';
import { GatewayServer, parseWebhooks } from '@skarab/gateway';
import { MetricsRegistry } from '@skarab/telemetry';
import { startBroker, type TestBroker } from '@skarab/testing';
import { until } from '../../../../tests/harness/eventually.ts';
import { StreamRecords } from '../src/records/stream-record.ts';
import { OutgoingWebhookSender } from '../src/webhooks/outgoing-webhook.ts';
import { checkSignature, standardHeaders } from '../src/webhooks/webhook-signatures.ts';

interface Received {
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

const received: Received[] = [];
/** The statuses of the next responses; then 200. */
const statuses: number[] = [];
let endpoint: Server;
let url: string;
let broker: TestBroker;
let gateway: GatewayServer;

before(async () => {
  endpoint = createServer(async (request, response) => {
    const body = Buffer.concat(await request.toArray()).toString();
    received.push({ headers: request.headers, body });
    response.writeHead(statuses.shift() ?? 200).end();
  });
  await new Promise<void>((resolve) => endpoint.listen(0, '127.0.0.1', resolve));
  const { port } = endpoint.address() as AddressInfo;
  url = `http://127.0.0.1:${port}/hook`;
  broker = await startBroker({ topics: ['orders', 'paid', 'secret'] });

  const webhooks = {
    incoming: { shop: { topic: 'paid', signature: 'standard', secret: { env: 'SHOP_SECRET' } } },
    outgoing: {
      billing: { topic: 'orders', url, secret: 's', from: 'earliest', allowPrivateNetworks: true },
      blocked: { topic: 'secret', url, from: 'earliest', retryMs: 0 },
    },
  };
  gateway = await GatewayServer.start({
    kafka: await broker.client(),
    port: 0,
    webhooks: parseWebhooks(JSON.stringify(webhooks), { SHOP_SECRET: 'x' }),
  });
});

after(async () => {
  await gateway?.close();
  await broker?.close();
  endpoint?.close();
});

test('writes a repeated message once', async () => {
  const send = async (headers: Record<string, string>) => {
    const response = await fetch(`${gateway.url}/v1/webhooks/shop`, { method: 'POST', body: '{"n":1}', headers });
    return [response.status, await response.json()];
  };
  const headers = standardHeaders('m1', '{"n":1}', 'x', Date.now());
  const [status, place] = await send(headers);
  assert.equal(status, 200);
  assert.deepEqual(await send(headers), [200, place]);
  assert.equal((await send({ ...headers, 'webhook-id': 'm2' }))[0], 401);
  assert.deepEqual(
    (await broker.messages('paid')).map(({ value }) => String(value)),
    ['{"n":1}'],
  );
});

test('sends records in order, and again after a failure', async () => {
  statuses.push(500);
  await broker.produce('orders', [{ value: '1' }, { value: '2' }]);
  await until(() => received.length >= 3);
  assert.deepEqual(
    received.map(({ body }) => JSON.parse(body).value),
    [1, 1, 2],
  );
  const [first, , last] = received;
  assert.equal(first?.headers['webhook-id'], 'orders-0-0');
  const { headers, body } = last!;
  const message = { headers, body: Buffer.from(body), secret: 's', nowMs: Date.now() };
  assert.equal(checkSignature('standard', message), 'orders-0-1');
});

test('pauses longer after each failure', async (t) => {
  const speed = 100;
  const clock: Clock = {
    ...systemClock,
    monotonicMs: () => speed * systemClock.monotonicMs(),
    after: (delayMs, callback) => systemClock.after(delayMs / speed, callback),
  };
  const [timesMs, count] = [[] as number[], 7];
  const { promise: delivered, resolve } = Promise.withResolvers<void>();

  const failing = createServer((request, response) => {
    request.resume();
    const isLast = timesMs.push(clock.monotonicMs()) === count;
    response.writeHead(isLast ? 200 : 503).end(isLast ? resolve : undefined);
  });
  t.after(() => failing.close());
  await new Promise<void>((listening) => failing.listen(0, '127.0.0.1', listening));
  await broker.produce('down', { value: 'x' });
  const webhook = { topic: 'down', url: `http://127.0.0.1:${(failing.address() as AddressInfo).port}` } as const;
  const metrics = new MetricsRegistry();

  const sender = new OutgoingWebhookSender({
    name: 'down',
    kafka: await broker.client(),
    records: new StreamRecords(undefined),
    clock,
    random: systemRandom,
    logger,
    metrics,
    webhook: { ...webhook, from: 'earliest', allowPrivateNetworks: true },
  });

  await delivered;
  await sender.close();
  assert.equal(metrics.counter('gateway_webhook_failures_total', '', { webhook: 'down' }).value, count - 1);

  const pausesMs = timesMs.slice(1).map((timeMs, i) => timeMs - timesMs[i]!);
  for (const [i, pauseMs] of pausesMs.entries()) assert.ok(pauseMs >= 500 * 2 ** i, `${pausesMs}`);
  assert.ok(pausesMs[0]! < pausesMs.at(-1)!, `${pausesMs}`);
});

test('does not call private networks', async () => {
  const count = received.length;
  await broker.produce('secret', { value: 'x' });
  const dead = async () => (await broker.messages('blocked-dead-letters').catch(() => [])).length;
  await until(async () => (await dead()) !== 0);
  assert.equal(received.length, count);
});

test('partitions that fail at the same time share one producer of dead letters', async () => {
  const partitions = [0, 1, 2, 3];
  const kafka = await broker.client();
  await using admin = kafka.admin();
  await admin.createTopics({ name: 'wide', partitions: partitions.length });
  await using producer = kafka.producer();
  await Promise.all(partitions.map((partition) => producer.send({ topic: 'wide', partition, value: 'x' })));

  // No partition gets past the check of the topic before all have begun it.
  const allFailed = Promise.withResolvers<void>();
  const allBuried = Promise.withResolvers<void>();
  const counts = { checks: 0, producers: 0, letters: 0 };

  const ensureTopic = (): Promise<void> => {
    if (++counts.checks === partitions.length) allFailed.resolve();
    return allFailed.promise;
  };

  const send = async (): Promise<void> => {
    if (++counts.letters === partitions.length) allBuried.resolve();
  };

  const watched = {
    consumer: kafka.consumer.bind(kafka),
    admin: () => ({ ensureTopic, [Symbol.asyncDispose]: async () => {} }),
    producer: () => {
      counts.producers++;
      return { send, close: async () => {} };
    },
  };

  const sender = new OutgoingWebhookSender({
    name: 'wide',
    kafka: watched as unknown as typeof kafka,
    records: new StreamRecords(undefined),
    clock: systemClock,
    random: systemRandom,
    logger,
    metrics: new MetricsRegistry(),
    webhook: { topic: 'wide', url, from: 'earliest', retryMs: 0 },
  });

  await allBuried.promise;
  await sender.close();
  assert.deepEqual(counts, { checks: 4, producers: 1, letters: 4 });
});
