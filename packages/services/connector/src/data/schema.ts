/** The schemas of Connect's data model. Source: org.apache.kafka.connect.data. */

/** The schema types other than array, map and struct. */
export type PrimitiveType =
  | 'int8'
  | 'int16'
  | 'int32'
  | 'int64'
  | 'float32'
  | 'float64'
  | 'boolean'
  | 'string'
  | 'bytes';

/** The properties that schemas of all types have. */
export interface SchemaDetails {
  /** Whether the value may be null. Default: false. */
  readonly optional?: boolean | undefined;
  /** The name of a struct, or of a logical type such as `org.apache.kafka.connect.data.Date`. */
  readonly name?: string | undefined;
  /** The version of the schema with this name. */
  readonly version?: number | undefined;
  /** A human-readable description. */
  readonly doc?: string | undefined;
  /** Additional properties, such as the scale of a decimal. Converters write them in this order. */
  readonly parameters?: Readonly<Record<string, string>> | undefined;
  /** The default for a missing value. It is never null. */
  readonly defaultValue?: unknown;
}

/** The schema of a number, a boolean, a string or bytes. */
export interface PrimitiveSchema extends SchemaDetails {
  /**
   * The schema type. In JavaScript, an `int64` value is a bigint, other numeric values are numbers, and `bytes` are a
   * Uint8Array.
   */
  readonly type: PrimitiveType;
}

/** The schema of an array. */
export interface ArraySchema extends SchemaDetails {
  /** Identifies the schema type. */
  readonly type: 'array';
  /** The schema of each element. */
  readonly items: Schema;
}

/** The schema of a `Map`. */
export interface MapSchema extends SchemaDetails {
  /** Identifies the schema type. */
  readonly type: 'map';
  /** The schema of each key. */
  readonly keys: Schema;
  /** The schema of each value. */
  readonly values: Schema;
}

/** The schema of a plain object that has a property for each field. */
export interface StructSchema extends SchemaDetails {
  /** Identifies the schema type. */
  readonly type: 'struct';
  /** The fields, in the order in which converters write them. */
  readonly fields: readonly Field[];
}

/** A field of a struct. */
export interface Field {
  /** The name of the property in the struct's object. */
  readonly name: string;
  /** The schema of the field's value. */
  readonly schema: Schema;
}

/**
 * The schema of a key, a value or a header. Schemas are immutable. Create one once and reuse the object for all
 * records, because converters and transforms cache by object identity.
 */
export type Schema = PrimitiveSchema | ArraySchema | MapSchema | StructSchema;

/** The names of Connect's logical types. */
export const LogicalType = {
  /**
   * A decimal number. Its schema type is `bytes`, its value is a `Decimal`, and its scale is in the schema parameter
   * `scale`.
   */
  decimal: 'org.apache.kafka.connect.data.Decimal',
  /** An int32 with the days since 1970-01-01. */
  date: 'org.apache.kafka.connect.data.Date',
  /** An int32 with the milliseconds since midnight. */
  time: 'org.apache.kafka.connect.data.Time',
  /** An int64 with the milliseconds since the epoch. */
  timestamp: 'org.apache.kafka.connect.data.Timestamp',
} as const;

const primitive =
  (type: PrimitiveType, logical?: SchemaDetails) =>
  (details?: SchemaDetails): PrimitiveSchema => ({ type, ...logical, ...details });

/**
 * Creates schemas.
 *
 * @example
 * const order = schemaOf.struct({ id: schemaOf.int64(), note: schemaOf.string({ optional: true }) }, { name: 'Order' });
 * const value = { id: 7n, note: null };
 */
export const schemaOf = {
  /** A number from -128 to 127. */
  int8: primitive('int8'),
  /** A number from -32,768 to 32,767. */
  int16: primitive('int16'),
  /** A signed 32-bit integer, as a number. */
  int32: primitive('int32'),
  /** A signed 64-bit integer, as a bigint. */
  int64: primitive('int64'),
  /** A single-precision floating-point number. */
  float32: primitive('float32'),
  /** A double-precision floating-point number. */
  float64: primitive('float64'),
  /** True or false. */
  boolean: primitive('boolean'),
  /** A string. */
  string: primitive('string'),
  /** A Uint8Array. */
  bytes: primitive('bytes'),
  /** A number of days since 1970-01-01. */
  date: primitive('int32', { name: LogicalType.date, version: 1 }),
  /** A number of milliseconds since midnight. */
  time: primitive('int32', { name: LogicalType.time, version: 1 }),
  /** A bigint of milliseconds since the epoch. */
  timestamp: primitive('int64', { name: LogicalType.timestamp, version: 1 }),
  /** A `Decimal` with `scale` digits after the point. */
  decimal: (scale: number, details?: SchemaDetails): PrimitiveSchema => ({
    type: 'bytes',
    name: LogicalType.decimal,
    version: 1,
    ...details,
    parameters: { scale: String(scale), ...details?.parameters },
  }),
  /** An array. */
  array: (items: Schema, details?: SchemaDetails): ArraySchema => ({ type: 'array', items, ...details }),
  /** A `Map`. */
  map: (keys: Schema, values: Schema, details?: SchemaDetails): MapSchema => ({
    type: 'map',
    keys,
    values,
    ...details,
  }),
  /**
   * A plain object. Pass a list of fields if their names are dynamic, because JavaScript objects reorder numeric keys.
   */
  struct: (fields: Readonly<Record<string, Schema>> | readonly Field[], details?: SchemaDetails): StructSchema => ({
    type: 'struct',
    fields: Array.isArray(fields) ? fields : Object.entries(fields).map(([name, schema]) => ({ name, schema })),
    ...details,
  }),
};

/** Memoizes `compute` by schema object. A result is kept as long as its schema is alive. */
export function perSchema<Kind extends Schema, Result>(compute: (schema: Kind) => Result): (schema: Kind) => Result {
  const results = new WeakMap<Kind, Result>();
  return (schema) => {
    let result = results.get(schema);
    if (result === undefined) {
      result = compute(schema);
      results.set(schema, result);
    }
    return result;
  };
}
