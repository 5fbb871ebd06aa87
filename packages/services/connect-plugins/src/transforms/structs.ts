/** Helpers that transforms use to rebuild structs and schemaless objects. */
import {
  type ConnectRecord,
  type Data,
  DataError,
  type Field,
  type PluginContext,
  perSchema,
  type Schema,
  type SchemaDetails,
  type StructSchema,
  setting,
} from '@skarab/connector';
import { type Entry, hashedFields } from '../core/data/hash-order.ts';
import { type Fields, fieldOf, isFields, kindOf, setField } from '../core/data/values.ts';
import { defaultWarning } from '../default-warning.ts';

/** A field of the output struct, with the function that computes its value. */
export interface Column extends Field {
  read(struct: Fields, record: ConnectRecord): unknown;
}

/** The setting `replace.null.with.default`, which most struct transforms have. */
export const nullSetting = {
  'replace.null.with.default': setting.boolean(
    'Whether a null becomes the default of its field. Set it to false for rows of databases, where NULL and the default differ.',
    { default: true },
  ),
};

/**
 * Returns a function that makes an output `Column` from an input field. The column copies the field's value, and
 * replaces null with the field's default if `replace.null.with.default` is set.
 */
export function copier({
  settings,
  logger,
}: Pick<PluginContext<typeof nullSetting>, 'settings' | 'logger'>): (field: Field) => Column {
  const warn = defaultWarning(logger);
  return ({ name, schema }) => {
    const fallback = settings['replace.null.with.default'] ? (schema.defaultValue ?? null) : null;
    const read = (struct: Fields): unknown => {
      const value = fieldOf(struct, name);
      if (value === null && fallback !== null && schema.optional) warn(name);
      return value ?? fallback;
    };
    return { name, schema, read };
  };
}

/**
 * Returns the metadata that a transformed schema keeps: name, version, doc and parameters. As on the JVM, `optional`
 * and the default are dropped.
 */
export function schemaMetadataOf({ name, version, doc, parameters }: Schema): SchemaDetails {
  return Object.fromEntries(
    Object.entries({ name, version, doc, parameters }).filter(([, part]) => part !== undefined),
  );
}

/** An output struct schema, with the function that builds its values. */
export interface Layout {
  readonly schema: StructSchema;
  build(struct: Fields, record: ConnectRecord): Fields;
}

/**
 * Creates the schema and builder for a list of output fields. The builder throws a `DataError` if a required field is
 * null.
 *
 * @throws DataError if two fields have the same name.
 */
export function createLayout(columns: readonly Column[], details: SchemaDetails): Layout {
  const names = new Set<string>();
  for (const { name } of columns) {
    if (names.has(name)) throw new DataError(`Cannot create field because of field name duplication ${name}`);
    names.add(name);
  }
  return {
    schema: { ...details, type: 'struct', fields: columns.map(({ name, schema }) => ({ name, schema })) },
    build(struct, record) {
      const built: Fields = {};
      for (const column of columns) setField(built, column.name, checked(column, column.read(struct, record)));
      return built;
    },
  };
}

/**
 * Returns `value` after checking it.
 *
 * @throws DataError if it is null and the field is required.
 */
export function checked({ name, schema }: Field, value: unknown): unknown {
  if (value !== null || schema.optional) return value;
  throw new DataError(
    `Invalid value: null used for required field: "${name}", schema type: ${schema.type.toUpperCase()}`,
  );
}

/**
 * Returns a function that rebuilds structs. `plan` is called once per input schema, and its result is cached.
 *
 * @throws DataError if a value is null or not a struct.
 */
export function rebuilder(
  purpose: string,
  plan: (schema: StructSchema) => Layout,
): (schema: Schema, value: unknown, record: ConnectRecord) => Data {
  const layouts = perSchema(plan);
  return (schema, value, record) => {
    const layout = layouts(structSchema(schema, purpose));
    return { schema: layout.schema, value: layout.build(requireStruct(value, purpose), record) };
  };
}

export function structSchema(schema: Schema, purpose: string): StructSchema {
  if (schema.type === 'struct') return schema;
  throw new DataError(`Only Struct objects supported for [${purpose}], found: ${schema.type}`);
}

export function requireStruct(value: unknown, purpose: string): Fields {
  if (isFields(value)) return value;
  throw new DataError(`Only Struct objects supported for [${purpose}], found: ${kindOf(value)}`);
}

export function requireObject(value: unknown, purpose: string): Fields {
  if (isFields(value)) return value;
  if (value instanceof Map) return Object.fromEntries(value);
  throw new DataError(`Only Map objects supported in absence of schema for [${purpose}], found: ${kindOf(value)}`);
}

/**
 * Copies a schemaless object and applies `changes`. A change whose value is undefined removes the property. The
 * properties are in the same order as in the JVM's HashMap.
 */
export function withEntries(object: Fields, changes: readonly Entry[]): Fields {
  const entries = new Map(Object.entries(object));
  const capacity = Math.floor(entries.size / 0.75) + 1;
  for (const [name, value] of changes) entries.set(name, value);
  return hashedFields(
    [...entries].filter(([, value]) => value !== undefined),
    capacity,
  );
}
