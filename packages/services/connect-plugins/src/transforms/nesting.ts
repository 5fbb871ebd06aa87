/** The transforms that change nesting: ExtractField, HoistField and Flatten. */
import {
  ConfigError,
  DataError,
  type Field,
  perSchema,
  type Schema,
  type StructSchema,
  schemaOf,
  setting,
} from '@skarab/connector';
import { type Fields, fieldOf, isFields, setField } from '../core/data/values.ts';
import { defaultWarning } from '../default-warning.ts';
import { keyAndValue } from './key-and-value.ts';
import {
  type Column,
  checked,
  copier,
  createLayout,
  nullSetting,
  rebuilder,
  requireObject,
  requireStruct,
  schemaMetadataOf,
  structSchema,
} from './structs.ts';

/**
 * Matches one segment of a V2 field path: either a name without dots, or a name in backticks. Inside backticks, a
 * backslash escapes a backtick that precedes a dot.
 */
const SEGMENT = /(?:`(.*?)(?<!\\)`|((?!`)[^.]*))(\.|$)/sy;

function parseFieldPath(path: string): string[] {
  const segments: string[] = [];
  SEGMENT.lastIndex = 0;
  for (let match = SEGMENT.exec(path); match !== null; match = SEGMENT.exec(path)) {
    segments.push(match[2] ?? match[1]!.replaceAll('\\`.', '`.'));
    if (match[3] === '') return segments;
  }
  throw new ConfigError('field', path, 'Incomplete backtick pair in path');
}

function resolveFieldPath(schema: Schema, segments: readonly string[]): Field[] {
  let parent = schema;
  return segments.map((segment) => {
    const field = structSchema(parent, 'field extraction').fields.find(({ name }) => name === segment);
    if (field === undefined) throw new DataError(`Unknown field: ${segments.join('.')}`);
    parent = field.schema;
    return field;
  });
}

export const extractField = keyAndValue(
  'ExtractField',
  {
    field: setting.string('The field whose value replaces the whole key or value.', { importance: 'MEDIUM' }),
    ...nullSetting,
    'field.syntax.version': setting.choice(
      'With V2, dots in `field` lead into nested structs, and backticks enclose a name that contains dots.',
      ['V1', 'V2'],
      { default: 'V1', importance: 'HIGH' },
    ),
  },
  (context) => {
    const { field, 'field.syntax.version': syntax } = context.settings;
    const segments = syntax === 'V1' ? [field] : parseFieldPath(field);
    const copy = copier(context);
    const paths = perSchema((schema: Schema) => resolveFieldPath(schema, segments).map(copy));

    return ({ schema, value }, record) => {
      if (schema === undefined)
        return {
          value: segments.reduce(
            (part: unknown, segment) =>
              part === null ? null : fieldOf(requireObject(part, 'field extraction'), segment),
            value,
          ),
        };
      const path = paths(schema);
      const found = path.reduce(
        (part: unknown, { read }) => (part === null ? null : read(requireStruct(part, 'field extraction'), record)),
        value,
      );
      return { schema: path.at(-1)!.schema, value: found };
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
