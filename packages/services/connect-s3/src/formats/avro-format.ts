/** The Avro format: a container file with the schema of its records. */
import { type AvroEncoder, avroEncoder } from '@skarab/connect-plugins/avro';
import { type Clock, perSchema, type Random, type Schema } from '@skarab/connector';
import { Chunks } from '@skarab/data-files';
import { writeContainer } from '@skarab/data-files/avro';
import type { S3Settings } from '../s3-settings.ts';
import type { Format } from './format.ts';

export function avroFormat(settings: S3Settings, clock: Clock, random: Random): Format<Uint8Array> {
  const codec = settings['avro.codec'];
  const mapping = {
    hasMetadata: settings['connect.meta.data'],
    isEnhanced: settings['enhanced.avro.schema.support'],
    replacesNullWithDefault: false,
  };
  const withSchema = perSchema((schema: Schema) => avroEncoder(schema, mapping));
  const withoutSchema = avroEncoder(undefined, mapping);
  const encoderOf = (schema: Schema | undefined): AvroEncoder =>
    schema === undefined ? withoutSchema : withSchema(schema);

  return {
    extension: '.avro',
    encode: ({ schema, value }) => encoderOf(schema).encode(value),
    open(schema) {
      const chunks = new Chunks();
      return {
        get size() {
          return chunks.size;
        },
        append: (row) => chunks.append(row),
        finish() {
          const metadata = { 'avro.schema': encoderOf(schema).schemaText, 'avro.codec': codec };
          return writeContainer(metadata, chunks.finish(), { clock, random });
        },
      };
    },
  };
}
