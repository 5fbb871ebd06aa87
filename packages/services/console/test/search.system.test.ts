import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { systemClock } from '@skarab/base';
import { schemaHeader } from '@skarab/serde';
import { startCluster } from '@skarab/testing';
import { until } from '../../../../tests/harness/eventually.ts';
import type { Example, SearchProgress, SearchQuery, ShownRecord } from '../src/api/records.ts';
import { FILE_FORMATS } from '../src/core/export-formats.ts';
import { Masks } from '../src/core/masks.ts';
import type { ClusterView } from '../src/host/cluster-view.ts';
import { LogScanner } from '../src/records/log-scanner.ts';
import { fetchOptions, listRanges } from '../src/records/ranges.ts';
import { RecordDecoder } from '../src/records/record-decoder.ts';
import { RecordExport } from '../src/records/record-export.ts';
import type { SearchPlan } from '../src/records/record-search.ts';
import { SchemaDecoder } from '../src/records/schema-decoder.ts';
import { startFixture } from './fixture.ts';
import { startConsole, Visitor } from './visitor.ts';

const directory = mkdtempDisposableSync(join(tmpdir(), 'search-'));
after(() => directory.remove());
mkdirSync(join(directory.path, 'common'));
writeFileSync(join(directory.path, 'common/money.proto'), 'syntax = "proto3"; message Money { int64 cents = 1; }');
const order = 'import "common/money.proto"; message Order { int32 id = 1; string item = 2; Money price = 3; }';
writeFileSync(join(directory.path, 'order.proto'), `syntax = "proto3"; package shop; ${order}`);

const { broker, kafka, admin, producer, registry, visitor, readAuditLog } = await startFixture({
  'mask.fields': 'people:email,vip:email',
  'protobuf.directory': directory.path,
});

async function fill(topic: string, records: readonly object[], partitions = 1): Promise<void> {
  await admin.createTopics({ name: topic, partitions });
  await Promise.all(records.map((record) => producer.send({ topic, value: null, ...record })));
}

const valuesOf = async (topic: string, query: SearchQuery): Promise<string[]> =>
  (await visitor.search(topic, { from: 'oldest', ...query })).records.map(({ value }) => value.text);

const exported = async (topic: string, query: string, user = visitor): Promise<string> =>
  (await user.send('GET', `topics/${topic}/export?${query}`)).text();

const register = (subject: string, fields: readonly object[]) =>
  registry.register(subject, { schema: JSON.stringify({ type: 'record', name: 'Order', fields }) });

test('keys and values that name unknown schemas, by ID or in a header, keep no other from being decoded', async () => {
  const { id } = await register('orders-value', [{ name: 'id', type: 'string' }]);
  const framed = (text: string) => Buffer.from([0, 0, 0, 0, id, 2 * text.length, ...Buffer.from(text)]);
  const keyOf = (n: number) => hash('md5', `${n}`, 'buffer').fill(0, 0, 1).fill(1, 1, 2);
  await fill('orders', [
    { value: 'x', headers: { [schemaHeader(false)]: Buffer.alloc(17, 1) } },
    { value: Buffer.from([0, 0, 0, 9, 9, 2]) },
    ...Array.from({ length: 150 }, (_, n) => ({ key: keyOf(n), value: framed(`order-${n}`) })),
  ]);

  const { records, failed, undecoded } = await visitor.search('orders', {
    from: 'oldest',
    cel: 'value.id == "order-149"',
  });
  assert.deepEqual([records.map(({ value }) => value.schemaId), failed, undecoded], [[id], 2, 2]);
  assert.deepEqual(await valuesOf('orders', { text: '"id": "order-149"' }), ['{"id":"order-149"}']);
  assert.deepEqual(await visitor.get(`schema-ids/${id}`), { uses: [{ subject: 'orders-value', version: 1 }] });
});

test('escaped text is found in keys, values and headers', async () => {
  const json = '{"name": "M\\u00fcller"}';
  await fill('escaped', [
    { key: json },
    { value: json },
    { headers: { a: json } },
    { headers: { Müller: null } },
    { value: 'Muller' },
  ]);
  assert.equal((await valuesOf('escaped', { text: 'Müller' })).length, 4);
});

test('an optional field and a decimal of Avro compare like plain values, and what is shown can be produced', async () => {
  const price = { type: 'bytes', logicalType: 'decimal', precision: 30, scale: 2 };
  await register('plain-value', [
    { name: 'c', type: ['null', 'string'] },
    { name: 'price', type: price },
  ]);
  await fill('plain', []);
  const texts = ['{"c":"Ada","price":12.50}', '{"c":null,"price":1234567890123456789012.01}', '{"c":"x","price":9.00}'];
  for (const text of texts)
    await visitor.call('POST', 'topics/plain/records', {
      key: { format: 'null', text: '' },
      value: { format: 'schema', text },
      headers: [],
    });
  assert.deepEqual(await valuesOf('plain', { cel: 'value.price > 10' }), texts.slice(0, 2));
  assert.deepEqual(await valuesOf('plain', { cel: 'value.c.lowerAscii().substring(1).split("d")[1] == "a"' }), [
    texts[0],
  ]);
  assert.match(await visitor.outcome('GET', 'topics/plain/records?cel=value.c.shout()'), /^400.*calls shout/);
});

test('a chosen decoder applies to the list, the filters and the single record, but never to hidden fields', async () => {
  const value = Buffer.from('\x08\x07\x12\x03tea', 'latin1');
  await fill('raw', [{ key: Buffer.alloc(16, 0xab), value }, { value: 'not Protobuf' }]);
  const chosen = { keyFormat: 'uuid', valueFormat: 'protobuf' } as const;
  for (const filter of [{ cel: 'value["1"] == 7' }, { text: 'abab-abab' }])
    assert.deepEqual(await valuesOf('raw', { ...chosen, ...filter }), ['{"1":7,"2":"tea"}']);
  const { value: other } = await visitor.get<ShownRecord>('topics/raw/records/0/1?valueFormat=protobuf');
  assert.match(`${other.text} ${other.note}`, /^not Protobuf It cannot be decoded/);

  await fill('configs', [{ key: 'connector-a', value: '{"properties":{"connector.class":"A","pin":"hunter2"}}' }]);
  assert.doesNotMatch(String(await valuesOf('configs', { valueFormat: 'text' })), /hunter2/);
  await fill('people', [{ value: '{"name":"Ada","email":"ada@example.com"}' }]);
  for (const path of ['records?', 'records/0/0?', 'export?format=csv&'])
    assert.match(await visitor.outcome('GET', `topics/people/${path}keyFormat=text`), /^403/);
  for (const format of ['csv', 'jsonl'])
    assert.match(await exported('people', `format=${format}&columns=value.email`), /^(?!.*example).*Ada/s);
});

test('a message of protobuf.directory decodes records without a registry', async () => {
  await fill('files', [{ value: Buffer.from('080712037465611a020805', 'hex') }]);
  assert.deepEqual(await visitor.get('topics/files/decoders'), { messages: ['Money', 'shop.Order'] });
  assert.deepEqual(await valuesOf('files', { valueFormat: 'protobuf:shop.Order', cel: 'value.item == "tea"' }), [
    '{"id":7,"item":"tea","price":{"cents":"5"}}',
  ]);
  assert.match(await visitor.outcome('GET', 'topics/files/records?keyFormat=protobuf:Other'), /^400/);
  const common = join(directory.path, 'broken');
  mkdirSync(common);
  writeFileSync(join(common, 'a.proto'), 'syntax = "proto3"; message A { Missing b = 1; }');
  await assert.rejects(startConsole(broker.bootstrapServers, { 'protobuf.directory': common }), /a\.proto.*Missing/);
});

test('the examples of Avro, JSON Schema and each Protobuf message can be produced', async () => {
  const next = { name: 'next', type: ['null', 'Node'] };
  const fields = [
    next,
    { name: 'either', type: ['int', 'string'] },
    { name: 'tags', type: { type: 'array', items: 'string' } },
  ];
  const schemas = {
    AVRO: JSON.stringify({ type: 'record', name: 'Node', fields }),
    JSON: '{"type":"object","properties":{"a":{"type":["null","integer"]},"b":{"enum":["x"]}}}',
    PROTOBUF:
      'syntax = "proto3"; message A { string a = 1; B b = 2; } message B { int32 n = 1; message C { bool c = 1; } }',
  } as const;
  await fill('shapes', []);
  for (const [schemaType, schema] of Object.entries(schemas) as [keyof typeof schemas, string][]) {
    await registry.setCompatibilityLevel('NONE', 'shapes-value');
    await registry.register('shapes-value', { schemaType, schema });
    for (const example of (await visitor.get<{ examples: Example[] }>('subjects/shapes-value/examples')).examples) {
      const value = { format: 'schema', ...example };
      await visitor.call('POST', 'topics/shapes/records', { key: { format: 'null', text: '' }, value, headers: [] });
    }
  }
  assert.deepEqual(await valuesOf('shapes', {}), [
    '{"next":null,"either":{"int":0},"tags":[""]}',
    '{"a":0,"b":"x"}',
    ...['{"a":""}', '{"n":0}', '{"c":false}'],
  ]);
});

test('an end time finds every record of the period, although the timestamps have no order', async () => {
  await fill(
    'times',
    [10, 20, 90, 30, 5, 31].map((timestamp) => ({ timestamp, value: `${timestamp}` })),
  );
  assert.deepEqual(await valuesOf('times', { from: 'time', at: 20, until: 30 }), ['20', '30']);
  assert.deepEqual((await valuesOf('times', { from: 'time', at: 20 })).sort(), ['20', '30', '31', '90']);
  assert.deepEqual(await valuesOf('times', { from: 'newest', until: 20 }), ['5', '20', '10']);
  assert.match(await visitor.outcome('GET', 'topics/times/records?from=live&until=1'), /^400/);
});

test('columns have exact fields, also from beyond the part of a value that a list shows', async () => {
  const value = `{"pad":"${'x'.repeat(3000)}","id":9223372036854775807,"a.b":{"c":[{"d":"ü"}]},"none":null}`;
  await fill('wide', [{ value, headers: { 'x.y': 'z' } }]);
  const columns = 'value.id,value.a.b.c[0].d,value.none,value.constructor,value.a.b.c.length,headers.x.y';
  const { records } = await visitor.search('wide', { columns });
  assert.deepEqual(records[0]!.cells, ['9223372036854775807', 'ü', 'null', null, null, 'z']);
});

test('exported columns keep the types of their values, and the spelling of numbers', async () => {
  await fill('typed', [{ value: '{"r":10.50,"t":1e3,"n":null,"u":"null","a":{"b":[{"c":true}]},"a.b":"dot"}' }]);
  const columns = 'columns=value.r,value.t,value.n,value.u,value.a.b[0].c,value.none';
  assert.match(await exported('typed', `format=csv&${columns}`), /,10\.50,1e3,,"null","true",\r\n$/);
  const fields = '"fields":{"value.r":10.50,"value.t":1e3,"value.n":null,"value.u":"null","value.a.b[0].c":true}';
  assert.ok((await exported('typed', `format=jsonl&${columns}`)).includes(fields));
});

test('an export has all matches with all digits, is audited, and says if it ends at its limit', async () => {
  const json = (n: number) => `{\n"n": ${n}, "id": 9223372036854775807}`;
  await fill(
    'many',
    Array.from({ length: 900 }, (_, n) => ({ partition: n % 2, value: json(n) })),
    2,
  );
  const lines = (await exported('many', 'format=jsonl&cel=value.n%3E=300')).trimEnd().split('\n');
  assert.equal(new Set(lines.map((line) => JSON.parse(line).value.n)).size, 600);
  assert.ok(lines.length === 600 && lines.every((line) => line.includes('9223372036854775807')));
  assert.match(readAuditLog(), /"Exports records".*"many".*"records":600/);

  assert.match(await exported('many', 'format=jsonl&limit=2'), /^(.*\n){2}\{"incomplete":"It ends at its limit.*\n$/);
  assert.doesNotMatch(await exported('many', 'format=jsonl&limit=900'), /incomplete/);
});

test('a CSV export quotes its cells, tells null from empty, and starts no formula', async () => {
  const values = ['=1+1', ' @SUM(A1)', '-2+3', '-2.5', 'a;=cmd', 'a,"b"\nc', ''];
  await fill(
    'sheet',
    values.map((value) => ({ value, timestamp: 0 })),
  );
  const cells = [`"'=1+1"`, `"' @SUM(A1)"`, `"'-2+3"`, '-2.5', `"a;'=cmd"`, '"a,""b""\nc"', '""'];
  assert.deepEqual((await exported('sheet', 'format=csv')).split('\r\n'), [
    '"partition","offset","time","key","value","headers","keyFormat","valueFormat"',
    ...cells.map((cell, offset) => `0,${offset},"1970-01-01T00:00:00.000Z",,${cell},"[]","null","text"`),
    '',
  ]);
});

test('a partition that is offline is named, and the others are searched and exported', async () => {
  await using cluster = await startCluster({ brokers: 2 });
  const kafka = await cluster.client();
  await using own = kafka.admin();
  await using writer = kafka.producer();
  await own.createTopics({ name: 'half', assignment: [[1], [2]] });
  await Promise.all([0, 1].map((partition) => writer.send({ topic: 'half', partition, value: `${partition}` })));
  await cluster.stop(2);
  await until(async () => (await own.describeTopics('half')).partitions[1]!.leader === null);

  await using ownServer = await startConsole(cluster.bootstrapServers);
  const user = new Visitor(ownServer);
  const { records, unread } = await user.search('half');
  assert.deepEqual([records.length, unread], [1, [{ partition: 1, reason: 'it has no leader' }]]);
  assert.match(await exported('half', 'format=csv', user), /\n0,0,.*\r\n"incomplete: Partition 1 was not read/);
  assert.match(await user.outcome('GET', 'topics/half/records?partition=1'), /^503/);
});

test('an export can end with its number of records, so that a cut is noticed', async () => {
  await fill('counted', [{ value: 'a' }, { value: 'b' }]);
  for (const format of ['jsonl', 'csv']) {
    const file = await exported('counted', `format=${format}`);
    assert.equal(await exported('counted', `format=${format}&trailer=true`), `${file}{"exported":2}\n`);
  }
});

test('a record that is not committed is marked wherever it is shown, and is not sent again unawares', async () => {
  await fill('rollback', [{ value: 'plain' }]);
  await using writer = kafka.producer({ transactionalId: 'rollback', transactionTimeoutMs: 600_000 });
  const begin = async (value: string) => {
    const transaction = await writer.beginTransaction();
    await transaction.send({ topic: 'rollback', value });
    return transaction;
  };
  await (await begin('aborted')).abort();
  await (await begin('committed')).commit();
  const open = await begin('open');
  const expected = [undefined, 'aborted', undefined, 'undecided'];
  const marksOf = (records: readonly ShownRecord[]) => records.map(({ transaction }) => transaction);

  const { records } = await visitor.search('rollback', { from: 'oldest', uncommitted: true });
  assert.deepEqual(marksOf(records), expected);
  assert.deepEqual(marksOf((await visitor.search('rollback', { uncommitted: true })).records).reverse(), expected);
  const paths = records.map(({ offset }) => `topics/rollback/records/0/${offset}`);
  assert.deepEqual(marksOf(await Promise.all(paths.map((path) => visitor.get<ShownRecord>(path)))), expected);
  const lines = (await exported('rollback', 'format=jsonl&uncommitted=true')).trimEnd().split('\n');
  assert.deepEqual(marksOf(lines.map((line) => JSON.parse(line))), expected);
  assert.match(
    await exported('rollback', 'format=csv&uncommitted=true'),
    /,"transaction"\r\n.*,\r\n.*,"aborted"\r\n.*,\r\n.*,"undecided"\r\n$/,
  );

  for (const path of [paths[1], paths[3]]) assert.match(await visitor.outcome('POST', `${path}/resend`), /^409/);
  const live = visitor.events<SearchProgress>('GET', 'topics/rollback/records?from=live&uncommitted=true');
  await live.next();
  await visitor.call('POST', `${paths[1]}/resend`, { uncommitted: true });
  for await (const event of live)
    if (event.records!.length > 0) {
      assert.deepEqual(marksOf(event.records!), ['undecided']);
      break;
    }
  await open.abort();
});

test('a value that is too large to decode is found, can be downloaded, and makes an export incomplete', async () => {
  const value = Buffer.alloc(17 << 20, 'x').fill('NEEDLE', 100, 106);
  await using writer = kafka.producer({ maxRequestSize: 20 << 20 });
  await admin.createTopics({ name: 'huge', partitions: 1, configs: { 'max.message.bytes': 20 << 20 } });
  await writer.send({ topic: 'huge', value });

  const { records } = await visitor.search('huge', { text: 'NEEDLE' });
  assert.deepEqual(
    records.map((record) => record.value.format),
    ['oversized'],
  );
  assert.match(await exported('huge', 'format=jsonl'), /\n\{"incomplete":"It lacks .* of 1 record.*\n$/);
  assert.ok(value.equals(await (await visitor.send('GET', 'topics/huge/records/0/0/value')).bytes()));

  await admin.createTopics({ name: 'vip', partitions: 1, configs: { 'max.message.bytes': 20 << 20 } });
  await writer.send({ topic: 'vip', value });
  assert.deepEqual(await valuesOf('vip', { text: 'NEEDLE' }), []);
  assert.match(await visitor.outcome('GET', 'topics/vip/records/0/0/value'), /^403/);
});

test('the next page says what was deleted meanwhile, and does not continue in a topic that was created again', async () => {
  await fill('paged', Array(9).fill({ value: 'x' }));
  const { cursor } = await visitor.search('paged', { from: 'oldest', limit: 2 });
  const deletedCount = async () => (await visitor.search('paged', { from: 'oldest', cursor })).deleted;
  assert.equal(await deletedCount(), 0);
  await admin.deleteRecords({ topic: 'paged', partition: 0, before: 5 });
  assert.equal(await deletedCount(), 3);
  await admin.deleteTopics('paged');
  await admin.createTopics({ name: 'paged', partitions: 1 });
  assert.match(await visitor.outcome('GET', `topics/paged/records?from=oldest&cursor=${cursor}`), /^409/);
});

test('an export says if records were deleted under it, and has none of a topic that was created again', async () => {
  const exportWhile = async (topic: string, disturb: () => Promise<unknown>): Promise<string> => {
    await fill(
      topic,
      [0, 1, 1, 1].map((partition) => ({ partition, value: 'old' })),
      2,
    );
    const view = { admin } as ClusterView;
    const ranges = await listRanges(view, await admin.describeTopics(topic), 'earliest', true);
    const plan = { ...ranges, topic, columns: [], limit: 9, period: [0, Infinity] } as unknown as SearchPlan;
    const decoder = new RecordDecoder(new SchemaDecoder(undefined, systemClock), new Masks([]), topic, {}, undefined);
    await using scanner = new LogScanner(kafka, fetchOptions(true), systemClock, new AbortController().signal);
    let file = '';
    for await (const piece of new RecordExport(plan, decoder, FILE_FORMATS.jsonl).pieces(scanner, undefined)) {
      if (file === '' && piece !== '') await disturb();
      file += piece;
    }
    return file;
  };

  const overtaken = await exportWhile('brief', () => admin.deleteRecords({ topic: 'brief', partition: 1, before: 2 }));
  assert.match(overtaken, /^(.*\n){2}\{"incomplete":"2 offsets had been deleted/);
  const replaced = await exportWhile('replaced', async () => {
    await admin.deleteTopics('replaced');
    await admin.createTopics({ name: 'replaced', partitions: 2 });
    await using writer = kafka.producer();
    for (const value of ['a', 'b', 'c']) await writer.send({ topic: 'replaced', partition: 1, value });
  });
  assert.match(replaced, /^.*"old".*\n\{"incomplete":"Partition 1 .* created again/);
});
