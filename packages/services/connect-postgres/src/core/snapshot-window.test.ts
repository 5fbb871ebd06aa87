import assert from 'node:assert/strict';
import { test } from 'node:test';
import { captureWith, change, column, insert, tableWith } from '../../test/tables.ts';
import type { Message } from './pgoutput.ts';
import { parseSignal } from './signal.ts';
import { SnapshotQueue } from './snapshot-queue.ts';
import { SnapshotWindow, seesAll } from './snapshot-window.ts';

const table = tableWith(captureWith(), [column('n', 'int4'), column('large', 'text')]);

function windowAfter(messages: readonly Message[], skipped: string[] = [], streamed = table): string[] | 'stale' {
  const rows = ['1', '2', '3'].map((id) => [id, '0', 'large']);
  const window = new SnapshotWindow(
    { table, rows, pageIndexes: [0], keyIndexes: [0], lsn: 9n, isLast: false },
    skipped,
  );
  for (const message of messages) window.observe(message, new Map([[1, streamed]]));
  return window.isStale ? 'stale' : [...window.rows()].map(({ tuple }) => tuple.join());
}

test('a window drops the rows that the stream updates, deletes or gives another key', () => {
  assert.deepEqual(windowAfter([change(1, undefined, ['1', '5', 'x']), change(2, ['2', null, null], undefined)]), [
    '3,0,large',
  ]);
  assert.deepEqual(windowAfter([change(1, ['1', null, null], ['7', '0', 'x']), insert(2, '2', '0', 'x')]), [
    '3,0,large',
  ]);
  assert.equal(windowAfter([{ ...change(1, ['1', null, null], undefined), relationId: 2 }]).length, 3);
});

test('a window keeps a row in its new state if the stream does not deliver all of it', () => {
  assert.equal(windowAfter([change(1, undefined, ['1', '5', undefined])])[0], '1,5,large');
  assert.equal(windowAfter([change(1, undefined, ['1', '5', 'x'])], ['u'])[0], '1,5,x');
});

test('a window is read again after a truncate, a change of the columns, and a delete without the key', () => {
  assert.equal(windowAfter([{ kind: 'TRUNCATE', lsn: 1n, relationIds: [1] }]), 'stale');
  assert.equal(windowAfter([insert(1, '9', 'v')], [], tableWith(captureWith())), 'stale');
  assert.equal(windowAfter([change(1, [null, '0', null], undefined)]), 'stale');
});

test('a query that does not see a streamed transaction yet is noticed, also where the ids wrap around', () => {
  assert.deepEqual(
    [9, 10, 11, 12].map((xid) => seesAll('10:12:10', [xid])),
    [true, false, true, false],
  );
  assert.deepEqual(
    [2 ** 32 - 1, 4, 5].map((xid) => seesAll(`${2 ** 32 + 5}:${2 ** 32 + 5}:`, [xid])),
    [true, true, false],
  );
});

test('the queue survives in an offset, and its progress ends with its table', () => {
  const queue = new SnapshotQueue();
  queue.add(['s.a', 's.b', 's.c'].map((name) => ({ table: name, filter: 'n > 1', surrogateKey: null })));
  [queue.afterKey, queue.lastKey] = [
    ['x', '1'],
    ['z', '2'],
  ];
  queue.stop(['s.b']);
  const restored = new SnapshotQueue(queue.offsetFields());
  assert.deepEqual([restored.current, restored.afterKey, restored.lastKey], [queue.current, ['x', '1'], ['z', '2']]);
  restored.endCurrent();
  assert.deepEqual([restored.current?.table, restored.afterKey], ['s.c', undefined]);
  restored.stop('all');
  assert.equal(restored.offsetFields(), undefined);
});

test('a signal names tables by patterns or in quotes, and no content makes it throw', () => {
  const signal = (json: string | null) =>
    parseSignal(
      ['id', 'execute-snapshot', json],
      ['a1', 'a2', 'B (x)'].map((name) => ({ schema: 's', name })),
    );

  const good = signal(JSON.stringify({ 'data-collections': ['S\\.a.', '"s"."B (x)"'], type: 'INCREMENTAL' }));
  assert.deepEqual(good.kind === 'incremental' && good.requests.map((request) => request.table), [
    's.a1',
    's.a2',
    's.B (x)',
  ]);

  const bad = [
    null,
    '',
    '{',
    '7',
    'null',
    '{"data-collections": "s.a1"}',
    '{"data-collections": [1]}',
    '{"data-collections": ["("]}',
    '{"data-collections": ["s.a1"], "additional-conditions": [null]}',
  ];
  for (const json of bad) assert.equal(signal(json).kind, 'invalid', String(json));
});
