import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { finishNow } from '@skarab/base';
import type { RecordToWrite } from '../records/record-to-write.ts';
import { requestHash, TURN_BYTES } from './request-hash.ts';

const hashOf = (...records: RecordToWrite[]): string => finishNow(requestHash(records));

test('a long value is hashed in several turns', () => {
  const value = new Uint8Array(16 << 20);
  const turns = [...requestHash([{ value }])].length;
  assert(turns >= value.length / TURN_BYTES, `${turns} turns`);
  const changed = value.with(9 << 20, 1);
  assert.equal(hashOf({ value }), hashOf({ value: value.slice() }));
  assert.notEqual(hashOf({ value }), hashOf({ value: changed }));
  assert.notEqual(hashOf({ value }), hashOf({ value, key: 'a' }));
});

test('many records are hashed in several turns', () => {
  const records = Array.from({ length: 10_000 }, () => ({ value: 'x'.repeat(100) }));
  assert([...requestHash(records)].length > 3);
});

test('the hash of short records stays the same', () => {
  const text =
    '[{"key":"a","value":["AQI="],"headers":[["h","1"]],"partition":2},{"key":null,"value":"b","headers":[]}]';
  const records = [{ key: 'a', value: Uint8Array.of(1, 2), headers: { h: '1' }, partition: 2 }, { value: 'b' }];
  assert.equal(hashOf(...records), createHash('sha256').update(text).digest('base64url'));
});
