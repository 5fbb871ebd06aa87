/** Maps Connect's schemas and values to those of Parquet. Source: the logical types of parquet-format. */
import { fieldOf, invalidType, scaleOf, typeCheckOf } from '@skarab/connect-plugins/data';
import { DataError, type Decimal, LogicalType, type Schema } from '@skarab/connector';
import type { SchemaElement } from '@skarab/data-files/parquet-writer';

type Leaf = Omit<SchemaElement, 'name'>;

/** The Parquet schema elements and value converter for one field, including its nested fields. */
interface Node {
  readonly elements: SchemaElement[];
  /**
   * Validates a Connect value and converts it for the Parquet writer.
   *
   * @throws DataError
   */
  readonly convert: (value: unknown) => unknown;
}

/** The Parquet schema of a file, with the function that splits a value into its columns. */
export interface Table {
  readonly elements: SchemaElement[];
  /**
   * Converts a record value to one value per column.
   *
   * @throws DataError
   */
  readonly rowOf: (value: unknown) => unknown[];
}

/**
 * The precision for a decimal whose schema declares none. It is the highest precision that common Parquet readers
 * handle without rounding.
 */
const USUAL_PRECISION = 38;

const PRIMITIVES: Readonly<Record<string, Leaf>> = {
  int8: { type: 'INT32', converted_type: 'INT_8' },
  int16: { type: 'INT32', converted_type: 'INT_16' },
  int32: { type: 'INT32' },
  int64: { type: 'INT64' },
  float32: { type: 'FLOAT' },
  float64: { type: 'DOUBLE' },
  boolean: { type: 'BOOLEAN' },
  string: { type: 'BYTE_ARRAY', converted_type: 'UTF8' },
  bytes: { type: 'BYTE_ARRAY' },
};

/**
 * The Parquet types for Connect's logical types, keyed by schema type and name. As in Confluent's sink, Debezium's time
 * types stay plain numbers.
 */
const LOGICAL: Readonly<Record<string, Leaf>> = {
  [`int32 ${LogicalType.date}`]: { type: 'INT32', converted_type: 'DATE' },
  [`int32 ${LogicalType.time}`]: { type: 'INT32', converted_type: 'TIME_MILLIS' },
  [`int64 ${LogicalType.timestamp}`]: { type: 'INT64', converted_type: 'TIMESTAMP_MILLIS' },
};

/**
 * Maps a value schema to Parquet columns: one per field for a struct, and otherwise a single column named `value`.
 *
 * @throws DataError for a struct without fields.
 */
export function mapSchema(schema: Schema): Table {
  const isStruct = schema.type === 'struct';
  const fields = isStruct ? schema.fields : [{ name: 'value', schema }];
  const nodes = fields.map((field) => mapField(field.name, field.schema));
  const names = fields.map(({ name }) => name);
  const rowOf = (value: unknown): unknown[] => {
    if (isStruct && !typeCheckOf(schema)(value)) throw invalidType(schema, value);
    return nodes.map(({ convert }, index) => convert(isStruct ? fieldOf(value as never, names[index]!) : value));
  };
  return { elements: buildGroup({ name: 'root' }, nodes), rowOf };
}

function buildGroup(element: SchemaElement, children: readonly Pick<Node, 'elements'>[]): SchemaElement[] {
  if (children.length === 0)
    throw new DataError(`Parquet cannot store the struct ${element.name}, which has no fields`);
  return [{ ...element, num_children: children.length }, ...children.flatMap(({ elements }) => elements)];
}

function mapField(name: string, schema: Schema): Node {
  const { elements, convert } = mapNonNullField(
    { name, repetition_type: schema.optional ? 'OPTIONAL' : 'REQUIRED' },
    schema,
  );
  const fits = typeCheckOf(schema);
  return {
    elements,
    convert: (given) => {
      const value = given ?? (schema.optional ? null : schema.defaultValue);
      if (value === null) return null;
      if (!fits(value)) throw invalidType(schema, value, name);
      return convert(value);
    },
  };
}

function mapNonNullField(element: SchemaElement, schema: Schema): Node {
  if (schema.type === 'struct') {
    const fields = schema.fields.map(({ name, schema: part }) => ({ name, ...mapField(name, part) }));
    const convert = (struct: unknown): unknown =>
      Object.fromEntries(fields.map((field) => [field.name, field.convert(fieldOf(struct as never, field.name))]));
    return { elements: buildGroup(element, fields), convert };
  }

  if (schema.type === 'array') {
    const item = mapField('element', schema.items);
    const list = buildGroup({ name: 'list', repetition_type: 'REPEATED' }, [item]);
    const convert = (items: unknown): unknown => Array.from(items as unknown[], item.convert);
    return { elements: buildGroup({ ...element, converted_type: 'LIST' }, [{ elements: list }]), convert };
  }

  if (schema.type === 'map') {
    const key = mapField('key', { ...schema.keys, optional: false });
    const value = mapField('value', schema.values);
    const entries = buildGroup({ name: 'key_value', repetition_type: 'REPEATED' }, [key, value]);
    const convert = (map: unknown): unknown =>
      Array.from(map as Map<unknown, unknown>, (entry) => ({
        key: key.convert(entry[0]),
        value: value.convert(entry[1]),
      }));
    return { elements: buildGroup({ ...element, converted_type: 'MAP' }, [{ elements: entries }]), convert };
  }
  if (schema.name === LogicalType.decimal) return mapDecimal(element, schema);

  const leaf = LOGICAL[`${schema.type} ${schema.name}`] ?? PRIMITIVES[schema.type];
  // Copy byte arrays. They are views into the fetch response, and would keep all of it in memory.
  const convert = (value: unknown): unknown => (value instanceof Uint8Array ? new Uint8Array(value) : value);
  return { elements: [{ ...element, ...leaf }], convert };
}

/**
 * Maps a decimal. The scale and precision are adjusted, because Parquet allows neither a negative scale nor one above
 * the precision.
 */
function mapDecimal(element: SchemaElement, schema: Schema): Node {
  const declared = Number(schema.parameters?.['connect.decimal.precision'] ?? Number.NaN);
  const scale = Math.max(0, scaleOf(schema));
  const precision = Math.max(scale, declared > 0 ? declared + scale - scaleOf(schema) : USUAL_PRECISION);
  const limit = 10n ** BigInt(Math.min(precision, 2000));
  const convert = (value: unknown): bigint => {
    const { unscaled } = (value as Decimal).withScale(scale);
    if (unscaled < limit && unscaled > -limit) return unscaled;
    throw new DataError(`The decimal ${element.name} has more than the ${precision} digits of its column`);
  };
  // In a BYTE_ARRAY, the library writes zero as no bytes, and pyarrow then rejects the whole file.
  const leaf: Leaf = {
    type: 'FIXED_LEN_BYTE_ARRAY',
    type_length: Math.ceil(((limit - 1n).toString(2).length + 1) / 8),
  };
  return { elements: [{ ...element, ...leaf, converted_type: 'DECIMAL', precision, scale }], convert };
}
