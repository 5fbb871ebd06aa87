import assert from 'node:assert/strict';
import { test } from 'node:test';
import { crc32 } from 'node:zlib';
import { foregroundClock as clock, TimeSlice, ZERO_UUID } from '@skarab/base';
import { isCopyable } from '@skarab/client/batches';
import type { SourceBatch } from '@skarab/connector';
import { batchAt, buildBatch, RecordBatch } from '@skarab/records';
import { addBatches } from './items.ts';
import { type MirroredItem, MirroredPartition } from './mirrored-partition.ts';

/** Returns a message of the format v0, without a key. */
function oldMessage(offset: number): RecordBatch {
  const bytes = Buffer.from(
    `${'00'.repeat(8)}0000000f${'00'.repeat(6)}ffffffff00000001${offset.toString(16).padStart(2, '0')}`,
    'hex',
  );
  bytes.writeUInt8(offset, 7);
  bytes.writeUInt32BE(crc32(bytes.subarray(16)), 12);
  return batchAt(bytes);
}

test('encodes old messages and the rest of a compacted batch again, and keeps track of their offsets', async () => {
  const records = [2, 4, 5, 8].map((offset) => ({ offset, timestamp: offset, key: null, value: Buffer.of(offset) }));
  const compacted = new RecordBatch(
    buildBatch({ baseOffset: 1, lastOffset: 9, deleteHorizonMs: 99, compression: 'lz4', records }),
  );
  const place = { topic: 't', partition: 0 };
  const offsets = { topicId: ZERO_UUID, offset: 3, nextOffset: 12, nextEpoch: -1, endOffset: 12 };

  const items: (MirroredItem & SourceBatch)[] = [];
  await addBatches(
    items,
    { kind: 'batches', ...place, ...offsets, batches: [compacted, oldMessage(10), oldMessage(11)] },
    new MirroredPartition('A', place, 'A.t', 8),
    { compressedBytes: 0, uncompressedBytes: 0, maxBytes: 1000 },
    { clock, slice: new TimeSlice(clock) },
  );

  const described = items.map(({ value, writeContext, sourceOffset }) => {
    const batch = new RecordBatch(value);
    assert.ok(isCopyable(batch) && batch.isValidCrc());
    const copies = [...batch.records()].map((record) => `${record.value![0]}@${record.timestamp}`);
    return `${batch.compressionType} ${copies} ${JSON.stringify([writeContext.ranges.map(({ offset, length }) => [offset, length]), sourceOffset])}`;
  });
  assert.deepEqual(described, [
    'lz4 4@4,5@5,8@8 [[[4,2],[8,1]],{"offset":8,"lastOffset":8,"lastTimestamp":8}]',
    'none 10@-1,11@-1 [[[10,2]],{"offset":11,"lastOffset":11,"lastTimestamp":-1}]',
  ]);
});
