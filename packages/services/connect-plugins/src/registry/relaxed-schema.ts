/**
 * Keeps a subject compatible after an ordinary migration of a table.
 *
 * `SET NOT NULL` makes a field required that older records may have as null, and a new NOT NULL column makes a field
 * required that they lack. A registry rejects both with its default compatibility level. The same values also fit a
 * schema in which those fields are optional, and the registry accepts that one.
 */
import type { Schema } from '@skarab/connector';

/** Returns `schema` with those fields optional that could otherwise not be read from records of `previous`. */
export function relaxedSchema(schema: Schema, previous: Schema | undefined): Schema {
  if (previous === undefined) return schema.defaultValue === undefined ? { ...schema, optional: true } : schema;
  const relaxed = previous.optional ? { ...schema, optional: true } : schema;
  if (relaxed.type === 'array' && previous.type === 'array')
    return { ...relaxed, items: relaxedSchema(relaxed.items, previous.items) };
  if (relaxed.type !== 'struct' || previous.type !== 'struct') return relaxed;

  const previousOf = (name: string): Schema | undefined => previous.fields.find((field) => field.name === name)?.schema;
  return {
    ...relaxed,
    fields: relaxed.fields.map(({ name, schema }) => ({ name, schema: relaxedSchema(schema, previousOf(name)) })),
  };
}
