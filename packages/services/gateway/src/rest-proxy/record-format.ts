/** The embedded formats of the REST Proxy, which determine how record keys and values appear in JSON. */

import { Buffer } from 'node:buffer';
import { messageOf } from '@skarab/base';
import { JsonCodec, parseExactJson, type RegisteredSchema, type SchemaRegistry } from '@skarab/serde';
import { BASE64_TEXT } from '../records/record-schemas.ts';
import { RestError } from '../requests/rest-error.ts';

/** The format names of the v2 API. The v3 API spells them in upper case. */
export const FORMATS = ['binary', 'json', 'avro', 'jsonschema', 'protobuf'] as const;
export type Format = (typeof FORMATS)[number];

/** The registry's schema type for each format that has a schema. */
export const SCHEMA_TYPES = { avro: 'AVRO', jsonschema: 'JSON', protobuf: 'PROTOBUF' } as const;
export type SchemaFormat = keyof typeof SCHEMA_TYPES;

/**
 * Serializes a key or value that is not null.
 *
 * @throws RestError
 */
export type Encode = (value: unknown) => string | Uint8Array;

export function hasSchema(format: Format): format is SchemaFormat {
  return Object.hasOwn(SCHEMA_TYPES, format);
}

export class RecordFormats {
  readonly #schemas: SchemaRegistry | undefined;
  readonly #codec: JsonCodec | undefined;

  constructor(schemas: SchemaRegistry | undefined) {
    this.#schemas = schemas;
    this.#codec = schemas && new JsonCodec(schemas);
  }

  /**
   * The schema registry client.
   *
   * @throws RestError 501 if none is configured.
   */
  get schemas(): SchemaRegistry {
    if (this.#schemas === undefined) throw noRegistry();
    return this.#schemas;
  }

  /**
   * Returns the serializer for a format. The formats in `SCHEMA_TYPES` need `schema`.
   *
   * @throws RestError 42205.
   */
  async encoder(format: Format, schema?: RegisteredSchema): Promise<Encode> {
    if (format === 'binary') return fromBase64;
    if (format === 'json' || schema === undefined) return JSON.stringify;
    const write = await this.#registryCodec.writer(schema).catch((error: Error) => {
      throw new RestError(42205, `Invalid schema: ${error.message}`);
    });
    return (value) => {
      try {
        return write(value);
      } catch (error) {
        throw new RestError(400, `Bad Request: ${messageOf(error)}`);
      }
    };
  }

  /**
   * Deserializes a key or value. `header` is the record's header that names the schema, if any. `subject` selects the
   * context in which a schema ID is looked up.
   *
   * @throws any error of the parser if the bytes are not in this format.
   */
  decode(format: Format, bytes: Buffer | null, header: Uint8Array | null | undefined, subject: string): unknown {
    if (bytes === null) return null;
    if (format === 'binary') return bytes.toString('base64');
    return format === 'json' ? parseExactJson(bytes.toString()) : this.#registryCodec.read(bytes, header, subject);
  }

  get #registryCodec(): JsonCodec {
    if (this.#codec === undefined) throw noRegistry();
    return this.#codec;
  }
}

function noRegistry(): RestError {
  return new RestError(501, 'The gateway has no schema registry; start it with schema.registry.url');
}

function fromBase64(value: unknown): Buffer {
  if (typeof value === 'string' && BASE64_TEXT.test(value)) return Buffer.from(value, 'base64');
  const expected = typeof value === 'string' ? 'valid base64 string' : 'base64 string';
  throw new RestError(400, `Bad Request: data=${JSON.stringify(value).slice(0, 100)} is not a ${expected}.`);
}
