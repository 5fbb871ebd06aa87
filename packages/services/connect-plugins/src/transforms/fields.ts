/** The transforms ReplaceField, ValueToKey and SetSchemaMetadata. */
import { ConfigError, DataError, defineTransform, perSchema, type Schema, setting } from '@skarab/connector';
import { type Entry, hashedFields } from '../core/data/hash-order.ts';
import { FieldPath, syntaxSetting } from './field-path.ts';
import { keyAndValue, namesSetting, PACKAGE } from './key-and-value.ts';
import { copier, createLayout, nullSetting, rebuilder, requireObject, schemaMetadataOf } from './structs.ts';

function renameProblem(renames: readonly string[]): string | undefined {
  const invalid = renames.find((rename) => !/^[^:]*:[^:]+$/.test(rename));
  return invalid === undefined ? undefined : `Invalid rename mapping: ${invalid}`;
}

export const replaceField = keyAndValue(
  'ReplaceField',
  {
    exclude: setting.list('The fields to drop, also if `include` names them.', { default: '' }),
    include: setting.list('The fields to keep. If the list is empty, all are kept.', { default: '' }),
    renames: setting.list('Pairs of an old and a new name, such as `id:key,ts:time`.', {
      default: '',
      check: renameProblem,
    }),
    ...nullSetting,
  },
  (context) => {
    const excluded = new Set(context.settings.exclude);
    const included = new Set(context.settings.include);
    const renames = new Map(context.settings.renames.map((rename) => rename.split(':') as [string, string]));
    const isKept = (name: string): boolean => !excluded.has(name) && (included.size === 0 || included.has(name));
    const renamed = (name: string): string => renames.get(name) ?? name;
    const copy = copier(context);

    const rebuild = rebuilder('field replacement', (schema) => {
      const kept = schema.fields.filter(({ name }) => isKept(name));
      return createLayout(
        kept.map((field) => ({ ...copy(field), name: renamed(field.name) })),
        schemaMetadataOf(schema),
      );
    });

    return (data, record) => {
      if (data.value === null) return data;
      if (data.schema !== undefined) return rebuild(data.schema, data.value, record);
      const entries = Object.entries(requireObject(data.value, 'field replacement'));
      const kept = entries.filter(([name]) => isKept(name)).map(([name, value]): Entry => [renamed(name), value]);
      return { value: hashedFields(kept, entries.length) };
    };
  },
);

export const valueToKey = defineTransform({
  className: `${PACKAGE}.ValueToKey`,
  settings: {
    fields: namesSetting('The fields of the value that form the new key.'),
    ...nullSetting,
    ...syntaxSetting,
  },
  create(context) {
    const purpose = 'copying fields from value to key';
    const { fields, 'field.syntax.version': syntax } = context.settings;
    const names = [...new Set(fields)];
    const paths = names.map((name) => new FieldPath(name, syntax, 'fields', purpose));
    const copy = copier(context);
    const rebuild = rebuilder(purpose, (schema) =>
      createLayout(
        paths.map((path) => path.columnIn(schema, copy, 'Field does not exist')),
        {},
      ),
    );

    return (record) => {
      if (record.valueSchema !== undefined) {
        const { schema, value } = rebuild(record.valueSchema, record.value, record);
        return { ...record, keySchema: schema, key: value };
      }
      const object = requireObject(record.value, purpose);
      return {
        ...record,
        keySchema: undefined,
        key: hashedFields(
          names.map((name, index) => [name, paths[index]!.valueIn(object)]),
          names.length,
        ),
      };
    };
  },
});

export const setSchemaMetadata = keyAndValue(
  'SetSchemaMetadata',
  {
    'schema.name': setting.string('The new name of the schema.', { default: null, importance: 'HIGH' }),
    'schema.version': setting.int('The new version of the schema.', { default: null, importance: 'HIGH' }),
    ...nullSetting,
  },
  (context) => {
    const { 'schema.name': name, 'schema.version': version } = context.settings;
    if (name === null && version === null)
      throw new ConfigError('schema.name', null, '', 'Neither schema name nor version configured');
    const schemas = perSchema(
      (schema: Schema): Schema => ({ ...schema, name: name ?? schema.name, version: version ?? schema.version }),
    );
    const copy = copier(context);
    const rebuild = rebuilder('updating schema metadata', (schema) => createLayout(schema.fields.map(copy), {}));
    return ({ schema, value }, record) => {
      if (schema === undefined && value === null) return { value };
      if (schema === undefined) throw new DataError('Schema required for [updating schema metadata]');
      const isStruct = schema.type === 'struct' && value !== null;
      return { schema: schemas(schema), value: isStruct ? rebuild(schema, value, record).value : value };
    };
  },
);
