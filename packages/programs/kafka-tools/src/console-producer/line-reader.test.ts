import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LineReader } from './line-reader.ts';

const reader = (properties: Record<string, string>) => new LineReader(new Map(Object.entries(properties)));
const all = { 'parse.key': 'true', 'parse.headers': 'true' };

test('takes the whole line as the value by default', () => {
  assert.deepEqual(reader({}).read('a\tb'), { key: null, value: 'a\tb', headers: [] });
});

test('reads headers, key and value', () => {
  const { key, value, headers } = reader({ ...all, 'null.marker': 'NIL' }).read(
    'h:1,i:NIL,,\tk\tNIL'.replace(',,', ''),
  );
  assert.deepEqual(
    [key, value, headers],
    [
      'k',
      null,
      [
        ['h', '1'],
        ['i', null],
      ],
    ],
  );
});

test('names the line without a separator, unless errors are ignored', () => {
  const strict = reader({ 'parse.key': 'true' });
  strict.read('a\tb');
  assert.throws(() => strict.read('c'), { message: "No key separator found on line number 2: 'c'" });
  assert.throws(() => reader(all).read('h\tk\tv'), {
    message: "No header key separator found in pair 'h' on line number 1",
  });
  assert.deepEqual(reader({ ...all, 'ignore.error': 'true' }).read('c'), { key: null, value: 'c', headers: [] });
});

test('rejects equal separators', () => {
  assert.throws(() => reader({ 'null.marker': ',' }), {
    message: 'null.marker and headers.separator may not be equal',
  });
});
