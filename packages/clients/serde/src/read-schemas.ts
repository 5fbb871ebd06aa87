/**
 * Remembers the schemas with which values were read, so that a serde without a schema of its own can write them again.
 * Java's `GenericRecord` carries its schema; a plain object cannot.
 */
import { isDeepStrictEqual } from 'node:util';
import type { ParsedSchema } from '@skarab/schemas';
import { isFields } from './core/avro/avro-value.ts';
import type { RegisteredSchema, SchemaRegistry } from './registry/schema-registry.ts';
import type { PayloadReader, PayloadWriter } from './schema-format.ts';

/** A schema with which records have been read. */
export interface ReadSchema {
  /** Tells the schema from all others of its registry. */
  readonly identity: string;
  readonly registered: RegisteredSchema;
  readonly parsed: ParsedSchema;
  readonly writer: PayloadWriter<unknown>;
  readonly reader: PayloadReader<unknown>;
}

const MAX_SCHEMAS = 1000;
const NO_PREFIX = new Uint8Array(0);
const byRegistry = new WeakMap<SchemaRegistry, ReadSchemas>();

export class ReadSchemas {
  readonly #origins = new WeakMap<object, { readonly schema: ReadSchema; readonly fieldCount: number }>();
  readonly #ofKeys = new Map<string, ReadSchema>();
  readonly #ofValues = new Map<string, ReadSchema>();

  /** All serdes of a registry client share one instance, so that one can write what another has read. */
  static of(registry: SchemaRegistry): ReadSchemas {
    if (!byRegistry.has(registry)) byRegistry.set(registry, new ReadSchemas());
    return byRegistry.get(registry)!;
  }

  /** Returns a reader that notes the schema of each object that it returns. */
  track(schema: ReadSchema, isKey: boolean): PayloadReader<unknown> {
    const known = isKey ? this.#ofKeys : this.#ofValues;
    known.set(schema.identity, schema);
    if (known.size > MAX_SCHEMAS) known.delete(known.keys().next().value!);
    let origin = { schema, fieldCount: -1 };

    return (bytes, at) => {
      const value = schema.reader(bytes, at);
      if (!isFields(value)) return value;
      const fieldCount = Object.keys(value).length;
      if (fieldCount !== origin.fieldCount) origin = { schema, fieldCount };
      this.#origins.set(value, origin);
      return value;
    };
  }

  /**
   * Returns the schema with which a value was read. For a copy, a primitive or an object with new properties, it
   * returns the newest schema that has exactly the value's fields.
   *
   * @throws TypeError if there is none, or if there are several for a key, whose bytes must not depend on chance.
   */
  find(value: unknown, isKey: boolean): ReadSchema {
    const origin = isFields(value) ? this.#origins.get(value) : undefined;
    if (origin !== undefined && origin.fieldCount === Object.keys(value!).length) return origin.schema;

    const fitting = [...(isKey ? this.#ofKeys : this.#ofValues).values()].flatMap((schema) => {
      try {
        const copy = schema.reader(schema.writer.write(value, NO_PREFIX), 0);
        return hasSameFields(copy, value) ? [{ schema, isExact: isDeepStrictEqual(copy, value) }] : [];
      } catch {
        return [];
      }
    });
    const [best, other] = fitting.sort(
      (a, b) => Number(b.isExact) - Number(a.isExact) || b.schema.registered.id - a.schema.registered.id,
    );
    if (best !== undefined && !(isKey && other !== undefined)) return best.schema;
    throw new TypeError(
      `it fits ${best === undefined ? 'none' : 'several'} of the schemas that were read, so the serde needs a schema, schemaId or useLatest`,
    );
  }
}

function hasSameFields(copy: unknown, value: unknown): boolean {
  if (Array.isArray(copy) && Array.isArray(value))
    return copy.every((item, index) => hasSameFields(item, value[index]));
  if (!isFields(copy) || !isFields(value)) return isFields(copy) === isFields(value);
  const names = Object.keys(value);
  return (
    names.length === Object.keys(copy).length &&
    names.every((name) => Object.hasOwn(copy, name) && hasSameFields(copy[name], value[name]))
  );
}
