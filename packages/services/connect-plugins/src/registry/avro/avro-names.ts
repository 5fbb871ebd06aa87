/**
 * The schema names and parameters with which Confluent's converter represents Connect types in Avro, and Avro types in
 * Connect. Source: io.confluent.connect.avro.AvroData.
 */
import { LogicalType } from '@skarab/connector';

export const NAMESPACE = 'io.confluent.connect.avro';
/** The name of a Connect struct that represents an Avro union. It has one field per branch. */
export const UNION = `${NAMESPACE}.Union`;
/** The schema parameter that holds an enum's name. Each symbol has its own parameter, named `${ENUM}.SYMBOL`. */
export const ENUM = `${NAMESPACE}.Enum`;
export const MAP_ENTRY = `${NAMESPACE}.MapEntry`;
export const UNNAMED = `${NAMESPACE}.ConnectDefault`;
/** The name of the Avro record that wraps a schemaless value. */
export const ANYTHING = `${NAMESPACE}.Anything`;
export const RECORD_DOC = `${NAMESPACE}.record.doc`;
export const FIELD_DOC = `${NAMESPACE}.field.doc.`;
export const ENUM_DOC = `${NAMESPACE}.enum.doc.`;
export const ENUM_DEFAULT = `${NAMESPACE}.enum.default.`;
/** The schema parameter that marks a default as belonging to the Avro field rather than to its type. */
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

/** Maps the names of Connect's logical types to Avro's. */
export const LOGICAL_TYPES: ReadonlyMap<string | undefined, string> = new Map([
  [LogicalType.decimal, 'decimal'],
  [LogicalType.date, 'date'],
  [LogicalType.time, 'time-millis'],
  [LogicalType.timestamp, 'timestamp-millis'],
]);

/** How schemas and values are mapped. Each option is a setting of Confluent's converter. */
export interface AvroMapping {
  /** The setting `connect.meta.data`. Default: true. */
  readonly hasMetadata?: boolean;
  /** The setting `enhanced.avro.schema.support`. Default: false. */
  readonly isEnhanced?: boolean;
  /** The setting `scrub.invalid.names`. Default: false. */
  readonly scrubsNames?: boolean;
  /** The setting `allow.optional.map.keys`. Default: false. */
  readonly allowsOptionalKeys?: boolean;
  /** The setting `flatten.singleton.unions`. Default: true. */
  readonly flattensSingletons?: boolean;
  /** The opposite of `ignore.default.for.nullables`. Default: true. */
  readonly replacesNullWithDefault?: boolean;
}
