import assert from 'node:assert/strict';
import { test } from 'node:test';
import { placeholderTest } from '@skarab/connect-plugins/debezium';
import { readSettings, type Schema, type SinkRecord, schemaOf } from '@skarab/connector';
import { debeziumOptions, debeziumSinkSettings } from '../sink-settings.ts';
import { ChangeReader, type TableShape } from './changes.ts';
import { parseJdbcUrl } from './jdbc-url.ts';
import { buildStatements, createTarget, formatRow, type Target } from './statements.ts';
import { CREATED, tableChanges } from './table-changes.ts';

const PLACEHOLDER = '__debezium_unavailable_value';
const options = debeziumOptions(
  readSettings(debeziumSinkSettings, {
    'connection.url': 'jdbc:postgresql://db/shop',
    'insert.mode': 'upsert',
    'primary.key.mode': 'record_key',
    'delete.enabled': 'true',
    'schema.evolution': 'basic',
  }),
);
const keySchema = schemaOf.struct({ id: schemaOf.int32() });
const valueSchema = schemaOf.struct({ id: schemaOf.int32(), Note: schemaOf.string() });

function statementsFor(changes: readonly [id: number, note: string | null][]): string[] {
  const [reader, targets] = [new ChangeReader(options), new Map<TableShape, Target>()];
  const columns = ['id', 'note'].map((name) => ({ name, type: 'text', typeName: 'text', baseType: 'text' }));
  const rows = changes.map(([id, Note]) => {
    const record = { topic: 'a.b', keySchema, key: { id }, valueSchema, value: Note === null ? null : { id, Note } };
    const change = reader.read(record as SinkRecord)!;
    if (!targets.has(change.shape)) targets.set(change.shape, createTarget(change.shape, columns));
    return formatRow(change, targets.get(change.shape)!, placeholderTest(PLACEHOLDER));
  });
  return buildStatements(rows, 'upsert');
}

test('changes share a statement until a key comes again, and keep their order', () => {
  const upsert = (values: string): string =>
    `insert into "a_b" ("id","note") overriding system value values ${values} on conflict ("id") do update set "note"=excluded."note"`;

  assert.deepEqual(
    statementsFor([
      [1, "it's"],
      [2, 'b'],
      [1, 'c'],
      [1, null],
      [2, null],
      [1, 'd'],
    ]),
    [
      upsert("('1','it''s'),('2','b')"),
      upsert("('1','c')"),
      `delete from "a_b" where ("id") in (('1'),('2'))`,
      upsert("('1','d')"),
    ],
  );
});

test('no statement contains a placeholder or the character NUL', () => {
  const statements = statementsFor([
    [1, 'a'],
    [2, PLACEHOLDER],
    [3, 'c'],
  ]);
  assert.deepEqual([statements.length, statements.join().includes(PLACEHOLDER)], [3, false]);
  assert.throws(() => statementsFor([[1, 'a\0']]), { code: 'DATA' });
});

test('a column is widened only to a type that holds its old values too', () => {
  const changeOf = (type: string, schema: Schema, comment: string | null = CREATED): string | undefined =>
    tableChanges(
      { table: 't', columns: [{ name: 'a', schema }], keyCount: 0 },
      { columns: [{ name: 'a', type, baseType: type, typeName: '', comment }], hasRows: true },
      options,
    )[0]?.split(' type ')[1];

  const decimal = schemaOf.decimal(4, { parameters: { 'connect.decimal.precision': '6' } });
  assert.deepEqual(
    [
      changeOf('integer', schemaOf.int64()),
      changeOf('real', schemaOf.float64()),
      changeOf('numeric(10,2)', decimal),
      changeOf('bigint', decimal),
    ],
    ['bigint', 'double precision', 'numeric(12,4)', 'numeric'],
  );

  for (const type of ['bigint', 'numeric', 'numeric(20,0)', 'text'])
    assert.equal(changeOf(type, schemaOf.int32()), undefined);
  assert.equal(changeOf('integer', schemaOf.int64(), null), undefined);
  assert.equal(changeOf('character varying(5)', schemaOf.string()), undefined);
});

test('a JDBC URL gives the database, the credentials and the TLS mode', () => {
  const { tls, ...rest } = parseJdbcUrl(
    'jdbc:postgresql://[::1]:6543,b/my%20shop?user=ann&password=p%26w&ssl=true&currentSchema=s',
  )!;
  assert.deepEqual(rest, {
    servers: [
      { host: '::1', port: 6543 },
      { host: 'b', port: 5432 },
    ],
    database: 'my shop',
    user: 'ann',
    password: 'p&w',
    currentSchema: 's',
  });
  assert.equal(tls.mode, 'verify-full');
  for (const url of ['jdbc:mysql://db/shop', 'jdbc:postgresql://a,b:x/shop', 'jdbc:postgresql://db/shop?sslmode=maybe'])
    assert.equal(parseJdbcUrl(url), undefined);
});

test('the reader remembers a bounded number of tables', () => {
  const reader = new ChangeReader(options);
  const shapeOf = (topic: string): TableShape =>
    reader.read({ topic, keySchema, key: { id: 1 }, value: null } as SinkRecord)!.shape;
  const first = shapeOf('first');
  assert.equal(shapeOf('first'), first);
  for (let index = 0; index < 10_000; index++) shapeOf(`other${index}`);
  assert.notEqual(shapeOf('first'), first);
});
