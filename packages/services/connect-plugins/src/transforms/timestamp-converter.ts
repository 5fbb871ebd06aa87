/** TimestampConverter converts between strings, Unix times, and Connect's date and time types. It works in UTC. */
import { messageOf } from '@skarab/base';
import { dateFormat, dateParser } from '@skarab/base/dates';
import {
  ConfigError,
  type Data,
  DataError,
  LogicalType,
  type PluginContext,
  perSchema,
  type Schema,
  type StructSchema,
  schemaOf,
  setting,
} from '@skarab/connector';
import { castSchemaless } from '../core/data/cast.ts';
import { DAY_MS, fieldOf, kindOf, timeMsOf } from '../core/data/values.ts';
import { keyAndValue } from './key-and-value.ts';
import {
  type Column,
  copier,
  createLayout,
  nullSetting,
  requireObject,
  requireStruct,
  schemaMetadataOf,
  structSchema,
  withEntries,
} from './structs.ts';

const PURPOSE = 'converting timestamp formats';
const TARGETS = {
  string: schemaOf.string,
  unix: schemaOf.int64,
  Date: schemaOf.date,
  Time: schemaOf.time,
  Timestamp: schemaOf.timestamp,
};
const NANOSECONDS = { nanoseconds: 1n, microseconds: 1000n, milliseconds: 1_000_000n, seconds: 1_000_000_000n };
const MAX_LONG = 2n ** 63n - 1n;
/** The limit of JavaScript's `Date`: about 270,000 years before or after the epoch. */
const MAX_DATE_MS = 8.64e15;

/** Returns why a string is not a valid SimpleDateFormat pattern, or undefined if it is valid. */
export function datePatternProblem(pattern: string): string | undefined {
  try {
    return void dateFormat(pattern, { timeZone: 'UTC' });
  } catch (error) {
    return messageOf(error);
  }
}

const settings = {
  field: setting.string('The field to convert. If it is empty, the whole key or value is converted.', {
    default: '',
    importance: 'HIGH',
  }),
  'target.type': setting.choice('The type to convert to.', ['string', 'unix', 'Date', 'Time', 'Timestamp']),
  format: setting.string("A pattern of Java's SimpleDateFormat, by which strings are read and written.", {
    default: '',
    check: datePatternProblem,
  }),
  'unix.precision': setting.choice(
    'The unit of Unix times that are read or written. Parts of a millisecond are dropped.',
    ['nanoseconds', 'microseconds', 'milliseconds', 'seconds'],
    { default: 'milliseconds', importance: 'LOW' },
  ),
  ...nullSetting,
};

type Context = PluginContext<typeof settings>;

/**
 * Converts a time between two units, each given in nanoseconds. Like Java's TimeUnit, it clamps to the range of a long.
 */
function inUnit(time: bigint, from: bigint, to: bigint): bigint {
  const result = (time * from) / to;
  return result > MAX_LONG ? MAX_LONG : result < ~MAX_LONG ? ~MAX_LONG : result;
}

/** Returns a function that reads a value as milliseconds since the epoch. */
function reader({ settings: { format, 'unix.precision': unit }, clock }: Context): (data: Data) => bigint {
  const parse = dateParser(format, { timeZone: 'UTC', nowMs: clock.nowMs() });
  return ({ schema, value }) => {
    if (schema?.name === LogicalType.timestamp) return value as bigint;
    const timeMs = typeof value === 'string' && format !== '' ? parse(value) : timeMsOf(schema, value);
    if (timeMs !== undefined) return BigInt(timeMs);
    if (typeof value === 'string')
      throw new DataError(
        `Could not parse timestamp: the value does not match the pattern (${format}) of the setting format`,
      );
    if (typeof value === 'bigint' || (schema === undefined && Number.isSafeInteger(value)))
      return inUnit(BigInt(value as number), NANOSECONDS[unit], NANOSECONDS.milliseconds);
    throw new DataError(`TimestampConverter does not support ${schema?.type ?? kindOf(value)} objects as timestamps`);
  };
}

/**
 * Returns a function that converts milliseconds since the epoch to `target.type`, in the representation used for values
 * with a schema.
 */
function writer({
  settings: { format, 'unix.precision': unit, 'target.type': target },
}: Context): (timeMs: bigint) => unknown {
  if (target === 'Timestamp') return (timeMs) => timeMs;
  if (target === 'unix') return (timeMs) => inUnit(timeMs, NANOSECONDS.milliseconds, NANOSECONDS[unit]);
  const print = dateFormat(format, { timeZone: 'UTC' });
  return (exactMs) => {
    const timeMs = Number(exactMs);
    if (Math.abs(timeMs) > MAX_DATE_MS)
      throw new DataError('The time is more than 270,000 years from 1970. Check the setting unix.precision.');
    const days = Math.floor(timeMs / DAY_MS);
    return target === 'string' ? print(timeMs) : target === 'Date' ? days : timeMs - days * DAY_MS;
  };
}

export const timestampConverter = keyAndValue('TimestampConverter', settings, (context) => {
  const { field, format, 'target.type': target } = context.settings;
  if (target === 'string' && format === '')
    throw new ConfigError(
      'format',
      format,
      '',
      'TimestampConverter requires format option to be specified when using string timestamps',
    );

  const read = reader(context);
  const write = writer(context);
  const copy = copier(context);
  const required = TARGETS[target]();
  const optional = TARGETS[target]({ optional: true });
  const targetOf = (schema: Schema): Schema => (schema.optional ? optional : required);
  const convert = (data: Data): unknown => (data.value === null ? null : write(read(data)));

  const convertSchemaless = (value: unknown): unknown => {
    const result = convert({ value });
    if (result === null || target === 'string') return result;
    return target === 'unix' ? castSchemaless(result, 'int64') : new Date(timeMsOf(required, result)!);
  };

  const converted = ({ name, schema, read: find }: Column): Column => ({
    name,
    schema: targetOf(schema),
    read: (struct, record) => convert({ schema, value: find(struct, record) }),
  });

  const layouts = perSchema((schema: StructSchema) => {
    const columns = schema.fields.map(copy).map((column) => (column.name === field ? converted(column) : column));
    return createLayout(columns, { ...schemaMetadataOf(schema), optional: schema.optional });
  });

  return ({ schema, value }, record) => {
    if (schema === undefined) {
      if (value === null || field === '') return { value: convertSchemaless(value) };
      const object = requireObject(value, PURPOSE);
      return { value: withEntries(object, [[field, convertSchemaless(fieldOf(object, field))]]) };
    }
    if (field === '') return { schema: targetOf(schema), value: convert({ schema, value }) };
    const layout = layouts(structSchema(schema, PURPOSE));
    return {
      schema: layout.schema,
      value: value === null ? null : layout.build(requireStruct(value, PURPOSE), record),
    };
  };
});
