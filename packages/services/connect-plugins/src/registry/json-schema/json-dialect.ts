/**
 * The two cases in which JsonSchemaConverter encodes values differently from JsonConverter: unions, and maps whose keys
 * are not required strings.
 */
import { addDecodedSize, decodedSizeOf } from '@skarab/base';
import { DataError, type MapSchema, type Schema, type StructSchema, schemaOf } from '@skarab/connector';
import { type Entry, inHashOrder } from '../../core/data/hash-order.ts';
import { type Fields, fieldOf } from '../../core/data/values.ts';
import { JsonCursor } from '../../core/json/json-cursor.ts';
import { members, type ReaderDialect } from '../../core/json/json-reader.ts';
import type { WriterDialect } from '../../core/json/json-writer.ts';

export const NAMESPACE = 'io.confluent.connect.json';
/** The name of a Connect struct that represents a `oneOf` union. It has one field per branch. */
export const ONE_OF = `${NAMESPACE}.OneOf`;
export const ENUM = `${NAMESPACE}.Enum`;

export const isUnion = (schema: Schema): schema is StructSchema & { name: typeof ONE_OF } =>
  schema.type === 'struct' && schema.name === ONE_OF;

/**
 * Returns the schema of the `{ key, value }` array that encodes a map, or undefined if the map is encoded as a JSON
 * object.
 */
export function entriesSchema({ keys, values }: MapSchema): Schema | undefined {
  return keys.type === 'string' && !keys.optional
    ? undefined
    : schemaOf.array(schemaOf.struct({ key: keys, value: values }));
}

export const writerDialect: WriterDialect = (schema, compile) => {
  if (isUnion(schema)) {
    const branches = schema.fields.map((field) => ({ name: field.name, write: compile(field.schema) }));
    return (struct: Fields) => {
      const branch = branches.find(({ name }) => fieldOf(struct, name) !== null);
      return branch === undefined ? 'null' : branch.write(struct[branch.name]);
    };
  }
  const entries = schema.type === 'map' ? entriesSchema(schema) : undefined;
  const write = entries && compile(entries);
  return write && ((map: Map<unknown, unknown>) => write(Array.from(map, ([key, value]) => ({ key, value }))));
};

/**
 * Counts the properties of a JSON object that are also fields of a union branch. The branch with the highest count is
 * tried first.
 */
function countMatchingFields(schema: Schema, names: ReadonlySet<string>): number {
  return schema.type === 'struct' ? schema.fields.filter(({ name }) => names.has(name)).length : names.size;
}

export const readerDialect: ReaderDialect = (schema, compile) => {
  if (isUnion(schema)) {
    const branches = schema.fields.map((field) => ({ ...field, read: compile(field.schema) }));
    const nulls = Object.fromEntries(branches.map(({ name }) => [name, null]));
    const size = decodedSizeOf(branches);

    return (cursor, kind) => {
      addDecodedSize(size);
      const text = cursor.skip();
      const inner = new JsonCursor(text);
      const names = new Set(kind === 'OBJECT' ? members(inner, () => inner.skip()).map(([name]) => name) : []);
      for (const { name, read } of branches.toSorted(
        (one, other) => countMatchingFields(other.schema, names) - countMatchingFields(one.schema, names),
      )) {
        try {
          return { ...nulls, [name]: read(new JsonCursor(text)) };
        } catch (error) {
          if (!(error instanceof DataError)) throw error;
        }
      }
      return undefined;
    };
  }

  const entries = schema.type === 'map' ? entriesSchema(schema) : undefined;
  const read = entries && compile(entries);
  return (
    read &&
    ((cursor) => new Map(inHashOrder((read(cursor) as Fields[]).map(({ key, value }): Entry<unknown> => [key, value]))))
  );
};
