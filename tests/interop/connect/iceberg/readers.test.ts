/** Third-party readers judge the sink's tables, and Iceberg's library changes them between commits. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemRandom } from '@skarab/base';
import { Decimal, type Properties, type Schema, SinkRun, schemaOf, type TestRecord } from '@skarab/connector';
import { until } from '../../../harness/eventually.ts';
import { CREATING, type Filter, READERS, sink, startJudges } from './judges.ts';

const optional = { optional: true };
const named = (name: string) => ({ ...optional, name });
const [LOW, HIGH] = [`${'a'.repeat(15)}\uffff-low`, `${'a'.repeat(15)}🐞-high`];
const [BEFORE, AFTER] = ['1969-12-31T23:59:59.999999', '2026-12-31T12:00:00.000001'];
const [MIN, UUID] = ['-123456789012345678901234567890123456.78', 'f79c3e09-677c-4bbd-a479-3f349cb785e7'];

/** For each column: its schema, two values, what readers return for them, and their literals in a filter. */
const COLUMNS: Record<string, [Schema, unknown[], unknown[], Filter[2][]?]> = {
  id: [schemaOf.int32(), [-1, 1], ['-1', '1'], [-1, 1]],
  big: [schemaOf.int64(optional), [-(2n ** 62n), 2n ** 63n - 1n], ['-4611686018427387904', '9223372036854775807']],
  flag: [schemaOf.boolean(optional), [false, true], [false, true]],
  ratio: [schemaOf.float32(optional), [-0.5, 1.5], [-0.5, 1.5], [-0.5, 1.5]],
  odd: [schemaOf.float64(optional), [-0, Number.NaN], [-0, 'NaN']],
  name: [schemaOf.string(optional), [LOW, HIGH], [LOW, HIGH], [LOW, HIGH]],
  price: [schemaOf.decimal(2, optional), [MIN, '1.28'].map(Decimal.parse), [MIN, '1.28'], [MIN, '1.28']],
  born: [schemaOf.date(optional), [-1, 20818], ['-1', '20818'], ['1969-12-31', '2026-12-31']],
  seen: [
    schemaOf.int64(named('io.debezium.time.MicroTimestamp')),
    [-1n, 1798718400000001n],
    ['-1', '1798718400000001'],
    [BEFORE, AFTER],
  ],
  sent: [
    schemaOf.string(named('io.debezium.time.ZonedTimestamp')),
    [`${BEFORE}Z`, `${AFTER}Z`],
    ['-1', '1798718400000001'],
    [`${BEFORE}+00:00`, `${AFTER}+00:00`],
  ],
  clock: [schemaOf.time(optional), [0, 86_399_999], ['0', '86399999000']],
  token: [schemaOf.string(named('uuid')), [UUID, UUID], [UUID, UUID]],
  blob: [schemaOf.bytes(optional), [Buffer.of(), Buffer.from('AB')], ['', '4142']],
  tags: [schemaOf.array(schemaOf.string(optional), optional), [[], ['a', null]], [[], ['a', null]]],
  counts: [
    schemaOf.map(schemaOf.int32(), schemaOf.string(optional), optional),
    [new Map(), new Map([[1, null]])],
    [[], [['1', null]]],
  ],
  'home address': [
    schemaOf.struct({ city: schemaOf.string(optional) }, optional),
    [{ city: null }, { city: 'Oslo' }],
    [{ city: null }, { city: 'Oslo' }],
  ],
};

const pick = <Value>(get: (column: (typeof COLUMNS)[string]) => Value) =>
  Object.fromEntries(Object.entries(COLUMNS).map(([name, column]) => [name, get(column)]));
const valueSchema = schemaOf.struct(pick(([schema]) => schema));
const VALUES = [pick(([, values]) => values[0]), pick(([, values]) => values[1]), { id: 0 }];
const ROWS = [pick(([, , read]) => read[0]), { ...pick(() => null), id: '0' }, pick(([, , read]) => read[1])];

async function commit(run: SinkRun, records: TestRecord[]): Promise<void> {
  await run.put(records);
  await run.flush(true);
  await until(() => run.metrics.get('iceberg_sink_maintenance_active')!() === 0);
  assert.deepEqual([...run.stalls], []);
}

test('Iceberg tables', async (t) => {
  const judges = await startJudges(t);
  if (judges === undefined) return;
  const { directory, uri, java, assertRows } = judges;
  const start = (table: string, more: Properties) =>
    SinkRun.start(sink, { ...CREATING, 'iceberg.tables': table, ...more }, { random: systemRandom });
  const [rest, hadoop] = [{ 'iceberg.catalog.uri': uri }, { 'iceberg.catalog.warehouse': directory }];

  const assertValues = async (table: string): Promise<void> => {
    await assertRows(table, ROWS, undefined, READERS.slice(0, 3));
    // ClickHouse has no binary type, and no null for a list, a map or a struct.
    await assertRows(
      table,
      ROWS.map((row) => Object.fromEntries(Object.entries(row).slice(0, 12))),
      undefined,
      ['ClickHouse'],
    );
  };

  for (const [codec, partitionBy] of Object.entries({
    zstd: '',
    gzip: 'bucket(id, 7), bucket(name, 7), bucket(price, 7), bucket(born, 7), bucket(seen, 7), hours(sent)',
    snappy: 'truncate(id, 10), truncate(name, 16), year(born), month(seen), day(sent)',
    uncompressed: 'id, big, flag, name, price, born, seen, sent',
  }))
    await t.test(
      `all readers find each value by a filter, with ${codec} and partitions by (${partitionBy})`,
      async () => {
        const settings = {
          'iceberg.tables.default-partition-by': partitionBy,
          'iceberg.tables.write-props.write.parquet.compression-codec': codec,
        };
        await using run = await start(`types.${codec}`, { ...hadoop, ...settings });
        await commit(
          run,
          VALUES.map((value) => ({ topic: 't', valueSchema, value })),
        );

        const table = `${directory}/types/${codec}`;
        await assertValues(table);
        for (const [column, [, , , literals = []]] of Object.entries(COLUMNS))
          for (const [index, literal] of literals.entries()) {
            // DuckDB skips the month and the day -1, which the specification gives to the end of 1969.
            const isMissed = String(literal).startsWith(BEFORE) && partitionBy.includes('month(seen)');
            const readers = READERS.filter((reader) => !(isMissed && reader === 'DuckDB'));
            await assertRows(table, [{ id: index === 0 ? '-1' : '1' }], [column, '=', literal], readers);
          }
      },
    );

  await t.test("DuckDB misses the end of 1969 in the files of Iceberg's own library too", async () => {
    const table = `${directory}/types/snappy`;
    await java({ action: 'compact', table });
    await assertRows(table, [], ['seen', '=', COLUMNS['seen']![3]![0]!], ['DuckDB']);
  });

  for (const [type, catalog] of Object.entries({ rest, hadoop })) {
    const nameOf = (name: string): string => (type === 'rest' ? `rest.${name}` : `${directory}/hadoop/${name}`);

    await t.test(`${type}: upserts and compaction keep every value of the files that Java has written`, async () => {
      await using run = await start(`${type}.values`, {
        ...catalog,
        'iceberg.tables.upsert-mode-enabled': 'true',
        'iceberg.tables.auto-create-props.history.expire.max-snapshot-age-ms': '0',
      });
      const record = (id: unknown, value: object | null) => ({ topic: 't', key: { id }, valueSchema, value });
      const extra = [2, 3, 4, 5, 6, 7, 8, 9, 10];
      await commit(
        run,
        [...VALUES, ...extra.map((id) => ({ id }))].map((value) => record(value['id'], value)),
      );
      for (const id of extra) {
        await commit(run, [record(id, null)]);
        if (id === 3) await java({ action: 'compact', table: nameOf('values') });
        if (id === 8) await assertRows(nameOf('values'), [{ id: '9' }, { id: '10' }], ['id', '>=', 2]);
      }
      assert.equal(run.metrics.get('iceberg_sink_compacted_files_total')!(), 1);
      await assertValues(nameOf('values'));
    });

    await t.test(`${type}: offsets survive the expiry of all our snapshots, and columns go by ID`, async () => {
      const table = nameOf('events');
      const rows = Array.from({ length: 11 }, (_, id) => ({ id, note: `n${id}` }));
      await using first = await start(`${type}.events`, catalog);
      for (const { id, note } of rows.slice(0, 6)) {
        await commit(first, [{ topic: 't', value: { id, old: note } }]);
        if (id === 0) await java({ action: 'compact', table });
      }
      await java({ action: 'rename', table, from: 'old', to: 'note' });
      await java({ action: 'partition', table, column: 'id' });

      for (const round of [0, 1]) {
        await using again = await start(`${type}.events`, catalog);
        for (const value of rows) await commit(again, [{ topic: 't', value }]);
        await assertRows(
          table,
          rows.map(({ id, note }) => ({ id: String(id), note })),
        );
        if (round === 0) await java({ action: 'compact', table });
      }
    });

    await t.test(`${type}: a branch is invisible in main`, async () => {
      for (const branch of ['main', 'audit']) {
        await using run = await start(`${type}.branches`, {
          ...catalog,
          'iceberg.tables.default-commit-branch': branch,
        });
        await commit(run, [{ topic: 't', value: { id: branch } }]);
      }
      await assertRows(nameOf('branches'), [{ id: 'main' }]);
      assert.equal((await java<unknown[]>({ action: 'read', table: nameOf('branches'), branch: 'audit' })).length, 2);
    });
  }
});
