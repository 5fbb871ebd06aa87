import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { AnyRecord } from '../core/consumer/assigned-partition.ts';
import { prepare } from './record-preparation.ts';

test('a deserializer that throws rejects the preparation, also if another one rejects', async () => {
  const deserialize = (bytes: Uint8Array): Uint8Array => bytes;
  const source = {
    topic: 't',
    partition: 0,
    key: { deserialize, prepare: () => Promise.reject(new Error('no schema')) },
    value: {
      deserialize,
      prepare: () => {
        throw new Error('no magic byte');
      },
    },
    keyContext: { topic: 't', isKey: true },
    valueContext: { topic: 't', isKey: false },
  };
  const record = { keyBytes: new Uint8Array(1), valueBytes: new Uint8Array(1) } as AnyRecord;
  await assert.rejects(prepare([record], source)!, /no schema|no magic byte/);
});
