import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseSeedFile } from './seed-file.ts';

test('reads one message per line and skips empty lines', () => {
  const text =
    '{"topic":"a","key":"k","value":{"id":1},"headers":{"h":"1"}}\r\n\n{"topic":"b","value":null,"partition":2}\n';
  assert.deepEqual(parseSeedFile('x.jsonl', text), [
    { topic: 'a', message: { key: 'k', value: { id: 1 }, headers: { h: '1' } }, place: 'x.jsonl:1' },
    { topic: 'b', message: { value: null, partition: 2 }, place: 'x.jsonl:3' },
  ]);
});

test('names the line of an invalid message', () => {
  const errors: Readonly<Record<string, RegExp>> = {
    'not json': /^x\.jsonl:2: Unexpected token/,
    '{"value":"x"}': /^x\.jsonl:2: "topic" must be a string$/,
    '{"topic":"a"}': /^x\.jsonl:2: a message needs a value/,
    '{"topic":"a","value":"x","header":{}}': /^x\.jsonl:2: unknown field 'header' in a message/,
    '{"topic":"a","value":"x","key":1}':
      /^x\.jsonl:2: the key of a message must be a string, bytes or null, not a number$/,
  };
  for (const [line, message] of Object.entries(errors)) {
    assert.throws(() => parseSeedFile('x.jsonl', `{"topic":"a","value":"x"}\n${line}\n`), { code: 'SEED', message });
  }
});
