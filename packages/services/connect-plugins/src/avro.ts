/**
 * Encodes Connect values as Avro without a schema registry, for plugins that write Avro files. The module is large, so
 * load it with `await import()`.
 */
import { messageOf } from '@skarab/base';
import { DataError, type Schema } from '@skarab/connector';
import { AvroSchema } from '@skarab/schemas';
import { AvroOutput } from '@skarab/serde/format';
import type { AvroMapping } from './registry/avro/avro-names.ts';
import { AvroWriterCompiler } from './registry/avro/avro-writer.ts';
import { avroSchemaText } from './registry/avro/to-avro-schema.ts';

export type { AvroMapping };

/** Encodes the values of one Connect schema as Avro. */
export interface AvroEncoder {
  /** The Avro schema, as Confluent's converter would register it. */
  readonly schemaText: string;
  /**
   * Returns a value in Avro's binary encoding.
   *
   * @throws DataError
   */
  encode(value: unknown): Uint8Array;
}

const NO_PREFIX = new Uint8Array(0);

/**
 * Returns the encoder for a schema, or for values without one.
 *
 * @throws DataError if Avro cannot express the schema.
 * @example
 * const { schemaText, encode } = avroEncoder(record.valueSchema);
 */
export function avroEncoder(schema: Schema | undefined, mapping: AvroMapping = {}): AvroEncoder {
  const schemaText = avroSchemaText(schema, mapping);
  const write = new AvroWriterCompiler(mapping).compile(schema, validated(schemaText).root);
  const output = new AvroOutput();
  return {
    schemaText,
    encode(value) {
      output.start(NO_PREFIX);
      write(output, value);
      return output.finish();
    },
  };
}

function validated(text: string): AvroSchema {
  try {
    const schema = new AvroSchema(text);
    schema.validate();
    return schema;
  } catch (cause) {
    throw new DataError(`Avro cannot express the schema: ${messageOf(cause)}`, { cause });
  }
}
