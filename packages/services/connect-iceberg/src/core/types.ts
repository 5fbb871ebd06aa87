/**
 * Iceberg's types, in the JSON form of table metadata. Source: the Iceberg table specification.
 *
 * | Type | Value in a row |
 * | --- | --- |
 * | int, float, double, date (days) | number |
 * | long, time and timestamps (microseconds), decimal (unscaled) | bigint |
 * | binary, fixed, uuid | Uint8Array |
 * | struct, list, map | object, array, array of `{ key, value }` |
 */
export type Type = string | StructType | ListType | MapType;
export type Scalar = boolean | number | bigint | string | Uint8Array;
/** The values of a table's top-level columns. */
export type Row = unknown[];

export interface Column {
  readonly id: number;
  readonly name: string;
  readonly required: boolean;
  readonly type: Type;
  readonly doc?: string;
}

export interface StructType {
  readonly type: 'struct';
  readonly fields: readonly Column[];
}

interface ListType {
  readonly type: 'list';
  readonly 'element-id': number;
  readonly element: Type;
  readonly 'element-required': boolean;
}

interface MapType {
  readonly type: 'map';
  readonly 'key-id': number;
  readonly key: Type;
  readonly 'value-id': number;
  readonly value: Type;
  readonly 'value-required': boolean;
}

export interface TableSchema extends StructType {
  readonly 'schema-id': number;
  readonly 'identifier-field-ids'?: readonly number[];
}

/** A primitive column at any depth. Its name is its dotted path. */
export interface Leaf extends Column {
  readonly type: string;
  /** Returns the column's value. It is undefined for a column inside a list or a map. */
  readonly valueIn: ((row: Row) => Scalar | null) | undefined;
}

export const MAX_PRECISION = 38;

/** Returns the name of a type or a transform without its parameters, such as `decimal`. */
export const baseOf = (type: Type): string => (typeof type === 'string' ? type.replace(/[([].*/, '') : type.type);

/** Returns the numbers in `decimal(9, 2)`, `fixed[16]` or `bucket[8]`. */
export const parametersOf = (type: string) => (type.match(/\d+/g) ?? []).map(Number) as [number, number];

/** Returns the number of bytes that hold every unscaled decimal of a precision. */
export const decimalSize = (precision: number): number => Math.ceil((precision * Math.log2(10) + 1) / 8);

export function childrenOf(type: Type): readonly Column[] {
  if (typeof type === 'string') return [];
  if (type.type === 'struct') return type.fields;
  if (type.type === 'list')
    return [{ id: type['element-id'], name: 'element', required: type['element-required'], type: type.element }];
  return [
    { id: type['key-id'], name: 'key', required: true, type: type.key },
    { id: type['value-id'], name: 'value', required: type['value-required'], type: type.value },
  ];
}

/** The inverse of `childrenOf`. */
export function nestedType(type: 'struct' | 'list' | 'map', children: readonly Column[]): Type {
  if (type === 'struct') return { type, fields: children };
  const first = children[0]!;
  const { id, required, type: last } = children.at(-1)!;
  if (type === 'list') return { type, 'element-id': id, element: last, 'element-required': required };
  return { type, 'key-id': first.id, key: first.type, 'value-id': id, value: last, 'value-required': required };
}

/** Returns the primitive columns, in the order of a Parquet file. */
export function leavesOf(columns: readonly Column[]): Leaf[] {
  const visit = (column: Column, name: string, get: ((row: Row) => unknown) | undefined): Leaf[] => {
    const { type } = column;
    if (typeof type === 'string') return [{ ...column, type, name, valueIn: get as Leaf['valueIn'] }];
    return childrenOf(type).flatMap((child) => {
      const getChild = (row: Row): unknown => (get!(row) as Record<string, unknown> | null)?.[child.name] ?? null;
      return visit(child, `${name}.${child.name}`, get && type.type === 'struct' ? getChild : undefined);
    });
  };
  return columns.flatMap((column, index) => visit(column, column.name, (row) => row[index]));
}
