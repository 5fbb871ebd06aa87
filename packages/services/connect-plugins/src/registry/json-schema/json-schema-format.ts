/** The JSON Schema format of the schema registry converter (JsonSchemaConverter). */

import { Buffer } from 'node:buffer';
import { boundedJson } from '@skarab/base';
import { DataError, type Logger, type Schema } from '@skarab/connector';
import type { JsonSchema, ParsedSchema } from '@skarab/schemas';
import { jsonValidator } from '@skarab/serde/format';
import { asBuffer } from '../../core/data/values.ts';
import { createCursor } from '../../core/json/json-envelopes.ts';
import { JsonReader } from '../../core/json/json-reader.ts';
import { JsonWriter } from '../../core/json/json-writer.ts';
import { defaultWarning } from '../../default-warning.ts';
import { type ConnectFormat, KEEP_NULLS } from '../connect-format.ts';
import type { JsonSchemaSettings } from '../registry-settings.ts';
import { JsonSchemaMapper } from './from-json-schema.ts';
import { readerDialect, writerDialect } from './json-dialect.ts';
import { jsonSchemaMapper } from './to-json-schema.ts';

export function jsonSchemaFormat(settings: JsonSchemaSettings, logger: Logger): ConnectFormat {
  const replacesNullWithDefault = !settings['ignore.default.for.nullables'];
  const decimalFormat = settings['decimal.format'] === 'NUMERIC' ? 'numeric' : 'base64';
  const warn = defaultWarning(logger, KEEP_NULLS);
  const writer = new JsonWriter({ decimalFormat, replacesNullWithDefault }, warn, writerDialect);
  const reader = new JsonReader({ replacesNullWithDefault, allowsAbsent: true }, warn, readerDialect);
  const textOf = jsonSchemaMapper(settings, writer);
  const validatorOf = (schema: ParsedSchema) =>
    settings['json.fail.invalid.schema'] ? jsonValidator(schema as JsonSchema) : undefined;

  const toConnectSchema = (written: JsonSchema): Schema | undefined => {
    try {
      return new JsonSchemaMapper(written, settings, reader).map(written.root);
    } catch (error) {
      if (!(error instanceof DataError)) throw error;
      logger.warn(
        { title: written.name, reason: error.message },
        'Connect cannot express a JSON Schema. Its values are read without a schema.',
      );
      return undefined;
    }
  };

  return {
    type: 'JSON',
    schemaText: (schema) => schema && textOf(schema),
    // Confluent's 7.9.2 and 8.0.0 still declare a decimal as a number, although they write it as a string.
    formerText: jsonSchemaMapper({ ...settings, 'decimal.format': 'NUMERIC' }, writer),
    async writer(schema, target) {
      const validate = await validatorOf(target);
      return {
        write(value, prefix) {
          const text = writer.write({ schema, value });
          validate?.(JSON.parse(text));
          return Buffer.concat([prefix, Buffer.from(text)]);
        },
      };
    },
    async reader(written) {
      const schema = toConnectSchema(written as JsonSchema);
      const validate = await validatorOf(written);
      return (bytes, at) => {
        const payload = asBuffer(bytes).subarray(at);
        const value = reader.read(schema, createCursor(payload));
        validate?.(JSON.parse(boundedJson(payload.toString())));
        return { schema, value };
      };
    },
  };
}
