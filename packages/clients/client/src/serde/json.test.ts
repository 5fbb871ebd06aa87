import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { test } from 'node:test';
import { runInNewContext } from 'node:vm';
import { seededRandom } from '@skarab/base';
import { type JsonOptions, json } from './json.ts';

const write = (value: unknown, options?: JsonOptions, isKey = false) =>
  json(options).serialize(value, { topic: 't', isKey }) as string;
const read = (text: string, options?: JsonOptions) =>
  json(options).deserialize(Buffer.from(text), { topic: 't', isKey: false }, { header: () => undefined });

class Point {
  x = 1;
}
const KEPT = [
  0,
  -0,
  0.1 + 0.2,
  2 ** 53,
  -1e20,
  1e21,
  5e-324,
  2n ** 53n,
  -(10n ** 30n),
  '',
  ', 12345678901234567890',
  null,
];
const CONVERTED = [5n, new Date(0), new Point(), { toJSON: () => 1 }];
const LOST = [
  Number.NaN,
  -1 / 0,
  new Set([1]),
  new Map(),
  Promise.resolve(),
  new Error('e'),
  /a/,
  new Date(Number.NaN),
];

test('a random value is read back as it was written, unless it contains something that is refused', () => {
  const random = seededRandom(1);
  const refused = [...CONVERTED, ...LOST, () => 1, Symbol('s'), [undefined], new Uint8Array(1), Buffer.alloc(1)];
  for (let round = 0; round < 2000; round++) {
    let isRefused = false;
    const make = (depth: number): unknown => {
      const kind = random.int(depth > 2 ? 10 : 20);
      isRefused ||= kind === 0;
      if (kind === 0) return refused[random.int(refused.length)];
      if (kind < 10) return KEPT[random.int(KEPT.length)];
      const parts = Array.from({ length: random.int(4) }, () => make(depth + 1));
      return kind < 15 ? parts : Object.fromEntries(parts.map((part, index) => [['z', '__proto__', 'a'][index], part]));
    };
    const value = [make(0)];
    if (isRefused) assert.throws(() => write(value), { code: 'INVALID_RECORD' });
    else assert.deepEqual(read(write(value)), value);
  }
});

test('numbers keep their digits, wherever they are in the text', () => {
  const numbers = [
    '1212092628029698049',
    '-9007199254740993',
    '99999999999999.99',
    '1.00000000000000000001',
    '1e400',
    '1E-400',
  ];
  for (const number of numbers)
    for (let padding = 0; padding < 20; padding++)
      for (const text of [number, `{"${'1'.repeat(padding)}x":${number}}`, `[${'1,'.repeat(padding)}${number}]`])
        assert.equal(write(read(text)), text);
  assert.deepEqual(read('[\n9007199254740993, 0.10000000000000001, 1.500000000000000000, 0e999]'), [
    2n ** 53n + 1n,
    0.1,
    1.5,
    0,
  ]);
  assert.equal(read('9007199254740993', { roundNumbers: true }), 2 ** 53);
});

test('convert allows other types, but no loss', () => {
  assert.equal(write(CONVERTED, { convert: true }), '[5,"1970-01-01T00:00:00.000Z",{"x":1},1]');
  for (const value of LOST) assert.throws(() => write({ value }, { convert: true }), /in the property value as JSON/);
  assert.equal(write([runInNewContext('({ a: 1, b: undefined })'), Object.create(null)]), '[{"a":1},{}]');
});

test('the order of properties does not tell keys apart', () => {
  const key = { b: [{ y: 1, x: -0 }], a: 1 };
  assert.equal(write(key, {}, true), '{"a":1,"b":[{"x":0,"y":1}]}');
  assert.equal(write({ b: 1, a: 1 }, {}, true), '{"a":1,"b":1}');
  assert.equal(write({ b: 1, a: 1 }, { sortKeys: false }, true), '{"b":1,"a":1}');
  assert.equal(write({ b: 1, a: 1 }), '{"b":1,"a":1}');
});
