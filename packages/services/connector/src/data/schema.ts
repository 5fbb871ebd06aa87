/** The schemas of Connect's data model. Source: org.apache.kafka.connect.data. */

/** The types whose values have no parts. */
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

/** What a schema of any type can say. */
export interface SchemaDetails {
  /** Whether the value may be null. Default: false. */
  readonly optional?: boolean | undefined;
  /** The name of a struct, or of a logical type such as `org.apache.kafka.connect.data.Date`. */
  readonly name?: string | undefined;
  /** The version of the schema with this name. */
  readonly version?: number | undefined;
  /** A description for people. */
  readonly doc?: string | undefined;
  /** Further facts, such as the scale of a decimal. Converters write them in this order. */
  readonly parameters?: Readonly<Record<string, string>> | undefined;
  /** The value that stands for a missing one. It is never null. */
  readonly defaultValue?: unknown;
}

/** The schema of a number, a boolean, a string or bytes. */
export interface PrimitiveSchema extends SchemaDetails {
  /** An `int64` is a bigint, all other numbers are numbers, and `bytes` are a Uint8Array. */
  readonly type: PrimitiveType;
}

/** The schema of an array. */
export interface ArraySchema extends SchemaDetails {
  /** Tells this schema from others. */
  readonly type: 'array';
  /** The schema of each element. */
  readonly items: Schema;
}

/** The schema of a `Map`. */
export interface MapSchema extends SchemaDetails {
  /** Tells this schema from others. */
  readonly type: 'map';
  /** The schema of each key. */
  readonly keys: Schema;
  /** The schema of each value. */
  readonly values: Schema;
}

/** The schema of a plain object that has a property for each field. */
export interface StructSchema extends SchemaDetails {
  /** Tells this schema from others. */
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
 * The schema of a key, a value or a header. A schema never changes. Create it once and use the same object for all records, because converters and
 * transforms remember their work for each object.
 */
export type Schema = PrimitiveSchema | ArraySchema | MapSchema | StructSchema;

/** The names of Connect's logical types. */
export const LogicalType = {
  /** Bytes whose value is a `Decimal`. The parameter `scale` has its scale. */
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
  /** A number that is a signed integer of 32 bits. */
  int32: primitive('int32'),
  /** A bigint that is a signed integer of 64 bits. */
  int64: primitive('int64'),
  /** A number with single precision. */
  float32: primitive('float32'),
  /** Any number. */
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
  /** A plain object. Pass a list of fields if their names come from outside, because an object sorts names that are numbers. */
  struct: (fields: Readonly<Record<string, Schema>> | readonly Field[], details?: SchemaDetails): StructSchema => ({
    type: 'struct',
    fields: Array.isArray(fields) ? fields : Object.entries(fields).map(([name, schema]) => ({ name, schema })),
    ...details,
  }),
};

/** Returns a function that calls `compute` once for each schema object. A result lives as long as its schema. */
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
