/** Maps Connect schemas to PostgreSQL column types, and formats Connect values in PostgreSQL's text format. */
import { Buffer } from 'node:buffer';
import { jsonText, scaleOf } from '@skarab/connect-plugins/data';
import { DataError, Decimal, LogicalType, type Schema } from '@skarab/connector';
import {
  adaptIsoDate,
  formatDate,
  formatDuration,
  formatStructured,
  formatTime,
  timestampFormatter,
} from './time-formats.ts';

/** Formats a non-null value in PostgreSQL's text format. */
export type Formatter = (value: never) => string;

type Mapping = readonly [type: string, print: Formatter];
type Point = { readonly x: number; readonly y: number };
type Geometry = { readonly wkb: Uint8Array; readonly srid?: number | null };

const hex = (bytes: Uint8Array): string => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('hex');
const float = (value: number): string => (Object.is(value, -0) ? '-0' : String(value));
const point = ({ x, y }: Point): string => `(${x},${y})`;
const vector = (numbers: number[]): string => `[${numbers.join(',')}]`;
/** Quotes and escapes an element of an array literal or an hstore literal. */
const element = (text: string): string => `"${text.replace(/["\\]/g, '\\$&')}"`;

/** The flag that says that an SRID follows. It is a bit in the type field of PostGIS's extended WKB. */
const HAS_SRID = 0x20;

/**
 * Formats a geometry as hexadecimal extended WKB. The SRID is embedded in the bytes, because `geography` does not
 * accept an `SRID=…;` prefix.
 */
function geometry({ wkb, srid }: Geometry): string {
  const isLittleEndian = wkb[0] === 1;
  const flagsAt = isLittleEndian ? 4 : 1;
  if (srid == null || wkb.length < 5 || (wkb[flagsAt]! & HAS_SRID) !== 0) return hex(wkb).toUpperCase();
  const head = Buffer.concat([wkb.subarray(0, 5)], 9);
  head[flagsAt]! |= HAS_SRID;
  new DataView(head.buffer, head.byteOffset).setInt32(5, srid, isLittleEndian);
  return (hex(head) + hex(wkb.subarray(5))).toUpperCase();
}

function hstore(pairs: Iterable<[unknown, unknown]>): string {
  const pair = ([key, value]: [unknown, unknown]): string =>
    `${element(String(key))}=>${value === null ? 'NULL' : element(String(value))}`;
  return Array.from(pairs, pair).join(',');
}

/**
 * Converts a JSON object to an hstore literal.
 *
 * @throws DataError
 */
function hstoreOfJson(json: string): string {
  try {
    return hstore(Object.entries(JSON.parse(json)));
  } catch (cause) {
    throw new DataError('A column of the type hstore needs a JSON object', { cause });
  }
}

/**
 * Converts Debezium's POSITIVE_INFINITY and NEGATIVE_INFINITY (from `decimal.handling.mode=string`) to PostgreSQL's
 * spelling.
 */
const numericOfText = (text: string): string =>
  text.replace(/^POSITIVE_(?=INFINITY$)/, '').replace(/^NEGATIVE_(?=INFINITY$)/, '-');

const PRIMITIVES: Readonly<Record<string, Mapping>> = {
  int8: ['smallint', String],
  int16: ['smallint', String],
  int32: ['integer', String],
  int64: ['bigint', String],
  float32: ['real', float],
  float64: ['double precision', float],
  boolean: ['boolean', String],
  string: ['text', String],
  bytes: ['bytea', (bytes: Uint8Array) => `\\x${hex(bytes)}`],
};

const DATE: Mapping = ['date', formatDate];
const MILLI_TIME: Mapping = ['time', (time: number) => formatTime(time, 3)];
const MILLI_TIMESTAMP: Mapping = ['timestamp', timestampFormatter(3)];

/**
 * Maps each logical type to its column type and formatter. A key, such as `int32 time.Date`, consists of the Connect
 * schema type and the schema name, without the prefix `io.debezium.`.
 */
const LOGICAL_TYPES: Readonly<Record<string, Mapping>> = {
  [`int32 ${LogicalType.date}`]: DATE,
  [`int32 ${LogicalType.time}`]: MILLI_TIME,
  [`int64 ${LogicalType.timestamp}`]: MILLI_TIMESTAMP,
  'int32 time.Date': DATE,
  'int32 time.Time': MILLI_TIME,
  'int64 time.MicroTime': ['time', (time: bigint) => formatTime(Number(time), 6)],
  'int64 time.NanoTime': ['time', (time: bigint) => formatTime(Number(time), 9)],
  'int64 time.Timestamp': MILLI_TIMESTAMP,
  'int64 time.MicroTimestamp': ['timestamp', timestampFormatter(6)],
  'int64 time.NanoTimestamp': ['timestamp', timestampFormatter(9)],
  'int64 time.MicroDuration': ['interval', (micros: bigint) => `${micros} microseconds`],
  'string time.Interval': ['interval', String],
  'string time.IsoDate': ['date', adaptIsoDate],
  'string time.IsoTime': ['time', String],
  'string time.IsoTimestamp': ['timestamp', adaptIsoDate],
  'string time.ZonedTime': ['timetz', String],
  'string time.ZonedTimestamp': ['timestamptz', adaptIsoDate],
  'struct time.StructuredDate': ['date', formatStructured],
  'struct time.StructuredTime': ['time', formatStructured],
  'struct time.StructuredZonedTime': ['timetz', formatStructured],
  'struct time.StructuredTimestamp': ['timestamp', formatStructured],
  'struct time.StructuredZonedTimestamp': ['timestamptz', formatStructured],
  'struct time.StructuredDuration': ['interval', formatDuration],
  'string data.Json': ['json', String],
  'string data.Uuid': ['uuid', String],
  'string data.Xml': ['xml', String],
  'string data.Ltree': ['ltree', String],
  'string data.Tsvector': ['tsvector', String],
  'array data.DoubleVector': ['vector', vector],
  'array data.FloatVector': ['halfvec', vector],
  'struct data.SparseDoubleVector': [
    'sparsevec',
    (sparse: { dimensions: number; vector: Map<number, number> }) =>
      `{${Array.from(sparse.vector, (pair) => pair.join(':')).join(',')}}/${sparse.dimensions}`,
  ],
  'struct data.VariableScaleDecimal': [
    'numeric',
    ({ value, scale }: { value: Uint8Array; scale: number }) => Decimal.fromBytes(value, scale).toPlainString(),
  ],
  'struct data.geometry.Point': ['point', point],
  'struct data.geometry.Circle': [
    'circle',
    (circle: { center: Point; radius: number }) => `<${point(circle.center)},${circle.radius}>`,
  ],
  'struct data.geometry.Line': ['line', ({ a, b, c }: Record<string, number>) => `{${a},${b},${c}}`],
  'struct data.geometry.Geometry': ['geometry', geometry],
  'struct data.geometry.Geography': ['geography', geometry],
};

/**
 * The source column types that the sink reuses when it creates a column. The source connector reports them if
 * `column.propagate.source.type` is set.
 */
const SOURCE_TYPES =
  /^(jsonb|hstore|varbit|citext|inet|cidr|macaddr8?|(int4|int8|num|date|ts|tstz)range|money|oid|point|lseg|path|polygon|box)$/;
/**
 * For each geometric type that Debezium encodes as WKB, the size of the WKB header. The header holds the byte order,
 * the type and the element counts.
 */
const SHAPE_HEADER_SIZES: Readonly<Record<string, number>> = { lseg: 9, path: 9, polygon: 13, box: 13 };

/** The element delimiters of array types that do not use a comma. */
const DELIMITERS: Readonly<Record<string, string>> = { _box: ';', _geometry: ':', _geography: ':' };

/** Returns the PostgreSQL type with which the sink creates a column for this schema. */
export function columnTypeOf(schema: Schema): string {
  const { '__debezium.source.column.type': named = '', '__debezium.source.column.length': length } =
    schema.parameters ?? {};
  const sourceType = named.toLowerCase();
  if (SOURCE_TYPES.test(sourceType)) return sourceType;
  const isLimited = sourceType === 'varchar' && schema.type === 'string' && /^[1-9]\d{0,5}$/.test(length ?? '');
  return isLimited ? `varchar(${length})` : mappingOf(schema, undefined)[0];
}

/**
 * Returns the function that formats values of a schema for an existing column. `target` is the `pg_type` name of the
 * column's type, or of its base type for a domain.
 */
export function createFormatter(schema: Schema, target: string | undefined): Formatter {
  return mappingOf(schema, target)[1];
}

function mappingOf(schema: Schema, target: string | undefined): Mapping {
  const name = schema.name?.replace('io.debezium.', '');
  if (name === 'data.geometry.Geometry' && target !== undefined && Object.hasOwn(SHAPE_HEADER_SIZES, target))
    return [target, (shape: Geometry) => formatShape(shape, target)];
  if (schema.type === 'boolean' && (target === 'bit' || target === 'varbit'))
    return [target, (bit: boolean) => (bit ? '1' : '0')];
  if (name === 'data.Json' && target === 'hstore') return [target, hstoreOfJson];
  if (schema.type === 'string' && target === 'numeric') return [target, numericOfText];
  // Without this, PostgreSQL would interpret the backslashes of the string.
  if (schema.type === 'string' && target === 'bytea') return [target, (text: string) => `\\x${hex(Buffer.from(text))}`];
  if (schema.type === 'bytes' && name === 'data.Bits')
    return bitsMapping(Number(schema.parameters?.['length']), target);
  if (name === LogicalType.decimal) return [numericOf(schema), (decimal: Decimal) => decimal.toPlainString()];
  return LOGICAL_TYPES[`${schema.type} ${name}`] ?? PRIMITIVES[schema.type] ?? compositeMapping(schema, target);
}

/**
 * Maps arrays, maps and structs to column types. An array of simple values becomes a PostgreSQL array. A map becomes an
 * hstore if the column has that type. Everything else becomes JSON.
 */
function compositeMapping(schema: Schema, target: string | undefined): Mapping {
  if (schema.type === 'map' && target === 'hstore') return [target, hstore];
  const json: Mapping = [
    'jsonb',
    (value) => jsonText({ schema, value }, { decimalFormat: 'numeric', replacesNullWithDefault: false }),
  ];
  if (schema.type !== 'array' || (target !== undefined && !target.startsWith('_'))) return json;
  const [type, print] = mappingOf(schema.items, target?.slice(1));
  if (target === undefined && (type === 'jsonb' || type.endsWith('[]'))) return json;
  const item = (value: unknown): string => (value === null ? 'NULL' : element(print(value as never)));
  return [`${type}[]`, (items: unknown[]) => `{${items.map(item).join(DELIMITERS[target ?? ''] ?? ',')}}`];
}

function numericOf(schema: Schema): string {
  const precision = Number(schema.parameters?.['connect.decimal.precision']);
  const scale = scaleOf(schema);
  return Number.isInteger(precision) && precision <= 1000 && scale >= 0 && scale <= precision
    ? `numeric(${precision},${scale})`
    : 'numeric';
}

/**
 * Maps Debezium's `Bits`, which are little-endian bytes. The leading zeros of a `varbit` value are lost, because its
 * length is not recorded.
 */
function bitsMapping(length: number, target: string | undefined): Mapping {
  const isFixed = length < 2 ** 20 && target !== 'varbit';
  const print = (bytes: Uint8Array): string =>
    BigInt(`0x0${hex(Uint8Array.from(bytes).reverse())}`)
      .toString(2)
      .padStart(isFixed ? length : 1, '0');
  return [isFixed ? `bit(${length})` : 'varbit', print];
}

function formatShape(shape: Geometry & { readonly extensions?: Map<string, string> | null }, type: string): string {
  const bytes = Buffer.from(shape.wkb);
  const points: string[] = [];
  for (let at = SHAPE_HEADER_SIZES[type]!; at + 16 <= bytes.length; at += 16)
    points.push(point({ x: bytes.readDoubleLE(at), y: bytes.readDoubleLE(at + 8) }));
  if (type === 'box') return `${points[0]},${points[2]}`;
  // A WKB ring ends with a copy of its first point, which PostgreSQL's `polygon` omits.
  if (type === 'polygon' && points.length > 1) points.pop();
  return type === 'polygon' || shape.extensions?.get('closed') === 'true'
    ? `(${points.join(',')})`
    : `[${points.join(',')}]`;
}
