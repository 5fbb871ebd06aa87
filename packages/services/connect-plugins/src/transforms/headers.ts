/** The transforms that change headers: InsertHeader, DropHeaders and HeaderFrom. */
import { ConfigError, DataError, defineTransform, perSchema, type StructSchema, setting } from '@skarab/connector';
import { parseHeaderText } from '../core/data/header-text.ts';
import { fieldOf } from '../core/data/values.ts';
import { keyAndValue, namesSetting, PACKAGE } from './key-and-value.ts';
import {
  copier,
  createLayout,
  nullSetting,
  rebuilder,
  requireObject,
  requireStruct,
  schemaMetadataOf,
  structSchema,
  withEntries,
} from './structs.ts';

export const insertHeader = defineTransform({
  className: `${PACKAGE}.InsertHeader`,
  settings: {
    header: setting.string('The name of the new header.'),
    'value.literal': setting.string(
      'The value of the new header. Its type is inferred, as SimpleHeaderConverter does.',
    ),
  },
  create({ settings }) {
    const header = { name: settings.header, ...parseHeaderText(settings['value.literal']) };
    return (record) => ({ ...record, headers: [...(record.headers ?? []), header] });
  },
});

export const dropHeaders = defineTransform({
  className: `${PACKAGE}.DropHeaders`,
  settings: { headers: namesSetting('The names of the headers to remove.') },
  create:
    ({ settings }) =>
    (record) => ({ ...record, headers: record.headers?.filter(({ name }) => !settings.headers.includes(name)) }),
});

export const headerFrom = keyAndValue(
  'HeaderFrom',
  {
    fields: namesSetting('The fields whose values become headers.'),
    headers: namesSetting('The header names, in the same order as `fields`.'),
    operation: setting.choice('Whether the fields are removed or kept.', ['move', 'copy']),
    ...nullSetting,
  },
  (context) => {
    const { fields, headers: names, operation } = context.settings;
    if (fields.length !== names.length)
      throw new ConfigError(
        'headers',
        names.join(),
        '',
        "'fields' config must have the same number of elements as 'headers' config.",
      );

    const purpose = `header ${operation}`;
    const copy = copier(context);
    const rest = rebuilder(purpose, (schema) =>
      createLayout(schema.fields.filter(({ name }) => !fields.includes(name)).map(copy), schemaMetadataOf(schema)),
    );

    const columnsOf = perSchema((schema: StructSchema) =>
      fields.map((name) => {
        const field = schema.fields.find((candidate) => candidate.name === name);
        if (field === undefined) throw new DataError(`Field does not exist: ${name}`);
        return copy(field);
      }),
    );

    return (data, record) => {
      const earlier = record.headers ?? [];
      if (data.schema === undefined) {
        const object = requireObject(data.value, purpose);
        const added = fields.map((field, index) => ({ name: names[index]!, value: fieldOf(object, field) }));
        const removed = operation === 'move' ? fields : [];
        return {
          value: withEntries(
            object,
            removed.map((field) => [field, undefined]),
          ),
          headers: [...earlier, ...added],
        };
      }

      const struct = requireStruct(data.value, purpose);
      const added = columnsOf(structSchema(data.schema, purpose)).map(({ schema, read }, index) => ({
        name: names[index]!,
        schema,
        value: read(struct, record),
      }));
      return { ...(operation === 'move' ? rest(data.schema, struct, record) : data), headers: [...earlier, ...added] };
    };
  },
);
