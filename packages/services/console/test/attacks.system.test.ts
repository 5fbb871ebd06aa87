import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, get, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { after, before, test } from 'node:test';
import { ManualClock } from '@skarab/base/testing';
import type { Admin, Producer } from '@skarab/client';
import { SchemaRegistry } from '@skarab/serde';
import type { Service } from '@skarab/service';
import { startBroker, type TestBroker } from '@skarab/testing';
import { quietPeriod, simulateDelay } from '../../../../tests/harness/delays.ts';
import { until } from '../../../../tests/harness/eventually.ts';
import type { ShownRecord } from '../src/api/records.ts';
import type { ConnectorDetails } from '../src/api/services.ts';
import { LogScanner } from '../src/records/log-scanner.ts';
import { startConsole, Visitor } from './visitor.ts';

const SECRET = 'hunter2';
const TRACE = `Error: status 400: {"id":1,"email":"${SECRET}"}`;
/**
 * Like the JVM's worker, it returns passwords as they were given. Each connector has the name of its plugin, and `Gone`
 * is not installed.
 */
const connect = createServer(({ url = '' }, response) => {
  const [, kind, name, part] = url.split('/');
  const send = (body: object, status = 200) => response.writeHead(status).end(JSON.stringify(body));
  if (kind === 'connector-plugins') return name === 'Gone' ? send({}, 404) : send([{ name: 'pin', type: 'PASSWORD' }]);
  if (part === 'status') return send({ name, connector: { state: 'FAILED', trace: TRACE }, tasks: [] });
  return send({
    'connector.class': name,
    pin: SECRET,
    'key.passphrase': SECRET,
    headers: `Authorization: Bearer ${SECRET}`,
    url: `https://example.com/?api_key=${SECRET}`,
    oracle: `jdbc:oracle:thin:scott/${SECRET}@//db:1521/x`,
    keyfile: `{"type": "service_account", "private_key": "${SECRET}"}`,
    pem: `-----BEGIN RSA PRIVATE KEY-----\n${SECRET}`,
    table: 'orders',
  });
});

let broker: TestBroker;
let admin: Admin;
let producer: Producer;
let server: Service;
let visitor: Visitor;

before(async () => {
  await once(connect.listen(0, '127.0.0.1'), 'listening');
  broker = await startBroker({ schemaRegistry: true });
  const kafka = await broker.client();
  [admin, producer] = [kafka.admin(), kafka.producer()];
  await admin.createTopics(['slow', 'headers', 'cards', 'cards-keys'].map((name) => ({ name, partitions: 1 })));
  server = await startConsole(broker.bootstrapServers, {
    'read.only': 'false',
    'schema.registry.url': broker.schemaRegistryUrl,
    'connect.url': `http://127.0.0.1:${(connect.address() as AddressInfo).port}`,
    'mask.fields': 'cards*:card_number,cards*:owner.email',
  });
  visitor = new Visitor(server);
});

after(async () => {
  await Promise.all([server.close(), admin.close(), producer.close()]);
  connect.close();
  await broker.close();
});

test('while a filter runs that would take minutes, the console serves other requests and other filters', async () => {
  await producer.send({ topic: 'slow', value: JSON.stringify([...Array(100_000).keys()]) });
  const hostile = visitor.events('GET', `topics/slow/records?cel=${encodeURIComponent('value.all(x, x in value)')}`);
  // On the event loop, the filter would have reached its time limit before these reports.
  for (let count = 0; count < 2; count++) assert.equal((await hostile.next()).value?.type, 'progress');
  assert.equal((await visitor.search('slow', { cel: '7 in value' })).matched, 1);
  await hostile.return(undefined);
});

test('a mask with the name from a Protobuf schema hides the field, although JSON spells it differently', async () => {
  await new SchemaRegistry({ url: broker.schemaRegistryUrl }).call('POST', '/subjects/cards-value/versions', {
    body: { schemaType: 'PROTOBUF', schema: 'syntax = "proto3"; message Card { string card_number = 1; }' },
  });
  const value = { format: 'schema', text: `{"card_number":"${SECRET}"}` };
  await visitor.call('POST', 'topics/cards/records', { key: { format: 'null', text: '' }, value, headers: [] });
  assert.equal((await visitor.search('cards')).records[0]!.value.text, '{"cardNumber":"***"}');
});

test('a mask holds in keys and headers with broken JSON, and in a header that is named like the end of its path', async () => {
  const broken = `{"card_number":"${SECRET}"`;
  await producer.send({ topic: 'cards-keys', key: broken, value: null, headers: { a: broken, email: SECRET, b: 'x' } });
  const { key, headers } = await visitor.get<ShownRecord>('topics/cards-keys/records/0/0');
  assert.deepEqual([key.text, ...headers.map(({ value }) => value.text)], ['***', '***', '***', 'x']);
});

test('a mask holds in binary headers, in XML, and in the stack traces of connectors', async () => {
  await admin.createTopics(['cards-headers', 'statuses'].map((name) => ({ name, partitions: 1 })));
  const headers = { a: Buffer.from(`\xffemail=${SECRET}`, 'latin1'), b: `<email>${SECRET}</email>`, 'x-email': SECRET };
  await producer.send({ topic: 'cards-headers', value: null, headers });
  const record = await visitor.get<ShownRecord>('topics/cards-headers/records/0/0');
  assert.deepEqual(
    record.headers.map(({ value }) => value.text),
    ['***', '***', '***'],
  );

  await producer.send({ topic: 'statuses', key: 'status-task-a-0', value: JSON.stringify({ trace: TRACE }) });
  assert.doesNotMatch(await visitor.outcome('GET', 'topics/statuses/records/0/0'), /hunter2|base64/);
  for (const query of [{ text: SECRET }, { text: SECRET, valueFormat: 'text' }, { cel: 'value.trace != ""' }] as const)
    assert.equal((await visitor.search('statuses', query)).matched, 0);
  assert.equal((await visitor.get<ConnectorDetails>('connectors/Known')).trace, 'Error: status 400: ***');
});

test('a list has only the beginning of many and long headers, and the single record has all', async () => {
  const headers = Array.from({ length: 1000 }, (_, n) => ['h'.repeat(n === 0 ? 100_000 : 1), ''] as const);
  await producer.send({ topic: 'headers', value: '', headers });
  assert.ok(JSON.stringify(await visitor.search('headers')).length < 10_000);
  assert.equal((await visitor.get<ShownRecord>('topics/headers/records/0/0')).headers.length, 1000);
});

test('a page of another site cannot start a search', async () => {
  const statusFor = async (site: string) => {
    const request = get(`${server.url}/api/clusters/kafka/topics/slow/records`, {
      headers: { 'sec-fetch-site': site },
    });
    const [response] = (await once(request, 'response')) as [IncomingMessage];
    return response.resume().statusCode;
  };
  assert.deepEqual(
    await Promise.all(['cross-site', 'same-site', 'same-origin', 'none'].map(statusFor)),
    [403, 403, 200, 200],
  );
});

test('a connector is shown without its secrets, also if its plugin is gone', async () => {
  const [known, gone] = await Promise.all(
    ['Known', 'Gone'].map((name) => visitor.get<ConnectorDetails>(`connectors/${name}`)),
  );
  assert.ok(!JSON.stringify([known, gone]).includes(SECRET));
  assert.deepEqual([known!.config['table'], gone!.config['connector.class']], ['orders', 'Gone']);
});

test('a hidden setting is not passed to another plugin or another address', async () => {
  const put = (plugin: string, url = '[hidden]') =>
    visitor.outcome('PUT', 'connectors/Known', { config: { 'connector.class': plugin, pin: '[hidden]', url } });
  assert.match(await put('Other'), /^400.*another plugin/);
  assert.match(await put('Known', 'http://evil.example'), /^400.*while url changes/);
  assert.match(await put('Known'), /^20/);
});

test('the configurations of an unknown broker are not found', async () => {
  assert.match(await visitor.outcome('GET', 'brokers/99/configs'), /^404/);
});

test('a live view ends with an error when its broker no longer responds, but not while its topic is idle', async () => {
  await using own = await startBroker({ topics: ['idle'] });
  const clock = new ManualClock(0);
  const options = { fetchMaxWaitMs: 1 };
  await using scanner = new LogScanner(await own.client(), options, clock, new AbortController().signal);
  let failure: unknown;
  const reading = scanner.read('idle', { partition: 0, from: 0, to: Number.POSITIVE_INFINITY });
  reading.next().catch((error: unknown) => {
    failure = error;
  });

  let fetches = 0;
  own.faults.delay('Fetch', 1, { when: () => ++fetches < 0 });
  for (let round = 0; round < 3; round++) {
    // The client sends the second of these only after the response to the first.
    const wanted = fetches + 2;
    await until(() => fetches >= wanted);
    clock.advance(15_000);
  }

  await quietPeriod(5);
  assert.equal(failure, undefined);
  own.pause();
  for (; failure === undefined; await simulateDelay(5)) clock.advance(15_000);
  assert.match(String(failure), /the leader of idle-0 sends no records/);
  own.resume();
});
