/** JsonConverter. Source: org.apache.kafka.connect.json. */
import {
  ConfigError,
  DataError,
  defineConverter,
  type HeaderConverter,
  type PluginContext,
  type Schema,
  setting,
} from '@skarab/connector';
import { asBuffer } from '../core/data/values.ts';
import { JsonCursor } from '../core/json/json-cursor.ts';
import { createCursor, EnvelopeReader, envelopeWriter } from '../core/json/json-envelopes.ts';
import { JsonReader } from '../core/json/json-reader.ts';
import { parseSchema } from '../core/json/json-schema.ts';
import { JsonWriter } from '../core/json/json-writer.ts';
import { defaultWarning } from '../default-warning.ts';

const settings = {
  'schemas.enable': setting.boolean(
    'Whether each JSON value is an envelope with the properties `schema` and `payload`. Otherwise it is just the payload.',
    { default: true, importance: 'HIGH', group: 'Schemas' },
  ),
  'schemas.cache.size': setting.int('The maximum number of parsed schemas that the converter caches.', {
    default: 1000,
    importance: 'HIGH',
    group: 'Schemas',
  }),
  'schema.content': setting.string(
    'The schema of all records that a sink reads, as JSON. The records then have no envelopes. It applies only with `schemas.enable=true`.',
    { default: null, importance: 'HIGH', group: 'Schemas' },
  ),
  'decimal.format': setting.choice(
    'Whether a decimal is written as its bytes in base64, or as a number. Both forms are always read.',
    ['BASE64', 'NUMERIC'],
    { default: 'BASE64', importance: 'LOW', group: 'Serialization' },
  ),
  'replace.null.with.default': setting.boolean(
    'Whether a null becomes the default of its field. Set it to false for rows of databases, where NULL and the default differ.',
    { default: true, importance: 'LOW', group: 'Serialization' },
  ),
};

function configuredSchema(text: string | null, reader: JsonReader): Schema | undefined {
  try {
    return text ? parseSchema(new JsonCursor(text).skip(), reader) : undefined;
  } catch (error) {
    if (error instanceof DataError) throw new ConfigError('schema.content', text, error.message);
    throw error;
  }
}

function create({ settings: values, logger }: PluginContext<typeof settings>): HeaderConverter {
  const hasSchemas = values['schemas.enable'];
  const replacesNullWithDefault = values['replace.null.with.default'];
  const decimalFormat = values['decimal.format'] === 'NUMERIC' ? 'numeric' : 'base64';
  const warn = defaultWarning(logger);
  const writer = new JsonWriter({ decimalFormat, replacesNullWithDefault }, warn);
  const reader = new JsonReader({ replacesNullWithDefault }, warn);
  const writeEnvelope = envelopeWriter(writer);
  const envelopes = new EnvelopeReader(reader, values['schemas.cache.size']);
  const configured = configuredSchema(values['schema.content'], reader);

  return {
    encode(_, data) {
      if (data.schema === undefined && (data.value ?? null) === null) return null;
      return hasSchemas ? writeEnvelope(data) : writer.write(data);
    },
    decode(topic, given) {
      if (given === null) return { value: null };
      const bytes = asBuffer(given);
      if (!hasSchemas) return { value: bytes.every(isSpace) ? null : reader.read(undefined, createCursor(bytes)) };
      if (configured === undefined) return envelopes.read(topic, bytes);
      return { schema: configured, value: reader.read(configured, createCursor(bytes)) };
    },
  };
}

const isSpace = (byte: number): boolean => byte === 0x20 || byte === 0x0a || byte === 0x0d || byte === 0x09;

/** Converts values to JSON and back, with or without their schemas. */
export const jsonConverter = defineConverter({
  className: 'org.apache.kafka.connect.json.JsonConverter',
  settings,
  create,
  createForHeaders: create,
});
