import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger } from '@skarab/base';
import { eventually } from '../../../../tests/harness/eventually.ts';
import type { Page } from '../src/api/common.ts';
import type { CompatibilityResult, SchemaVersion } from '../src/api/services.ts';
import type { DeletionPreview, TopicDetails } from '../src/api/topics.ts';
import { GROUP_ORDERS, type Orders, SUBJECT_ORDERS, TOPIC_ORDERS } from '../src/core/list-orders.ts';
import { sortedBy } from '../src/core/sorting.ts';
import { startFixture } from './fixture.ts';
import { startConsole, Visitor } from './visitor.ts';

const { broker, admin, producer, registry, visitor, readAuditLog } = await startFixture({
  'connect.url': 'http://127.0.0.1:1',
});

const avro = (...fields: object[]) => ({
  schemaType: 'AVRO' as const,
  schema: JSON.stringify({ type: 'record', name: 'A', fields }),
});
const audited = (pattern: RegExp): void => assert.match(readAuditLog(), pattern);

test('an unknown value comes last in both directions', () => {
  const values = [2, undefined, 10, Number.NaN, 0];
  assert.deepEqual(
    sortedBy(values, (value) => value),
    [0, 2, 10, undefined, Number.NaN],
  );
  assert.deepEqual(
    sortedBy(values, (value) => value, true),
    [10, 2, 0, undefined, Number.NaN],
  );
});

test('topics, groups and subjects sort by each column across all pages', async () => {
  for (const [index, n] of [2, 0, 3, 1].entries()) {
    const name = `sorted-${index}`;
    await admin.createTopics({ name, partitions: 1 + n, configs: { 'cleanup.policy': n % 2 ? 'compact' : 'delete' } });
    for (let count = 0; count <= n; count++) {
      await producer.send({ topic: name, partition: 0, key: `${count}`, value: 'x', timestamp: 1e12 - n * 1e10 });
      await registry.register(name, avro({ name: `f${count}`, type: 'int', default: 0 }));
    }
    await admin.alterGroupOffsets(name, { topic: name, partition: 0, offset: 0 });
  }

  const namesIn = async (list: string, orders: Orders<never>, query: string) =>
    (await visitor.get<Page<never>>(`${list}?search=sorted&${query}`)).rows.map((row) => orders['name']!(row));
  for (const [list, orders, column] of [
    ['topics', TOPIC_ORDERS, 'size'],
    ['groups', GROUP_ORDERS, 'lag'],
    ['subjects', SUBJECT_ORDERS, 'version'],
  ] as const) {
    await eventually(async () =>
      assert.deepEqual(await namesIn(list, orders, `sort=-${column}&limit=2`), ['sorted-2', 'sorted-0']),
    );
    // A rate changes with each sample.
    for (const sort of Object.keys(orders).flatMap((name) => (name === 'rate' ? [] : [name, `-${name}`]))) {
      const pages = await Promise.all([0, 2].map((skip) => namesIn(list, orders, `sort=${sort}&limit=2&skip=${skip}`)));
      assert.deepEqual(pages.flat(), await namesIn(list, orders, `sort=${sort}`), `${list} by ${sort}`);
    }
    assert.match(await visitor.outcome('GET', `${list}?sort=constructor`), /^400/);
  }
});

test('a deletion removes what its preview has shown, and nothing newer or of a new topic with that name', async () => {
  await admin.createTopics({ name: 'old', partitions: 2 });
  for (const [partition, timestamp] of [
    [0, 10],
    [0, 50],
    [0, 20],
    [1, 10],
  ] as const)
    await producer.send({ topic: 'old', partition, timestamp, value: `${partition} ${timestamp}` });
  const preview = async (query: string) => {
    const { topicId, rows } = await visitor.get<DeletionPreview>(`topics/old/deletion-preview?${query}`);
    return { topicId, rows: rows.map(({ partition, before }) => ({ partition, before })) };
  };
  assert.deepEqual((await preview('before=offset&at=9&partition=0')).rows, [{ partition: 0, before: 3 }]);
  const deletion = await preview('before=time&at=30');
  await producer.send({ topic: 'old', partition: 1, timestamp: 5, value: 'late' });
  await visitor.call('DELETE', 'topics/old/records', deletion);
  const { records } = await visitor.search('old', { from: 'oldest' });
  assert.deepEqual(
    records.map(({ value }) => value.text),
    ['late', '0 50', '0 20'],
  );
  audited(/"Deletes records".*"before":1.*succeeded/);

  await admin.deleteTopics('old');
  await admin.createTopics({ name: 'old', partitions: 2 });
  assert.match(await visitor.outcome('DELETE', 'topics/old/records', deletion), /^409.*created again/);
});

test('no change hits a topic that was created again since the page has shown it', async () => {
  await admin.createTopics([{ name: 'reborn', partitions: 1 }, { name: 'target' }]);
  const { topicId } = await admin.describeTopics('reborn');
  await admin.deleteTopics('reborn');
  await admin.createTopics({ name: 'reborn', partitions: 1 });
  await producer.send({ topic: 'reborn', value: 'new' });

  const empty = { format: 'null', text: '' };
  for (const [method, path, body] of [
    ['DELETE', ''],
    ['PATCH', '', { configs: { 'retention.ms': '1' } }],
    ['PATCH', '', { partitions: 2 }],
    ['POST', '/records', { key: empty, value: empty, headers: [] }],
    ['POST', '/records/0/0/resend', { to: 'target' }],
    ['POST', '/redrive', { to: 'target' }],
  ] as const)
    assert.match(await visitor.outcome(method, `topics/reborn${path}?topicId=${topicId}`, body), /created again/, path);
  audited(/"Deletes a topic".*"failed","error":"HTTP 409"/);
  assert.deepEqual((await visitor.search('target')).records, []);
  await visitor.call('POST', 'topics/reborn/records/0/0/resend');
  audited(/"produced":.*"offset":1.*succeeded/);
  await visitor.call('DELETE', `topics/reborn?topicId=${(await admin.describeTopics('reborn')).topicId}`);
});

test('a reset is rejected if the group has moved, or its topic was created again, since the preview', async () => {
  await admin.createTopics(['moved', 'fresh'].map((name) => ({ name, partitions: 1 })));
  const commit = (topic: string, offset: number) => admin.alterGroupOffsets('mover', { topic, partition: 0, offset });
  const preview = (topic: string) => visitor.get(`groups/mover/reset-preview?to=latest&topic=${topic}`);
  const reset = (rows: unknown) => visitor.outcome('PUT', 'groups/mover/offsets', rows);
  await commit('moved', 1);
  await visitor.until('groups/mover', () => {});
  const [moved, fresh] = [await preview('moved'), await preview('fresh')];

  await commit('moved', 2);
  assert.match(await reset(moved), /^409.*moved-0 has changed/);
  await admin.deleteTopics('fresh');
  await admin.createTopics({ name: 'fresh', partitions: 1 });
  assert.match(await reset(fresh), /^409.*created again/);
  const uncommitted = await preview('fresh');
  await commit('fresh', 3);
  assert.match(await reset(uncommitted), /^409.*fresh-0 has changed/);
  assert.deepEqual((await admin.listGroupOffsets('mover')).offsets.map(({ offset }) => offset).sort(), [2, 3]);
});

test('the offsets of one topic are deleted, and the audit log keeps them', async () => {
  await admin.createTopics(['left', 'right'].map((name) => ({ name, partitions: 1 })));
  await admin.alterGroupOffsets(
    'both',
    ['left', 'right'].map((topic) => ({ topic, partition: 0, offset: 7 })),
  );
  for (const seen of ['0:6', '1:7'])
    await eventually(async () =>
      assert.match(await visitor.outcome('DELETE', `groups/both/offsets/left?former=${seen}`), /^409/),
    );
  await visitor.call('DELETE', 'groups/both/offsets/left?former=0:7');
  assert.deepEqual(
    (await admin.listGroupOffsets('both')).offsets.map(({ topic }) => topic),
    ['right'],
  );
  audited(/"former":\[\{"partition":0,"offset":7\}\].*succeeded/);
});

test('a schema is registered only if it is compatible with all that its level demands, and with what the user saw', async () => {
  const check = (schema: object) =>
    visitor.call<CompatibilityResult>('POST', 'subjects/new-value/compatibility', schema);
  const register = (schema: object, after: number) =>
    visitor.outcome('POST', 'subjects/new-value/versions', { ...schema, after });
  const [id, note] = [
    { name: 'id', type: 'int' },
    { name: 'note', type: 'string' },
  ];
  assert.equal((await check(avro(id))).isCompatible, true);
  assert.match(
    await visitor.outcome('POST', 'subjects/new-value/compatibility', { ...avro(), schema: '{' }),
    /^422|"isCompatible":false/,
  );
  assert.match(await register(avro(id), 0), /^200.*"version":1/);
  await registry.setCompatibilityLevel('BACKWARD_TRANSITIVE', 'new-value');
  assert.match(await register(avro(id, { ...note, default: '' }), 0), /^409.*now has version 1/);
  assert.match(await register(avro(id, { ...note, default: '' }), 1), /^200.*"version":2/);

  // It could read version 2, but not version 1.
  assert.match(String((await check(avro(id, note))).messages), /note/);
  assert.match(await register(avro(id, note), 2), /^409.*not compatible/);
  assert.equal((await visitor.get<SchemaVersion>('subjects/new-value/versions/latest')).version, 2);
  audited(/"Registers a schema".*"version":2.*succeeded/);
});

test('a topic and its subject link to each other, and a service that is down gives unknown links', async () => {
  await admin.createTopics({ name: 'linked' });
  await registry.register('linked-value', avro());
  await visitor.until('links?topic=linked', (links) =>
    assert.deepEqual(links, { subjects: ['linked-value'], connectors: null }),
  );
  assert.deepEqual(await visitor.get('links?subject=linked-value'), { topics: ['linked'], connectors: null });
});

test('a configuration shows the value after a reset, and is changed only from the value that the user saw', async () => {
  await admin.createTopics({
    name: 'tuned',
    partitions: 1,
    configs: { 'segment.ms': 5000, 'cleanup.policy': 'compact' },
  });
  const { configs } = await visitor.get<TopicDetails>('topics/tuned');
  assert.deepEqual(
    configs!.flatMap(({ inherited }) => inherited ?? []),
    ['delete', '604800000'],
  );
  const change = (seen: string) =>
    visitor.outcome('PATCH', 'topics/tuned', { configs: { 'segment.ms': '9000' }, former: { 'segment.ms': seen } });
  assert.match(await change('4000'), /^409/);
  assert.match(await change('5000'), /^20/);
});

test('a name that is encoded twice survives a proxy that decodes and resolves the path', async () => {
  await admin.createTopics({ name: 'slashes', partitions: 1 });
  for (const group of ['old/../billing', 'billing'])
    await admin.alterGroupOffsets(group, { topic: 'slashes', partition: 0, offset: 0 });
  await visitor.call('DELETE', 'groups/old%252F..%252Fbilling?encoded=twice');
  const left = (await admin.listGroups()).map(({ groupId }) => groupId).filter((name) => name.endsWith('billing'));
  assert.deepEqual(left, ['billing']);
  assert.match(await visitor.outcome('GET', 'groups/%25?encoded=twice'), /^400/);
});

test('a deletion that times out names its topic, and its outcome is audited as unknown', async () => {
  await admin.createTopics({ name: 'doomed', partitions: 1 });
  const { topicId } = await admin.describeTopics('doomed');
  const lines: object[] = [];
  const properties = { 'read.only': 'false', 'client.client.id': 'hasty', 'client.default.api.timeout.ms': '1000' };
  await using other = await startConsole(broker.bootstrapServers, properties, {
    ...silentLogger,
    info: (fields) => void lines.push(fields),
  });
  broker.faults.fail('DeleteTopics', 'REQUEST_TIMED_OUT', { clientId: 'hasty', times: Number.POSITIVE_INFINITY });
  await eventually(async () =>
    assert.match(
      await new Visitor(other).outcome('DELETE', `topics/doomed?topicId=${topicId}`),
      /^503.*delete topic doomed/,
    ),
  );
  assert.match(JSON.stringify(lines.at(-1)), /"Deletes a topic".*"outcome":"unknown"/);
});
