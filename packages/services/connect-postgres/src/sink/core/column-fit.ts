/**
 * Makes sure that a column stores a value unchanged. PostgreSQL rejects most values that do not fit, but changes some
 * without an error: it rounds 1.234 for `numeric(10,2)`, and drops the time of a timestamp for `date`.
 *
 * For such a column, the database converts the value to the column's type, and compares the result with the value in
 * the widest type of that kind. A column that has the type of its field needs no check.
 */
import { DataError, type Field } from '@skarab/connector';
import { assertCount } from './assertion.ts';
import { columnTypeOf } from './column-values.ts';

/** For each type that can change a value, the type in which the value is compared. */
const WIDEST = new Map(
  Object.entries({
    numeric: 'numeric',
    float4: 'numeric',
    float8: 'numeric',
    money: 'numeric',
    date: 'timestamptz',
    timestamp: 'timestamptz',
    timestamptz: 'timestamptz',
    time: 'timetz',
    timetz: 'timetz',
    interval: 'interval',
    varchar: 'text',
    name: 'text',
    char: 'text',
  }),
);
const TEMPORAL = /^(time|interval)/;
const BELOW_MICROSECONDS = /:\d\d\.\d{6}\d*[1-9]|\.\d+ microseconds/;
const WITH_DATE = /(^|")([+-]?\d{4,}-\d|J\d)/;

/** Converts the type names of `format_type` to those of `columnTypeOf`. */
export const shortTypeName = (type: string): string =>
  type
    .replace(' without time zone', '')
    .replace(/^(\w+)(\(\d\))? with time zone/, '$1tz$2')
    .replace('character varying', 'varchar');

export interface ColumnFit {
  /** @throws DataError if the text of a value cannot be stored. */
  checkText(text: string): void;
  /** Returns a statement that fails unless all these literals fit. It is undefined if they certainly do. */
  assertion(literals: readonly string[]): string | undefined;
}

/**
 * Returns the checks for the values of a field, or undefined if the column cannot change them.
 *
 * @throws DataError if the column is for times, and the field is a plain number.
 */
export function columnFit(
  { name, schema }: Field,
  { typeName, baseType }: Record<'typeName' | 'baseType', string>,
): ColumnFit | undefined {
  const [element, brackets] = typeName.startsWith('_') ? [typeName.slice(1), '[]'] : [typeName, ''];
  const widest = WIDEST.get(element);
  if (widest === undefined) return undefined;

  const type = shortTypeName(baseType);
  const natural = columnTypeOf(schema);
  const problem = `The value does not fit the column ${name} of the type ${baseType}. Change the type of the column.`;
  if (TEMPORAL.test(widest) && /^(smallint|integer|bigint|real|double|numeric)/.test(natural))
    throw new DataError(problem);
  const isWide = type === widest + brackets || type === `varchar${brackets}`;
  const isSafe =
    isWide || (type === natural && element !== 'money') || (element === 'float8' && natural.startsWith('real'));
  if (isSafe && !TEMPORAL.test(widest)) return undefined;

  const mayChange = changeTest(element + brackets, type);
  const stored = `v::${element === 'money' ? `numeric${brackets}::` : ''}${baseType}${element === 'money' ? '' : '::text'}`;
  return {
    checkText(text) {
      if (TEMPORAL.test(widest) && (BELOW_MICROSECONDS.test(text) || (widest === 'timetz' && WITH_DATE.test(text))))
        throw new DataError(problem);
    },
    assertion(literals) {
      const doubtful = isSafe ? [] : literals.filter(mayChange);
      if (doubtful.length === 0) return undefined;
      const values = `unnest(array[${doubtful.map((literal) => literal.replace(/::numeric(\[\])?::money(\[\])?$/, ''))}]::text[]) v`;
      return assertCount(`${values} where ${stored}::${widest}${brackets} <> v::${widest}${brackets}`, 0, problem);
    },
  };
}

/** Returns a cheap test that spares the database the literals that the most common types keep for certain. */
function changeTest(typeName: string, type: string): (literal: string) => boolean {
  // PostgreSQL rejects a string that is too long, unless the excess consists of spaces.
  if (typeName === 'varchar') return (literal) => literal.endsWith(" '");
  const scale = /^numeric\(\d+,(\d+)\)$/.exec(type)?.[1];
  const fitting = scale === undefined ? /^null$/ : new RegExp(`^(null|'-?\\d+(\\.\\d{0,${scale}})?')$`);
  return (literal) => !fitting.test(literal);
}
