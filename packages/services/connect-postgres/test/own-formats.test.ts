import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { SourceItem, SourceKey, SourceRecord } from '@skarab/connector';
import { assertFrozen, newerVersionOf, sampleOf } from '../../../../tests/harness/formats.ts';
import { ChangeStream } from '../src/core/change-stream.ts';
import { readOffset } from '../src/core/offset.ts';
import { RecordFactory } from '../src/core/record-factory.ts';
import { SnapshotQueue } from '../src/core/snapshot-queue.ts';
import { TableWatch } from '../src/core/table-watch.ts';
import { captureWith, insert, tableWith } from './tables.ts';

const TABLE = {
  table: 'public.t',
  id: 16_400,
  membership: '1',
  isImplied: false,
  rowFilter: 'id > 0',
  columnList: '1 2',
  columnNames: ['id', null, 'name'],
  fileNode: 16_401,
  files: new Map([[16_400, 16_401]]),
  columnsVersion: '7',
  keyDefinition: 'id int',
  enums: [{ id: 9, labels: ['a'] }],
  topic: { clusterId: 'c', name: 't', topicId: 'id', partitionCount: 2 },
};
const CATALOG = { tables: [TABLE], highestId: 16_500, xmin: 700, version: '1', owner: 'o' };

function pendingSnapshots(): SnapshotQueue {
  const [queue, request] = [new SnapshotQueue(), { table: 'public.t', filter: 'id > 1', surrogateKey: 'id' }];
  queue.add([request]);
  queue.block([request]);
  const progress = { finished: [1], last: { tableId: 2, order: 'o', key: ['5'] } };
  return Object.assign(queue, { progress, isPaused: true, afterKey: ['1'], lastKey: ['9'], signalOffset: 4 });
}

test('an offset has its frozen format, and a newer version is rejected', () => {
  const [capture, watch, items] = [captureWith({}), new TableWatch(), [] as SourceItem[]];
  const start = { lsn: 5n, isStored: true, resume: undefined, walEnd: 90n, endsTransactions: false };
  const stream = new ChangeStream(capture, new RecordFactory(capture.settings, 'run'), start);
  watch.update(CATALOG);
  stream.tables.set(1, tableWith(capture));
  stream.walIdentity = { system_id: '7000', timeline: 2, table_states: watch.encode() };
  stream.snapshotFields = pendingSnapshots().offsetFields();
  stream.accept({ kind: 'BEGIN', xid: 8, lsn: 20n, commitLsn: 40n, commitTimeUs: 1n }, items);
  stream.accept(insert(20, '1', 'a'), items);
  assertFrozen('postgres-source-offset', (items.at(-1) as SourceRecord).sourceOffset);

  const frozen = sampleOf<SourceKey>('postgres-source-offset', 'v1');
  const expected = { systemId: '7000', timeline: 2, lsn: 5n, resume: { xid: 8, lsn: 20n, count: 1 } };
  assert.partialDeepStrictEqual(readOffset(frozen), expected);
  assert.deepEqual(new SnapshotQueue(frozen).offsetFields(), pendingSnapshots().offsetFields());
  const restored = new TableWatch(frozen['table_states']);
  restored.update({ ...CATALOG, tables: [{ ...TABLE, keyDefinition: 'id bigint' }] });
  assert.match(restored.gaps()[0]!.reason, /another definition of its key/);

  const { version, message } = newerVersionOf('postgres-source-offset');
  assert.throws(() => readOffset({ ...frozen, version }), message);
});
