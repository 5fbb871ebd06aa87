import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorCode } from '@skarab/protocol';
import { buildBatch } from '@skarab/records';
import type { Partition } from '../../replica/partition.ts';
import { SourceRecords } from './source-records.ts';

const batchOf = (...offsets: number[]): Uint8Array =>
  buildBatch({
    baseOffset: offsets[0]!,
    records: offsets.map((offset) => ({ offset, timestamp: 0, key: null, value: Buffer.from(`v${offset}`) })),
  });

async function valuesIn(batches: readonly Uint8Array[], offsets: readonly number[]): Promise<string[]> {
  const read = () => ({ errorCode: ErrorCode.NONE, read: { records: Buffer.concat(batches) } });
  const source = new SourceRecords({ read } as unknown as Partition);
  const values: string[] = [];
  for (const offset of offsets) {
    const found = await source.at(offset);
    values.push(typeof found === 'object' && 'value' in found ? Buffer.from(found.value!).toString() : String(found));
  }
  return values;
}

test('returns no other record for an offset that compaction has removed', async () => {
  const gone = 'the record is no longer in the log';
  const values = await valuesIn([batchOf(1, 3), batchOf(5)], [5, 0, 1, 2, 3, 4, 6]);
  assert.deepEqual(values, ['v5', gone, 'v1', gone, 'v3', gone, gone]);
});

test('returns no record from a damaged batch', async () => {
  const damaged = batchOf(0);
  damaged[damaged.length - 2] = 0x39;
  const [first, second] = await valuesIn([damaged, batchOf(1)], [0, 1]);
  assert.match(first!, /^the record cannot be decoded/);
  assert.equal(second, 'v1');
});
