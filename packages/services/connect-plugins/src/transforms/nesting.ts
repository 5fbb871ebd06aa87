/** The transforms that change nesting: ExtractField, HoistField and Flatten. */
import { DataError, perSchema, type Schema, type StructSchema, schemaOf, setting } from '@skarab/connector';
import { type Fields, fieldOf, isFields, setField } from '../core/data/values.ts';
import { defaultWarning } from '../default-warning.ts';
import { FieldPath, syntaxSetting } from './field-path.ts';
import { keyAndValue } from './key-and-value.ts';
import {
  type Column,
  checked,
  copier,
  createLayout,
  nullSetting,
  rebuilder,
  requireObject,
  schemaMetadataOf,
} from './structs.ts';

export const extractField = keyAndValue(
  'ExtractField',
  {
    field: setting.string('The field whose value replaces the whole key or value.', { importance: 'MEDIUM' }),
    ...nullSetting,
    ...syntaxSetting,
  },
  (context) => {
    const { field, 'field.syntax.version': syntax } = context.settings;
    const path = new FieldPath(field, syntax, 'field', 'field extraction');
    const copy = copier(context);
    const columns = perSchema((schema: Schema) => path.columnIn(schema, copy, 'Unknown field'));

    return ({ schema, value }, record) => {
      if (schema === undefined) return { value: path.valueIn(value) };
      const column = columns(schema);
      return { schema: column.schema, value: column.read(value as Fields, record) };
    };
  },
);

export const hoistField = keyAndValue(
  'HoistField',
  {
    field: setting.string('The only field of the new struct or object, which wraps the original key or value.', {
      importance: 'MEDIUM',
    }),
  },
  ({ settings: { field: name } }) => {
    const schemas = perSchema((schema: Schema) => schemaOf.struct([{ name, schema }]));
    return ({ schema, value }) =>
      schema === undefined
        ? { value: { [name]: value } }
        : { schema: schemas(schema), value: { [name]: checked({ name, schema }, value) } };
  },
);

/** A struct, at any depth, whose fields are being flattened. `find` locates it within the root value. */
interface Parent {
  readonly name: string;
  readonly optional: boolean | undefined;
  readonly defaultValue: Fields | undefined;
  find(root: Fields): Fields | null;
}

type Join = (prefix: string, name: string) => string;

function flatColumns(struct: StructSchema, parent: Parent, join: Join, warn: (field: string) => void): Column[] {
  return struct.fields.flatMap(({ name: own, schema }) => {
    const name = join(parent.name, own);
    if (schema.type === 'map')
      throw new DataError(`Flatten transformation does not support MAP for record with schemas (for field ${name}).`);

    const optional = parent.optional || schema.optional;
    const defaultValue = schema.defaultValue ?? (parent.defaultValue && fieldOf(parent.defaultValue, own)) ?? undefined;
    const find = (root: Fields): unknown => {
      const holder = parent.find(root);
      return holder && fieldOf(holder, own);
    };
    if (schema.type === 'struct')
      return flatColumns(schema, { name, optional, defaultValue, find } as Parent, join, warn);

    const read = (root: Fields): unknown => {
      const value = find(root);
      if (value !== null || schema.defaultValue === undefined || parent.find(root) === null) return value;
      if (schema.optional) warn(name);
      return schema.defaultValue;
    };
    return [{ name, schema: { ...schema, optional, defaultValue }, read }];
  });
}

function flattenInto(flat: Fields, object: Fields, prefix: string, join: Join): Fields {
  for (const [name, value] of Object.entries(object)) {
    if (isFields(value)) flattenInto(flat, value, join(prefix, name), join);
    else setField(flat, join(prefix, name), value);
  }
  return flat;
}

export const flatten = keyAndValue(
  'Flatten',
  {
    delimiter: setting.string('The delimiter between the name of a nested struct and the name of its field.', {
      default: '.',
    }),
  },
  ({ settings: { delimiter }, logger }) => {
    const join: Join = (prefix, name) => (prefix === '' ? name : `${prefix}${delimiter}${name}`);
    const warn = defaultWarning(logger, 'Flatten has no setting that keeps nulls.');
    const rebuild = rebuilder('flattening', (schema) => {
      const root = {
        name: '',
        optional: schema.optional,
        defaultValue: schema.defaultValue as Fields,
        find: (struct: Fields) => struct,
      };
      return createLayout(flatColumns(schema, root, join, warn), schemaMetadataOf(schema));
    });
    return (data, record) => {
      if (data.value === null) return data;
      if (data.schema !== undefined) return rebuild(data.schema, data.value, record);
      return { value: flattenInto({}, requireObject(data.value, 'flattening'), '', join) };
    };
  },
);
