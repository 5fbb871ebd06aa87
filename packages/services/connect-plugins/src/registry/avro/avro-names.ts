/** The names by which Confluent's converter marks Connect's types in Avro, and Avro's types in Connect. Source: io.confluent.connect.avro.AvroData. */
import { LogicalType } from '@skarab/connector';

export const NAMESPACE = 'io.confluent.connect.avro';
/** The name of a struct that stands for a union. It has a field for each branch. */
export const UNION = `${NAMESPACE}.Union`;
/** The parameter that has the name of an enum. With a dot and a symbol, it names a symbol. */
export const ENUM = `${NAMESPACE}.Enum`;
export const MAP_ENTRY = `${NAMESPACE}.MapEntry`;
export const UNNAMED = `${NAMESPACE}.ConnectDefault`;
/** The record that holds a value without a schema. */
export const ANYTHING = `${NAMESPACE}.Anything`;
export const RECORD_DOC = `${NAMESPACE}.record.doc`;
export const FIELD_DOC = `${NAMESPACE}.field.doc.`;
export const ENUM_DOC = `${NAMESPACE}.enum.doc.`;
export const ENUM_DEFAULT = `${NAMESPACE}.enum.default.`;
/** The parameter which says that a default belongs to the Avro field, and not to its type. */
export const FIELD_DEFAULT = `${NAMESPACE}.field.default`;
export const FIXED_SIZE = 'connect.fixed.size';
export const DEFAULT_PRECISION = 64;

export const AVRO_TYPES = {
  int8: 'int',
  int16: 'int',
  int32: 'int',
  int64: 'long',
  float32: 'float',
  float64: 'double',
  boolean: 'boolean',
  string: 'string',
  bytes: 'bytes',
} as const;

/** Avro's logical types by the names of Connect's. */
export const LOGICAL_TYPES: ReadonlyMap<string | undefined, string> = new Map([
  [LogicalType.decimal, 'decimal'],
  [LogicalType.date, 'date'],
  [LogicalType.time, 'time-millis'],
  [LogicalType.timestamp, 'timestamp-millis'],
]);

/** How schemas and values are mapped. Each option is a setting of Confluent's converter. */
export interface AvroMapping {
  /** `connect.meta.data`. Default: true. */
  readonly hasMetadata?: boolean;
  /** `enhanced.avro.schema.support`. Default: false. */
  readonly isEnhanced?: boolean;
  /** `scrub.invalid.names`. Default: false. */
  readonly scrubsNames?: boolean;
  /** `allow.optional.map.keys`. Default: false. */
  readonly allowsOptionalKeys?: boolean;
  /** `flatten.singleton.unions`. Default: true. */
  readonly flattensSingletons?: boolean;
  /** The opposite of `ignore.default.for.nullables`. Default: true. */
  readonly replacesNullWithDefault?: boolean;
}
