import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Properties, StructSchema } from '@skarab/connector';
import { captureWith, change, column, insert, tableWith } from '../../test/tables.ts';
import type { RowChange } from './pgoutput.ts';
import { RecordFactory } from './record-factory.ts';
import type { ColumnInfo } from './table-info.ts';

const PLACEHOLDER = { 'unavailable.value.placeholder': 'no' };

function recordOf(columns: ColumnInfo[], made: RowChange, settings: Properties = {}, warnings: string[] = []) {
  const capture = captureWith(settings, warnings);
  const [record] = new RecordFactory(capture.settings, 'run').createChangeRecords(
    tableWith(capture, columns),
    made,
    {},
  );
  const { before, after } = record!.value as Record<string, Record<string, unknown>>;
  return { before, after, fields: ((record!.valueSchema as StructSchema).fields[1]!.schema as StructSchema).fields };
}

test("an unchanged TOAST value is a placeholder of its column's type", () => {
  const placeholderOf = (type: string, settings: Properties = {}): unknown =>
    recordOf([column('v', type)], change(1, undefined, ['1', undefined]), { ...PLACEHOLDER, ...settings }).after!['v'];
  for (const type of ['text', 'jsonb', 'xml']) assert.equal(placeholderOf(type), 'no');
  assert.deepEqual(placeholderOf('bytea'), Buffer.from('no'));
  for (const mode of ['base64', 'base64-url-safe', 'hex'])
    assert.equal(placeholderOf('bytea', { 'binary.handling.mode': mode }), 'no');
  assert.equal(placeholderOf('hstore'), '{"no":"no"}');
  assert.deepEqual(placeholderOf('hstore', { 'hstore.handling.mode': 'map' }), new Map([['no', 'no']]));
  assert.deepEqual(placeholderOf('text[]'), ['no']);
  assert.deepEqual(placeholderOf('float8[]'), [110, 111]);
  assert.deepEqual(placeholderOf('timestamp[]'), [110n, 111n]);
  for (const type of ['numeric', 'bool[]', 'numeric[]', 'path', 'geometry', 'varbit', 'vector'])
    assert.notEqual(placeholderOf(type) ?? null, null, type);
});

test('an unchanged TOAST value comes from the old row if that has it, and is never the null of a column that the old row lacks', () => {
  const columns = [column('v', 'text')];
  assert.equal(recordOf(columns, change(1, ['1', 'large'], ['1', undefined], true)).after!['v'], 'large');
  assert.equal(recordOf(columns, change(1, ['1', null], ['1', undefined]), PLACEHOLDER).after!['v'], 'no');
});

test('a null from before SET NOT NULL stays null, but a column that the old row lacks gets its zero', () => {
  const columns = [column('n', 'int4', { isRequired: true, default: '5' }), column('m', 'int4', { isRequired: true })];
  const { after, fields } = recordOf(columns, insert(1, '1', null, '2'));
  assert.deepEqual(after, { id: 1, n: null, m: 2 });
  assert.deepEqual([fields[1]!.schema.optional, fields[1]!.schema.defaultValue], [true, undefined]);
  assert.deepEqual(recordOf(columns, change(1, ['1', null, null], undefined)).before, { id: 1, n: 5, m: 0 });
});

test('a value that its field cannot hold becomes null with a warning, or fails with the name of its column', () => {
  const [columns, warnings] = [[column('n', 'numeric', { isRequired: true })], [] as string[]];
  assert.equal(recordOf(columns, insert(1, '1', 'NaN'), {}, warnings).after!['n'], null);
  assert.match(warnings[0]!, /Set decimal.handling.mode/);
  assert.throws(
    () => recordOf(columns, insert(1, '1', 'NaN'), { 'event.converting.failure.handling.mode': 'fail' }),
    /public\.t\.n/,
  );
  assert.throws(() => recordOf(columns, insert(1, '1', 'NaN'), { 'message.key.columns': 'public.t:n' }), {
    name: 'DataError',
  });
});

test('a mask applies although another rule matches the column too', () => {
  const settings = {
    'column.truncate.to.3.chars': '.*',
    'column.propagate.source.type': '.*',
    'column.mask.with.2.chars': '.*\\.v',
  };
  assert.equal(recordOf([column('v', 'jsonb')], insert(1, '1', 'secret'), settings).after!['v'], '**');
});

test('columns keep names that objects treat specially, and two with the same adjusted name are rejected', () => {
  const { after } = recordOf([column('__proto__', 'text'), column('constructor', 'text')], insert(1, '1', 'a', null));
  assert.equal(JSON.stringify(after), '{"id":1,"__proto__":"a","constructor":null}');
  assert.throws(
    () =>
      tableWith(captureWith({ 'field.name.adjustment.mode': 'avro' }), [column('a-b', 'text'), column('a b', 'text')]),
    /same name/,
  );
});

test('a delete whose replica identity lacks a column of the key fails, or if that is tolerated has a null there', () => {
  const warnings: string[] = [];
  const keysWith = (settings: Properties): unknown[] => {
    const capture = captureWith(settings, warnings);
    const [records, table] = [new RecordFactory(capture.settings, 'run'), tableWith(capture)];
    return [1, 2].map(
      (lsn) => records.createChangeRecords(table, change(lsn, [null, 'unique'], undefined), {})[0]!.key,
    );
  };
  assert.throws(() => keysWith({}), /Set REPLICA IDENTITY FULL/);
  assert.deepEqual(keysWith({ 'event.processing.failure.handling.mode': 'warn' }), [{ id: null }, { id: null }]);
  assert.equal(warnings.length, 1);
});
