/** Converts the value of a record to a row of a table. */
import { getOrInsert } from '@skarab/base';
import { type Fields, fieldOf, isFields, kindOf } from '@skarab/connect-plugins/data';
import { DataError, Decimal, type Properties, type Schema, WholeFloat } from '@skarab/connector';
import { type MappedField, nameMappingOf } from './name-mapping.ts';
import { scalarConverter } from './scalar-converters.ts';
import { type Column, childrenOf, type Row } from './types.ts';

/** Returns the index of the column for a field of a record. */
export type ColumnFinder = (columns: readonly Column[], name: string) => number | undefined;

export interface ConverterOptions {
  readonly find: ColumnFinder;
  /** Called for each value that has no column. */
  readonly onUnknown: (path: string, value: unknown) => void;
  /** Recognizes a value that stands for the previous value of a top-level column. It becomes `undefined`. */
  readonly isUnchanged?: ((value: unknown) => boolean) | undefined;
  /** Returns the value for a column that a record lacks. Default: null. */
  readonly defaultOf?: (columnId: number) => unknown;
  /** Whether a plain number is rejected for a time, instead of counting as milliseconds. */
  readonly needsTimeUnit?: boolean | undefined;
}

/** Finds a column by its name, or else by a name in the table's name mapping. */
export function createFinder(properties: Properties, ignoresCase: boolean): ColumnFinder {
  const flatten = (fields: readonly MappedField[] = []): MappedField[] =>
    fields.flatMap((one) => [one, ...flatten(one.fields)]);
  const mapping = flatten(nameMappingOf(properties));
  const aliases = new Map(mapping.map((field) => [field['field-id'], field.names]));
  const fold = (name: string): string => (ignoresCase ? name.toLowerCase() : name);
  const indexes = new WeakMap<readonly Column[], Map<string, number>>();

  const buildIndex = (columns: readonly Column[]) =>
    new Map([
      ...columns.flatMap(({ id }, index) => (aliases.get(id) ?? []).map((name) => [fold(name), index] as const)),
      ...columns.map(({ name }, index) => [fold(name), index] as const),
    ]);
  return (columns, name) => getOrInsert(indexes, columns, () => buildIndex(columns)).get(fold(name));
}

/** Returns the converter for the values of one schema. That throws a DataError, whose message quotes no value. */
export function rowConverter(
  columns: readonly Column[],
  schema: Schema | undefined,
  options: ConverterOptions,
  prefix = '',
): (value: unknown) => Row {
  const { find, onUnknown, defaultOf } = options;
  const isUnchanged = prefix === '' ? options.isUnchanged : undefined;
  const fields = schema?.type === 'struct' ? schema.fields : undefined;
  const schemas = new Map(fields?.map((field) => [find(columns, field.name), field.schema]));
  const converters = columns.map((column, index) =>
    valueConverter(column, schema?.type === 'map' ? schema.values : schemas.get(index), options, prefix + column.name),
  );

  const match = (names: readonly string[]) => {
    const sources: (string | undefined)[] = columns.map(() => undefined);
    const unknown: string[] = [];
    for (const name of names) {
      const index = find(columns, name);
      if (index === undefined) unknown.push(name);
      else if (sources[index] === undefined) sources[index] = name;
      else throw new DataError(`The fields ${sources[index]} and ${name} have the same column`);
    }
    return { sources, unknown };
  };
  const matched = fields && match(fields.map(({ name }) => name));

  return (given) => {
    const value: Fields = given instanceof Map ? Object.fromEntries(given) : (given as Fields);
    const { sources, unknown } = matched ?? match(Object.keys(value));
    for (const name of unknown) onUnknown(prefix + name, fieldOf(value, name));
    return sources.map((name, index) => {
      if (name === undefined) return defaultOf?.(columns[index]!.id) ?? converters[index]!(null);
      const field = fieldOf(value, name);
      return isUnchanged?.(field) ? undefined : converters[index]!(field);
    });
  };
}

function valueConverter(column: Column, schema: Schema | undefined, options: ConverterOptions, path: string) {
  const { type, required } = column;
  const convert =
    typeof type === 'string'
      ? scalarConverter(type, schema, options.needsTimeUnit)
      : nestedConverter(column, schema, options, path);
  const fallback = schema?.optional ? null : (schema?.defaultValue ?? null);

  return (given: unknown): unknown => {
    const value = given ?? fallback;
    if (value === null && required)
      throw new DataError(`The column ${path} is required, but the record has no value for it`);
    const converted = value === null ? null : convert(value);
    if (converted !== undefined) return converted;
    const name = typeof type === 'string' ? type : type.type;
    throw new DataError(
      `The column ${path} has the type ${name}, which cannot hold the record's ${describe(schema, value)} exactly. See "Types" in the manual of the Iceberg sink.`,
    );
  };
}

function describe(schema: Schema | undefined, value: unknown): string {
  if (value instanceof Decimal) return `decimal with the scale ${value.scale}`;
  if (typeof value === 'string' && !value.isWellFormed()) return 'string with an unpaired surrogate';
  return schema?.name?.split('.').at(-1) ?? schema?.type ?? kindOf(value instanceof WholeFloat ? value.value : value);
}

function nestedConverter(
  { type }: Column,
  schema: Schema | undefined,
  options: ConverterOptions,
  path: string,
): (value: unknown) => unknown {
  const children = childrenOf(type);
  const child = (index: number, part: Schema | undefined) =>
    valueConverter(children[index]!, part, options, `${path}.${children[index]!.name}`);

  if (typeof type === 'object' && type.type === 'struct') {
    const convert = rowConverter(children, schema, options, `${path}.`);
    return (value) =>
      isFields(value) || value instanceof Map
        ? Object.fromEntries(convert(value).map((field, index) => [children[index]!.name, field]))
        : undefined;
  }
  if (children.length === 1) {
    const convert = child(0, schema?.type === 'array' ? schema.items : undefined);
    return (value) => (Array.isArray(value) ? Array.from(value, convert) : undefined);
  }

  const map = schema?.type === 'map' ? schema : undefined;
  const convertKey = child(0, map?.keys);
  const convertValue = child(1, map?.values);
  return (given) => {
    const entries = given instanceof Map ? [...given] : isFields(given) ? Object.entries(given) : undefined;
    return entries?.map(([key, value]) => ({ key: convertKey(key), value: convertValue(value) }));
  };
}
