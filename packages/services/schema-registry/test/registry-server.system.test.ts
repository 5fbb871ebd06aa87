/** Whole nodes with one broker. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { SchemaRegistryServer } from '@skarab/schema-registry';
import { avro, SchemaRegistry } from '@skarab/serde';
import { startBroker } from '@skarab/testing';
import { simulateDelay } from '../../../../tests/harness/delays.ts';
import { until } from '../../../../tests/harness/eventually.ts';
import { RecordSequence } from '../src/core/record-sequence.ts';
import type { WriterEpoch } from '../src/core/writer-epoch.ts';
import { TopicAppender } from '../src/host/topic-appender.ts';

const broker = await startBroker();
after(() => broker.close());
const kafka = await broker.client();
const start = () => SchemaRegistryServer.start({ kafka, port: 0 });

async function request(url: string, init?: RequestInit): Promise<readonly [number, string | null, unknown]> {
  const response = await fetch(url, init);
  return [response.status, response.headers.get('content-type'), await response.json()];
}

test('serializers work with it', async () => {
  await using server = await start();
  const registry = new SchemaRegistry({ url: server.url });
  const schema = { type: 'record', name: 'Order', fields: [{ name: 'product', type: 'string' }] };
  const value = avro<{ product: string }>({ registry, schema });
  await using producer = kafka.producer({ value });
  await producer.send({ topic: 'orders', value: { product: 'tea' } });
  await using consumer = kafka.consumer({
    value: avro<{ product: string }>({ registry: new SchemaRegistry({ url: server.url }) }),
  });
  consumer.assign([{ topic: 'orders', partition: 0, offset: 0 }]);
  for await (const record of consumer) {
    assert.deepEqual({ ...record.value }, { product: 'tea' });
    break;
  }
  assert.deepEqual(await registry.subjects(), ['orders-value']);
});

test('responds to others while it compares a schema with many versions', async () => {
  await using server = await start();
  const headers = { 'content-type': 'application/json' };
  const send = (method: string, path: string, content: object) =>
    request(`${server.url}${path}`, { method, headers, body: JSON.stringify(content) });

  const large = (title: number) => {
    const properties = Object.fromEntries(Array.from({ length: 3000 }, (_, i) => [`p${i}`, { type: 'number' }]));
    return { schemaType: 'JSON', schema: JSON.stringify({ type: 'object', title: `${title}`, properties }) };
  };

  await send('PUT', '/config/large', { compatibility: 'NONE' });
  for (let i = 0; i < 15; i++) await send('POST', '/subjects/large/versions', large(i));
  await send('PUT', '/config/large', { compatibility: 'BACKWARD_TRANSITIVE' });

  let isCompared = false;
  const comparing = send('POST', '/compatibility/subjects/large/versions', large(15)).finally(() => {
    isCompared = true;
  });
  await simulateDelay(50);
  await request(`${server.url}/subjects`);
  assert.equal(isCompared, false);
  assert.deepEqual((await comparing)[2], { is_compatible: true });
  assert.equal((await send('POST', '/subjects/large/versions', large(15)))[0], 200);
});

test('every node accepts changes and shows them at once, also after the leader has left', async () => {
  const nodes = [await start(), await start()];

  try {
    const clients = nodes.map(({ url }) => new SchemaRegistry({ url, cacheSize: 0 }));
    const ids = new Set<number>();
    for (let i = 0; i < 6; i++) {
      const client = clients[i % 2]!;
      const { id } = await client.register(`s${i}`, { schema: `{"type":"fixed","name":"F","size":${i + 1}}` });
      ids.add(id);
      for (const any of clients) assert.equal((await any.latest(`s${i}`)).id, id);
    }

    assert.equal(ids.size, 6);
    await assert.rejects(clients[0]!.register('s0', { schema: '"int"' }), { code: 'INCOMPATIBLE_SCHEMA' });
    await assert.rejects(clients[1]!.register('s0', { schema: '"int"' }), { code: 'INCOMPATIBLE_SCHEMA' });

    await nodes.shift()!.close();
    const { id } = await clients[1]!.register('last', { schema: '"int"' });
    assert(!ids.has(id));
  } finally {
    for (const node of nodes) await node.close();
  }
});

test('each node shows the changes that the other has acknowledged, in lists, settings and latest versions', async () => {
  const options = { kafka, port: 0, topic: 'fresh', groupId: 'fresh' };
  await using leader = await SchemaRegistryServer.start(options);
  await using follower = await SchemaRegistryServer.start({ ...options, isEligible: false });
  const headers = { 'content-type': 'application/json' };
  const send = async ({ url }: SchemaRegistryServer, method: string, path: string, content?: object) =>
    (await request(`${url}${path}`, { method, headers, body: content ? JSON.stringify(content) : null }))[2];
  const pairs = [
    [leader, follower],
    [follower, follower],
    [follower, leader],
  ] as const;

  for (const [i, [writer, reader]] of pairs.entries()) {
    const path = `/subjects/s${i}/versions`;
    await send(writer, 'POST', path, { schema: '"int"' });
    assert.deepEqual(await send(reader, 'GET', '/subjects'), [`s${i}`]);
    await send(writer, 'POST', path, { schema: '"long"' });
    assert.equal(await send(reader, 'GET', `${path}/latest/schema`), 'long');
    await send(writer, 'PUT', '/config', { compatibilityGroup: `g${i}` });
    assert.partialDeepStrictEqual(await send(reader, 'GET', '/config'), { compatibilityGroup: `g${i}` });
    await send(writer, 'DELETE', `${path}/2`);
    assert.partialDeepStrictEqual(await send(reader, 'POST', path, { schema: '"long"' }), { version: 3 });
    await send(writer, 'DELETE', `/subjects/s${i}`);
    assert.deepEqual(await send(reader, 'GET', '/subjects'), []);
  }

  const deleted = await fetch(`${follower.url}/contexts/.empty`, { method: 'DELETE' });
  assert.deepEqual([deleted.status, await deleted.text()], [204, '']);
});

interface Registration {
  readonly subject: string;
  readonly schema: string;
  readonly id: number;
}

/** Registers a schema of its own under each subject until `signal` is aborted. Failed requests are not repeated. */
async function register(url: string, name: string, acknowledged: Registration[], signal: AbortSignal): Promise<void> {
  const headers = { 'content-type': 'application/json' };
  for (let i = 0; !signal.aborted; i++) {
    const subject = `${name}-${i}`;
    const schema = JSON.stringify({ type: 'fixed', name, size: i });
    const init = { method: 'POST', headers, body: JSON.stringify({ schema }) };
    const response = await fetch(`${url}/subjects/${subject}/versions`, init).catch(() => undefined);
    if (response?.ok === true) acknowledged.push({ subject, schema, ...((await response.json()) as { id: number }) });
    else await simulateDelay(20);
  }
}

test('no ID is used twice and no acknowledged schema is lost when the leader is killed', async () => {
  const program = join(import.meta.dirname, 'registry-node.ts');
  const leader = spawn(process.execPath, [program, broker.bootstrapServers], { stdio: ['ignore', 'pipe', 'inherit'] });
  const leaderUrl = String(await once(leader.stdout, 'data')).trim();

  // The group elects the node with the lowest address, which is 127.0.0.1.
  await using successor = await SchemaRegistryServer.start({ kafka, port: 0, advertisedHost: 'localhost' });
  await using follower = await SchemaRegistryServer.start({ kafka, port: 0, isEligible: false });
  const urls = [successor.url, follower.url, leaderUrl];
  const acknowledged = urls.map((): Registration[] => []);
  const stop = new AbortController();
  const clients = urls.map((url, i) => register(url, `Client${i}`, acknowledged[i]!, stop.signal));

  const moreFrom = async (registrations: readonly Registration[][]): Promise<void> => {
    const counts = registrations.map(({ length }) => length);
    await until(() => !registrations.some(({ length }, i) => length < counts[i]! + 5));
  };

  try {
    await moreFrom(acknowledged);
    leader.kill('SIGKILL');
    await once(leader, 'exit');
    await broker.clock.advance('10s');
    await moreFrom(acknowledged.slice(0, 2));
  } finally {
    stop.abort();
    leader.kill('SIGKILL');
    await Promise.all(clients);
  }

  const all = acknowledged.flat();
  assert.equal(new Set(all.map(({ id }) => id)).size, all.length);
  for (const url of [successor.url, follower.url])
    for (const { subject, schema, id } of all) {
      const response = await fetch(`${url}/subjects/${subject}/versions/1`);
      const found = (await response.json()) as Registration;
      assert.deepEqual([found.id, found.schema], [id, schema]);
    }
});

test('a record that arrives after the next leader has written does not replace its version', async () => {
  await using admin = kafka.admin();
  const registerAt = (url: string, subject: string, schema: string): Promise<unknown> =>
    new SchemaRegistry({ url }).register(subject, { schema });
  const leader = await start();
  await registerAt(leader.url, 'early', '"int"');
  const { offsets } = await admin.listGroupOffsets('schema-registry');
  await leader.close();
  await using successor = await start();
  await registerAt(successor.url, 'late', '"long"');

  const former = new RecordSequence(JSON.parse(offsets[0]!.metadata) as WriterEpoch);
  former.begin(2);
  former.written();
  const appender = new TopicAppender(kafka, '_schemas');
  const content = { id: 1000, schemaType: 'AVRO', schema: '"string"', references: [], deleted: false } as const;
  const late = { keytype: 'SCHEMA', subject: 'late', version: 1, ...content } as const;
  await assert.rejects(appender.append([late], 10_000, former), { code: 'INVALID_PRODUCER_EPOCH' });
  await appender.close();
  await registerAt(successor.url, 'last', '"int"');
  assert.equal((await new SchemaRegistry({ url: successor.url }).latest('late')).schema, '"long"');
});

test('responds with the content types and errors that clients expect', async () => {
  await using server = await start();
  const type = 'application/vnd.schemaregistry.v1+json';
  const accept = (value: string): RequestInit => ({ headers: { accept: value } });
  assert.deepEqual(await request(`${server.url}/schemas/types`), [200, type, ['JSON', 'PROTOBUF', 'AVRO']]);
  assert.equal((await request(`${server.url}/`, accept('application/json')))[1], 'application/json');

  const unacceptable = { error_code: 406, message: 'HTTP 406 Not Acceptable' };
  assert.deepEqual(await request(`${server.url}/subjects`, accept('text/plain')), [406, type, unacceptable]);
  const notFound = { error_code: 404, message: 'HTTP 404 Not Found' };
  assert.deepEqual(await request(`${server.url}/unknown`), [404, type, notFound]);

  const invalid = { error_code: 400, message: 'the request body is not valid JSON' };
  const post = (contentType: string) => {
    const headers = { 'content-type': contentType };
    return request(`${server.url}/subjects/s`, { method: 'POST', headers, body: '{' });
  };
  assert.deepEqual(await post('application/json; charset=utf-8'), [400, type, invalid]);
  assert.deepEqual((await post('text/plain'))[2], { error_code: 415, message: 'HTTP 415 Unsupported Media Type' });

  const noSubject = { error_code: 40401, message: "Subject 'a/b' not found." };
  assert.deepEqual(await request(`${server.url}/subjects/a%2Fb/versions`), [404, type, noSubject]);
});

test('loads a topic, skips malformed records, and sends long lists whole', async () => {
  const names = Array.from({ length: 1001 }, (_, i) => `long-${String(i).padStart(4, '0')}`);
  const records = names.map((subject) => ({
    key: `{"keytype":"SCHEMA","subject":"${subject}","version":1,"magic":1}`,
    value: `{"subject":"${subject}","version":1,"id":1,"schema":"\\"int\\"","deleted":false}`,
  }));
  await broker.createTopic({ topic: 'long', configs: { 'cleanup.policy': 'compact' } });
  await broker.produce('long', [{ key: '{', value: '' }, { key: '{"keytype":"SCHEMA"}', value: '{}' }, ...records]);
  await using server = await SchemaRegistryServer.start({ kafka, port: 0, topic: 'long', groupId: 'long' });
  assert.deepEqual((await request(`${server.url}/subjects`))[2], names);
});

test('does not start on a topic from which brokers delete schemas', async () => {
  await broker.createTopic({ topic: 'deleting' });
  await broker.createTopic({ topic: 'wide', partitions: 2 });
  await assert.rejects(SchemaRegistryServer.start({ kafka, port: 0, topic: 'wide' }), /has 2 partitions/);
  await assert.rejects(SchemaRegistryServer.start({ kafka, port: 0, topic: 'deleting' }), /cleanup.policy=delete/);
});

test('every node accepts changes of associations', async () => {
  const options = { kafka, port: 0, topic: '_associations', groupId: 'associations' };
  await using first = await SchemaRegistryServer.start(options);
  await using second = await SchemaRegistryServer.start(options);
  const headers = { 'content-type': 'application/json' };
  for (const [i, { url }] of [first, second].entries()) {
    const resource = { resourceName: `t${i}`, resourceNamespace: 'n', resourceId: `id${i}` };
    const body = JSON.stringify({ ...resource, associations: [{ schema: { schema: '"int"' } }] });
    const count = async () => ((await request(`${url}/associations/resources/-/t${i}`))[2] as unknown[]).length;
    assert.equal((await request(`${url}/associations`, { method: 'POST', headers, body }))[0], 200);
    assert.equal(await count(), 1);
    const deleted = await fetch(`${url}/associations/resources/id${i}?cascadeLifecycle=true`, { method: 'DELETE' });
    assert.equal(deleted.status, 204);
    assert.equal(await count(), 0);
  }
});

test('the metrics of a node show its role, its subjects and its changes', async () => {
  const options = { kafka, port: 0, topic: 'measured', groupId: 'measured' };
  await using leader = await SchemaRegistryServer.start(options);
  await using follower = await SchemaRegistryServer.start({ ...options, isEligible: false });
  await new SchemaRegistry({ url: follower.url }).register('s', { schema: '"int"' });
  const metricsOf = async ({ url }: SchemaRegistryServer): Promise<Record<string, number>> => {
    const lines = (await (await fetch(`${url}/metrics`)).text()).matchAll(/^schema_registry_(\w+) (\d+)$/gm);
    return Object.fromEntries([...lines].map(([, name, value]) => [name, Number(value)]));
  };
  const [ofLeader, ofFollower] = [await metricsOf(leader), await metricsOf(follower)];
  assert.partialDeepStrictEqual(ofLeader, { subjects: 1, changes_total: 1, forwarded_total: 0 });
  assert.partialDeepStrictEqual(ofFollower, { subjects: 1, changes_total: 0, leader: 0 });
  assert.ok(ofFollower['forwarded_total']! > 0 && ofFollower['topic_position']! > 0);
});
