import assert from 'node:assert/strict';
import { test } from 'node:test';
import { column } from '../../test/tables.ts';
import { describeRelation, type TableInfo } from './table-info.ts';

const TEXT = column('', 'text');
const current = (key: string[], ...columns: TableInfo['columns']): TableInfo => ({
  schema: 's',
  name: 'renamed',
  id: 1,
  key,
  columns,
});

/** A name with a star belongs to the replica identity. */
function described(identity: string, names: string[], catalog: TableInfo | undefined): TableInfo {
  const columns = names.map((name) => ({
    name: name.replace('*', ''),
    typeId: TEXT.typeId,
    modifier: -1,
    isIdentity: name.endsWith('*'),
  }));
  return describeRelation(
    { kind: 'relation', id: 1, schema: 's', name: 't', identity, columns },
    catalog,
    () => TEXT.type,
  );
}

test('the columns are those of the message, and the catalog adds only to those with the same name and type', () => {
  const catalog = current(
    ['a'],
    column('a', 'text', { default: "'x'" }),
    column('b', 'numeric', { isRequired: true }),
    column('new', 'text'),
  );
  const { name, columns } = described('d', ['a*', 'b', 'dropped'], catalog);
  assert.equal(name, 't');
  assert.deepEqual(
    columns.map((each) => `${each.name} ${each.type.name} ${each.default} ${each.isRequired}`),
    ["a text 'x' false", 'b text undefined false', 'dropped text undefined false'],
  );
});

test("the key has the catalog's order, unless the primary key was another one at the change", () => {
  const columns = ['a', 'b', 'c'].map((name) => column(name, 'text'));
  assert.deepEqual(described('d', ['a*', 'b*', 'c'], current(['b', 'a'], ...columns)).key, ['b', 'a']);
  assert.deepEqual(described('d', ['a*', 'b', 'c'], current(['c'], ...columns)).key, ['a']);
});

test('the key survives a renamed column and a dropped table', () => {
  assert.deepEqual(described('f', ['old*', 'b*'], current(['a'], column('a', 'text'), column('b', 'text'))).key, [
    'old',
  ]);
  assert.deepEqual(described('d', ['a*', 'b'], undefined).key, ['a']);
  assert.deepEqual(described('f', ['a*', 'b*'], undefined).key, []);
});
