/**
 * Converts keys and values of records to JSON and back, for programs that do not know the schemas, such as gateways.
 *
 * Avro values use Avro's JSON encoding, and Protobuf values use Protobuf's JSON mapping. Long integers keep all digits;
 * see `parseExactJson`.
 */
import { Buffer } from 'node:buffer';
import { withinCpuTime } from '@skarab/base';
import {
  AvroSchema,
  JsonSchema,
  jsonValueOf,
  type ParsedSchema,
  ProtobufSchema,
  protobufRuntime,
} from '@skarab/schemas';
import { avroFromJson, avroToJson, bytesOf, type JsonForm } from './core/avro/avro-json.ts';
import { isBytes } from './core/avro/avro-value.ts';
import { parseExactJson, parseJsonForProtobuf } from './core/exact-json.ts';
import { avroExample, jsonSchemaExample } from './core/example-value.ts';
import { withExactTypes } from './core/protobuf-json.ts';
import { messageNamesOf, readProtobufJson } from './core/protobuf-read.ts';
import { contextPrefixOf } from './core/subject-name.ts';
import { idPrefix, readSchemaTag, type SchemaTag } from './core/wire-format.ts';
import { jsonValidator, type Validator } from './json-validator.ts';
import { LoadingCache } from './registry/loading-cache.ts';
import type { RegisteredSchema, SchemaRegistry } from './registry/schema-registry.ts';
import { SerializationError } from './serialization-error.ts';

/**
 * Serializes a JSON value, and prefixes the result with the schema ID.
 *
 * @throws SerializationError if the value does not fit the schema.
 */
export type JsonWriter = (value: unknown) => Uint8Array;

/** How many schemas a codec keeps in their compiled form. */
const MAX_PREPARED = 1000;
/** The JSON Schema keywords whose validation time can grow much faster than the size of the value. */
const SLOW_KEYWORDS = /"(pattern|patternProperties|uniqueItems|\$\w*[rR]ef)":/;
const MAX_CHECK_MS = 500;
/**
 * The shorter time limit that applies once a check against a schema has timed out, so that repeated attempts cannot
 * starve other work.
 */
const MAX_LATER_CHECK_MS = 20;

/** The options of `JsonCodec`. */
export interface JsonCodecOptions {
  /**
   * Whether to use a friendlier JSON form for Avro:
   *
   * - Decimals are strings such as "12.50".
   * - When writing, fields with a default may be missing.
   * - When writing, a union's value needs no branch name if its branch is clear.
   * - When writing, unknown fields are errors.
   *
   * Default: false, which is the form of Confluent's REST Proxy.
   */
  readonly isReadable?: boolean | undefined;
  /**
   * Like `isReadable`, but when reading, an optional Avro field has no branch name, and a decimal is a number with all
   * its digits. Default: false.
   */
  readonly isPlain?: boolean | undefined;
}

/**
 * Converts keys and values between JSON and their serialized form, for programs that do not know the schemas in
 * advance, such as gateways. Avro uses its JSON encoding, and Protobuf its JSON mapping.
 */
export class JsonCodec {
  readonly #registry: SchemaRegistry;
  readonly #form: JsonForm;
  readonly #writers = new LoadingCache<string, JsonWriter>(MAX_PREPARED);
  readonly #schemas = new LoadingCache<string, ParsedSchema>(MAX_PREPARED);

  /** Creates a codec that loads schemas from `registry` when it first needs them. */
  constructor(registry: SchemaRegistry, { isReadable, isPlain }: JsonCodecOptions = {}) {
    this.#form = isPlain ? 'plain' : isReadable ? 'readable' : 'standard';
    this.#registry = registry;
  }

  /**
   * Returns a function that serializes values using the given schema and prefixes them with the schema ID. For
   * Protobuf, `message` is the full name of the message to write, by default the first one.
   *
   * @throws RegistryError
   * @throws SchemaError
   */
  writer(registered: RegisteredSchema, message?: string): Promise<JsonWriter> {
    return this.#writers.load(`${keyOf(registered)} ${message ?? ''}`, async () => {
      const write = await payloadWriter(
        await this.#registry.parse(registered),
        registered.id,
        this.#form !== 'standard',
        message,
      );
      return (value) => {
        try {
          return write(value);
        } catch (error) {
          throw new SerializationError('cannot write the value', error);
        }
      };
    });
  }

  /**
   * Returns JSON values in the shape of a schema, for a person to fill in. A Protobuf schema has one for each message.
   * Avro values are in the form of `isReadable`.
   *
   * @throws RegistryError
   * @throws SchemaError
   */
  async examples(registered: RegisteredSchema): Promise<{ readonly message?: string; readonly value: unknown }[]> {
    const schema = await this.#schemas.load(keyOf(registered), () => this.#registry.parse(registered));
    if (schema instanceof AvroSchema) return [{ value: avroExample(schema.root) }];
    if (schema instanceof JsonSchema) return [{ value: jsonSchemaExample(jsonValueOf(schema.root)) }];
    const protobuf = schema as ProtobufSchema;
    return messageNamesOf(protobuf).map((message) => {
      // The JSON mapping leaves out unset messages and optional fields. Null also stands for these.
      const unset = Object.fromEntries(protobuf.message(message).fields.map(({ jsonName }) => [jsonName, null]));
      try {
        return { message, value: { ...unset, ...(readProtobufJson(protobuf, message, new Uint8Array()) as object) } };
      } catch {
        // The message has required fields.
        return { message, value: unset };
      }
    });
  }

  /**
   * Decodes a key or value to JSON. `header` is the record's schema header, if it has one. `subject`, such as
   * `orders-value`, selects the registry context in which the schema ID is looked up.
   *
   * @throws RegistryError
   * @throws SerializationError
   * @throws SchemaError
   * @throws CorruptDataError if the record has no schema ID.
   */
  async read(bytes: Uint8Array, header?: Uint8Array | null, subject?: string): Promise<unknown> {
    const { schema } = readSchemaTag(bytes, header, false);
    const registered = await (typeof schema === 'number'
      ? this.#registry.schema(schema, subject)
      : this.#registry.schemaByGuid(schema, subject));
    const parsed = await this.#schemas.load(keyOf(registered), () => this.#registry.parse(registered));
    try {
      return readPayload(parsed, bytes, readSchemaTag(bytes, header, parsed instanceof ProtobufSchema), this.#form);
    } catch (error) {
      throw new SerializationError(`cannot read a value with schema ${schema}`, error);
    }
  }
}

/**
 * Returns the cache key of a registered schema. The ID alone is not enough, because an ID is unique only within its
 * registry context.
 */
function keyOf({ id, guid, subject }: RegisteredSchema): string {
  return `${id} ${guid ?? ''} ${contextPrefixOf(subject)}`;
}

async function payloadWriter(
  schema: ParsedSchema,
  id: number,
  isReadable: boolean,
  name?: string,
): Promise<JsonWriter> {
  if (schema instanceof AvroSchema) {
    const prefix = idPrefix(id);
    if (!isBytes(schema)) return (value) => avroFromJson(schema.root, value, prefix, isReadable);
    return (value) => {
      const bytes = bytesOf(value);
      if (bytes === undefined) throw new TypeError('the value is not bytes');
      return Buffer.concat([prefix, bytes]);
    };
  }

  if (schema instanceof JsonSchema) {
    const prefix = idPrefix(id);
    const check = await limitedValidator(schema);
    return (value) => {
      const text = JSON.stringify(value);
      // Parse the text again, because the validator cannot handle `RawJson` objects.
      check(JSON.parse(text));
      return Buffer.concat([prefix, Buffer.from(text)]);
    };
  }

  const protobuf = schema as ProtobufSchema;
  const message = protobuf.message(name ?? protobuf.name ?? '');
  const prefix = idPrefix(id, name === undefined ? [0] : protobuf.messageIndexes(name));
  const { fromJson, toBinary } = protobufRuntime();
  return (value) => {
    const json = withExactTypes(message, parseJsonForProtobuf(JSON.stringify(value))) as Parameters<typeof fromJson>[1];
    return Buffer.concat([prefix, toBinary(message, fromJson(message, json, { registry: protobuf.types }))]);
  };
}

/**
 * Returns a validator with a time limit. Schema and value may both be untrusted, and a pattern such as `(a+)+$` takes
 * minutes on a short string.
 */
async function limitedValidator(schema: JsonSchema): Promise<Validator> {
  const check = await jsonValidator(schema);
  if (!SLOW_KEYWORDS.test(JSON.stringify(jsonValueOf(schema.root)))) return check;
  let maxMs = MAX_CHECK_MS;
  return (value) => {
    const run = (): true => {
      check(value);
      return true;
    };
    if (withinCpuTime(run, maxMs) !== undefined) return;
    const error = new TypeError(`its check takes more than ${maxMs} ms`);
    maxMs = MAX_LATER_CHECK_MS;
    throw error;
  };
}

function readPayload(
  schema: ParsedSchema,
  bytes: Uint8Array,
  { payloadAt, indexes }: SchemaTag,
  form: JsonForm,
): unknown {
  const payload = Buffer.from(bytes.buffer, bytes.byteOffset + payloadAt, bytes.byteLength - payloadAt);
  if (schema instanceof AvroSchema)
    return isBytes(schema) ? payload.toString('latin1') : avroToJson(schema.root, payload, 0, form);
  if (schema instanceof JsonSchema) return parseExactJson(payload.toString());
  const protobuf = schema as ProtobufSchema;
  return readProtobufJson(protobuf, protobuf.messageName(indexes), payload);
}
