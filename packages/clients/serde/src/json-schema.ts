import { boundedJson } from '@skarab/base';
import type { Serde } from '@skarab/client';
import type { SchemaReference } from '@skarab/schemas';
import { isPlainJson, parseJsonWithBigints, stringifyExactly } from './core/exact-json.ts';
import { jsonValidator } from './json-validator.ts';
import { definitionOf, ofType, type SchemaFormat } from './schema-format.ts';
import { SchemaSerde, type SerdeOptions } from './schema-serde.ts';

/** The options of `jsonSchema`. */
export interface JsonSchemaOptions extends SerdeOptions {
  /** The schema of the values. It is needed only to write them. */
  readonly schema?: string | object | undefined;
  /** Schemas in the registry that a `$ref` refers to. */
  readonly references?: readonly SchemaReference[] | undefined;
  /**
   * Which values are validated. `written` validates only when producing. `all` also validates consumed values, against
   * the schema that they were written with. `none` disables validation. Default: `written`.
   */
  readonly validate?: 'written' | 'all' | 'none' | undefined;
}

/**
 * Returns a serde for JSON with a JSON Schema, in the wire format of Confluent's serializers. The type `T` is not
 * checked against the schema.
 *
 * @example
 * const schema = { type: 'object', properties: { product: { type: 'string' } }, required: ['product'] };
 * const producer = kafka.producer({ value: jsonSchema<{ product: string }>({ registry, schema }) });
 */
export function jsonSchema<T = unknown>(options: JsonSchemaOptions): Serde<T> {
  const { schema, references, validate = 'written' } = options;
  const definition = definitionOf('JSON', schema, references);
  const read = (bytes: Uint8Array, at: number): T => parseJsonWithBigints(textAt(bytes, at)) as T;

  const format: SchemaFormat<T, T> = {
    definition: async () => definition,
    writer: async (parsed) => {
      const check = validate === 'none' ? undefined : await jsonValidator(ofType('JSON', parsed));
      return {
        write(value, prefix) {
          const isPlain = isPlainJson(value);
          const text = isPlain ? JSON.stringify(value) : stringifyExactly(value);
          // Validate the serialized JSON, because it differs from the value if the value has `toJSON` or undefined
          // properties.
          check?.(isPlain ? value : JSON.parse(text));
          return Buffer.concat([prefix, Buffer.from(text)]);
        },
      };
    },
    readerWithoutSchema: () => (validate === 'all' ? undefined : read),
    reader: async (written) => {
      const check = await jsonValidator(ofType('JSON', written));
      return (bytes, at) => {
        const value = read(bytes, at);
        check(isPlainJson(value) ? value : JSON.parse(boundedJson(textAt(bytes, at))));
        return value;
      };
    },
  };

  return new SchemaSerde(options, format);
}

function textAt(bytes: Uint8Array, at: number): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset + at, bytes.length - at).toString();
}
