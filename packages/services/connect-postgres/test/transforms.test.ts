/** What the comparison with Debezium in tests/interop/connect/postgres leaves out. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  type ConnectRecord,
  type Properties,
  pluginContext,
  type StructSchema,
  schemaOf,
  type TransformPlugin,
} from '@skarab/connector';
import { RecordFactory } from '../src/core/record-factory.ts';
import { eventRouter } from '../src/transforms/event-router.ts';
import { extractNewRecordState } from '../src/transforms/extract-new-record-state.ts';
import { expandJson } from '../src/transforms/json-payload.ts';
import { byLogicalTableRouter } from '../src/transforms/logical-table-router.ts';
import { captureWith, change, column, insert, tableWith } from './tables.ts';

const capture = captureWith();
const table = tableWith(
  capture,
  ['aggregatetype', 'aggregateid', 'payload'].map((name) => column(name, 'text')),
);
const records = new RecordFactory(capture.settings, 'run');
const created: ConnectRecord = records.createChangeRecords(table, insert(1, '1', 'order', 'k', '{"a": 1}'), {})[0]!;
const create = (plugin: unknown, settings: Properties) =>
  (plugin as TransformPlugin).create(pluginContext(plugin as TransformPlugin, settings));

test('other records than change events pass unchanged', () => {
  const heartbeat = records.heartbeat();
  for (const plugin of [extractNewRecordState, eventRouter]) assert.equal(create(plugin, {})(heartbeat), heartbeat);
});

test('each transform returns the same schema object for the records of a table', () => {
  const transforms = [
    create(extractNewRecordState, { 'add.fields': 'op' }),
    create(eventRouter, { 'table.expand.json.payload': 'true', 'table.fields.additional.placement': 'id:envelope' }),
    create(byLogicalTableRouter, { 'topic.regex': '.*', 'topic.replacement': 'all' }),
  ];
  for (const transform of transforms)
    assert.equal(transform(created)!.valueSchema, transform({ ...created })!.valueSchema);
});

test('ExtractNewRecordState routes by a column, and drops the optional fields that a header names', () => {
  const transform = create(extractNewRecordState, {
    'route.by.field': 'aggregatetype',
    'drop.fields.header.name': 'same',
  });
  const result = transform({ ...created, headers: [{ name: 'same', value: ['id', 'payload'] }] })!;
  assert.equal(result.topic, 'order');
  assert.deepEqual(result.value, { id: 1, aggregatetype: 'order', aggregateid: 'k' });
  assert.equal((result.valueSchema as StructSchema).fields.length, 3);
});

test('EventRouter fails on an update if it is told to, and on a column that is missing', () => {
  const [updated] = records.createChangeRecords(table, change(1, undefined, ['1', 'order', 'k', '']), {});
  assert.throws(() => create(eventRouter, { 'table.op.invalid.behavior': 'fatal' })(updated!), { name: 'DataError' });
  const placement = { 'table.fields.additional.placement': 'nowhere:header' };
  assert.throws(() => create(eventRouter, placement)(created), /nowhere is not a valid field name/);
  assert.equal(
    create(eventRouter, { ...placement, 'table.field.additional.missing': 'ignore' })(created)!.topic,
    'outbox.event.order',
  );
});

test('expanded JSON keeps the order of its names, and all fields of the objects in an array', () => {
  const { schema, value } = expandJson('{"b": "\\":", "1": [{"x": {"p": 1}}, {"x": {"q": 2}}]}', 'payload', {
    keepsNulls: false,
    keepsEmptyArrays: false,
    names: 'none',
  });
  assert.deepEqual(
    (schema as StructSchema).fields.map(({ name }) => name),
    ['b', '1'],
  );
  assert.deepEqual(value, { b: '":', 1: [{ x: { p: 1, q: null } }, { x: { p: null, q: 2 } }] });
});

test('ByLogicalTableRouter leaves other topics alone, and rejects a key that is no struct', () => {
  const transform = create(byLogicalTableRouter, {
    'topic.regex': 'p\\.public\\.(t)',
    'topic.replacement': 'all_$1',
    'key.enforce.uniqueness': 'false',
  });
  assert.deepEqual([transform(created)!.topic, transform(created)!.key], ['all_t', { id: 1 }]);
  assert.equal(transform({ ...created, topic: 'p.public.tt' })!.topic, 'p.public.tt');
  assert.throws(() => transform({ ...created, keySchema: schemaOf.string(), key: 'k' }), { name: 'DataError' });
  assert.throws(
    () => create(byLogicalTableRouter, { 'topic.regex': 'a', 'topic.replacement': 'b', 'key.field.regex': 'c' }),
    /key.field.replacement/,
  );
});
