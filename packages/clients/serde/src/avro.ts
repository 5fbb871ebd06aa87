import type { Serde } from '@skarab/client';
import type { AvroSchema, SchemaReference } from '@skarab/schemas';
import { avroReader } from './core/avro/avro-reader.ts';
import { isBytes } from './core/avro/avro-value.ts';
import { avroWriter } from './core/avro/avro-writer.ts';
import { DEFAULT_LOGICAL_TYPES, type LogicalTypes } from './core/avro/logical-types.ts';
import { definitionOf, ofType, type SchemaFormat } from './schema-format.ts';
import { SchemaSerde, type SerdeOptions } from './schema-serde.ts';

/** The options of `avro`. */
export interface AvroOptions extends SerdeOptions {
  /**
   * The schema for writing records. It is also the reader schema: records that were written with other schema versions
   * are converted to it. By default, each record is read with the schema that it was written with, and is written again
   * with that schema, like Java's `GenericRecord`.
   */
  readonly schema?: string | object | undefined;
  /** The registered schemas that define the types to which `schema` refers. */
  readonly references?: readonly SchemaReference[] | undefined;
  /** Conversions for logical types, keyed by logical type name. They extend or override the built-in conversions. */
  readonly logicalTypes?: LogicalTypes | undefined;
}

/**
 * Returns a serde for Avro's binary encoding, in the wire format of Confluent's serializers. The type `T` is not
 * checked against the schema.
 *
 * @example
 * const schema = { type: 'record', name: 'Order', fields: [{ name: 'product', type: 'string' }] };
 * const producer = kafka.producer({ value: avro<{ product: string }>({ registry, schema }) });
 */
export function avro<T = unknown>(options: AvroOptions): Serde<T> {
  const { schema, references } = options;
  const logicalTypes = { ...DEFAULT_LOGICAL_TYPES, ...options.logicalTypes };
  const definition = definitionOf('AVRO', schema, references);

  const format: SchemaFormat<T, T> = {
    definition: async () => definition,
    writer: (parsed) => ({ write: payloadWriter(ofType('AVRO', parsed), logicalTypes) }),
    reader: (written, own = written) => {
      const writer = ofType('AVRO', written);
      const reader = ofType('AVRO', own);
      if (isBytes(writer) && isBytes(reader)) return (bytes, at) => Buffer.from(bytes.subarray(at)) as T;
      // Equal schemas need no resolution.
      const isSame = writer.completeText() === reader.completeText();
      return avroReader(writer.root, isSame ? writer.root : reader.root, logicalTypes) as (
        b: Uint8Array,
        at: number,
      ) => T;
    },
  };
  const isGeneric = schema === undefined && options.schemaId === undefined && options.useLatest !== true;
  return new SchemaSerde(options, format, { isGeneric });
}

function payloadWriter(
  schema: AvroSchema,
  logicalTypes: LogicalTypes,
): (value: unknown, prefix: Uint8Array) => Uint8Array {
  if (!isBytes(schema)) return avroWriter(schema.root, logicalTypes);
  return (value, prefix) => {
    if (!(value instanceof Uint8Array)) throw new TypeError('the value is not bytes');
    return Buffer.concat([prefix, value]);
  };
}
