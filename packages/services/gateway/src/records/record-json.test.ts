import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ConsumerRecord } from '@skarab/client';
import { check } from '@skarab/http/api';
import { refuseV1 } from '../requests/kafka-route.ts';
import { packRecord, unpackRecord } from './packed-record.ts';
import { recordToJson } from './record-json.ts';
import { NEW_RECORD } from './record-schemas.ts';

const recordFromJson = (value: unknown) => check(NEW_RECORD, value, refuseV1);
const bytes = Buffer.from([0xff, 0]);

function toJson(value: string | Uint8Array | null, headers: readonly [string, string][] = []): string {
  const record = {
    partition: 1,
    offset: 2,
    timestamp: 3,
    keyBytes: null,
    valueBytes: value === null ? null : Buffer.from(value),
    headers: headers.map(([key, text]) => ({ key, value: Buffer.from(text) })),
  };
  return recordToJson(record as unknown as ConsumerRecord);
}

test('renders values as JSON, text or Base64, on one line', () => {
  const head = '{"partition":1,"offset":2,"timestamp":3,"key":null,';
  assert.equal(toJson('{"n":\n12345678901234567890}'), `${head}"value":{"n": 12345678901234567890}}`);
  assert.equal(toJson('two\nlines'), `${head}"text":"two\\nlines"}`);
  assert.equal(toJson('truely'), `${head}"text":"truely"}`);
  assert.equal(toJson(bytes), `${head}"base64":"/wA="}`);
  const headers = [
    ['a', '1'],
    ['b', '2'],
    ['a', '3'],
  ] as const;
  assert.equal(toJson(null, headers as never), `${head}"value":null,"headers":{"a":["1","3"],"b":"2"}}`);
});

test('reads records with one value, and refuses others', () => {
  const { value, key, headers } = recordFromJson({
    base64: '/wA=',
    key: { base64: '/wA=' },
    headers: { a: ['1', null] },
  });

  assert.deepEqual(
    [value, key, headers],
    [
      bytes,
      bytes,
      [
        ['a', '1'],
        ['a', null],
      ],
    ],
  );

  for (const wrong of [
    {},
    { value: 1, text: 'x' },
    { value: 1, partition: -1 },
    { value: 1, topic: 't' },
    { value: 1, key: 2 },
  ])
    assert.throws(() => recordFromJson(wrong), { status: 400 });
});

test('passes records to other nodes unchanged', () => {
  const record = { key: 'k', value: bytes, headers: { a: bytes, b: null }, partition: 3 };
  const passed = unpackRecord(JSON.parse(JSON.stringify(packRecord(record))));
  assert.deepEqual(passed, { ...record, headers: Object.entries(record.headers), timestamp: undefined });
});
