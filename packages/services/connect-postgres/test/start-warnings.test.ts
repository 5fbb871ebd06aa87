import assert from 'node:assert/strict';
import { test } from 'node:test';
import { warnOfUnpublished } from '../src/source/publication.ts';
import { captureWith } from './tables.ts';

test('warns that a partitioned table gets no changes while its partitions are published', () => {
  const warnings: string[] = [];
  const tables = ['orders', 'orders_2026'].map((name, id) => {
    return { schema: 'public', name, id, estimatedRows: 0, isLogged: true, isPartitioned: true };
  });
  warnOfUnpublished(tables, new Map([['public.orders_2026', {}]]), captureWith({}, warnings).logger);
  assert.equal(warnings.length, 1);
  assert.match(warnings[0]!, /publish_via_partition_root/);
});
