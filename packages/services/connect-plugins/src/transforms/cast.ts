/** Cast changes the type of fields, or of a whole key or value. */
import { perSchema, type Schema, setting } from '@skarab/connector';
import { CAST_TYPES, type CastType, cast, castSchemaless } from '../core/data/cast.ts';
import { fieldOf } from '../core/data/values.ts';
import { type Change, keyAndValue } from './key-and-value.ts';
import {
  type Column,
  copier,
  createLayout,
  nullSetting,
  rebuilder,
  requireObject,
  schemaMetadataOf,
  withEntries,
} from './structs.ts';

const PURPOSE = 'cast types';

const partsOf = (entry: string): string[] => entry.split(':').map((part) => part.trim());
const typeOf = (entry: string): CastType | undefined =>
  CAST_TYPES.find((type) => type === partsOf(entry).at(-1)!.toLowerCase());

function validateSpec(spec: readonly string[]): string | undefined {
  if (spec.length === 0) return 'Must specify at least one field to cast.';
  const invalid = spec.find((entry) => partsOf(entry).length > 2 || typeOf(entry) === undefined);
  if (invalid !== undefined)
    return `Invalid type found in casting spec: ${invalid}; supported types are ${CAST_TYPES.join(', ')}`;
  if (spec.length === 1 || spec.every((entry) => entry.includes(':'))) return undefined;
  return 'Cast transformations that specify a type to cast the entire value to may only specify a single cast in their spec';
}

function castSchema(schema: Schema, type: CastType): Schema {
  const { optional, defaultValue: value } = schema;
  return { type, optional, defaultValue: value === undefined ? value : cast({ schema, value }, type) };
}

function wholeCast(type: CastType): Change {
  // Drop the name of a logical type. The JVM keeps it, and its converters then reject the cast value.
  const schemas = perSchema((schema: Schema) => ({
    ...(schema.name?.startsWith('org.apache.kafka.connect.data.') ? {} : schemaMetadataOf(schema)),
    ...castSchema(schema, type),
  }));
  return (data) => {
    if (data.value === null) return data;
    if (data.schema === undefined) return { value: castSchemaless(data.value, type) };
    return { schema: schemas(data.schema), value: cast(data, type) };
  };
}

function castColumn(column: Column, type: CastType | undefined): Column {
  if (type === undefined) return column;
  const { name, schema, read } = column;
  return {
    name,
    schema: castSchema(schema, type),
    read: (struct, record) => cast({ schema, value: read(struct, record) }, type),
  };
}

export const castTransforms = keyAndValue(
  'Cast',
  {
    spec: setting.list(
      `Pairs such as \`age:int32,price:float64\`, or one type for the whole key or value. The types are ${CAST_TYPES.join(', ')}.`,
      { check: validateSpec },
    ),
    ...nullSetting,
  },
  (context) => {
    const { spec } = context.settings;
    if (!spec[0]!.includes(':')) return wholeCast(typeOf(spec[0]!)!);

    const types = new Map(spec.map((entry) => [partsOf(entry)[0]!, typeOf(entry)!]));
    const copy = copier(context);
    const rebuild = rebuilder(PURPOSE, (schema) =>
      createLayout(
        schema.fields.map((field) => castColumn(copy(field), types.get(field.name))),
        { ...schemaMetadataOf(schema), optional: schema.optional },
      ),
    );

    return (data, record) => {
      if (data.value === null) return data;
      if (data.schema !== undefined) return rebuild(data.schema, data.value, record);
      const object = requireObject(data.value, PURPOSE);
      return {
        value: withEntries(
          object,
          [...types].map(([name, type]) => [name, castSchemaless(fieldOf(object, name), type)]),
        ),
      };
    };
  },
);
