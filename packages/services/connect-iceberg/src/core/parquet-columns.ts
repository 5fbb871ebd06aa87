/** Maps a table's columns to those of a Parquet file, and back. Columns are matched by ID, never by name. */
import { asBuffer } from '@skarab/connect-plugins/data';
import { Decimal, PermanentError } from '@skarab/connector';
import type { SchemaTree } from '@skarab/data-files/parquet-reader';
import type { SchemaElement } from '@skarab/data-files/parquet-writer';
import { isLong } from './scalars.ts';
import { baseOf, type Column, childrenOf, decimalSize, parametersOf, type Type } from './types.ts';

type Physical = Omit<SchemaElement, 'name'>;

const micros = (type: 'TIME' | 'TIMESTAMP', isAdjustedToUTC: boolean): Physical => ({
  type: 'INT64',
  logical_type: { type, isAdjustedToUTC, unit: 'MICROS' },
});

const PRIMITIVES: Readonly<Record<string, Physical>> = {
  boolean: { type: 'BOOLEAN' },
  int: { type: 'INT32' },
  long: { type: 'INT64' },
  float: { type: 'FLOAT' },
  double: { type: 'DOUBLE' },
  date: { type: 'INT32', converted_type: 'DATE' },
  time: micros('TIME', false),
  timestamp: micros('TIMESTAMP', false),
  timestamptz: micros('TIMESTAMP', true),
  string: { type: 'BYTE_ARRAY', converted_type: 'UTF8' },
  uuid: { type: 'FIXED_LEN_BYTE_ARRAY', type_length: 16, logical_type: { type: 'UUID' } },
  binary: { type: 'BYTE_ARRAY' },
};

function physicalOf(type: string): Physical {
  const [precision, scale] = parametersOf(type);
  if (baseOf(type) === 'fixed') return { type: 'FIXED_LEN_BYTE_ARRAY', type_length: precision };
  if (baseOf(type) !== 'decimal') return PRIMITIVES[type]!;
  const decimal = { converted_type: 'DECIMAL', precision, scale } as const;
  if (precision <= 18) return { ...decimal, type: precision <= 9 ? 'INT32' : 'INT64' };
  return { ...decimal, type: 'FIXED_LEN_BYTE_ARRAY', type_length: decimalSize(precision) };
}

export function parquetSchemaOf(columns: readonly Column[], group: SchemaElement = { name: 'table' }): SchemaElement[] {
  const children = columns.flatMap(({ id, name, required, type }): SchemaElement[] => {
    const element = { name, field_id: id, repetition_type: required ? 'REQUIRED' : 'OPTIONAL' } as const;
    if (typeof type === 'string') return [{ ...element, ...physicalOf(type) }];
    if (type.type === 'struct') return parquetSchemaOf(type.fields, element);
    const isList = type.type === 'list';
    return [
      { ...element, converted_type: isList ? 'LIST' : 'MAP', num_children: 1 },
      ...parquetSchemaOf(childrenOf(type), { name: isList ? 'list' : 'key_value', repetition_type: 'REPEATED' }),
    ];
  });
  return [{ ...group, num_children: columns.length }, ...children];
}

/**
 * Returns the index of a column in a Parquet group, or -1 if the file is older than the column.
 *
 * @throws PermanentError if the file has no field IDs, because all its values would seem to be null.
 */
export function indexIn(nodes: readonly SchemaTree[], { id }: Column): number {
  const unnumbered = nodes.find(({ element }) => element.field_id === undefined);
  if (unnumbered !== undefined) throw unreadable(unnumbered, 'no field ID');
  return nodes.findIndex(({ element }) => element.field_id === id);
}

const unreadable = ({ path }: SchemaTree, what: string): PermanentError =>
  new PermanentError(`The Parquet column ${path.join('.')} has ${what}. Rewrite the file with another engine.`);

/** Returns the function that converts a value of `ParquetFileReader` to a value of a row. */
export function valueDecoder(type: Type, node: SchemaTree): (value: unknown) => unknown {
  const decode = typeof type === 'string' ? scalarDecoder(type, node) : nestedDecoder(type, node);
  return (value) => (value == null ? null : decode(value as never));
}

function scalarDecoder(type: string, node: SchemaTree): (value: never) => unknown {
  const { type: physical, converted_type, logical_type } = node.element;
  const [unusual] =
    /INT96|UINT_\d+|MILLIS|NANOS|FLOAT16/.exec(JSON.stringify([physical, converted_type, logical_type])) ?? [];
  if (unusual !== undefined) throw unreadable(node, `the type ${unusual}`);

  if (type === 'string') return (bytes: Uint8Array) => asBuffer(bytes).toString();
  if (baseOf(type) === 'decimal' && physical?.endsWith('ARRAY'))
    return (bytes: Uint8Array) => Decimal.fromBytes(bytes, 0).unscaled;
  return isLong(type) || baseOf(type) === 'decimal' ? BigInt : (value) => value;
}

function nestedDecoder(type: Exclude<Type, string>, node: SchemaTree): (value: never) => unknown {
  type Group = Readonly<Record<number, unknown>>;
  const { children } = type.type === 'struct' ? node : node.children[0]!;
  const parts = childrenOf(type).map((column) => {
    const index = indexIn(children, column);
    if (index < 0 && type.type !== 'struct') throw unreadable(node, 'a legacy layout');
    const decode = index < 0 ? () => null : valueDecoder(column.type, children[index]!);
    return (group: Group) => [column.name, decode(group[index])] as const;
  });

  const decodeGroup = (group: Group): unknown => Object.fromEntries(parts.map((part) => part(group)));
  if (type.type === 'struct') return decodeGroup;
  return (outer: { 0: Group[] }) => outer[0].map(type.type === 'map' ? decodeGroup : (group) => parts[0]!(group)[1]);
}
