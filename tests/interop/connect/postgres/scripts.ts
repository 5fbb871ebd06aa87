/** Databases, statements and connectors that run on both implementations. */
import { CREATE_TYPED_TABLES, insertTypedRows } from './column-types.ts';

export interface Script {
  readonly database: string;
  /** Runs before the connectors start. */
  readonly before: readonly string[];
  /** Runs after their snapshots. */
  readonly after: readonly string[];
  /** The settings of each connector by its name, which is also its topic prefix. */
  readonly connectors: Readonly<Record<string, Readonly<Record<string, string>>>>;
}

const modes = (decimal: string, time: string, binary: string): Record<string, string> => ({
  'decimal.handling.mode': decimal,
  'time.precision.mode': time,
  'binary.handling.mode': binary,
});
const ONLY_TIMES = { 'column.include.list': '.*\\.id,.*\\.c_(date|time|interval).*' };

const types: Script = {
  database: 'types',
  before: [...CREATE_TYPED_TABLES, ...insertTypedRows(0)],
  after: [...insertTypedRows(10), 'delete from required where id = 0'],
  connectors: {
    usual: {},
    doubles: {
      ...modes('double', 'connect', 'base64'),
      'hstore.handling.mode': 'map',
      'include.unknown.datatypes': 'true',
    },
    strings: { ...modes('string', 'isostring', 'hex'), 'interval.handling.mode': 'string' },
    micros: {
      ...modes('precise', 'microseconds', 'base64-url-safe'),
      'money.fraction.digits': '1',
      'column.include.list': '.*\\.id,.*\\.c_(time|money|bytea).*',
    },
    nanos: { 'time.precision.mode': 'nanoseconds', ...ONLY_TIMES, 'table.exclude.list': 'public.required' },
    adaptive: { 'time.precision.mode': 'adaptive_time_microseconds', ...ONLY_TIMES },
    structured: { 'time.precision.mode': 'structured', ...ONLY_TIMES, 'table.exclude.list': 'public.required' },
    described: {
      'column.propagate.source.type': '.*',
      'include.unknown.datatypes': 'true',
      'table.exclude.list': 'public.required',
    },
  },
};

const LARGE = `(select string_agg(md5(n::text), '') from generate_series(1, 70) n)`;
const toasted = (table: string): string => `
  create table ${table} (id int primary key, n int, text text, bytea bytea, jsonb jsonb, hstore hstore, texts text[], int4s int[], int8s bigint[], uuids uuid[], byteas bytea[]);
  ${['text', 'bytea', 'jsonb', 'hstore', 'texts', 'int4s', 'int8s', 'uuids', 'byteas'].map((column) => `alter table ${table} alter ${column} set storage external;`).join('')}
  insert into ${table} select 1, 0, large, large::bytea, to_jsonb(large), hstore('a', large), array[large], array_fill(1, '{600}'), array_fill(1::bigint, '{300}'),
    array_fill(md5('')::uuid, '{150}'), array[large::bytea] from ${LARGE} as t(large)`;

const unwrap = (settings: Record<string, string>): Record<string, string> => ({
  'table.include.list': 'public.(orders|whole|zz_done)',
  ...transform('io.debezium.transforms.ExtractNewRecordState', settings),
});

function transform(type: string, settings: Record<string, string>): Record<string, string> {
  const named = Object.entries({ type, ...settings }).map(([name, value]) => [`transforms.t.${name}`, value]);
  return { transforms: 't', ...Object.fromEntries(named) };
}

const changes: Script = {
  database: 'changes',
  before: [
    `create extension hstore; create schema "My-Shop";
     create table orders (id int primary key, item varchar(20) not null, note text default 'none', secret text, code varchar(12));
     create table whole (a int, b text, c text, primary key (b, a)); alter table whole replica identity full;
     create table keyless (a int, b text); alter table keyless replica identity full;
     create table indexed (a int not null, b text); create unique index indexed_a on indexed (a); alter table indexed replica identity using index indexed_a;
     create table "My-Shop"."1 größe" ("the id" int primary key, "2nd_é" text);
     create table parts (id int primary key) partition by range (id); create table parts_low partition of parts for values from (0) to (10);
     insert into orders values (1, 'tea', null, 'pin', 'abcdefgh'), (2, 'jam', 'x', null, null), (3, 'ham', 'y', '', 'a');
     insert into whole values (1, 'one', 'c'); insert into "My-Shop"."1 größe" values (1, 'x'); insert into parts values (1)`,
    toasted('toast'),
    `${toasted('toast_whole')}; alter table toast_whole replica identity full`,
  ],
  after: [
    `insert into orders values (4, 'egg', null, 'pin', 'abcdefgh'); insert into whole values (2, 'two', null); update orders set item = 'pie' where id = 1`,
    'update orders set id = 5 where id = 2',
    'delete from orders where id = 3',
    `update whole set c = c where a = 1; update whole set c = 'd' where a = 1; update whole set a = 3 where a = 2; delete from whole where a = 1`,
    `insert into keyless values (1, 'a'); update keyless set a = 2; delete from keyless`,
    `insert into indexed values (1, 'a'); update indexed set b = 'b'; update indexed set a = 2; delete from indexed`,
    `insert into "My-Shop"."1 größe" values (2, 'y'); insert into parts values (2)`,
    'update toast set n = 1; update toast_whole set n = 1',
    `select pg_logical_emit_message(true, 'audit', 'inside')`,
    `insert into orders values (6, 'fig')`,
    `select pg_logical_emit_message(false, 'other', 'outside')`,
    'truncate whole, keyless',
    `alter table orders add price numeric(6,2) default 1.5; insert into orders values (7, 'nut')`,
    `select pg_replication_origin_create('far')`,
    `select pg_replication_origin_session_setup('far')`,
    `select pg_replication_origin_xact_setup('0/ABC', now()); insert into orders values (8, 'oat')`,
  ],
  connectors: {
    plain: {},
    detailed: {
      'provide.transaction.metadata': 'true',
      'skipped.operations': 'none',
      'binary.handling.mode': 'hex',
      'hstore.handling.mode': 'map',
      'unavailable.value.placeholder': 'hex:6e6f',
      'schema.name.adjustment.mode': 'avro',
      'field.name.adjustment.mode': 'avro',
      'heartbeat.interval.ms': '100',
    },
    narrow: {
      'table.exclude.list': 'public\\.toast_.*,public.parts',
      'column.exclude.list': 'public.whole.c,PUBLIC.orders.id',
      'message.key.columns': 'public.keyless:b,a;(.*).orders:item',
      'skipped.operations': 'd,t',
      'skip.messages.without.change': 'true',
      'message.prefix.include.list': 'aud.*',
      'binary.handling.mode': 'base64',
      'schema.name.adjustment.mode': 'avro_unicode',
      'field.name.adjustment.mode': 'avro_unicode',
      'extended.headers.enabled': 'false',
      'snapshot.select.statement.overrides': 'public.orders',
      'snapshot.select.statement.overrides.public.orders': 'select * from orders where id > 1 order by id desc',
    },
    masked: {
      'schema.include.list': 'public',
      'table.include.list': 'public.whole,public.orders,public.zz_done',
      'tombstones.on.delete': 'false',
      'column.mask.with.3.chars': 'public.orders.secret',
      'column.truncate.to.2.chars': 'public.orders.item',
      'column.mask.hash.SHA-256.with.salt.pepper': 'public.orders.code',
      'column.mask.hash.v2.MD5.with.salt.pepper': 'public.whole.c',
      'datatype.propagate.source.type': '.+\\.INT4',
      'snapshot.include.collection.list': 'public.orders,public.zz_done',
      'publication.autocreate.mode': 'filtered',
    },
    unwrapped: unwrap({}),
    rewritten: unwrap({
      'delete.tombstone.handling.mode': 'rewrite-with-tombstone',
      'add.fields': 'op,table,source.db:database,snapshot,missing',
      'add.headers': 'op,source.schema',
    }),
    dropped: unwrap({ 'delete.tombstone.handling.mode': 'drop', 'add.fields': 'op', 'add.fields.prefix': 'x_' }),
    buried: unwrap({ 'delete.tombstone.handling.mode': 'delete-to-tombstone' }),
    kept: unwrap({ 'delete.tombstone.handling.mode': 'rewrite', 'replace.null.with.default': 'false' }),
    routed: {
      'table.include.list': 'public.(orders|keyless|indexed|zz_done)',
      ...transform('io.debezium.transforms.ByLogicalTableRouter', {
        'topic.regex': '(.*)\\.public\\.(orders|keyless|indexed)',
        'topic.replacement': '$1.all',
        'key.field.regex': '.*\\.(\\w+)',
        'key.field.replacement': 'from_$1',
      }),
    },
  },
};

const outboxOf = (prefix: string, settings: Record<string, string>): Record<string, string> => ({
  'table.include.list': 'public.outbox,public.zz_done',
  ...transform('io.debezium.transforms.outbox.EventRouter', {
    'route.topic.replacement': `${prefix}.event.\${routedByValue}`,
    predicate: 'p',
    ...settings,
  }),
  predicates: 'p',
  'predicates.p.type': 'org.apache.kafka.connect.transforms.predicates.TopicNameMatches',
  'predicates.p.pattern': '.*outbox',
});

const event = (id: number, payload: string): string =>
  `insert into outbox values (md5('${id}')::uuid, 'order', 'k${id}', 'created', ${payload}, '2024-01-01 00:00:0${id}', 0, 2)`;

const outbox: Script = {
  database: 'outbox',
  before: [
    'create table outbox (id uuid primary key, aggregatetype text not null, aggregateid text not null, type text, payload json, at timestamp, part int, version int)',
    event(1, `'{"a": 1}'`),
  ],
  after: [
    event(
      2,
      `'{"s": "x", "big": 12345678901234567, "f": 1.0, "no": null, "none": [], "list": [1, 2], "deep": {"b": true}, "rows": [{"a": 1}, {"a": 2}]}'`,
    ),
    event(3, 'null'),
    event(4, `'{"mixed": [1, "a"]}'`),
    event(5, `'"text"'`),
    `update outbox set type = 'changed'`,
    'delete from outbox',
  ],
  connectors: {
    events: outboxOf('events', {}),
    expanded: outboxOf('expanded', {
      'table.expand.json.payload': 'true',
      'route.tombstone.on.empty.payload': 'true',
      'table.fields.additional.placement': 'type:header:eventType,part:partition',
    }),
    wrapped: outboxOf('wrapped', {
      'table.fields.additional.placement': 'type:envelope:eventType,at:envelope',
      'table.field.event.schema.version': 'version',
      'table.field.event.timestamp': 'at',
      'table.field.event.key': 'id',
    }),
    nulls: outboxOf('nulls', {
      'table.expand.json.payload': 'true',
      'table.json.payload.null.behavior': 'optional_bytes',
    }),
  },
};

export const SCRIPTS = [types, changes, outbox];
