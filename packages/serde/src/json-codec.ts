/**
 * Converts keys and values of records to JSON and back, for programs that do not know the schemas, such as gateways.
 *
 * Avro has the form of its JSON encoding, Protobuf that of its JSON mapping. Long integers keep all digits; see `parseExactJson`.
 */
import { Buffer } from 'node:buffer';
import { withinTime } from '@skarab/base';
import {
  AvroSchema,
  JsonSchema,
  jsonValueOf,
  type ParsedSchema,
  ProtobufSchema,
  protobufRuntime,
} from '@skarab/schemas';
import { avroFromJson, avroToJson, bytesOf } from './core/avro/avro-json.ts';
import { isBytes } from './core/avro/avro-value.ts';
import { parseExactJson, parseJsonForProtobuf } from './core/exact-json.ts';
import { withExactTypes, withShortFloats } from './core/protobuf-json.ts';
import { contextPrefixOf } from './core/subject-name.ts';
import { idPrefix, readSchemaTag, type SchemaTag } from './core/wire-format.ts';
import { jsonValidator, type Validator } from './json-validator.ts';
import { LoadingCache } from './registry/loading-cache.ts';
import type { RegisteredSchema, SchemaRegistry } from './registry/schema-registry.ts';
import { SerializationError } from './serialization-error.ts';

/** Errors: SerializationError if the value does not fit the schema. */
export type JsonWriter = (value: unknown) => Uint8Array;

/** Schemas that a codec keeps in their compiled form. */
const MAX_PREPARED = 1000;
/** Keywords of JSON Schema whose time can grow much faster than the value. */
const SLOW_KEYWORDS = /"(pattern|patternProperties|uniqueItems|\$\w*[rR]ef)":/;
const MAX_CHECK_MS = 500;
/** Once a check of the schema has taken too long, so that repeating it cannot starve others. */
const MAX_LATER_CHECK_MS = 20;

export interface JsonCodecOptions {
  /**
   * Gives Avro's decimals as strings such as "12.50". To write a value, fields with a default may be missing and the values of unions need no name if their
   * branch is clear, but unknown fields are errors. Default: false, which is the form of Confluent's REST Proxy.
   */
  readonly isReadable?: boolean | undefined;
}

export class JsonCodec {
  readonly #registry: SchemaRegistry;
  readonly #isReadable: boolean;
  readonly #writers = new LoadingCache<string, JsonWriter>(MAX_PREPARED);
  readonly #schemas = new LoadingCache<string, ParsedSchema>(MAX_PREPARED);

  constructor(registry: SchemaRegistry, { isReadable = false }: JsonCodecOptions = {}) {
    this.#isReadable = isReadable;
    this.#registry = registry;
  }

  /** Returns a function that writes values with a schema and its ID. Errors: RegistryError, SchemaError. */
  writer(registered: RegisteredSchema): Promise<JsonWriter> {
    return this.#writers.load(keyOf(registered), async () => {
      const write = await payloadWriter(await this.#registry.parse(registered), registered.id, this.#isReadable);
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
   * `header` is that of the record with the schema, if there is one. `subject` is that of the record, such as `orders-value`; it decides in which context an
   * ID is looked up. Errors: RegistryError, SerializationError, SchemaError.
   */
  async read(bytes: Uint8Array, header?: Uint8Array | null, subject?: string): Promise<unknown> {
    const { schema } = readSchemaTag(bytes, header, false);
    const registered = await (typeof schema === 'number'
      ? this.#registry.schema(schema, subject)
      : this.#registry.schemaByGuid(schema, subject));
    const parsed = await this.#schemas.load(keyOf(registered), () => this.#registry.parse(registered));
    try {
      return readPayload(
        parsed,
        bytes,
        readSchemaTag(bytes, header, parsed instanceof ProtobufSchema),
        this.#isReadable,
      );
    } catch (error) {
      throw new SerializationError(`cannot read a value with schema ${schema}`, error);
    }
  }
}

/** An ID is unique only within its context. */
function keyOf({ id, guid, subject }: RegisteredSchema): string {
  return `${id} ${guid ?? ''} ${contextPrefixOf(subject)}`;
}

async function payloadWriter(schema: ParsedSchema, id: number, isReadable: boolean): Promise<JsonWriter> {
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
      // The validator does not know numbers with all their digits.
      check(JSON.parse(text));
      return Buffer.concat([prefix, Buffer.from(text)]);
    };
  }
  const protobuf = schema as ProtobufSchema;
  const message = protobuf.message(protobuf.name ?? '');
  const prefix = idPrefix(id, [0]);
  const { fromJson, toBinary } = protobufRuntime();
  return (value) => {
    const json = withExactTypes(message, parseJsonForProtobuf(JSON.stringify(value))) as Parameters<typeof fromJson>[1];
    return Buffer.concat([prefix, toBinary(message, fromJson(message, json, { registry: protobuf.types }))]);
  };
}

/** The schema and the value may both come from a stranger. A pattern such as `(a+)+$` takes minutes for a short text. */
async function limitedValidator(schema: JsonSchema): Promise<Validator> {
  const check = await jsonValidator(schema);
  if (!SLOW_KEYWORDS.test(JSON.stringify(jsonValueOf(schema.root)))) return check;
  let maxMs = MAX_CHECK_MS;
  return (value) => {
    const run = (): true => {
      check(value);
      return true;
    };
    if (withinTime(run, maxMs) !== undefined) return;
    const error = new TypeError(`its check takes more than ${maxMs} ms`);
    maxMs = MAX_LATER_CHECK_MS;
    throw error;
  };
}

function readPayload(
  schema: ParsedSchema,
  bytes: Uint8Array,
  { payloadAt, indexes }: SchemaTag,
  isReadable: boolean,
): unknown {
  const payload = Buffer.from(bytes.buffer, bytes.byteOffset + payloadAt, bytes.byteLength - payloadAt);
  if (schema instanceof AvroSchema)
    return isBytes(schema) ? payload.toString('latin1') : avroToJson(schema.root, payload, 0, isReadable);
  if (schema instanceof JsonSchema) return parseExactJson(payload.toString());
  const protobuf = schema as ProtobufSchema;
  const message = protobuf.message(protobuf.messageName(indexes));
  const { fromBinary, toJson } = protobufRuntime();
  const options = { alwaysEmitImplicit: true, registry: protobuf.types };
  return withShortFloats(message, toJson(message, fromBinary(message, payload), options));
}
