/** The names by which Confluent's converter marks Protobuf's types in Connect. Source: io.confluent.connect.protobuf.ProtobufData. */
import { LogicalType, type Schema, type StructSchema } from '@skarab/connector';

const NAMESPACE = 'io.confluent.connect.protobuf';
/** The parameter that has the name of an enum. With a dot and a symbol, it has the symbol's number. */
export const ENUM = `${NAMESPACE}.Enum`;
/** The beginning of the name of a struct that stands for a oneof. */
export const UNION = `${NAMESPACE}.Union.`;
export const TAG = `${NAMESPACE}.Tag`;
/** The parameter for a type of integers that Connect lacks, such as `sint32`. */
export const TYPE = `${NAMESPACE}.Type`;

/** The file of the option `confluent.field_meta`, which has the scale of a decimal and the width of a small integer. */
export const META_FILE = 'confluent/meta.proto';

export const isUnion = (schema: Schema): schema is StructSchema & { name: `${typeof UNION}${string}` } =>
  schema.type === 'struct' && schema.name?.startsWith(UNION) === true;

/** The messages for Connect's logical types, and their files. */
export const LOGICAL_MESSAGES: ReadonlyMap<string | undefined, readonly [message: string, file: string]> = new Map([
  [LogicalType.decimal, ['confluent.type.Decimal', 'confluent/type/decimal.proto']],
  [LogicalType.date, ['google.type.Date', 'google/type/date.proto']],
  [LogicalType.time, ['google.type.TimeOfDay', 'google/type/timeofday.proto']],
  [LogicalType.timestamp, ['google.protobuf.Timestamp', 'google/protobuf/timestamp.proto']],
]);

/** The messages of `google/protobuf/wrappers.proto` by the type of their value, in the order of the file. */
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

/** Returns the full name of the wrapper for a primitive schema. */
export const wrapperNameOf = (schema: Schema): string =>
  `google.protobuf.${
    WRAPPERS[
      scalarNameOf(schema)
        .replace(/^s(?:fixed|int)/, 'int')
        .replace(/^fixed/, 'uint')
    ]
  }`;
