import assert from 'node:assert/strict';
import { test } from 'node:test';
import { captureWith, change, column, insert } from '../../test/tables.ts';
import { KeyCollisions } from './key-collisions.ts';
import type { RowChange } from './pgoutput.ts';
import { RowOrder } from './row-order.ts';
import { Table } from './table.ts';
import { UnreadRows } from './unread-rows.ts';

const columns = [column('id', 'int4', { isRequired: true, typeId: 23 })];
const table = new Table({ schema: 'public', name: 't', id: 1, key: ['id'], columns }, captureWith());
const move = (from: string, to: string): RowChange => change(1, [from], [to]);

test('the stream leaves out only the writes of rows after the last one of the snapshot', () => {
  const changes = [
    insert(1, '3'),
    insert(1, '9'),
    insert(1, '10'),
    move('3', '10'),
    move('10', '3'),
    change(1, ['10'], undefined),
  ];
  const kindsWith = (tableIds: number[], order = new RowOrder(table).signature): string => {
    const unread = new UnreadRows(tableIds, { tableId: 1, order, key: ['9'] });
    return changes.map((each) => unread.filterChange(table, each)?.kind[0] ?? '-').join('');
  };
  assert.deepEqual([kindsWith([1]), kindsWith([2]), kindsWith([1], 'another key')], ['II-DUD', 'IIIUUD', 'IIIUUD']);
});

test('a deferrable key is read again only if a row has left it after another may have taken it', () => {
  const collisions = new KeyCollisions();
  const filtersOf = (changes: RowChange[], pending = 0) => {
    for (const each of changes) collisions.observe(table, each);
    return collisions.commit(pending).map(({ filter }) => filter);
  };
  assert.deepEqual(filtersOf([move('1', '2'), move('2', '1')]), [`("id") = ('2')`]);
  assert.deepEqual(filtersOf([move('2', '3'), move('1', '2'), move('2', '2')]), []);
  assert.deepEqual(filtersOf([move('1', '2'), move('2', '1')], 20), [null]);
});
