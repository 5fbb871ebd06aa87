/** No route of the gateway uses its own credentials, at Kafka or at the registry, for a caller without permissions. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { silentLogger, systemClock } from '@skarab/base';
import { Kafka } from '@skarab/client';
import { GatewayServer, parseGatewayProperties } from '@skarab/gateway';
import { HttpServer, json } from '@skarab/http';
import { startBroker } from '@skarab/testing';
import { AdminService, QueueService, RecordService } from '../src/rpc/generated/skarab/v1/skarab_pb.ts';

const USERS = ['gateway', 'writer', 'reader', 'stranger'];
const LOGIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required';
const broker = await startBroker({
  topics: ['orders', 'payments'],
  listeners: { LOGIN: {} },
  config: {
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,LOGIN:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
    'sasl.enabled.mechanisms': 'PLAIN',
    'listener.name.login.plain.sasl.jaas.config': `${LOGIN} ${USERS.map((name) => `user_${name}="secret"`).join(' ')};`,
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS;User:gateway',
  },
});
const admin = (await broker.client()).admin();
await admin.createAcls([
  { resourceType: 'TOPIC', resourceName: 'orders', principal: 'User:writer', operation: 'WRITE' },
  { resourceType: 'TOPIC', resourceName: '*', principal: 'User:reader', operation: 'READ' },
]);
const { clusterId } = await admin.describeCluster();

const registryRequests: string[] = [];
const schemas = new HttpServer({
  host: '127.0.0.1',
  port: 0,
  logger: silentLogger,
  routes: ['GET', 'POST'].map((method) => ({
    method,
    path: '/*',
    handle: ({ url }) => {
      registryRequests.push(`${method} ${url}`);
      return json(404, { error_code: 40401, message: 'Subject not found' });
    },
  })),
});
await schemas.start();

const directory = mkdtempSync(join(tmpdir(), 'gateway-'));
const writeUsers = (names: readonly string[]): void =>
  writeFileSync(join(directory, 'users'), names.map((name) => `${name}: secret\n`).join(''));
writeUsers(USERS);
const properties = {
  listeners: 'http://127.0.0.1:0',
  'bootstrap.servers': broker.addressOf('LOGIN'),
  'client.security.protocol': 'SASL_PLAINTEXT',
  'client.sasl.mechanism': 'PLAIN',
  'client.sasl.jaas.config': `${LOGIN} username="gateway" password="secret";`,
  'authentication.method': 'BASIC',
  'authentication.users.file': join(directory, 'users'),
  'confluent.rest.auth.propagate.method': 'SASL',
  'schema.registry.url': `http://127.0.0.1:${schemas.port}`,
};
const environment = { env: {}, clock: systemClock, logger: silentLogger };
const { consumers, options } = parseGatewayProperties(new Map(Object.entries(properties)), environment);
const gateway = await GatewayServer.start({ ...options, kafka: Kafka.fromProperties(consumers) });
after(async () => {
  await Promise.all([gateway.close(), schemas.stop(0), admin.close()]);
  await broker.close();
  rmSync(directory, { recursive: true });
});

type Sample = readonly [body: unknown, headers?: Readonly<Record<string, string>>];

const AVRO = { 'content-type': 'application/vnd.kafka.avro.v2+json' };
const field = { type: 'AVRO', schema: '"int"', data: 1 };
const V2_RECORDS: Sample = [{ value_schema: '"int"', records: [{ value: 1 }] }, AVRO];
const acl = { resource_type: 'TOPIC', resource_name: 'orders', pattern_type: 'LITERAL', principal: 'User:stranger' };
/** Every route gets all of them, so that a new route is tried too. */
const SAMPLES: readonly Sample[] = [
  V2_RECORDS,
  [{ value_schema_id: 1, records: [{ value: 1 }] }, AVRO],
  [{ value: field }],
  [{ value: { data: 1 } }],
  [{ entries: [{ id: '1', value: field }] }],
  [[{ value: 1 }]],
  [[{ value: 1 }], { 'idempotency-key': 'key' }],
  [{ topic_name: 'new' }],
  [{ partitions_count: 9 }],
  [{ value: '12345' }],
  [{ data: [{ name: 'retention.ms', value: '12345' }] }],
  [{ ...acl, host: '*', operation: 'ALL', permission: 'ALLOW' }],
  [{}],
];

function send(user: string, method: string, path: string, [body, headers]: Sample): Promise<Response> {
  return fetch(`${gateway.url}${path}`, {
    method,
    headers: { authorization: `Basic ${btoa(`${user}:secret`)}`, 'content-type': 'application/json', ...headers },
    ...(method !== 'GET' && { body: JSON.stringify(body) }),
  });
}

async function state(): Promise<unknown> {
  const names = (await admin.listTopics()).map(({ name }) => name);
  return {
    topics: await admin.describeTopics(names),
    ends: await admin.listOffsets(names.map((topic) => ({ topic, partition: 0, at: 'latest' as const }))),
    configs: await admin.describeConfigs({ type: 'TOPIC', name: 'orders' }),
    acls: await admin.describeAcls(),
    registryRequests: [...registryRequests],
  };
}

test('no route changes anything or calls the registry for a caller without permissions', async () => {
  const description = await (await send('stranger', 'GET', '/openapi.json', [{}])).json();
  const { paths } = description as { paths: Record<string, object> };
  const params: Record<string, string> = { cluster: clusterId, topic: 'orders', partition: '0', broker: '1' };
  const before = await state();

  for (const [template, operations] of Object.entries(paths)) {
    const path = template.replace(/\{(\w+)\}/g, (_, name: string) => params[name] ?? 'retention.ms');
    for (const method of Object.keys(operations).map((name) => name.toUpperCase())) {
      const samples = /^(GET|DELETE)$/.test(method) ? [[{}] as const] : SAMPLES;
      await Promise.all(samples.map(async (sample) => (await send('stranger', method, path, sample)).text()));
      assert.deepEqual(await state(), before, `${method} ${template}`);
    }
  }

  const message = { topic: 'orders', name: 'orders', group: 'group', records: [{}], idempotencyKey: 'key' };
  for (const { typeName, methods } of [RecordService, QueueService, AdminService]) {
    for (const { name } of methods.filter(({ methodKind }) => methodKind === 'unary')) {
      await (await send('stranger', 'POST', `/${typeName}/${name}`, [message])).text();
      assert.deepEqual(await state(), before, name);
    }
  }
});

test('only a caller who may write to a topic can register a schema for it', async () => {
  for (const topic of ['orders', 'missing'])
    assert.equal((await send('reader', 'POST', `/topics/${topic}`, V2_RECORDS)).status, 403);
  const v3 = `/v3/clusters/${clusterId}/topics/orders/records`;
  for (const subject of ['payments-value', ':.:payments-key'])
    assert.match(await (await send('writer', 'POST', v3, [{ value: { ...field, subject } }])).text(), /40301/);
  assert.deepEqual(registryRequests, []);
  await send('writer', 'POST', '/topics/orders', V2_RECORDS);
  assert.match(registryRequests.join(), /^POST \/subjects\/orders-value\/versions/);
});

test('refuses a record whose JSON would block the event loop', async () => {
  const deep = JSON.parse(`${'['.repeat(1001)}${']'.repeat(1001)}`) as unknown;
  const statusOf = async (body: unknown) => (await send('writer', 'POST', '/v1/topics/orders/records', [body])).status;
  assert.deepEqual([await statusOf(deep), await statusOf(Array(200_000).fill([]))], [400, 413]);
  assert.equal(await statusOf('['.repeat(200_000)), 200);
});

test('closes a WebSocket whose client sends a large message', async () => {
  const headers = { authorization: `Basic ${btoa('reader:secret')}` };
  const socket = new WebSocket(`${gateway.url}/v1/topics/payments/records`, { headers });
  await once(socket, 'open');
  socket.send('x'.repeat(20_000));
  assert.equal((await once(socket, 'close'))[0].code, 1009);
});

test('the stream of a user ends when she is removed', async () => {
  const stream = await send('reader', 'GET', '/v1/topics/payments/records', [{}]);
  assert.equal(stream.status, 200);
  writeUsers(['writer']);
  assert.match(await stream.text(), /"error_code":401,"message":"the credentials are no longer valid"/);
});

test('does not start with a restriction that would have no effect', () => {
  for (const name of [
    'confluent.rest.auth.propogate.method',
    'api.endpoints.blocklist',
    'auth.method',
    'kafka.rest.authentication.method',
    'kafka.rest.resource.extension.class',
  ])
    assert.throws(() => parseGatewayProperties(new Map([[name, 'x']]), environment), /would have no effect/, name);
});
