/** MaskField replaces the values of fields with an empty or a fixed value. */
import { type Data, DataError, Decimal, setting, WholeFloat } from '@skarab/connector';
import { type CastType, cast, castSchemaless } from '../core/data/cast.ts';
import { fieldOf, isFields, kindOf, scaleOf, timeMsOf } from '../core/data/values.ts';
import { keyAndValue, namesSetting, nonEmpty } from './key-and-value.ts';
import { type Column, copier, createLayout, nullSetting, rebuilder, requireObject, withEntries } from './structs.ts';

const PURPOSE = 'mask fields';

function maskedNumber({ schema, value }: Data, replacement: Decimal): unknown {
  // Rescale the replacement to the schema's scale. The JVM does not, and its converters then reject the value.
  if (value instanceof Decimal) return schema === undefined ? replacement : replacement.withScale(scaleOf(schema));
  const isInteger = typeof value === 'bigint' || Number.isSafeInteger(value);
  const type = (schema?.type as CastType | undefined) ?? (isInteger ? 'int64' : 'float64');
  const number = cast({ schema: { type: 'bytes' }, value: replacement }, type);
  return schema === undefined ? castSchemaless(number, type) : number;
}

function masked(data: Data, replacement: string | null): unknown {
  const { schema, value } = data;
  if (value === null) return null;
  if (typeof value === 'string') return replacement ?? '';
  const isNumber =
    typeof value === 'number' || typeof value === 'bigint' || value instanceof WholeFloat || value instanceof Decimal;
  if (replacement !== null) {
    if (isNumber && timeMsOf(schema, value) === undefined) return maskedNumber(data, Decimal.parse(replacement));
    throw new DataError(`Cannot mask value of type ${schema?.name ?? kindOf(value)} with custom replacement.`);
  }
  if (isNumber) return maskedNumber(data, new Decimal(0n, 0));
  if (typeof value === 'boolean') return false;
  if (value instanceof Date) return new Date(0);
  if (Array.isArray(value)) return [];
  if (value instanceof Map) return new Map();
  if (isFields(value) && schema === undefined) return {};
  throw new DataError(`Cannot mask value of type: ${schema?.type ?? kindOf(value)}`);
}

export const maskField = keyAndValue(
  'MaskField',
  {
    fields: namesSetting('The fields to mask.'),
    replacement: setting.string(
      'The new value of fields that are strings or numbers. Without it, a field becomes 0, false or empty.',
      {
        default: null,
        importance: 'LOW',
        check: nonEmpty,
      },
    ),
    ...nullSetting,
  },
  (context) => {
    const { fields, replacement } = context.settings;
    const copy = copier(context);
    const mask = ({ name, schema, read }: Column): Column => ({
      name,
      schema,
      read: fields.includes(name)
        ? (struct, record) => masked({ schema, value: read(struct, record) }, replacement)
        : read,
    });

    const rebuild = rebuilder(PURPOSE, (schema) => ({
      ...createLayout(schema.fields.map(copy).map(mask), {}),
      schema,
    }));

    return ({ schema, value }, record) => {
      if (schema !== undefined) return rebuild(schema, value, record);
      const object = requireObject(value, PURPOSE);
      return {
        value: withEntries(
          object,
          fields.map((name) => [name, masked({ value: fieldOf(object, name) }, replacement)]),
        ),
      };
    };
  },
);
