/** Every column type with values at its limits, as SQL. */

/** A type, then a usual value, then up to three unusual ones. */
const TYPES: Record<string, readonly [type: string, ...values: string[]]> = {
  bool: ['boolean', 't', 'f'],
  int2: ['smallint', '7', '-32768', '32767'],
  int4: ['integer', '7', '-2147483648', '2147483647'],
  int8: ['bigint', '7', '-9223372036854775808', '9223372036854775807'],
  oid: ['oid', '7', '0', '4294967295'],
  float4: ['real', '1.1', '1.4e-45', '3.4028235e38', 'NaN'],
  float8: ['double precision', '1.1', '-0', '1.7976931348623157e308', '-Infinity'],
  numeric: ['numeric', '12.500', '-0.000000000000000000001', '1200000000000000000000000000000', 'NaN'],
  numeric_infinite: ['numeric', '0', 'Infinity', '-Infinity', '0.00'],
  numeric_fixed: ['numeric(38,10)', '1.5', '-9999999999999999999999999999.9999999999', '0', 'NaN'],
  numeric_whole: ['numeric(5)', '128', '-128', '0'],
  numeric_rounded: ['numeric(5,-2)', '1200', '-9999900', '0'],
  money: ['money', '1234.5', '-92233720368547758.08', '92233720368547758.07', '0'],
  text: ['text', 'plain', '', 'tab\there\nline\\N \\ "é€😀"', '\\N'],
  varchar: ['varchar(10)', 'abc', '', '0123456789'],
  char: ['char(4)', 'ab', ''],
  one_byte: ['"char"', 'x'],
  name: ['name', 'pg_class'],
  citext: ['citext', 'MiXed'],
  bytea: ['bytea', '\\xfbff00', '\\x', '\\x5c4e'],
  bit: ['bit', '1', '0'],
  bits: ['bit(12)', '101000000011', '000000000000', '000000000001'],
  varbit: ['varbit', '101', '', '1000000000'],
  varbit_short: ['varbit(10)', '101', '0'],
  date: ['date', '2024-02-29', '0044-03-15 BC', '5874897-12-31', '1582-10-10'],
  date_infinite: ['date', '1969-12-31', 'infinity', '-infinity'],
  time: ['time', '12:34:56.789012', '00:00', '24:00', '12:00:00.5'],
  time3: ['time(3)', '12:34:56.789', '00:00', '23:59:59.999'],
  time0: ['time(0)', '12:34:56'],
  timetz: ['timetz', '12:34:56.789+02', '00:00+15:59', '24:00+00', '23:30-05:30'],
  timestamp: [
    'timestamp',
    '2024-02-29 12:34:56.789012',
    '0044-03-15 12:00 BC',
    '200000-12-31 23:59:59.999999',
    '1969-12-31 23:59:59.9995',
  ],
  timestamp_infinite: ['timestamp', '1970-01-01', 'infinity', '-infinity', '1582-10-10'],
  timestamp3: ['timestamp(3)', '2024-02-29 12:34:56.78', 'infinity', '-infinity', '1969-12-31 23:59:59.999'],
  timestamp0: ['timestamp(0)', '2024-02-29 12:34:00'],
  timestamptz: [
    'timestamptz',
    '2024-02-29 12:34:56.789+05:30',
    '0044-03-15 12:00Z BC',
    '200000-12-31 23:59:59.999999Z',
    '1900-01-01Z',
  ],
  timestamptz3: ['timestamptz(3)', '2024-02-29 12:34:56.7Z', 'infinity', '-infinity'],
  timestamptz0: ['timestamptz(0)', '2024-02-29 12:34:00Z'],
  interval: [
    'interval',
    '1 year 2 mons 3 days 04:05:06.78',
    '-1 year -2 mons +3 days -04:05:06.000001',
    '0',
    '1000 hours 0.000249 sec',
  ],
  interval2: ['interval(2)', '1.25 sec', '-0.5 sec'],
  uuid: ['uuid', 'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11'],
  json: ['json', '{"b": 1,  "a": [null]}', 'null'],
  jsonb: ['jsonb', '{"b": 1,  "a": 12345678901234567890.10}', '"x"'],
  xml: ['xml', '<a>b</a>'],
  inet: ['inet', '192.168.0.1', '::1/64'],
  cidr: ['cidr', '10.0.0.0/8'],
  macaddr: ['macaddr', '08:00:2b:01:02:03'],
  macaddr8: ['macaddr8', '08:00:2b:01:02:03:04:05'],
  int4range: ['int4range', '[1,5]', 'empty', '(,)'],
  int8range: ['int8range', '[1,5]'],
  numrange: ['numrange', '[1.5,2.5)'],
  daterange: ['daterange', '[2024-01-01,infinity)'],
  tsrange: ['tsrange', '[2024-01-01,2024-02-01)'],
  tstzrange: ['tstzrange', '[2024-01-01Z,2024-02-01Z)'],
  multirange: ['int4multirange', '{[1,3),[5,7)}'],
  point: ['point', '(1.5,-2)', '(1e300,0)'],
  line: ['line', '{1,-1,0.5}'],
  lseg: ['lseg', '[(1,2),(3,4)]'],
  box: ['box', '(1,2),(3,4)'],
  path: ['path', '[(1,2),(3,4)]', '((1,2),(3,4),(5,0))'],
  polygon: ['polygon', '((0,0),(1,1),(2,0))', '((0,0),(1,1),(2,0),(0,0))'],
  circle: ['circle', '<(1,2),3>'],
  geometry: [
    'geometry',
    '0101000020E6100000000000000000F03F0000000000000040',
    '0101000000000000000000F03F0000000000000040',
  ],
  geography: ['geography', '0101000020E6100000000000000000F03F0000000000000040'],
  vector: ['vector', '[1,2.5,-0.1]'],
  halfvec: ['halfvec', '[1,2.5,-0.1]'],
  sparsevec: ['sparsevec', '{1:1.5,20:2,3:-1}/25', '{}/3'],
  hstore: ['hstore', 'zebra=>1, b=>NULL, "a \\"q\\""=>"x\\\\y\n", apple=>NULL', ''],
  ltree: ['ltree', 'a.b.c', ''],
  isbn: ['isbn', '0-393-04002-X'],
  tsvector: ['tsvector', 'fat:2 cat:3A'],
  tsquery: ['tsquery', 'fat & cat'],
  pg_lsn: ['pg_lsn', '16/B374D848'],
  enum: ['mood', 'happy', 'so, so'],
  composite: ['pair', '(1,"a b")'],
  domain: ['price', '12.5'],
  domain_of_domain: ['low_price', '1.5'],
  domain_text: ['code', 'abc'],
  bools: ['boolean[]', '{t,f,NULL}', '{}'],
  int2s: ['smallint[]', '{1,-2}'],
  int4s: ['integer[]', '{1,NULL,3}', '{}', '[5:6]={1,2}', '{{1,2},{3,4}}'],
  int8s: ['bigint[]', '{9223372036854775807}'],
  oids: ['oid[]', '{1,2}'],
  float4s: ['real[]', '{1.1,NaN}'],
  float8s: ['float8[]', '{1.1,Infinity}'],
  numerics: ['numeric[]', '{1.50,NULL,100}'],
  numerics_fixed: ['numeric(10,2)[]', '{1.5,-2}'],
  texts: ['text[]', '{a,"b c","",NULL,"NULL","q\\"\\\\{,}"}', '{}'],
  varchars: ['varchar(5)[]', '{a,b}'],
  chars: ['char(3)[]', '{a,b}'],
  byteas: ['bytea[]', '{"\\\\xfbff",NULL}'],
  dates: ['date[]', '{2024-02-29,NULL}'],
  times: ['time[]', '{12:34:56.789012}'],
  timetzs: ['timetz[]', '{12:34:56.789+02}'],
  timestamps: ['timestamp[]', '{"2024-02-29 12:34:56.789012"}'],
  timestamps3: ['timestamp(3)[]', '{"2024-02-29 12:34:56.789"}'],
  timestamptzs: ['timestamptz[]', '{"2024-02-29 12:34:56.789+01"}'],
  intervals: ['interval[]', '{"1 day"}'],
  uuids: ['uuid[]', '{a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11}'],
  jsonbs: ['jsonb[]', '{"{\\"a\\": 1}"}'],
  inets: ['inet[]', '{192.168.0.1}'],
  int4ranges: ['int4range[]', '{"[1,5)"}'],
  moneys: ['money[]', '{1.5}'],
  points: ['point[]', '{"(1,2)"}'],
  enums: ['mood[]', '{happy,"so, so"}'],
  citexts: ['citext[]', '{A,b}'],
  ltrees: ['ltree[]', '{a.b,c}'],
  hstores: ['hstore[]', '{"a=>1"}'],
  geometries: ['geometry[]', '{0101000020E6100000000000000000F03F0000000000000040}'],
  composites: ['pair[]', '{"(1,a)"}'],
  domains: ['code[]', '{abc}'],
};

/**
 * Debezium knows the types of PostGIS and pgvector by their names. These stand-ins print what they are given, so the
 * extensions need not be installed.
 */
const standIn = (name: string): string => `create type ${name};
  create function ${name}_in(cstring) returns ${name} language internal immutable strict as 'textin';
  create function ${name}_out(${name}) returns cstring language internal immutable strict as 'textout';
  create type ${name} (input = ${name}_in, output = ${name}_out, like = text)`;

const entries = Object.entries(TYPES);
const quoted = (value: string | undefined): string =>
  value === undefined ? 'null' : `'${value.replaceAll("'", "''")}'`;
const columns = (constraint: (usual: string) => string): string =>
  entries.map(([name, [type, usual]]) => `c_${name} ${type} ${constraint(quoted(usual))}`).join(', ');
const row = (id: number, index: number): string => `(${id}, ${entries.map(([, values]) => quoted(values[index]))})`;

/** Creates the tables `limits`, `required` (no column may be null) and `defaults` (each column has one). */
export const CREATE_TYPED_TABLES = [
  ...['citext', 'hstore', 'ltree', 'isn'].map((name) => `create extension ${name}`),
  ...['geometry', 'geography', 'vector', 'halfvec', 'sparsevec'].map(standIn),
  `create type mood as enum ('sad', 'so, so', 'happy'); create type pair as (a int, b text);
   create domain price as numeric(8,2); create domain low_price as price; create domain code as varchar(5)`,
  `create table limits (id int primary key, ${columns(() => '')})`,
  `create table required (id int primary key, ${columns(() => 'not null')})`,
  // Debezium fails on a delete if this column cannot be null.
  'alter table required alter c_sparsevec drop not null',
  `create table defaults (id serial primary key, ${columns((usual) => `default ${usual}`)},
     now timestamptz default now(), today date not null default current_date, local timestamp default localtimestamp,
     random uuid default gen_random_uuid(), negative int default -1, sum int default 1 + 2, upper text default upper('a'),
     quote text default 'it''s', nothing varchar(3) default null, whole numeric(6,2) default 3, yes boolean default true,
     identity bigint generated by default as identity, document jsonb default jsonb_build_object())`,
];

/** Inserts the same values with other keys for each `first`. */
export const insertTypedRows = (first: number): string[] => [
  `insert into limits values ${[1, 2, 3, 4, 5].map((index) => row(first + index, index))}`,
  `insert into required values ${row(first, 1)}`,
  `insert into defaults (id, now, today, local, random) values (${first}, null, '2020-01-01', null, null)`,
];
