import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { silentLogger, systemClock, systemRandom } from '@skarab/base';
import { GatewayServer } from '@skarab/gateway';
import { startBroker } from '@skarab/testing';
import { until } from '../../../../tests/harness/eventually.ts';
import { assertFrozen, newerVersionOf, sampleOf, shapeOf } from '../../../../tests/harness/formats.ts';
import { NodeLink } from '../src/nodes/node-link.ts';
import { eventReader } from './event-reader.ts';

const [KEYS, MESSAGES] = ['_skarab_idempotency_keys', '_skarab_gateway_messages'];

interface StoredKey {
  readonly partition: number;
  readonly key: string;
  readonly value: string;
}

interface Message {
  readonly id: string;
  readonly from?: string;
  readonly kind?: string;
  readonly response?: unknown;
  readonly failure?: { readonly message: string };
}

async function setUp(t: TestContext) {
  const broker = await startBroker({ topics: ['orders', { topic: KEYS, partitions: 8 }] });
  const kafka = await broker.client();
  const gateway = await GatewayServer.start({ kafka, port: 0 });
  t.after(() => gateway.close().then(() => broker.close()));
  const post = (key = 'k', query = '') =>
    fetch(`${gateway.url}/v1/topics/orders/records${query}`, {
      method: 'POST',
      body: 'paid',
      headers: { 'idempotency-key': key },
    });
  return { broker, kafka, gateway, post };
}

test('an idempotency key has its frozen format, with its hashes and its partition', async (t) => {
  const first = await setUp(t);
  await first.post();
  const [{ partition, key, value } = assert.fail()] = await first.broker.messages(KEYS);
  // The timestamp and the node's ID differ.
  assertFrozen('idempotency-keys', { partition, key, value }, (one) => ({
    ...one,
    value: String(one.value).replace(/\d{13}\]\],"[\w-]{8}"/, ''),
  }));

  const { broker, post } = await setUp(t);
  await broker.produce(KEYS, sampleOf<StoredKey>('idempotency-keys', 'v1'));
  assert.equal((await post()).headers.get('idempotent-replayed'), 'true');
  assert.deepEqual(await broker.messages('orders'), []);
});

test('a request is not written again if its idempotency key may be in a newer record', async (t) => {
  const { broker, post } = await setUp(t);
  const { json, message } = newerVersionOf('idempotency-keys');
  await broker.produce(KEYS, { ...sampleOf<StoredKey>('idempotency-keys', 'v1'), value: json('{}') });
  for (let attempt = 0; attempt < 2; attempt++) assert.match(await (await post()).text(), message);
  assert.deepEqual(await broker.messages('orders'), []);
});

test('messages between nodes have their frozen format, and a newer version fails only its request', async (t) => {
  const { broker, kafka, gateway, post } = await setUp(t);
  const next = async (to: string, count = 1): Promise<Message> => {
    const { value } = await until(
      async () => (await broker.messages(MESSAGES)).filter(({ key }) => key === to)[count - 1],
    );
    return JSON.parse(String(value));
  };
  const send = (to: string, message: object) => broker.produce(MESSAGES, { key: to, value: JSON.stringify(message) });
  const capture = async (call: Promise<unknown>, count: number): Promise<Message> => {
    const request = await next('peer', count);
    await send(request.from!, { id: request.id, failure: { status: 400, message: 'captured' } });
    await call;
    return request;
  };

  // The node `peer` has written last to the partition of the keys `k` and `g`, so the gateway forwards to it.
  const stored = sampleOf<StoredKey>('idempotency-keys', 'v1');
  await broker.produce(KEYS, { ...stored, value: JSON.stringify(JSON.parse(stored.value).with(2, 'peer')) });
  await post();
  const write = await capture(post('g', '?key=a&header.h=v'), 1);
  const settling = { method: 'POST', body: '["peer.lease"]', headers: { 'content-type': 'application/json' } };
  const settle = await capture(fetch(`${gateway.url}/v1/receipts/acknowledge`, settling), 2);
  const responseTo = async (request: object, id: string): Promise<Message> => {
    await send(write.from!, { ...request, id, from: id });
    return next(id);
  };
  const written = [write, settle, await responseTo(write, 'a'), await responseTo(settle, 'b')];
  assertFrozen('gateway-messages', written, (all) => all.map((one) => [one.kind, shapeOf(one)]));

  const [frozenWrite, frozenSettle] = sampleOf<Message[]>('gateway-messages', 'v1');
  const { version, message } = newerVersionOf('gateway-messages');
  assert.match(String((await responseTo({ ...frozenWrite, version }, 'c')).failure?.message), message);
  assert.partialDeepStrictEqual((await responseTo(frozenWrite!, 'd')).response, { isRepeated: true });
  assert.deepEqual((await responseTo(frozenSettle!, 'e')).response, [false]);

  const ports = { clock: systemClock, random: systemRandom, logger: silentLogger };
  const link = await NodeLink.open({ kafka, nodeId: 'old', handlers: new Map(), ...ports });
  const rejected = assert.rejects(link.send('newer', 'settle', {}, 3_600_000), message);
  await send('old', { id: (await next('newer')).id, version, response: [true] });
  await rejected.finally(() => link.close());
});

test('a cursor has its frozen format, and a newer version is rejected', async (t) => {
  const { broker, gateway } = await setUp(t);
  await broker.createTopic({ topic: 'wide', partitions: 2 });
  await broker.produce(
    'wide',
    ['a', 'b'].map((value) => ({ partition: 1, value })),
  );
  const url = (from: string): string => `${gateway.url}/v1/topics/wide/records?from=${from}`;
  const firstAfter = async (from: string) => {
    const reader = await eventReader(url(from));
    return reader.next().finally(() => reader.close());
  };
  assertFrozen('gateway-cursor', (await firstAfter('earliest')).id);
  assert.equal((await firstAfter(sampleOf('gateway-cursor', 'v1'))).data['text'], 'b');

  const { prefix, message } = newerVersionOf('gateway-cursor');
  const response = await fetch(url(`${prefix}0.1`), { headers: { accept: 'text/event-stream' } });
  assert.match(await response.text(), message);
});
