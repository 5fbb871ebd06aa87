/**
 * Chooses the type of a new column, from a Connect schema or from a value without one. The types are those that
 * Iceberg's sink chooses, except that Debezium's dates and timestamps do not stay numbers. All IDs are 0.
 */
import { isFields, scaleOf } from '@skarab/connect-plugins/data';
import { DataError, Decimal, LogicalType, type Schema, WholeFloat } from '@skarab/connector';
import { baseOf, type Column, childrenOf, MAX_PRECISION, nestedType, type Type } from './types.ts';

export const VARIABLE_DECIMAL = 'io.debezium.data.VariableScaleDecimal';
const MAX_DEPTH = 50;

/** The column type of each temporal schema name, and the nanoseconds in its unit. */
export const TEMPORAL_TYPES = new Map<string | undefined, readonly [type: string, unitNanos?: bigint]>([
  [LogicalType.date, ['date', 86_400_000_000_000n]],
  [LogicalType.time, ['time', 1_000_000n]],
  [LogicalType.timestamp, ['timestamptz', 1_000_000n]],
  ['io.debezium.time.Date', ['date', 86_400_000_000_000n]],
  ['io.debezium.time.Time', ['time', 1_000_000n]],
  ['io.debezium.time.MicroTime', ['time', 1000n]],
  ['io.debezium.time.NanoTime', ['time', 1n]],
  ['io.debezium.time.Timestamp', ['timestamp', 1_000_000n]],
  ['io.debezium.time.MicroTimestamp', ['timestamp', 1000n]],
  ['io.debezium.time.NanoTimestamp', ['timestamp', 1n]],
  ['io.debezium.time.ZonedTimestamp', ['timestamptz']],
  ['io.debezium.time.IsoDate', ['date']],
  ['io.debezium.time.IsoTime', ['time']],
  ['io.debezium.time.IsoTimestamp', ['timestamp']],
]);

const PRIMITIVES = {
  int8: 'int',
  int16: 'int',
  int32: 'int',
  int64: 'long',
  float32: 'float',
  float64: 'double',
  boolean: 'boolean',
  string: 'string',
  bytes: 'binary',
};

/** Returns undefined for a struct without fields, which Parquet cannot store. */
export function typeOfSchema(schema: Schema, isOptional: boolean, depth = 0): Type | undefined {
  const child = (name: string, part: Schema): Column[] =>
    columnOf(name, typeOfSchema(part, isOptional, deeper(depth)), !isOptional && !part.optional);

  if (schema.name === VARIABLE_DECIMAL) return 'string';
  if (schema.name === 'uuid' && schema.type === 'string') return 'uuid';
  if (schema.name === LogicalType.decimal)
    return decimalType(scaleOf(schema), Number(schema.parameters?.['connect.decimal.precision']));
  if (schema.type === 'struct')
    return nested(
      'struct',
      schema.fields.flatMap((field) => child(field.name, field.schema)),
    );
  if (schema.type === 'array') return nested('list', child('element', schema.items));
  if (schema.type === 'map') return nested('map', [...child('key', schema.keys), ...child('value', schema.values)]);
  const [temporal] = TEMPORAL_TYPES.get(schema.name) ?? [];
  // Spark cannot read a table that has a time of day, so Debezium's stay as they are.
  return temporal === undefined || (temporal === 'time' && schema.name !== LogicalType.time)
    ? PRIMITIVES[schema.type]
    : temporal;
}

/** Returns undefined if the value does not reveal a type, such as null or an empty array. */
export function typeOfValue(value: unknown, depth = 0): Type | undefined {
  if (typeof value === 'string' || typeof value === 'boolean') return typeof value;
  if (typeof value === 'bigint' || Number.isSafeInteger(value)) return 'long';
  if (typeof value === 'number' || value instanceof WholeFloat) return 'double';
  if (value instanceof Uint8Array) return 'binary';
  if (value instanceof Date) return 'timestamptz';
  if (value instanceof Decimal) return decimalType(value.scale, 0);
  if (Array.isArray(value))
    return nested(
      'list',
      columnOf('element', commonType(value.flatMap((item) => typeOfValue(item, deeper(depth)) ?? []))),
    );
  const entries = value instanceof Map ? [...value] : Object.entries(isFields(value) ? value : {});
  return nested(
    'struct',
    entries.flatMap(([name, part]) => columnOf(String(name), typeOfValue(part, deeper(depth)))),
  );
}

function commonType(types: readonly Type[]): Type | undefined {
  const [first] = types;
  if (typeof first !== 'object') return first === 'long' && types.includes('double') ? 'double' : first;
  const children = types.filter((type) => baseOf(type) === first.type).flatMap(childrenOf);
  const byName = [...Map.groupBy(children, ({ name }) => name)];
  return nested(
    first.type,
    byName.flatMap(([name, all]) => columnOf(name, commonType(all.map(({ type }) => type)))),
  );
}

const decimalType = (scale: number, precision: number): string =>
  scale > MAX_PRECISION || precision > MAX_PRECISION ? 'string' : `decimal(${MAX_PRECISION}, ${Math.max(0, scale)})`;

const columnOf = (name: string, type: Type | undefined, required = false): Column[] =>
  type === undefined ? [] : [{ id: 0, name, required, type }];

const nested = (kind: 'struct' | 'list' | 'map', children: Column[]): Type | undefined =>
  children.length < (kind === 'map' ? 2 : 1) ? undefined : nestedType(kind, children);

function deeper(depth: number): number {
  if (depth < MAX_DEPTH) return depth + 1;
  throw new DataError(`A column cannot be nested more than ${MAX_DEPTH} levels deep`);
}
