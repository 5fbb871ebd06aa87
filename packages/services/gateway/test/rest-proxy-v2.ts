/** What version 2 promises beyond the recorded responses of Confluent's REST Proxy. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemClock } from '@skarab/base';
import { ConsumerInstance } from '../src/rest-proxy/consumers/consumer-instance.ts';
import { RecordFormats } from '../src/rest-proxy/record-format.ts';
import { type Exchange, exchange } from './exchange.ts';
import { broker, gateway } from './running-gateway.ts';

const BINARY = 'application/vnd.kafka.binary.v2+json';
const JSON_TYPE = 'application/vnd.kafka.json.v2+json';
const PATIENT = { format: 'json', 'auto.offset.reset': 'earliest', 'consumer.request.timeout.ms': 30_000 };

async function run(exchanges: readonly Exchange[]): Promise<void> {
  for (const expected of exchanges) await exchange(gateway.url, expected);
}

test('writes no record of a request with an invalid one', async () => {
  await broker.createTopic({ topic: 'whole' });
  const call = { call: 'POST /topics/whole', type: BINARY };
  await run([
    { ...call, body: { records: [{ value: 'YQ==' }, { value: 'ä' }] }, status: 400 },
    { ...call, body: { records: [{ value: 'YQ==' }, { partition: 9 }] }, status: 404 },
    { ...call, body: { records: [{ value: 'YQ==' }] }, response: /"offset":0/ },
  ]);
});

test('commits only records that were part of a response', async () => {
  const topic = 'positions';
  await broker.createTopic({ topic });
  await broker.produce(topic, ['0', '1', '2', '3']);
  const [instance, first] = ['/consumers/seekers/instances/one', { topic, partition: 0 }];
  const record = (offset: number) => ({ topic, key: null, value: offset, partition: 0, offset });
  await run([
    { call: 'POST /consumers/seekers', body: { name: 'one', ...PATIENT } },
    { call: `POST ${instance}/assignments`, body: { partitions: [first] }, status: 204 },
    { call: `GET ${instance}/records?max_bytes=1`, accept: JSON_TYPE, response: [record(0)] },
    { call: `POST ${instance}/offsets` },
    { call: `GET ${instance}/offsets`, response: { offsets: [{ ...first, offset: 1, metadata: '' }] } },
    { call: `DELETE ${instance}`, status: 204 },
  ]);
});

test('refuses names that no URL reaches, and subscriptions that would block the event loop', async () => {
  const instance = '/consumers/absurd/instances/one';
  const call = 'POST /consumers/absurd';
  await run([
    ...['\ud800', '..', 'x'.repeat(20_000)].map((name) => ({ call, body: { name }, status: 422 })),
    { call, body: { name: 'one' } },
    { call: `POST ${instance}/subscription`, body: { topics: Array(10_001).fill('a') }, status: 400 },
    { call: `DELETE ${instance}`, status: 204 },
  ]);
});

test('names a record that does not have the format, and continues after it on request', async () => {
  const topic = 'mixed';
  await broker.createTopic({ topic });
  await broker.produce(topic, ['1', 'two', '3']);
  const [instance, first] = ['/consumers/mixed/instances/one', { topic, partition: 0 }];
  await run([
    { call: 'POST /consumers/mixed', body: { name: 'one', ...PATIENT } },
    { call: `POST ${instance}/assignments`, body: { partitions: [first] }, status: 204 },
    { call: `GET ${instance}/records`, response: /"value":1,"partition":0,"offset":0}\]$/ },
    { call: `GET ${instance}/records`, status: 408, response: /40801.*mixed-0 at offset 1 is not json/ },
    { call: `POST ${instance}/positions`, body: { offsets: [{ ...first, offset: 2 }] }, status: 204 },
    { call: `GET ${instance}/records`, response: /"value":3/ },
    { call: `DELETE ${instance}`, status: 204 },
  ]);
});

test('returns records again whose response was lost', async () => {
  await broker.createTopic({ topic: 'lost' });
  await broker.produce('lost', ['1', '2']);
  const kafka = await broker.client();
  const settings = { format: 'json', minBytes: 1, timeoutMs: 1000 } as const;
  const open = () => kafka.consumer({ groupId: 'lost', autoOffsetReset: 'earliest' });
  const instance = new ConsumerInstance(open, settings, new RecordFormats(undefined), systemClock);
  await instance.select({ partitions: [{ topic: 'lost', partition: 0 }] });
  const limits = { timeoutMs: 5000, maxBytes: 100, signal: undefined };
  const views = await instance.read(limits);
  assert.deepEqual(
    views.map(({ value }) => value),
    [1, 2],
  );
  await instance.unread(views);
  assert.deepEqual(await instance.read(limits), views);
  await instance.close();
});
