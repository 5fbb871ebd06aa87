import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BatchBuilder } from './batch-builder.ts';
import { decodeHeaderKey } from './header-key.ts';
import { RecordBatch } from './record-batch.ts';

test('a header key keeps its bytes through decoding and encoding, even if they are not UTF-8', () => {
  for (const hex of ['61', 'c3a4', 'efbfbd', '61ff00c3a4', 'edb280', 'c3']) {
    const bytes = Buffer.from(hex, 'hex');
    const key = decodeHeaderKey(bytes);
    const builder = new BatchBuilder({});
    builder.append({ timestamp: 0, key: null, value: null, headers: [{ key, value: null }] });
    const batch = Buffer.from(builder.build());
    assert.equal(batch.subarray(-bytes.length - 2, -1).toString('hex'), `0${(bytes.length * 2).toString(16)}${hex}`);
    assert.equal([...new RecordBatch(batch).records()][0]!.headers[0]!.key, key);
  }
  assert.equal(decodeHeaderKey(Buffer.from('ä\ufffd')), 'ä\ufffd');
});
