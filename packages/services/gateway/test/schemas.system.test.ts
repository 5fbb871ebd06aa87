/** Serdes and the calls below /v1 with a real schema registry. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, test } from 'node:test';
import { Code, createClient } from '@connectrpc/connect';
import { createGrpcTransport } from '@connectrpc/connect-node';
import type { Serde } from '@skarab/client';
import { GatewayServer } from '@skarab/gateway';
import { avro, jsonSchema, protobuf, SchemaRegistry } from '@skarab/serde';
import { startBroker } from '@skarab/testing';
import { RecordService } from '../src/rpc/generated/skarab/v1/skarab_pb.ts';

const broker = await startBroker({
  schemaRegistry: true,
  topics: ['drinks', 'invoices', 'transfers', 'counts', 'orders', 'checked', 'plain', 'calls'],
  config: { 'auto.create.topics.enable': 'false', 'group.share.assignment.interval.ms': '0' },
});
const kafka = await broker.client();
const newRegistry = (): SchemaRegistry => new SchemaRegistry({ url: broker.schemaRegistryUrl });
const registry = newRegistry();
const gateway = await GatewayServer.start({ kafka, schemaRegistry: { url: broker.schemaRegistryUrl }, port: 0 });
after(async () => {
  await gateway.close();
  await broker.close();
});

const record = (name: string, fields: Record<string, unknown>) => ({
  type: 'record',
  name,
  fields: Object.entries(fields).map(([field, type]) => ({ name: field, type })),
});
const register = (subject: string, schema: unknown) => registry.register(subject, { schema: JSON.stringify(schema) });

async function call(path: string, body?: string): Promise<{ status: number; body: Record<string, unknown> }> {
  const response = await fetch(`${gateway.url}${path}`, body === undefined ? {} : { method: 'POST', body });
  return { status: response.status, body: (await response.json()) as Record<string, unknown> };
}

/** Reads a stream to its end. */
async function events(topic: string, query = 'limit=1'): Promise<Record<string, unknown>[]> {
  const text = await (await fetch(`${gateway.url}/v1/topics/${topic}/records?from=earliest&${query}`)).text();
  return [...text.matchAll(/^data: (.*)$/gm)].map(([, data]) => JSON.parse(data!));
}

async function roundTrip<T>(
  writer: Pick<Serde<T>, 'serialize'>,
  reader: Omit<Serde<T>, 'serialize'>,
  value: T,
  topic: string,
): Promise<unknown> {
  const context = { topic, isKey: false };
  const bytes = (await writer.serialize(value, context)) as Buffer;
  const headers = { header: () => undefined };
  await reader.prepare?.(bytes, context, headers);
  return reader.deserialize(bytes, context, headers);
}

test('the same ID in two contexts is read with the schema of its own, also with references', async () => {
  await register('party', record('Party', { to: 'string', from: 'string' }));
  await register(':.bank:party', record('Party', { from: 'string', to: 'string' }));
  const references = [{ name: 'Party', subject: 'party', version: 1 }];
  const options = { schema: record('Transfer', { party: 'Party' }), references };
  const subject = ({ topic }: { topic: string }): string => `${topic === 'transfers' ? ':.bank:' : ''}${topic}-value`;
  const value = { party: { from: 'ann', to: 'bob' } };
  const writer = avro({ registry, ...options, subject });
  const readers = [{ ...options, subject }, { subject }, {}].map((own) => avro({ registry: newRegistry(), ...own }));
  for (const topic of ['refunds', 'transfers'])
    for (const reader of readers) assert.deepEqual(await roundTrip<unknown>(writer, reader, value, topic), value);

  await using producer = kafka.producer({ value: writer });
  await producer.send({ topic: 'transfers', value });
  await using byGuid = kafka.producer({ value: avro({ registry, ...options, subject, schemaIn: 'header' }) });
  await byGuid.send({ topic: 'transfers', value });
  assert.equal((await call('/v1/topics/transfers/records', JSON.stringify(value))).status, 200);
  assert.deepEqual(
    (await events('transfers', 'limit=3')).map((event) => event['value']),
    [value, value, value],
  );
});

test('JSON keeps long integers, and refuses what it cannot hold', async () => {
  const serde = jsonSchema({ registry, schema: { properties: { id: { type: 'integer' } } }, validate: 'all' });
  const value = { id: 2n ** 60n + 1n, large: 1e20 };
  assert.deepEqual(await roundTrip<unknown>(serde, serde, value, 'ids'), value);
  for (const other of [Number.NaN, new Map([[1, 2]])])
    await assert.rejects(roundTrip<unknown>(serde, serde, { other }, 'ids'), /JSON cannot hold/);
});

test('a Protobuf record is not read as another message of its file', async () => {
  const schema = 'syntax = "proto3"; message Paid { int32 cents = 1; } message Refunded { int32 cents = 1; }';
  const [paid, refunded, any] = ['Paid', 'Refunded', undefined].map((message) =>
    protobuf({ registry, schema, message }),
  );
  assert.deepEqual(await roundTrip(refunded!, any!, { cents: 1 }, 'money'), { $typeName: 'Refunded', cents: 1 });
  await assert.rejects(roundTrip(refunded!, paid!, { cents: 1 }, 'money'), /is a Refunded, not a Paid/);
});

test('a Protobuf value that the type of the reader would change is an error', async () => {
  await registry.setCompatibilityLevel('NONE', 'sizes-value');
  const serdeOf = (type: string) =>
    protobuf({ registry, schema: `syntax = "proto3"; message M { N n = 1; } message N { ${type} a = 1; }` });
  const resolve = (written: string, own: string, a: unknown) =>
    roundTrip(serdeOf(written), serdeOf(own), { n: { a } }, 'sizes');
  assert.partialDeepStrictEqual(await resolve('int64', 'int32', 5n), { n: { a: 5 } });
  assert.partialDeepStrictEqual(await resolve('int32', 'repeated int64', 5), { n: { a: [5n] } });
  assert.partialDeepStrictEqual(await resolve('string', 'repeated string', ''), { n: { a: [] } });
  assert.partialDeepStrictEqual(await resolve('bytes', 'string', Buffer.from('é')), { n: { a: 'é' } });
  const changes = [
    ['int64', 'int32', 2n ** 40n],
    ['int32', 'uint32', -1],
    ['int32', 'bool', 2],
    ['repeated string', 'string', ['a', 'b']],
  ] as const;
  for (const [written, own, value] of changes)
    await assert.rejects(resolve(written, own, value), /the value of n\.a does not fit/);
});

test('streams decode keys, schemas in headers and the data of CloudEvents, and select by the decoded key', async () => {
  await using producer = kafka.producer({
    key: avro({ registry, schema: '"string"' }),
    value: avro({ registry, schema: record('Drink', { name: 'string' }), schemaIn: 'header' }),
  });
  await producer.send({ topic: 'drinks', key: 'ann', value: { name: 'milk' } });
  await producer.send({ topic: 'drinks', key: 'bob', value: { name: 'tea' } });
  assert.partialDeepStrictEqual(await events('drinks', 'limit=1&key=bob'), [{ key: 'bob', value: { name: 'tea' } }]);
  assert.partialDeepStrictEqual(await events('drinks', 'limit=1&format=cloudevents'), [
    { partitionkey: 'ann', data: { name: 'milk' } },
  ]);
});

test('a long is not taken for a value with a schema', async () => {
  const { id } = await register('other', { type: 'fixed', name: 'Three', size: 3 });
  const long = Buffer.alloc(8, 0x80).fill(0, 0, 4).fill(id, 4, 5);
  await using producer = kafka.producer();
  await producer.send({ topic: 'counts', value: long });
  assert.partialDeepStrictEqual(await events('counts'), [{ base64: long.toString('base64') }]);
});

test('JSON is written with the schemas of its topic, and decimals are text in both directions', async () => {
  const total = { type: 'bytes', logicalType: 'decimal', precision: 30, scale: 2 };
  const { fields } = record('Invoice', { total });
  await register('invoices-key', 'int');
  await register('invoices-value', {
    type: 'record',
    name: 'Invoice',
    fields: [...fields, { name: 'note', type: ['null', 'string'], default: null }],
  });
  assert.equal((await call('/v1/topics/invoices/records?key=7', '{"total":"12.50"}')).status, 200);
  assert.equal(
    (await call('/v1/topics/invoices/batch', '[{"value":{"total":12345678901234567.89,"note":"x"}}]')).status,
    200,
  );

  for (const body of ['{"total":"12.505"}', '{"total":1,"nots":"x"}', '{}', 'text']) {
    const { status, body: error } = await call('/v1/topics/invoices/records', body);
    assert.equal(status, 422, body);
    assert.match(String(error['message']), /does not fit the schema of the subject invoices-value/);
  }

  assert.equal(
    (await call('/v1/topics/invoices/batch', '[{"value":{"total":1}},{"key":"x","value":null}]')).status,
    422,
  );
  assert.partialDeepStrictEqual(await events('invoices', 'limit=2'), [
    { key: 7, value: { total: '12.50', note: null } },
    { value: { total: '12345678901234567.89', note: { string: 'x' } } },
  ]);
  assert.equal((await broker.messages('invoices')).length, 2);
});

test('a JSON Schema checks what is written, and a topic without a schema takes anything', async () => {
  await registry.register('checked-value', { schemaType: 'JSON', schema: '{"$async":true,"type":"string"}' });
  assert.equal((await call('/v1/topics/checked/records', '5')).status, 422);
  assert.equal((await call('/v1/topics/checked/records', '"five"')).status, 200);
  assert.equal((await call('/v1/topics/plain/records', 'five')).status, 200);
});

test('nothing is written while it is unknown whether the topic has a schema', async () => {
  const schemaRegistry = { url: 'http://127.0.0.1:1', retries: 0 };
  await using alone = await GatewayServer.start({ kafka, schemaRegistry, port: 0 });
  assert.equal((await fetch(`${alone.url}/v1/topics/checked/records`, { method: 'POST', body: '5' })).status, 503);
});

test("the REST Proxy's formats json and binary ignore the schema of a topic, as in Confluent's", async () => {
  await using admin = kafka.admin();
  await admin.createTopics({ name: 'unchecked' });
  await register('unchecked-value', 'int');
  assert.equal((await call('/v1/topics/unchecked/records', '"a"')).status, 422);
  for (const [format, value] of Object.entries({ json: 'a', binary: 'Yg==' })) {
    const headers = { 'content-type': `application/vnd.kafka.${format}.v2+json` };
    const body = JSON.stringify({ records: [{ value }] });
    assert.equal((await fetch(`${gateway.url}/topics/unchecked`, { method: 'POST', headers, body })).status, 200);
  }
  assert.deepEqual(
    (await broker.messages('unchecked')).map(({ value }) => String(value)),
    ['"a"', 'b'],
  );
});

test('/v1 lists its calls and the topics', async () => {
  assert.partialDeepStrictEqual((await call('/v1')).body, {
    calls: [{ method: 'GET', path: '/v1/topics/{topic}/records', parameters: ['from', 'limit'] }],
  });
  assert.partialDeepStrictEqual((await call('/v1/topics')).body, { topics: ['drinks', 'orders'] });
});

test('an unknown parameter is an error with a suggestion', async () => {
  const samples = [
    ['/v1/topics/plain/records?form=earliest', undefined, 'from'],
    ['/v1/topics/plain/records?headers.trace=1', 'x', 'header.NAME'],
    ['/v1/topics/plain/queues/g/acquire?wiat=1', '', 'wait'],
  ] as const;
  for (const [path, body, meant] of samples) {
    const { status, body: error } = await call(path, body);
    assert.equal(status, 400);
    assert.match(String(error['message']), new RegExp(`did you mean ${meant}\\?`));
  }
  assert.equal((await call('/v1/topics/plain/records?limit=0')).status, 400);
});

test('an unknown topic is called that by every call', async () => {
  const path = '/v1/topics/nothing';
  for (const { status, body } of await Promise.all([
    call(`${path}/records`),
    call(`${path}/records`, 'x'),
    call(`${path}/queues/g/acquire`, ''),
  ])) {
    assert.equal(status, 404);
    assert.match(String(body['message']), /^unknown topic: nothing does not exist/);
  }
});

test('the limit also ends a WebSocket', async () => {
  await call('/v1/topics/plain/batch', '[{"value":1},{"value":2},{"value":3}]');
  const socket = new WebSocket(`${gateway.url.replace('http', 'ws')}/v1/topics/plain/records?from=earliest&limit=2`);
  let count = 0;
  socket.onmessage = () => count++;
  await new Promise((resolve) => socket.addEventListener('close', resolve));
  assert.equal(count, 2);
});

test("the guide's worker runs as printed", async () => {
  const guide = readFileSync(new URL('../../../../docs/gateway/README.md', import.meta.url), 'utf8');
  const code = /```js\n(const gateway = .*?)```/s.exec(guide)![1]!.replace('http://localhost:8082', gateway.url);
  await call('/v1/topics/orders/records', '{"product":"tea"}');
  const printed: unknown[] = [];
  // The worker has no end, so its first receipt ends it.
  const send: typeof fetch = async (url, init) => {
    const response = await fetch(url, init);
    if (String(url).includes('/receipts/')) throw new Error(`${String(url).split('/').at(-1)} ${response.status}`);
    return response;
  };
  const run = new Function('fetch', 'console', `return (async () => {${code}})()`);
  await assert.rejects(run(send, { log: (...values: unknown[]) => printed.push(values.at(-1)) }), /acknowledge 200/);
  assert.deepEqual(printed, [{ product: 'tea' }]);
});

test("the registry responds to OPTIONS and to a missing body as Confluent's does", async () => {
  const options = await fetch(`${broker.schemaRegistryUrl}/config`, { method: 'OPTIONS' });
  assert.deepEqual([options.status, options.headers.get('allow')], [200, 'HEAD,GET,PUT,DELETE,OPTIONS']);
  assert.equal((await fetch(`${broker.schemaRegistryUrl}/subjects/party`, { method: 'POST' })).status, 422);
});

test("only Confluent's client for Python gets no text when it registers Protobuf", async () => {
  const body = JSON.stringify({ schemaType: 'PROTOBUF', schema: 'message M {}' });
  for (const client of ['python/2.16.2', 'java/8.3.1']) {
    const headers = { 'content-type': 'application/json', 'confluent-client-version': client };
    const response = await fetch(`${broker.schemaRegistryUrl}/subjects/m/versions`, { method: 'POST', headers, body });
    assert.equal('schema' in ((await response.json()) as object), client.startsWith('java'));
  }
});

test('gRPC writes JSON with the schema of the topic, and refuses what does not fit', async () => {
  await register('calls-value', record('Call', { seconds: 'int' }));
  const client = createClient(RecordService, createGrpcTransport({ baseUrl: gateway.url }));
  const request = (json: string) => ({ topic: 'calls', records: [{ value: Buffer.from(json) }] });
  await assert.rejects(client.produce(request('{"seconds":"many"}')), { code: Code.InvalidArgument });

  async function* requests() {
    yield* [request('{"minutes":1}'), request('{"seconds":7}')];
  }

  const responses = await Array.fromAsync(client.produceStream(requests()));
  assert.deepEqual(
    responses.map(({ outcome }) => outcome.case),
    ['failure', 'written'],
  );

  for await (const { records } of client.subscribe({ topic: 'calls', start: { case: 'fromBeginning', value: true } })) {
    if (records.length === 0) continue;
    assert.deepEqual(
      records.map(({ value }) => [value![0], ...value!.subarray(5)]),
      [[0, 14]],
    );
    break;
  }
});
