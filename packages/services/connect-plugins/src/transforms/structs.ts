/** How transforms take structs and objects apart, and build new ones. */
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

/** A field of a new struct, and where its value comes from. */
export interface Column extends Field {
  read(struct: Fields, record: ConnectRecord): unknown;
}

/** The setting that most transforms of structs have. */
export const nullSetting = {
  'replace.null.with.default': setting.boolean(
    'Whether a null becomes the default of its field. Set it to false for rows of databases, where NULL and the default differ.',
    { default: true },
  ),
};

/** Returns a function that makes the column which copies a field, and replaces null with its default if the settings say so. */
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

/** Returns what a changed schema keeps. As on the JVM, it is no longer optional and has no default. */
export function basicsOf({ name, version, doc, parameters }: Schema): SchemaDetails {
  return Object.fromEntries(
    Object.entries({ name, version, doc, parameters }).filter(([, part]) => part !== undefined),
  );
}

/** Builds structs of one schema. */
export interface Layout {
  readonly schema: StructSchema;
  build(struct: Fields, record: ConnectRecord): Fields;
}

/** Errors: `DataError` if two columns have the same name. Its `build` throws one if a required value is null. */
export function layoutOf(columns: readonly Column[], details: SchemaDetails): Layout {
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

/** Returns the value of a field. Errors: `DataError` if it is null and the field is required. */
export function checked({ name, schema }: Field, value: unknown): unknown {
  if (value !== null || schema.optional) return value;
  throw new DataError(
    `Invalid value: null used for required field: "${name}", schema type: ${schema.type.toUpperCase()}`,
  );
}

/** Returns a function that rebuilds structs. `plan` is called once for each schema. Errors: `DataError` for other values, also null. */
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

/** Returns a copy of an object without a schema, with some properties set, in the order of the JVM's copy. An undefined value removes its property. */
export function withEntries(object: Fields, changes: readonly Entry[]): Fields {
  const entries = new Map(Object.entries(object));
  const capacity = Math.floor(entries.size / 0.75) + 1;
  for (const [name, value] of changes) entries.set(name, value);
  return hashedFields(
    [...entries].filter(([, value]) => value !== undefined),
    capacity,
  );
}
