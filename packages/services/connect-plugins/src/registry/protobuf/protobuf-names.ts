/**
 * The schema names and parameters with which Confluent's converter represents Protobuf types in Connect.
 * Source: io.confluent.connect.protobuf.ProtobufData.
 */
import { LogicalType, type Schema, type StructSchema } from '@skarab/connector';

const NAMESPACE = 'io.confluent.connect.protobuf';
/** The schema parameter that holds an enum's name. The parameter `${ENUM}.SYMBOL` holds each symbol's number. */
export const ENUM = `${NAMESPACE}.Enum`;
/** The name prefix of a Connect struct that represents a `oneof`. */
export const UNION = `${NAMESPACE}.Union.`;
export const TAG = `${NAMESPACE}.Tag`;
/** The schema parameter that records a Protobuf integer type that Connect lacks, such as `sint32`. */
export const TYPE = `${NAMESPACE}.Type`;

/**
 * The .proto file that defines the option `confluent.field_meta`, which records a decimal's scale or a small integer's
 * width.
 */
export const META_FILE = 'confluent/meta.proto';

export const isUnion = (schema: Schema): schema is StructSchema & { name: `${typeof UNION}${string}` } =>
  schema.type === 'struct' && schema.name?.startsWith(UNION) === true;

/** Maps each of Connect's logical types to its Protobuf message and .proto file. */
export const LOGICAL_MESSAGES: ReadonlyMap<string | undefined, readonly [message: string, file: string]> = new Map([
  [LogicalType.decimal, ['confluent.type.Decimal', 'confluent/type/decimal.proto']],
  [LogicalType.date, ['google.type.Date', 'google/type/date.proto']],
  [LogicalType.time, ['google.type.TimeOfDay', 'google/type/timeofday.proto']],
  [LogicalType.timestamp, ['google.protobuf.Timestamp', 'google/protobuf/timestamp.proto']],
]);

/**
 * The wrapper messages of `google/protobuf/wrappers.proto`, keyed by scalar type. The order must match that file,
 * because it determines message indexes.
 */
export const WRAPPERS: Readonly<Record<string, string>> = {
  double: 'DoubleValue',
  float: 'FloatValue',
  int64: 'Int64Value',
  uint64: 'UInt64Value',
  int32: 'Int32Value',
  uint32: 'UInt32Value',
  bool: 'BoolValue',
  string: 'StringValue',
  bytes: 'BytesValue',
};

const SCALARS: Readonly<Record<string, string>> = {
  int8: 'int32',
  int16: 'int32',
  float32: 'float',
  float64: 'double',
  boolean: 'bool',
};

/** Returns Protobuf's type for a primitive schema. */
export const scalarNameOf = ({ type, parameters }: Schema): string => parameters?.[TYPE] ?? SCALARS[type] ?? type;

/** Returns the wrapper message for a primitive schema, such as `google.protobuf.Int32Value`. */
export const wrapperNameOf = (schema: Schema): string =>
  `google.protobuf.${
    WRAPPERS[
      scalarNameOf(schema)
        .replace(/^s(?:fixed|int)/, 'int')
        .replace(/^fixed/, 'uint')
    ]
  }`;
