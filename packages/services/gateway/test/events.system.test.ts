/** Writing and reading with single requests, as a developer would with curl and a browser. */

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { type Clock, silentLogger as logger, systemClock, systemRandom } from '@skarab/base';
import { Kafka } from '@skarab/client';
import { GatewayServer } from '@skarab/gateway';
import { ANONYMOUS_CALLER } from '@skarab/http';
import { CallerClients } from '@skarab/service/callers';
import { MetricsRegistry } from '@skarab/telemetry';
import { startBroker, type TestBroker } from '@skarab/testing';
import { quietPeriod, simulateDelay } from '../../../../tests/harness/delays.ts';
import { until } from '../../../../tests/harness/eventually.ts';
import type { GatewayContext } from '../src/context/gateway-context.ts';
import { KeyLog } from '../src/idempotency/key-log.ts';
import { KeyedWrites } from '../src/idempotency/keyed-writes.ts';
import { GatewayNodes } from '../src/nodes/gateway-nodes.ts';
import { compareWithDescription } from './described-api.ts';
import { eventReader } from './event-reader.ts';

let broker: TestBroker;
let gateway: GatewayServer;
/** Another node of the same gateway. */
let other: GatewayServer;

before(async () => {
  broker = await startBroker({ topics: ['orders', 'payments', 'events', { topic: 'wide', partitions: 3 }] });
  const kafka = await broker.client();
  [gateway, other] = await Promise.all([
    GatewayServer.start({ kafka, port: 0 }),
    GatewayServer.start({ kafka, port: 0 }),
  ]);
});

after(async () => {
  await gateway?.close();
  await other?.close();
  await broker?.close();
});

interface Sent {
  readonly status: number;
  readonly body: unknown;
  readonly headers: Headers;
}

async function post(path: string, body: string, headers: Record<string, string> = {}, to = gateway): Promise<Sent> {
  const url = `${to.url}${path}`;
  const response = await fetch(url, { method: 'POST', body, headers });
  const [{ status }, text] = [response, await response.text()];
  await compareWithDescription({ method: 'POST', url, request: body, status, response: text });
  return { status, body: JSON.parse(text), headers: response.headers };
}

const JSON_TYPE = { 'content-type': 'application/json' };

test('writes the body of a request as one record, and returns its place', async () => {
  const sent = await post('/v1/topics/orders/records?key=a&header.trace=x1', '{"product":"tea"}', JSON_TYPE);
  assert.equal(sent.status, 200);
  assert.partialDeepStrictEqual(sent.body, { partition: 0, offset: 0 });
  const [message] = await broker.messages('orders');
  assert.equal(String(message?.value), '{"product":"tea"}');
  assert.equal((await post('/v1/topics/orders/records', '{', JSON_TYPE)).status, 400);
  assert.equal((await post('/v1/topics/none/batch', '[]', JSON_TYPE)).status, 400);
  assert.equal((await post('/v1/topics/orders/records?partition=1', 'x')).status, 404);
  assert.equal((await post('/v1/topics/fresh/records?partition=0', 'x')).status, 200);
  const crossOrigin = { origin: 'https://elsewhere.example', 'content-type': 'text/plain' };
  assert.equal((await post('/v1/topics/orders/records', 'x', crossOrigin)).status, 415);
});

test('streams records, and resumes all partitions after the last event', async () => {
  const list = [0, 1, 2].flatMap((partition) => [1, 2].map((n) => ({ partition, key: `k${n}`, value: { n } })));
  const { body } = await post('/v1/topics/wide/batch', JSON.stringify(list), JSON_TYPE);
  assert.equal((body as { records: unknown[] }).records.length, 6);

  const first = await eventReader(`${gateway.url}/v1/topics/wide/records?from=earliest`);
  const seen = [await first.next(), await first.next(), await first.next()];
  await first.close();

  const rest = await eventReader(`${other.url}/v1/topics/wide/records`, { 'last-event-id': seen.at(-1)!.id });
  seen.push(await rest.next(), await rest.next(), await rest.next());
  await post('/v1/topics/wide/records?partition=1', 'last');
  const last = await rest.next();
  await rest.close();
  const places = seen.map(({ data }) => `${data['partition']}-${data['offset']}`);
  assert.deepEqual(places.sort(), ['0-0', '0-1', '1-0', '1-1', '2-0', '2-1']);
  assert.equal(last.id, '2.3.2');
  assert.equal(last.data['text'], 'last');

  const filtered = await eventReader(`${gateway.url}/v1/topics/wide/records?from=2.3&key=k2`);
  assert.partialDeepStrictEqual((await filtered.next()).data, { partition: 2, key: 'k2', value: { n: 2 } });
  await filtered.close();
  const old = await eventReader(`${gateway.url}/v1/topics/wide/records?from=1066-10-14`);
  assert.equal((await old.next()).data['offset'], 0);
  await old.close();
});

test('a stream ends when its topic is created again, and the next one continues with the new records', async () => {
  await broker.createTopic({ topic: 'again' });
  const path = '/v1/topics/again/records';
  for (const text of ['old 1', 'old 2']) await post(path, text);
  const reader = await eventReader(`${gateway.url}${path}?from=earliest`);
  await reader.next();
  const { id } = await reader.next();
  await using admin = (await broker.client()).admin();
  await admin.deleteTopics('again');
  await broker.createTopic({ topic: 'again' });
  await post(path, 'new');
  assert.partialDeepStrictEqual(await reader.next(), { type: 'failure', data: { error_code: 503 } });
  await reader.close();
  const resumed = await eventReader(`${gateway.url}${path}`, { 'last-event-id': id });
  assert.equal((await resumed.next()).data['text'], 'new');
  await resumed.close();
});

test('sends records over a WebSocket, and resumes after the last one', async () => {
  await post('/v1/topics/payments/batch', '[{"value":{"amount":7}},{"value":{"amount":8}}]', JSON_TYPE);
  const firstMessage = async (node: GatewayServer, from: string) => {
    const socket = new WebSocket(`${node.url.replace('http', 'ws')}/v1/topics/payments/records?from=${from}`);
    const { data } = await new Promise<MessageEvent>((resolve) => socket.addEventListener('message', resolve));
    socket.close();
    return JSON.parse(String(data));
  };
  const { id, record } = await firstMessage(gateway, 'earliest');
  assert.deepEqual([id, record.value], ['1', { amount: 7 }]);
  const next = await firstMessage(other, id);
  assert.deepEqual([next.id, next.record.value], ['2', { amount: 8 }]);
});

test('writes a request with an idempotency key once, on any node', async () => {
  const key = { 'idempotency-key': 'order-17' };
  const before = (await broker.messages('orders')).length;
  const attempts = [gateway, other, gateway, other].map((node) => post('/v1/topics/orders/records', 'paid', key, node));
  const responses = await Promise.all(attempts);
  assert.deepEqual(new Set(responses.map(({ status }) => status)), new Set([200]));
  for (const { body } of responses) assert.deepEqual(body, responses[0]!.body);
  assert.equal(responses.filter(({ headers }) => headers.get('idempotent-replayed') === 'true').length, 3);

  const late = await post('/v1/topics/orders/records', 'paid', key, other);
  assert.deepEqual(late.body, responses[0]!.body);
  assert.equal((await post('/v1/topics/orders/records', 'other', key)).status, 422);
  assert.equal((await post('/v1/topics/none/records', 'x', key)).status, 404);

  const reader = await eventReader(`${gateway.url}/v1/topics/orders/records?from=earliest`);
  const texts: unknown[] = [];
  await post('/v1/topics/orders/records', 'end');
  for (let data = (await reader.next()).data; data['text'] !== 'end'; data = (await reader.next()).data)
    texts.push(data['text']);
  await reader.close();
  assert.equal(texts.length, before + 1);
});

test('writes large records with an idempotency key, with the properties of producers', async () => {
  await broker.createTopic({ topic: 'films', configs: { 'max.message.bytes': '4000000' } });
  const properties = { 'bootstrap.servers': broker.bootstrapServers, 'max.request.size': '4000000', acks: '1' };
  const producers = Kafka.fromProperties(new Map(Object.entries(properties)));
  await using large = await GatewayServer.start({ kafka: await broker.client(), producers, port: 0 });
  const send = (key: string, value: string, node: GatewayServer) =>
    post('/v1/topics/films/records', value, { 'idempotency-key': key }, node);
  const keys = Array.from({ length: 10 }, (_, i) => `trailer-${i}`);
  for (const key of keys) await send(key, 'x', gateway);
  // It learns which node has written before.
  await send('first', 'x', large);
  assert.partialDeepStrictEqual(await send('film', 'x'.repeat(3_000_000), large), { status: 200 });
  // It has taken over the slot of this key only, and still forwards other requests.
  for (const key of keys) await send(`other ${key}`, 'x', large);
  const outcomes = await broker.messages('_skarab_idempotency_keys');
  const latest = outcomes.toSorted((a, b) => Number(a.timestamp) - Number(b.timestamp)).slice(-keys.length - 1);
  const writers = new Set(latest.map(({ value }) => (JSON.parse(String(value)) as unknown[])[2]));
  assert(writers.size > 1);
});

test('a new node writes nothing before it has read the keys of others', async () => {
  const key = { 'idempotency-key': 'late-reader' };
  const first = await post('/v1/topics/orders/records', 'paid', key);
  await using late = await GatewayServer.start({ kafka: await broker.client(), port: 0 });
  broker.faults.delay('Fetch', 1000, { topic: '_skarab_idempotency_keys', times: 20 });
  const repeated = await post('/v1/topics/orders/records', 'paid', key, late);
  broker.faults.clear();
  assert.deepEqual(repeated.body, first.body);
});

test('reads idempotency keys beside records that no gateway has written', async () => {
  const keys = Array.from({ length: 8 }, (_, i) => `beside-${i}`);
  const write = (key: string) => post('/v1/topics/orders/records', 'paid', { 'idempotency-key': key });
  await write(keys[0]!);
  for (const [partition] of keys.entries())
    for (const value of ['null', '["a",[null],"n"]'])
      await post(`/v1/topics/_skarab_idempotency_keys/records?key=k&partition=${partition}`, value);
  for (const key of keys) assert.equal((await write(key)).status, 200);
});

test('honours an idempotency key for an hour, also after a restart', async (t) => {
  const kafka = await broker.client();
  let laterMs = 0;
  const clock: Clock = { ...systemClock, nowMs: () => systemClock.nowMs() + laterMs };

  const startNode = () => {
    const cluster = { kafka, producers: kafka, admins: kafka };
    const ports = { clock, random: systemRandom, logger };
    const clients = new CallerClients({ cluster, passwordMechanism: undefined, passesTokens: false, ...ports });
    const nodes = new GatewayNodes({ kafka, ...ports });
    const writes = new KeyedWrites({ clients, nodes, ...ports, metrics: new MetricsRegistry() } as GatewayContext);
    const write = async (idempotencyKey: string): Promise<boolean> => {
      const records = [{ value: 'x' }];
      return (await writes.write({ caller: ANONYMOUS_CALLER, topic: 'orders', idempotencyKey, records })).isRepeated;
    };
    t.after(() => Promise.all([writes, nodes, clients].map((one) => one.close())));
    return write;
  };

  const [old, keys] = [startNode(), ['hour-1', 'hour-2']];
  for (const key of keys) assert.equal(await old(key), false);
  laterMs = 3_500_000;
  const restarted = startNode();
  for (const write of [old, restarted]) assert.equal(await write('hour-1'), true);
  laterMs = 3_700_000;
  assert.equal(await old('hour-1'), false);
  assert.equal(await restarted('hour-2'), false);
});

test('keeps room for the keys of others when one caller has used many, and frees it when they expire', async () => {
  let laterMs = 0;
  const clock: Clock = { ...systemClock, nowMs: () => systemClock.nowMs() + laterMs };
  const log = await KeyLog.open(await broker.client(), clock, logger);
  const place = { partition: 1000, offset: 2 ** 50, timestamp: 2 ** 50 };
  const outcome = { request: '', owner: 'greedy', records: new Array(10_000).fill(place) };
  for (let i = 0; i < 1000 && log.hasRoomFor('greedy'); i++) log.add(i % 2, `key ${i}`, outcome);
  assert.deepEqual([log.hasRoomFor('greedy'), log.hasRoomFor('modest')], [false, true]);
  assert.deepEqual(log.find(0, 'key 0'), outcome);
  laterMs = 3_700_000;
  assert.equal(log.hasRoomFor('greedy'), true);
  await log.close();
});

test('writes nothing twice when a node is cut off, and its requests are repeated at another', async () => {
  await broker.createTopic({ topic: 'transfers' });
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers, clientId: 'doomed' });
  await using doomed = await GatewayServer.start({ kafka, port: 0 });
  const send = (i: number, node: GatewayServer) =>
    post('/v1/topics/transfers/records', `${i}`, { 'idempotency-key': `transfer-${i}` }, node);
  await send(0, doomed);

  const numbers = Array.from({ length: 40 }, (_, i) => i);
  const first = numbers.map(async (i) => {
    await simulateDelay(2 * i);
    return send(i, doomed);
  });
  await simulateDelay(40);

  const outage = broker.network.cut({ clientId: 'doomed' });
  const repeated = await Promise.all(numbers.map((i) => send(i, other)));
  outage.heal();
  for (const [i, { status, body }] of (await Promise.all(first)).entries())
    if (status === 200) assert.deepEqual(body, repeated[i]!.body);
  await post('/v1/topics/transfers/records', 'end');

  const reader = await eventReader(`${other.url}/v1/topics/transfers/records?from=earliest`);
  const seen: unknown[] = [];
  for (let { data } = await reader.next(); data['text'] !== 'end'; { data } = await reader.next())
    seen.push(data['value']);
  await reader.close();
  assert.deepEqual(
    seen.toSorted((a, b) => Number(a) - Number(b)),
    numbers,
  );
});

test('drops records that still wait for their partition when the client has left', async () => {
  // The write creates the topic, with one partition.
  const body = '{"records":[{"value":"left","partition":1}]}';
  const headers = { 'content-type': 'application/vnd.kafka.json.v2+json' };
  const leaving = new AbortController();
  const request = fetch(`${gateway.url}/topics/growing`, { method: 'POST', body, headers, signal: leaving.signal });
  await using admin = (await broker.client()).admin();
  await until(async () => (await admin.listTopics()).some(({ name }) => name === 'growing'));
  leaving.abort();
  await assert.rejects(request, { name: 'AbortError' });
  await quietPeriod(200);
  await admin.createPartitions({ topic: 'growing', total: 2 });
  assert.equal((await post('/v1/topics/growing/records?partition=1', 'stayed')).status, 200);
  const values = (await broker.messages('growing')).map(({ value }) => String(value));
  assert.deepEqual(values, ['stayed']);
});

test('a null or a long number in the place of an object gets 422, like any other wrong type', async () => {
  const event = { 'content-type': 'application/cloudevents+json' };
  for (const wrong of ['null', '9007199254740993']) {
    for (const body of [`[${wrong}]`, `[{"text":"a","headers":${wrong}}]`])
      assert.equal((await post('/v1/topics/refused/batch', body, JSON_TYPE)).status, 422, body);
    assert.equal((await post('/v1/topics/refused/records', wrong, event)).status, 422, wrong);
  }
});

test('accepts and returns CloudEvents in both modes', async () => {
  const event = { specversion: '1.0', id: '1', source: '/shop', type: 'order.paid' };
  const path = '/v1/topics/events/records';
  const binary = { ...JSON_TYPE, 'ce-specversion': '1.0', 'ce-id': '1', 'ce-source': '/shop', 'ce-type': 'order.paid' };
  assert.equal((await post(path, '{"amount":7}', binary)).status, 200);

  const structured = { 'content-type': 'application/cloudevents+json' };
  assert.equal((await post(path, JSON.stringify({ ...event, data: 8 }), structured)).status, 200);
  assert.equal((await post(path, JSON.stringify({ ...event, type: '' }), structured)).status, 400);

  const batch = { 'content-type': 'application/cloudevents-batch+json' };
  const [ninth, tenth] = [9, 10].map((data) => ({ ...event, id: `${data}`, data }));
  assert.equal((await post(path, JSON.stringify([ninth, { ...tenth, id: '' }]), batch)).status, 400);

  const sent = await post(path, JSON.stringify([ninth, tenth]), batch);
  assert.partialDeepStrictEqual(sent, { status: 200, body: { records: [{ offset: 2 }, { offset: 3 }] } });
  await post(path, 'plain');
  const reader = await eventReader(`${gateway.url}${path}?from=earliest&format=cloudevents`);
  const first = { ...event, datacontenttype: 'application/json', data: { amount: 7 } };
  assert.deepEqual((await reader.next()).data, first);

  for (const expected of [{ ...event, data: 8 }, ninth, tenth]) assert.deepEqual((await reader.next()).data, expected);
  assert.partialDeepStrictEqual((await reader.next()).data, { type: 'kafka.record', data: 'plain', id: '0-4' });
  await reader.close();
});
