import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { test } from 'node:test';
import { CorruptDataError } from '@skarab/base';
import { buildBatch } from './batch-builder.ts';
import { compressionTypes } from './compression-type.ts';
import { RecordBatch } from './record-batch.ts';
import { RecordReader, readHeadersAt } from './record-reader.ts';

const records = [
  { timestamp: 1000, key: Buffer.from('k'), value: Buffer.from('value'), headers: [{ key: 'h', value: null }] },
  { timestamp: 999, key: null, value: null, offset: 7 },
  { timestamp: 2 ** 41, key: Buffer.alloc(0), value: Buffer.alloc(300, 'x') },
];

test('finds the same records as the decoder, with every codec', () => {
  for (const compression of compressionTypes) {
    const batch = new RecordBatch(buildBatch({ baseOffset: 5, compression, records }));
    const reader = new RecordReader(batch);
    for (const expected of batch.records()) {
      assert.ok(reader.next());
      const view = (start: number, size: number) => (size < 0 ? null : reader.bytes.subarray(start, start + size));
      assert.deepEqual([reader.offset, reader.timestamp], [expected.offset, expected.timestamp]);
      assert.deepEqual(view(reader.keyStart, reader.keySize), expected.key);
      assert.deepEqual(view(reader.valueStart, reader.valueSize), expected.value);
      assert.deepEqual(readHeadersAt(reader.bytes, reader.headersStart), expected.headers);
    }
    assert.equal(reader.next(), false);
  }
});

test('rejects a record whose fields exceed its size', () => {
  const bytes = buildBatch({ records: [{ timestamp: 0, key: null, value: Buffer.from('abc') }] });
  bytes[bytes.length - 5] = 40;
  assert.throws(() => new RecordReader(new RecordBatch(bytes)).next(), CorruptDataError);
});
