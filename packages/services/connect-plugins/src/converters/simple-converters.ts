/** The converters for strings, bytes, numbers and booleans, and the default converter for headers. */
import { Buffer, isUtf8 } from 'node:buffer';
import {
  type ConverterPlugin,
  type Data,
  DataError,
  defineConverter,
  type HeaderConverter,
  type PluginContext,
  type PrimitiveType,
  type Schema,
  schemaOf,
  setting,
  WholeFloat,
} from '@skarab/connector';
import { headerText, parseHeaderText } from '../core/data/header-text.ts';
import { javaText } from '../core/data/java-text.ts';
import { asBuffer, kindOf, timeMsOf, typeCheckOf } from '../core/data/values.ts';
import { charsetNamed } from './charsets.ts';

const OPTIONAL_STRING = schemaOf.string({ optional: true });
const OPTIONAL_BYTES = schemaOf.bytes({ optional: true });

const isNull = (data: Data): boolean => data.value === null || data.value === undefined;

const stringSettings = {
  'converter.encoding': setting.string('The character set of the bytes.', {
    default: 'UTF-8',
    importance: 'HIGH',
    check: (name) => (charsetNamed(name) ? undefined : 'Use UTF-8, UTF-16, UTF-16BE, UTF-16LE, ISO-8859-1 or US-ASCII'),
  }),
};

function strings({ settings }: PluginContext<typeof stringSettings>): HeaderConverter {
  const charset = charsetNamed(settings['converter.encoding'])!;
  return {
    encode: (_, data) => (isNull(data) ? null : charset.encode(javaText(data))),
    decode: (_, bytes) => ({ schema: OPTIONAL_STRING, value: bytes && charset.decode(asBuffer(bytes)) }),
  };
}

/** Serializes any value as Java's `toString` would, and deserializes bytes as strings. */
export const stringConverter = defineConverter({
  className: 'org.apache.kafka.connect.storage.StringConverter',
  settings: stringSettings,
  create: strings,
  createForHeaders: strings,
});

function withoutSettings(name: string, converter: HeaderConverter): ConverterPlugin {
  const className = `org.apache.kafka.connect.converters.${name}Converter`;
  return defineConverter({ className, settings: {}, create: () => converter, createForHeaders: () => converter });
}

/** Passes byte arrays through unchanged. */
export const byteArrayConverter = withoutSettings('ByteArray', {
  encode(_, { schema, value = null }) {
    if (schema !== undefined && schema.type !== 'bytes')
      throw new DataError(`Invalid schema type for ByteArrayConverter: ${schema.type.toUpperCase()}`);
    if (value === null || value instanceof Uint8Array) return value;
    throw new DataError(`ByteArrayConverter is not compatible with objects of type ${kindOf(value)}`);
  },
  decode: (_, value) => ({ schema: OPTIONAL_BYTES, value }),
});

/** Coerces a schemaless number to the JavaScript representation of `type`, such as a bigint for int64. */
function asType(type: PrimitiveType, value: unknown): unknown {
  if (type === 'int64' && Number.isSafeInteger(value)) return BigInt(value as number);
  return value instanceof WholeFloat && type.startsWith('float') ? value.value : value;
}

function fixedSize<Value>(
  name: string,
  [type, size]: readonly [PrimitiveType, number],
  write: (bytes: Buffer, value: Value) => void,
  read: (bytes: Buffer) => Value | undefined,
): ConverterPlugin {
  const schema: Schema = { type, optional: true };
  const fits = typeCheckOf(schema);

  return withoutSettings(name, {
    encode(_, data) {
      if (isNull(data)) return null;
      const value = data.schema === undefined ? asType(type, data.value) : data.value;
      if ((data.schema?.type ?? type) !== type || timeMsOf(data.schema, value) !== undefined || !fits(value))
        throw new DataError(
          `Failed to serialize to ${name.toLowerCase()} (was ${data.schema?.name ?? data.schema?.type ?? kindOf(value)})`,
        );
      const bytes = Buffer.allocUnsafe(size);
      write(bytes, value as Value);
      return bytes;
    },
    decode(_, bytes) {
      const value = bytes && (bytes.length === size ? read(asBuffer(bytes)) : undefined);
      if (value !== undefined) return { schema, value };
      throw new DataError(
        `Failed to deserialize ${name.toLowerCase()}: these ${bytes!.length} bytes are not an ${type} of ${size}`,
      );
    },
  });
}

/** The converters for numbers in big-endian bytes, and for booleans in one byte. */
export const fixedSizeConverters = [
  fixedSize<boolean>(
    'Boolean',
    ['boolean', 1],
    (bytes, value) => bytes.writeInt8(Number(value)),
    (bytes) => [false, true][bytes[0]!],
  ),
  fixedSize<number>(
    'Short',
    ['int16', 2],
    (bytes, value) => bytes.writeInt16BE(value),
    (bytes) => bytes.readInt16BE(),
  ),
  fixedSize<number>(
    'Integer',
    ['int32', 4],
    (bytes, value) => bytes.writeInt32BE(value),
    (bytes) => bytes.readInt32BE(),
  ),
  fixedSize<bigint>(
    'Long',
    ['int64', 8],
    (bytes, value) => bytes.writeBigInt64BE(value),
    (bytes) => bytes.readBigInt64BE(),
  ),
  fixedSize<number>(
    'Float',
    ['float32', 4],
    (bytes, value) => bytes.writeFloatBE(value),
    (bytes) => bytes.readFloatBE(),
  ),
  fixedSize<number>(
    'Double',
    ['float64', 8],
    (bytes, value) => bytes.writeDoubleBE(value),
    (bytes) => bytes.readDoubleBE(),
  ),
];

const BYTES = schemaOf.bytes();

/**
 * Serializes header values as strings, and infers their type when it reads them. Bytes that are not valid UTF-8 stay
 * bytes.
 */
export const simpleHeaderConverter = defineConverter({
  className: 'org.apache.kafka.connect.storage.SimpleHeaderConverter',
  settings: {},
  createForHeaders: () => ({
    encode: (_, data) => (isNull(data) ? null : headerText(data)),
    decode(_, bytes) {
      if (bytes === null) return { value: null };
      return isUtf8(bytes) ? parseHeaderText(asBuffer(bytes).toString()) : { schema: BYTES, value: bytes };
    },
  }),
});
