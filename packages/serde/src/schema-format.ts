import type { ParsedSchema } from '@skarab/schemas';
import type { SchemaDefinition } from './registry/schema-registry.ts';

/** Writes values of one schema. */
export interface PayloadWriter<In> {
  /** Positions in the schema that lead to the message; undefined for other types than Protobuf. */
  readonly indexes?: readonly number[];
  /** Returns `prefix` and the payload. Errors: any, with a message that names the invalid part of the value. */
  write(value: In, prefix: Uint8Array): Uint8Array;
}

/** Reads a payload that starts at this position. Errors: any. */
export type PayloadReader<Out> = (bytes: Uint8Array, at: number) => Out;

/** What a schema language adds to a serde. */
export interface SchemaFormat<In, Out> {
  /** The full name of the message, if the application has chosen one. Default: that of the schema. */
  readonly name?: string | undefined;
  /** True if `reader` needs no schema of the application, whose `definition` would register files. */
  readonly hasGeneratedCode?: boolean;
  /** Returns the schema of the application, and registers those that it uses if necessary; undefined if it has none. `contextPrefix` begins their subjects. */
  definition(contextPrefix: string): Promise<SchemaDefinition | undefined>;
  writer(schema: ParsedSchema): PayloadWriter<In> | Promise<PayloadWriter<In>>;
  /** Returns the reader for records that can be read without their schema; undefined if `reader` is needed. */
  readerWithoutSchema?(indexes: readonly number[]): PayloadReader<Out> | undefined;
  /** `own` is the schema of the application. `indexes` are empty for other types than Protobuf. */
  reader(
    written: ParsedSchema,
    own: ParsedSchema | undefined,
    indexes: readonly number[],
  ): PayloadReader<Out> | Promise<PayloadReader<Out>>;
}
