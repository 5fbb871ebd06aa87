/**
 * The interface that Avro, JSON Schema and Protobuf each implement for the schema registry converter, and helpers that
 * they share.
 */
import { Buffer } from 'node:buffer';
import { type Data, DataError, type Schema, type SchemaDetails } from '@skarab/connector';
import type { ParsedSchema, SchemaType } from '@skarab/schemas';
import type { PayloadReader, PayloadWriter } from '@skarab/serde/format';

export interface ConnectFormat {
  readonly type: SchemaType;
  /**
   * Converts a Connect schema to the schema text that is registered. For a schemaless value, it returns undefined if
   * the format cannot describe such values.
   */
  schemaText(schema: Schema | undefined): string | undefined;
  /** Returns the text that older versions of Confluent's converter have registered, if there are such versions. */
  formerText?(schema: Schema): string;
  /**
   * Returns the writer for values of `schema`. `target` is the registry schema to write with. It is either the result
   * of `schemaText` or a schema that was already registered.
   */
  writer(schema: Schema | undefined, target: ParsedSchema): PayloadWriter<unknown> | Promise<PayloadWriter<unknown>>;
  /** Converts a registered schema to a Connect schema. A format has it if required fields can break compatibility. */
  connectSchema?(registered: ParsedSchema): Schema | undefined;
  reader(written: ParsedSchema, indexes: readonly number[]): PayloadReader<Data> | Promise<PayloadReader<Data>>;
}

export const KEEP_NULLS = 'To keep nulls, set ignore.default.for.nullables=true.';
export const PRECISION = 'connect.decimal.precision';

/** Replaces the characters that Avro and Protobuf forbid in a name, as Confluent's converters do. */
export function scrubbed(name: string, invalidStart = /^\d/): string {
  const escaped = name.replace(/[^\w .*-]/gu, (character) =>
    Buffer.from(character).toString('hex').toUpperCase().replace(/../g, '_$&'),
  );
  return `${invalidStart.test(name) ? 'x' : ''}${escaped.replace(/\W/g, '_')}`;
}

/** Returns a copy of the schema with the defined properties of `details` applied. Parameters are merged. */
export function withDetails<Kind extends Schema>(schema: Kind, details: SchemaDetails): Kind {
  const parameters = { ...schema.parameters, ...details.parameters };
  const all = { ...details, parameters: Object.keys(parameters).length > 0 ? parameters : undefined };
  return { ...schema, ...Object.fromEntries(Object.entries(all).filter(([, detail]) => detail !== undefined)) };
}

/** Returns an enum's symbols and their values, from the schema parameters that start with `name` and a dot. */
export function symbolsOf({ parameters = {} }: Schema, name: string): [symbol: string, value: string][] {
  return Object.entries(parameters).flatMap(([key, value]) =>
    key.startsWith(`${name}.`) ? [[key.slice(name.length + 1), value]] : [],
  );
}

const MAX_NODES = 100_000;
const MAX_NESTING = 100;

/**
 * Guards the conversion of a registry schema to a Connect schema, which must be a tree. It rejects recursive schemas,
 * and schemas that would expand to too many nodes.
 */
export class SchemaExpansionGuard {
  readonly #path = new Set<unknown>();
  #nodeCount = 0;

  /**
   * Runs `expand` for one node of the registry schema, and checks for recursion and size.
   *
   * @throws DataError
   */
  within<Result>(node: unknown, expand: () => Result): Result {
    if (this.#path.has(node)) throw new DataError('The schema contains itself, which the converter does not support');
    if (++this.#nodeCount > MAX_NODES || this.#path.size >= MAX_NESTING)
      throw new DataError(`The schema has more than ${MAX_NODES} nodes, or more than ${MAX_NESTING} levels`);
    this.#path.add(node);
    try {
      return expand();
    } finally {
      this.#path.delete(node);
    }
  }
}
