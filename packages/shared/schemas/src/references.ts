/**
 * Collects the schemas that a schema references, directly or indirectly.
 *
 * The search is a generator, so that the caller can load schemas synchronously or asynchronously.
 */
import { type NamedSchema, SchemaError, type SchemaReference } from './schema.ts';

/** A schema as a registry stores it. */
export interface StoredText {
  readonly schema: string;
  readonly references?: readonly SchemaReference[] | undefined;
}

const MAX_REFERENCED_SCHEMAS = 1000;
/** The longest name that a reference may have, in characters. */
const MAX_NAME_LENGTH = 2000;

/**
 * Yields each reference that the caller must load; the caller passes the loaded schema to `next`. Returns every
 * referenced schema once, after the schemas that it uses.
 *
 * @throws SchemaError if there are more than 1000 references, or if a name in `references` is too long.
 */
export function* collectReferences(
  references: readonly SchemaReference[] = [],
): Generator<SchemaReference, NamedSchema[], StoredText> {
  // References that repeat a name count toward the limit too, because the loop visits them all.
  if (references.length > MAX_REFERENCED_SCHEMAS) throw tooMany();
  if (references.some(({ name }) => name.length > MAX_NAME_LENGTH))
    throw new SchemaError(`The name of a reference is longer than ${MAX_NAME_LENGTH} characters`);

  const collected: NamedSchema[] = [];
  const seen = new Set<string>();
  /** The stack of schemas whose references are still being collected. */
  const open: { readonly schema: NamedSchema | undefined; readonly rest: SchemaReference[] }[] = [
    { schema: undefined, rest: [...references] },
  ];

  for (let current = open.at(-1); current !== undefined; current = open.at(-1)) {
    const reference = current.rest.shift();
    if (reference === undefined) {
      if (current.schema !== undefined) collected.push(current.schema);
      open.pop();
    } else if (!seen.has(reference.name)) {
      if (seen.size === MAX_REFERENCED_SCHEMAS) throw tooMany();
      seen.add(reference.name);
      const { schema, references: own = [] } = yield reference;
      open.push({ schema: { name: reference.name, text: schema }, rest: [...own] });
    }
  }

  return collected;
}

const tooMany = (): SchemaError => new SchemaError(`The schema uses more than ${MAX_REFERENCED_SCHEMAS} others`);
