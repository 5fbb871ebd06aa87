import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { test } from 'node:test';
import { AvroSchema } from '@skarab/schemas';
import { avroFromJson } from './avro-json.ts';
import { avroReader } from './avro-reader.ts';
import { avroWriter } from './avro-writer.ts';
import { DEFAULT_LOGICAL_TYPES } from './logical-types.ts';

const typeOf = (schema: unknown) => new AvroSchema(JSON.stringify(schema)).root;
const record = (name: string, ...fields: object[]) => ({ type: 'record', name, fields });

function write(schema: unknown, value: unknown): Buffer {
  return Buffer.from(avroWriter(typeOf(schema), DEFAULT_LOGICAL_TYPES)(value, new Uint8Array(0)));
}

function read(written: unknown, own: unknown, bytes: Uint8Array): unknown {
  return avroReader(typeOf(written), typeOf(own), DEFAULT_LOGICAL_TYPES)(bytes, 0);
}

/** Writes a value with one schema and reads it with another. */
function resolve(written: unknown, own: unknown, value: unknown): unknown {
  return read(written, own, write(written, value));
}

test('records are read into the fields of the reader', () => {
  const written = record(
    'Order',
    { name: 'a', type: 'int' },
    { name: 'gone', type: 'string' },
    { name: 'b', type: 'int' },
  );

  const own = record(
    'Order',
    { name: 'b', type: 'long' },
    { name: 'renamed', aliases: ['a'], type: ['null', 'double'] },
    { name: 'added', type: { type: 'array', items: 'int' }, default: [1] },
  );
  const value = resolve(written, own, { a: 1, gone: 'x', b: 2 });
  assert.deepEqual(value, { b: 2, renamed: 1, added: [1] });
  assert.deepEqual(Object.keys(value as object), ['b', 'renamed', 'added']);

  const strict = record('Order', { name: 'c', type: 'int' });
  assert.throws(
    () => resolve(written, strict, { a: 1, gone: '', b: 2 }),
    /Field c of Order is not in the writer's schema/,
  );
});

test('a field is found by an alias only if the writer has none with its name', () => {
  const fields = (...names: string[]) => names.map((name) => ({ name, type: 'int' }));
  const total = { name: 'total', aliases: ['amount', 'sum'], type: 'int' };
  const value = { total: 1, amount: 2, sum: 3 };
  assert.deepEqual(resolve(record('R', ...fields('total', 'amount')), record('R', total), value), { total: 1 });
  assert.deepEqual(resolve(record('R', ...fields('sum', 'amount')), record('R', total), value), { total: 2 });
  const both = record('R', { ...total, default: 0 }, ...fields('amount'));
  assert.deepEqual(resolve(record('R', ...fields('amount')), both, value), { total: 0, amount: 2 });
});

test('types are promoted', () => {
  for (const [from, to, value, expected = value] of [
    ['int', 'long', 5],
    ['int', 'double', 5],
    ['long', 'float', 5],
    ['float', 'double', 0.5],
    ['string', 'bytes', 'é', Buffer.from('é')],
    ['bytes', 'string', Buffer.from('é'), 'é'],
  ] as const)
    assert.deepEqual(resolve(from, to, value), expected, `${from} to ${to}`);
  assert.throws(() => resolve('string', 'int', 'a'), /Found string, expected int/);
  assert.throws(() => resolve('double', ['null', 'int'], 1), /Found double, expected null, int/);
  const fixed = (name: string, size: number) => ({ type: 'fixed', name, size });
  assert.throws(() => resolve(fixed('F', 2), fixed('F', 1), Buffer.of(1, 2)), /Found F, expected F/);
  assert.deepEqual(resolve(fixed('F', 2), [fixed('a.F', 1), fixed('b.F', 2)], Buffer.of(1, 2)), Buffer.of(1, 2));
});

test('unions are resolved by branch', () => {
  assert.equal(resolve(['null', 'string'], 'string', 'a'), 'a');
  assert.throws(() => resolve(['null', 'string'], 'string', null), /Found null/);
  assert.equal(resolve('int', ['string', 'long', 'int'], 5), 5);
  const [card, cash] = [record('Card', { name: 'n', type: 'int' }), record('Cash', { name: 'n', type: 'int' })];
  assert.deepEqual(resolve([card, cash], [cash, card], { Card: { n: 1 } }), { Card: { n: 1 } });
  assert.deepEqual(resolve(card, [cash, card], { n: 1 }), { Card: { n: 1 } });
  assert.deepEqual(resolve([card, cash], card, { Card: { n: 1 } }), { n: 1 });
});

test('unknown symbols become the default of an enum', () => {
  const size = (symbols: string[], others = {}) => ({ type: 'enum', name: 'Size', symbols, ...others });
  assert.equal(resolve(size(['S', 'M']), size(['M', 'S']), 'M'), 'M');
  assert.equal(resolve(size(['S', 'XL']), size(['S', 'M'], { default: 'M' }), 'XL'), 'M');
  assert.throws(() => resolve(size(['S', 'XL']), size(['S']), 'XL'), /No match for XL in enum Size/);
});

test('missing fields are written with their default', () => {
  const schema = record(
    'R',
    { name: 'a', type: ['string', 'null'], default: 'x' },
    { name: 'b', type: 'int', default: 5 },
  );
  assert.deepEqual(resolve(schema, schema, {}), { a: 'x', b: 5 });
  assert.deepEqual(resolve(schema, schema, { a: null, b: 0 }), { a: null, b: 0 });
});

test('errors name the invalid part', () => {
  const schema = record(
    'R',
    { name: 'list', type: { type: 'array', items: ['null', { type: 'map', values: 'int' }] } },
    { name: 'at', type: ['null', { type: 'long', logicalType: 'timestamp-millis' }], default: null },
    { name: 'price', type: ['null', { type: 'bytes', logicalType: 'decimal', precision: 4, scale: 2 }], default: null },
    { name: 'by', type: ['null', record('Card'), record('Cash')], default: null },
  );
  const fails = (value: unknown, message: RegExp) => assert.throws(() => write(schema, value), message);
  fails(5, /the value is not R: 5/);
  fails({}, /the value.list is not array: undefined/);
  fails({ list: [null, { a: 1.5 }] }, /the value.list\[1\].a is not int: 1.5/);
  fails({ list: [new Map([['a', 1]])] }, /the value.list\[0\] is not map: a Map, not a plain object/);
  fails({ list: [new Date(0)] }, /the value.list\[0\] is not map/);
  fails({ list: [], at: 'today' }, /the value.at is not long \(timestamp-millis\): "today"/);
  fails({ list: [], price: '1.234' }, /the value.price is not bytes \(decimal\): "1.234"/);
  fails({ list: [], price: '100.00' }, /the value.price is not bytes \(decimal\): "100.00"/);
  fails({ list: [], by: {} }, /wrap it as \{ 'Card': … \}, with one of Card, Cash/);
});

test('numbers that a float cannot hold are an error, or the double of a union', () => {
  assert.throws(() => write('float', 1e300), /the value is not float: 1e\+300/);
  assert.throws(() => avroFromJson(typeOf('float'), 1e300, new Uint8Array(0)), /the value is not float/);
  assert.equal(resolve('float', 'float', Number.NEGATIVE_INFINITY), Number.NEGATIVE_INFINITY);
  assert.equal(resolve(['float', 'double'], 'double', 1e300), 1e300);
});

test('malformed bytes are an error, not a crash', () => {
  const invalid: readonly (readonly [unknown, string])[] = [
    ['string', '0a61'],
    ['string', '01'],
    ['long', 'ffffffffffffffffffffff'],
    ['int', ''],
    [['null', 'int'], '04'],
    [{ type: 'array', items: 'null' }, 'feffffff0f'],
    [{ type: 'array', items: 'null' }, 'c09a0c'.repeat(2)],
    // Each block is shorter than the rest of the record.
    [{ type: 'array', items: 'null' }, `${'d00f'.repeat(150)}${'00'.repeat(2000)}`],
    [{ type: 'fixed', name: 'F', size: 8 }, '00'],
    [{ type: 'enum', name: 'E', symbols: ['A'] }, '02'],
  ];

  for (const [schema, hex] of invalid)
    assert.throws(
      () => read(schema, schema, Buffer.from(hex, 'hex')),
      { code: 'CORRUPT_DATA' },
      JSON.stringify(schema),
    );

  const map = { type: 'map', values: { type: 'map', values: 'int' } };
  const hostile = resolve(map, map, JSON.parse('{"__proto__":{"polluted":1}}')) as object;
  assert.deepEqual([Object.keys(hostile), Reflect.get(hostile, 'polluted')], [['__proto__'], undefined]);
});

test('a UUID may be a fixed type', () => {
  const schema = { type: 'fixed', name: 'Id', size: 16, logicalType: 'uuid' };
  const id = '0123abcd-4567-89ab-cdef-0123456789ab';
  assert.equal(write(schema, id).toString('hex'), id.replaceAll('-', ''));
  assert.equal(resolve(schema, schema, id), id);
});

test('blocks may have a negative count and a size', () => {
  assert.deepEqual(
    read({ type: 'array', items: 'int' }, { type: 'array', items: 'int' }, Buffer.from('0304020400', 'hex')),
    [1, 2],
  );
});

const logical = (type: string, logicalType: string, more = {}) => ({ type, logicalType, ...more });
const decimalOf = (scale: unknown) => logical('bytes', 'decimal', { precision: 12, scale });
const [DATE, MILLIS, MICROS] = [
  logical('int', 'date'),
  logical('long', 'timestamp-millis'),
  logical('long', 'timestamp-micros'),
];

test('a value keeps its meaning if the reader has another scale or unit', () => {
  assert.equal(resolve(decimalOf(2), ['null', decimalOf(4)], '12.50'), '12.50');
  assert.equal(resolve(MILLIS, MICROS, new Date(5)), 5000);
  assert.deepEqual(resolve(MICROS, MILLIS, 5000), new Date(5));
  assert.deepEqual(resolve(DATE, MILLIS, new Date('2026-03-04')), new Date('2026-03-04'));
  assert.equal(resolve(logical('int', 'time-millis'), logical('long', 'time-micros'), 7), 7000);
  assert.equal(resolve(MILLIS, MILLIS, 2n ** 63n - 1n), 2n ** 63n - 1n);
  // An invalid logical type is ignored.
  assert.deepEqual(resolve(decimalOf('2'), decimalOf('2'), Buffer.of(1)), Buffer.of(1));
});

test('a value that the reader would change is an error', () => {
  const [refund, payment] = ['Refund', 'Payment'].map((name) => record(name, { name: 'cents', type: 'int' }));
  const samples: readonly (readonly [written: unknown, own: unknown, value: unknown])[] = [
    [MICROS, MILLIS, 5001],
    [MILLIS, logical('long', 'local-timestamp-millis'), 5],
    [logical('long', 'time-micros'), MICROS, 5],
    [decimalOf(2), 'string', '0.65'],
    ['string', decimalOf(2), '12'],
    ['bytes', 'string', Buffer.of(0xff)],
    ['long', 'double', 2n ** 53n + 1n],
    [[refund, payment], ['null', payment], { Refund: { cents: 1 } }],
    [[refund, payment], payment, { Refund: { cents: 1 } }],
  ];
  for (const [written, own, value] of samples) {
    const bytes = write(written, value);
    assert.throws(() => read(written, own, bytes), { name: 'SchemaError' }, JSON.stringify([written, own]));
  }
});

test('a value that the writer would change is an error', () => {
  assert.throws(() => write(DATE, new Date('2026-03-04T05:00:00Z')), /must be midnight in UTC/);
  assert.throws(() => write('string', '\ud83d'), /is not string/);
  const uuid = { ...logical('fixed', 'uuid'), name: 'Id', size: 16 };
  assert.throws(() => write(uuid, `${'0'.repeat(32)}z`), /is not Id/);
});

test('a union takes the branch that holds the value exactly', () => {
  const samples: readonly (readonly [union: unknown[], value: unknown])[] = [
    [['null', 'float', 'double'], 52.5200066],
    [['float', 'int'], 123_456_789],
    [['float', 'long'], 2 ** 40 + 1],
    [[DATE, MILLIS], new Date('2026-03-04T05:06:07Z')],
    [[DATE, 'long'], 5],
    [[MILLIS, 'double'], 5],
    [[decimalOf(2), 'string'], '007'],
    [[decimalOf(2), 'double'], 1.5],
    [[decimalOf(2), { type: 'fixed', name: 'F', size: 1 }], Buffer.of(1)],
  ];
  for (const [union, value] of samples) assert.deepEqual(resolve(union, union, value), value, JSON.stringify(union));
});

test('a value may name any branch of its union', () => {
  assert.deepEqual(write(['int', 'long'], { long: 1 }), Buffer.of(2, 2));
  assert.deepEqual(write(['string', { type: 'enum', name: 'E', symbols: ['A'] }], { E: 'A' }), Buffer.of(2, 0));
  const withMap = ['int', { type: 'map', values: 'int' }];
  assert.deepEqual(resolve(withMap, withMap, { int: 1 }), { int: 1 });
});

test('defaults apply to a field named constructor, and may be NaN', () => {
  const schema = record(
    'R',
    { name: 'constructor', type: 'int', default: 1 },
    { name: 'x', type: 'double', default: 'NaN' },
  );
  assert.deepEqual(resolve(schema, schema, {}), { constructor: 1, x: Number.NaN });
});
