/**
 * Collects the schemas that a schema uses, directly or through others.
 *
 * The caller loads them, waiting or not: drive the generator with `next(schema)` for each reference that it yields.
 */
import { type NamedSchema, SchemaError, type SchemaReference } from './schema.ts';

/** A schema as a registry stores it. */
export interface StoredText {
  readonly schema: string;
  readonly references?: readonly SchemaReference[] | undefined;
}

const MAX_REFERENCED_SCHEMAS = 1000;
/** Of a name in the references of a schema. */
const MAX_NAME_LENGTH = 2000;

/** Returns every referenced schema once, after those that it uses itself. Errors: SchemaError if there are too many. */
export function* collectReferences(
  references: readonly SchemaReference[] = [],
): Generator<SchemaReference, NamedSchema[], StoredText> {
  // Those with the same name count too, since all are read.
  if (references.length > MAX_REFERENCED_SCHEMAS) throw tooMany();
  if (references.some(({ name }) => name.length > MAX_NAME_LENGTH))
    throw new SchemaError(`The name of a reference is longer than ${MAX_NAME_LENGTH} characters`);
  const collected: NamedSchema[] = [];
  const seen = new Set<string>();
  /** Schemas whose references are being collected. */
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
