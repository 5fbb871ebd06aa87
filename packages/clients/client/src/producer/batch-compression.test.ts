import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { test } from 'node:test';
import { compressionTypes, RecordBatch } from '@skarab/records';
import { ProducerBatch, SINGLE } from '../core/producer/producer-batch.ts';
import { compressBatches } from './batch-compression.ts';

const values = Array.from({ length: 300 }, (_, i) => `${i}`.repeat(400).slice(0, 1000));

test('large batches are compressed without blocking the event loop', async () => {
  for (const compression of compressionTypes) {
    const [small, large] = [10, 300].map((count) => {
      const batch = new ProducerBatch({ compression }, SINGLE, Buffer.alloc(1000), 0, 1);
      for (const value of values.slice(0, count)) batch.append({ timestamp: 1, key: null, value }, undefined);
      return batch;
    }) as [ProducerBatch, ProducerBatch];
    let turns = 0;

    const soon = (callback: () => void): void => {
      turns++;
      setImmediate(callback);
    };
    assert.equal(compressBatches([{ batch: small }], { soon }), undefined, compression);

    const compressed = compressBatches([{ batch: small }, { batch: large }], { soon });
    if (compression === 'none') {
      assert.equal(compressed, undefined);
      continue;
    }

    assert.notEqual(compressed, undefined, compression);
    await compressed;
    assert.equal(large.uncompressed, undefined, `${compression}: nothing is left to compress`);

    if (compression === 'snappy' || compression === 'lz4') assert.ok(turns > 4, compression);
    const records = [...new RecordBatch(Buffer.from(large.bytes)).records()];
    assert.deepEqual(
      records.map(({ value }) => String(value)),
      values,
      compression,
    );
  }
});
