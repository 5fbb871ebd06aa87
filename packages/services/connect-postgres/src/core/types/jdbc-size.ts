/**
 * The length and scale that PostgreSQL's JDBC driver reports for a column. Debezium puts them into schema parameters,
 * and uses them for truncation.
 */
import { type CatalogType, resolveDomain } from './column-type.ts';
import { precisionAndScale } from './numbers.ts';
import { precisionOf } from './times.ts';

export interface JdbcSize {
  readonly length?: number | undefined;
  readonly scale?: number | undefined;
}

const UNLIMITED = 2 ** 31 - 1;
const LENGTHS = new Map(
  Object.entries({ bool: 1, char: 1, int2: 5, int4: 10, oid: 10, int8: 19, float4: 8, float8: 17, date: 13 }),
);
/** The JDBC lengths of the time types, without fractional seconds. */
const TIME_LENGTHS = new Map(Object.entries({ time: 8, timetz: 14, timestamp: 22, timestamptz: 28 }));

export function jdbcSizeOf(declared: CatalogType, declaredModifier: number): JdbcSize {
  const { type, modifier } = resolveDomain(declared, declaredModifier);
  const { name } = type.element ?? type;
  const orUnlimited = (length: number): number => (modifier === -1 ? UNLIMITED : length);
  if (name === 'numeric' && modifier === -1) return { length: 131_089, scale: 0 };
  if (name === 'numeric') {
    const [length, scale] = precisionAndScale(modifier);
    return { length, scale };
  }

  if (name === 'varchar' || name === 'bpchar') return { length: orUnlimited(modifier - 4), scale: 0 };
  if (name === 'bit' || name === 'varbit') return { length: orUnlimited(modifier), scale: 0 };
  if (/^(vector|halfvec|sparsevec)$/.test(name)) return { length: modifier === -1 ? undefined : modifier, scale: 0 };

  const digits = precisionOf(modifier);
  if (name === 'interval') return { length: 49, scale: digits };
  // For a precision of 1, the JDBC driver counts two fractional digits.
  if (TIME_LENGTHS.has(name))
    return { length: TIME_LENGTHS.get(name)! + (digits && Math.max(digits, 2) + 1), scale: digits };

  const length = LENGTHS.get(name) ?? UNLIMITED;
  return { length, scale: name.startsWith('float') ? length : 0 };
}
