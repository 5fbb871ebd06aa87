import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Decimal, type Properties, schemaOf, type TestRecord, validateConnector } from '@skarab/connector';
import { ObjectStoreError } from '@skarab/object-store';
import { MemorySink, NOON_MS } from './memory-sink.ts';

const records = (...values: unknown[]): TestRecord[] => values.map((value) => ({ topic: 't', value }));

async function filesOf(properties: Properties, given: readonly TestRecord[]): Promise<Record<string, string>> {
  const sink = new MemorySink({ 'flush.size': String(given.length), ...properties });
  await using run = await sink.start();
  await run.put(given);
  await run.flush();
  return sink.files();
}

test('files have the names of Confluent’s sink, and only the offsets of uploaded files are committed', async () => {
  const sink = new MemorySink({ 'format.class': 'io.confluent.connect.s3.format.json.JsonFormat' });
  await using run = await sink.start();
  await run.put(records(0, 1, 2, 3, 4, 5, 6));
  assert.deepEqual(await run.flush(), [{ topic: 't', partition: 0, offset: 6 }]);
  assert.deepEqual(sink.files(), {
    'topics/t/partition=0/t+0+0000000000.json': '0\n1\n2\n',
    'topics/t/partition=0/t+0+0000000003.json': '3\n4\n5\n',
  });
});

test('the field partitioner uses nested fields, and a value cannot leave its directory', async () => {
  const byField = {
    'partitioner.class': 'io.confluent.connect.storage.partitioner.FieldPartitioner',
    'partition.field.name': 'a.b,c',
  };
  assert.deepEqual(Object.keys(await filesOf(byField, records({ a: { b: '../x' }, c: 1 }, { a: null, c: true }))), [
    'topics/t/a.b=..%2Fx/c=1/t+0+0000000000.json',
    'topics/t/a.b=null/c=true/t+0+0000000001.json',
  ]);
});

test('the partitioners by time use the calendar year and the time zone', async () => {
  const hourly = { 'partitioner.class': 'hourly', 'timestamp.extractor': 'RecordField', timezone: 'Asia/Kolkata' };
  const times = records({ timestamp: NOON_MS }, { timestamp: '2026-12-31T18:30:00' });
  assert.deepEqual(Object.keys(await filesOf(hourly, times)), [
    'topics/t/year=2026/month=12/day=31/hour=17/t+0+0000000000.json',
    'topics/t/year=2027/month=01/day=01/hour=00/t+0+0000000001.json',
  ]);
  const periods = {
    'partitioner.class': 'timebased',
    'partition.duration.ms': '600000',
    'path.format': 'YYYY-MM-dd/HHmm/',
    'timestamp.extractor': 'Record',
  };
  const files = await filesOf(periods, [{ topic: 't', value: 1, timestamp: NOON_MS + 1_199_999 }]);
  assert.deepEqual(Object.keys(files), ['topics/t/2026-12-31/1210/t+0+0000000000.json']);
});

for (const [setting, waitMs] of [
  ['rotate.interval.ms', 60_000],
  ['rotate.schedule.interval.ms', 59_000],
] as const)
  test(`${setting} closes a file although no further record comes`, async () => {
    const sink = new MemorySink({ [setting]: '60000' });
    await using run = await sink.start();
    sink.clock.advance(1000);
    await run.put(records(1));
    sink.clock.advance(waitMs - 1);
    assert.deepEqual([run.wantsCommit, (await run.flush())[0]?.offset], [false, 0]);
    sink.clock.advance(1);
    assert.deepEqual([run.wantsCommit, (await run.flush())[0]?.offset, sink.values()], [true, 1, [1]]);
  });

test('a new schema begins a file, unless schema.compatibility converts the record', async () => {
  const id = schemaOf.int32();
  const old = schemaOf.struct({ id }, { version: 1 });
  const wide = schemaOf.struct({ id, note: schemaOf.string({ defaultValue: '-' }) }, { version: 2 });
  const given = [
    { topic: 't', valueSchema: wide, value: { id: 1, note: 'a' } },
    { topic: 't', valueSchema: old, value: { id: 2 } },
  ];
  assert.deepEqual(Object.values(await filesOf({}, given)), ['{"id":1,"note":"a"}\n']);
  assert.deepEqual(Object.values(await filesOf({ 'schema.compatibility': 'BACKWARD' }, given)), [
    '{"id":1,"note":"a"}\n{"id":2,"note":"-"}\n',
  ]);
  assert.deepEqual(Object.values(await filesOf({ 'schema.compatibility': 'FORWARD' }, given.toReversed())), [
    '{"id":2}\n{"id":1}\n',
  ]);
});

test('keys, headers and tombstones go to files of their own', async () => {
  const properties = {
    'store.kafka.keys': 'true',
    'keys.format.class': 'json',
    'store.kafka.headers': 'true',
    'headers.format.class': 'json',
    'behavior.on.null.values': 'write',
    's3.compression.type': 'gzip',
    'json.decimal.format': 'NUMERIC',
  };

  const price = { valueSchema: schemaOf.decimal(2), value: Decimal.parse('1.50') };
  const given = [
    { topic: 't', key: 'a', ...price, headers: [{ name: 'h', value: 7 }] },
    { topic: 't', key: 'a', value: null },
  ];
  assert.deepEqual(await filesOf(properties, given), {
    'topics/t/partition=0/t+0+0000000000.json.gz': '1.50\n',
    'topics/t/partition=0/t+0+0000000000.keys.json.gz': '"a"\n',
    'topics/t/partition=0/t+0+0000000000.headers.json.gz': '[{"key":"h","value":"7"}]\n',
    'topics/t/tombstone/t+0+0000000001.keys.json.gz': '"a"\n',
    'topics/t/tombstone/t+0+0000000001.headers.json.gz': '[]\n',
  });
});

test('byte arrays are stored as they are, with their separator', async () => {
  const properties = { 'format.class': 'bytearray', 'format.bytearray.separator': '\\u001e\\n' };
  const large = 'x'.repeat(200_000);
  assert.deepEqual(await filesOf(properties, records(Buffer.from('a'), large, 'ü')), {
    'topics/t/partition=0/t+0+0000000000.bin': `a\x1e\n${large}\x1e\nü\x1e\n`,
  });
});

test('a record that cannot be stored fails the task, or is rejected if errors are tolerated', async () => {
  await assert.rejects(filesOf({}, records(null)), /tombstone; set behavior.on.null.values/);
  const sink = new MemorySink({ 'errors.tolerance': 'all', 'partitioner.class': 'field', 'partition.field.name': 'a' });
  await using run = await sink.start();
  await run.put(records({ a: 1 }, null, { a: [] }, { a: 'x'.repeat(2000) }, { a: 1 }, { a: 1 }));
  assert.equal((await run.flush())[0]?.offset, 6);
  assert.deepEqual([run.rejected.map(({ record }) => record.origin.offset), sink.values().length], [[1, 2, 3], 3]);
});

test('validation names the setting that must change, also for a bucket that rejects access', async () => {
  const { sink, properties, store } = new MemorySink();
  const findProblems = async (more: Properties): Promise<string[]> =>
    (await validateConnector(sink, { ...properties, ...more })).map(({ setting }) => setting);
  assert.deepEqual(await findProblems({ 'partitioner.class': 'timebased' }), ['partition.duration.ms', 'path.format']);
  assert.deepEqual(
    await findProblems({ 'partitioner.class': 'timebased', 'partition.duration.ms': '1', 'path.format': 'qq' }),
    ['path.format'],
  );
  assert.deepEqual(await findProblems({ timezone: 'Mars/Olympus' }), ['timezone']);
  store.get = () => Promise.reject(new ObjectStoreError('UNAVAILABLE', 'away'));
  assert.deepEqual(await findProblems({}), []);
  store.get = () => Promise.reject(new ObjectStoreError('REFUSED', 'denied'));
  assert.deepEqual(await findProblems({}), ['s3.bucket.name']);
});
