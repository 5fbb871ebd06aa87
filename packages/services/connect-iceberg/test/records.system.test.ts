import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Random, seededRandom } from '@skarab/base';
import { Decimal, type Schema, schemaOf } from '@skarab/connector';
import { seeds } from '../../../../tests/harness/seeds.ts';
import { currentSchema } from '../src/core/metadata.ts';
import { createTransform } from '../src/core/partitioning.ts';
import { scalarConverter } from '../src/core/scalar-converters.ts';
import { compareScalars, encodeScalar, prefixOf, upperBoundOf } from '../src/core/scalars.ts';
import { leavesOf } from '../src/core/types.ts';
import { commit, events, Lake, range, TOLERANT } from './lake.ts';

const json = (...values: unknown[]) => values.map((value) => ({ topic: 't', value }));

test('bucket gives the hashes of the specification', () => {
  const cases = [
    ['int', 34, 2017239379],
    ['long', 34, 2017239379],
    ['decimal(9, 2)', '14.20', -500754589],
    ['date', '2017-11-16', -653330422],
    ['time', '22:31:08', -662762989],
    ['timestamptz', '2017-11-16T14:31:08.000001-08:00', -1207196810],
    ['string', 'iceberg', 1210000089],
    ['uuid', 'f79c3e09-677c-4bbd-a479-3f349cb785e7', 1488055340],
    ['binary', 'AAECAw==', -188683207],
  ] as const;
  for (const [type, value, hash] of cases)
    assert.equal(
      createTransform('bucket[2147483647]', type)(scalarConverter(type, undefined)(value)!),
      hash & 0x7fffffff,
      type,
    );
});

test('times and truncate round down below zero', () => {
  for (const unit of ['year', 'month', 'day', 'hour']) assert.equal(createTransform(unit, 'timestamp')(-1n), -1);
  assert.deepEqual(
    [createTransform('truncate[10]', 'int')(-1), createTransform('truncate[50]', 'decimal(9, 2)')(1065n)],
    [-10, 1050n],
  );
  assert.throws(() => createTransform('truncate[10]', 'int')(-(2 ** 31)), /out of range/);
});

test('bounds end between code points, and enclose their value', () => {
  const upper = ['a🐞c', 'a\u{10ffff}c', '\u{10ffff}\u{10ffff}c', 'a\ud7ffc', 'a🐞'].map((value) =>
    upperBoundOf(value, 2),
  );
  assert.deepEqual([prefixOf('a🐞c', 2), ...upper], ['a🐞', 'a🐟', 'b', undefined, 'a\ue000', 'a🐞']);
  assert.deepEqual(['🐟', '🐞', '\uffff', 'a', ''].sort(compareScalars), ['', 'a', '\uffff', '🐞', '🐟']);
  assert.deepEqual(
    [0n, 128n, -128n].map((value) => encodeScalar('decimal(38, 2)', value).toString('hex')),
    ['00', '0080', '80'],
  );
});

test('a value is converted only if its column holds it exactly', () => {
  const cases: [type: string, fitting: unknown, result: unknown, ...rejected: unknown[]][] = [
    ['int', '12', 12, 1.5, 2 ** 31, 2n ** 40n, '', '0x10', true],
    ['long', '9007199254740993', 9007199254740993n, 0.5, 2n ** 63n, Number.NaN],
    ['float', 0.1, Math.fround(0.1), 16_777_217, 0.123456789, 1e300],
    ['double', 3n, 3, 9007199254740993n, Decimal.parse('0.12345678901234567890'), '1e999'],
    ['decimal(4, 2)', 12.5, 1250n, 1.234, 100, 'NaN'],
    ['decimal(30, 2)', 0.1, 10n, Number('12345678901234567.89')],
    ['boolean', 'TRUE', true, 'yes', 1],
    ['string', { a: [1] }, '{"a":[1]}', '\ud800', Buffer.of(1)],
    ['fixed[1]', 'AQ==', Buffer.of(1), 'AQI=', '!'],
    ['date', '1969-12-31', -1, '2026-02-30', '2026-01-01T01:00', 0.5],
    ['time', 1, 1000n, '24:00:00', -1],
    [
      'timestamp',
      '1969-12-31 23:59:59.999999',
      -1n,
      '2026-01-01T00:00:00.0000001',
      '2026-01-01T00:00+01:00',
      1_700_000_000_123_456,
    ],
  ];
  for (const [type, fitting, result, ...rejected] of cases)
    assert.deepEqual(
      [fitting, ...rejected].map(scalarConverter(type, undefined)),
      [result, ...rejected.map(() => undefined)],
      type,
    );
});

/** Returns a random schema, and a generator of its values with the values that the table should have. */
function randomType(random: Random, depth: number): [Schema, () => [unknown, unknown]] {
  const optional = random.int(2) === 0;
  const of = (schema: Schema, next: () => [unknown, unknown]): ReturnType<typeof randomType> => [
    { ...schema, optional },
    () => (optional && random.int(4) === 0 ? [null, null] : next()),
  ];
  const oneOf = (schema: Schema, ...values: unknown[]) =>
    of(schema, () => Array(2).fill(values[random.int(values.length)]) as [unknown, unknown]);
  const kind = random.int(depth === 0 ? 4 : 12);
  if (kind === 0) return oneOf(schemaOf.string(), '', '\ufeffa', '🐞');
  if (kind === 1) return oneOf(schemaOf.float64(), 0, -0, Number.NaN);
  if (kind === 2) return oneOf(schemaOf.int64(), -(2n ** 63n), 0n);
  if (kind === 3) return oneOf(schemaOf.boolean(), true, false);

  const [[a, nextA], [b, nextB]] = [randomType(random, depth - 1), randomType(random, depth - 1)];
  const both =
    (count: () => number, build: (items: unknown[], side: number) => unknown, next = [nextA, nextA]) =>
    () => {
      const pairs = range(0, count()).map((index) => next[index]!());
      return [0, 1].map((side) =>
        build(
          pairs.map((pair) => pair[side]),
          side,
        ),
      ) as [unknown, unknown];
    };
  const some = (): number => random.int(3);
  if (kind < 7)
    return of(
      schemaOf.array(a),
      both(some, (items) => items),
    );
  if (kind < 9)
    return of(
      schemaOf.map(schemaOf.int32(), a),
      both(some, (items, side) => (side ? items.map((value, key) => ({ key, value })) : new Map(items.entries()))),
    );
  const struct = <Value>([x, y]: Value[]) =>
    Object.fromEntries([
      ['__proto__', x!],
      ['a.b', y!],
    ]);
  return of(
    schemaOf.struct(struct([a, b])),
    both(() => 2, struct, [nextA, nextB]),
  );
}

for (const seed of seeds(3))
  test(`nested values survive writing and reading, seed ${seed}`, async (t) => {
    const [lake, random] = [new Lake(t), seededRandom(seed)];
    const types = range(0, 30).map(() => randomType(random, 4));
    const named = <Value>(values: Value[]) => Object.fromEntries(values.map((value, index) => [`c${index}`, value]));
    const valueSchema = schemaOf.struct(named([schemaOf.int32(), ...types.map(([schema]) => schema)]));
    const rows = range(0, [1, 3, 60][seed % 3]!).map((id) => [[id, id], ...types.map(([, next]) => next())]);
    await commit(
      await lake.start(),
      rows.map((row) => ({ topic: 't', valueSchema, value: named(row.map(([given]) => given)) })),
    );
    assert.deepEqual(
      await lake.rows(),
      rows.map((row) => row.map(([, stored]) => stored)),
    );
  });

test('reads columns of several pages and row groups', async (t) => {
  const lake = new Lake(t, { 'iceberg.tables.write-props.write.parquet.compression-codec': 'uncompressed' });
  const values = range(0, 300).map((id) => ({
    id: BigInt(id),
    a: `${id}`.repeat(4000),
    b: ['', `${id}`.repeat(3000)],
  }));
  await commit(await lake.start(), json(...values));
  assert.deepEqual(await lake.rows(), values.map(Object.values));
});

test('adds columns for JSON without schemas, but not for a rejected record', async (t) => {
  const lake = new Lake(t, TOLERANT);
  const run = await lake.start();
  await commit(
    run,
    json({ id: 1, later: null }, { id: 1.5, junk: 1 }, 'text', { ID: 2 }, null, {
      id: 2,
      later: [{ a: 1 }, { a: 0.5, b: true }],
    }),
  );
  const columns = leavesOf(currentSchema((await lake.view()).metadata).fields).map(
    ({ name, type }) => `${name} ${type}`,
  );
  assert.deepEqual(
    [columns, await lake.ids(), run.rejected.length],
    [['id long', 'later.element.a double', 'later.element.b boolean'], [1, 2], 3],
  );
});

test('matches columns in any letter case, and makes them optional, if configured', async (t) => {
  const lake = new Lake(t, {
    'iceberg.tables.schema-case-insensitive': 'true',
    'iceberg.tables.schema-force-optional': 'true',
  });
  await commit(await lake.start(), [
    { topic: 't', valueSchema: schemaOf.struct({ id: schemaOf.int32() }), value: { id: 1 } },
    ...json({ ID: 2 }, {}),
  ]);
  assert.deepEqual(await lake.rows(), [[null], [1], [2]]);
});

test('routes by patterns, and counts the records that match none', async (t) => {
  const patterns = { 'iceberg.table.db.a.route-regex': 'a|both', 'iceberg.table.db.b.route-regex': 'both' };
  const lake = new Lake(t, { 'iceberg.tables': 'db.a,db.b', 'iceberg.tables.route-field': 'to', ...patterns });
  const run = await lake.start();
  await commit(run, json({ id: 1, to: 'a' }, { id: 2, to: 'both' }, { id: 3, to: 'aa' }));
  assert.deepEqual(
    [await lake.ids('db.a'), await lake.ids('db.b'), run.metrics.get('iceberg_sink_unrouted_records_total')!()],
    [[1, 2], [2], 1],
  );
});

test('a route field cannot name a path', async (t) => {
  const lake = new Lake(t, {
    ...TOLERANT,
    'iceberg.tables': '',
    'iceberg.tables.dynamic-enabled': 'true',
    'iceberg.tables.route-field': 'to',
  });
  const [run, names] = [await lake.start(), ['../x.y', 'db./etc', 'db..t', 'db.t.metadata', 'db.a%2Fb', 't', 'db.t\n']];
  await commit(run, json(...[...names, 'DB.T'].map((to) => ({ id: 1, to }))));
  assert.deepEqual([await lake.ids(), run.rejected.length], [[1], names.length]);
});

test('bounds its memory with thousands of partitions', async (t) => {
  const lake = new Lake(t, { 'iceberg.tables.default-partition-by': 'id', 'iceberg.buffer.max.bytes': '100000' });
  const run = await lake.start();
  await run.put(events(0, 2000));
  assert.ok(Number(run.metrics.get('iceberg_sink_buffered_bytes')!()) <= 100_000);
  assert.ok(lake.store.objects.size > 1900);
  await run.flush(true);
  assert.deepEqual(await lake.ids(), range(0, 2000));
});
