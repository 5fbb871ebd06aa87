import type { ParsedSchema, parseSchema, SchemaReference, SchemaType } from '@skarab/schemas';
import type { SchemaDefinition } from './registry/schema-registry.ts';

/** Writes values of one schema. */
export interface PayloadWriter<In> {
  /** The message indexes, which locate a Protobuf message in its schema. Undefined for Avro and JSON Schema. */
  readonly indexes?: readonly number[];
  /** Returns `prefix` followed by the payload. For an invalid value, it throws an error that names the invalid part. */
  write(value: In, prefix: Uint8Array): Uint8Array;
}

/** Reads a payload that starts at this position. It may throw any error. */
export type PayloadReader<Out> = (bytes: Uint8Array, at: number) => Out;

/** The part of a serde that is specific to one schema language. */
export interface SchemaFormat<In, Out> {
  /**
   * The full name of the Protobuf message, if the application has chosen one. Otherwise, the name is taken from the
   * schema.
   */
  readonly name?: string | undefined;
  /**
   * True if `reader` uses generated code, and so needs no application schema. The serde then does not call `definition`
   * when it reads, because that call would register the schema's imports.
   */
  readonly hasGeneratedCode?: boolean;
  /**
   * Returns the application's schema, or undefined if it has none. Registers its imports if necessary, under subjects
   * that begin with `contextPrefix`.
   */
  definition(contextPrefix: string): Promise<SchemaDefinition | undefined>;
  writer(schema: ParsedSchema): PayloadWriter<In> | Promise<PayloadWriter<In>>;
  /** Returns the reader for records that can be read without their schema; undefined if `reader` is needed. */
  readerWithoutSchema?(indexes: readonly number[]): PayloadReader<Out> | undefined;
  /**
   * Returns a reader for records of the schema `written`. `own` is the application's schema. `indexes` is empty for
   * Avro and JSON Schema.
   */
  reader(
    written: ParsedSchema,
    own: ParsedSchema | undefined,
    indexes: readonly number[],
  ): PayloadReader<Out> | Promise<PayloadReader<Out>>;
}

/** Builds a `SchemaDefinition` from the options of a serde. Returns undefined if the options contain no schema. */
export function definitionOf(
  schemaType: SchemaType,
  schema: string | object | undefined,
  references: readonly SchemaReference[] | undefined,
): SchemaDefinition | undefined {
  if (schema === undefined) return undefined;
  return { schemaType, schema: typeof schema === 'string' ? schema : JSON.stringify(schema), references };
}

type SchemaOf<Type> = Extract<ReturnType<typeof parseSchema>, { type: Type }>;

/**
 * Returns `schema` if it has this type.
 *
 * @throws TypeError otherwise.
 */
export function ofType<Type extends SchemaType>(type: Type, schema: ParsedSchema): SchemaOf<Type> {
  if (schema.type !== type) throw new TypeError(`the schema has the type ${schema.type}, not ${type}`);
  return schema as SchemaOf<Type>;
}
