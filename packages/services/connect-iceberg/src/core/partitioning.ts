/** Partition specs and their transforms. Source: "Partition Transforms" in the Iceberg table specification. */
import type { Buffer } from 'node:buffer';
import { DAY_MS } from '@skarab/base/dates';
import { DataError, PermanentError } from '@skarab/connector';
import { encodeScalar, prefixOf } from './scalars.ts';
import { baseOf, type Leaf, leavesOf, parametersOf, type Row, type Scalar, type TableSchema } from './types.ts';

interface PartitionField {
  readonly 'source-id': number;
  readonly 'field-id': number;
  readonly name: string;
  readonly transform: string;
}

export interface PartitionSpec {
  readonly 'spec-id': number;
  readonly fields: readonly PartitionField[];
}

export type Partition = readonly (Scalar | null)[];

export const FIRST_PARTITION_ID = 1000;
const HOUR_MICROS = 3_600_000_000n;
/** The Gregorian calendar repeats after 400 years. */
const ERA_DAYS = 146_097;

const SOURCE_TYPES = new Map([
  ['identity', /./],
  ['void', /./],
  ['bucket', /^(?!boolean|float|double)/],
  ['truncate', /^(int|long|decimal|string|binary)/],
  ['year', /^(date|timestamp)/],
  ['month', /^(date|timestamp)/],
  ['day', /^(date|timestamp)/],
  ['hour', /^timestamp/],
]);

/** Parses `region, day(at), bucket(id, 16)`. Returns undefined if it is malformed. */
export function parsePartitionBy(text: string): { column: string; transform: string }[] | undefined {
  const terms = text.split(/,(?![^()]*\))/).flatMap((term) => term.trim() || []);
  const parsed = terms.flatMap((term) => {
    if (!/[()]/.test(term)) return { column: term, transform: 'identity' };
    const [, name, column, width] =
      /^(year|month|day|hour)s?\(([^(),]+)\)$/.exec(term) ??
      /^(bucket|truncate)\(([^(),]+),\s*([1-9]\d{0,8})\s*\)$/.exec(term) ??
      [];
    return column === undefined ? [] : { column: column.trim(), transform: width ? `${name}[${width}]` : name! };
  });
  return parsed.length === terms.length ? parsed : undefined;
}

/** @throws DataError if a column is missing or has the wrong type. */
export function createSpec(partitionBy: string, schema: TableSchema): PartitionSpec {
  const leaves = leavesOf(schema.fields);
  const names = new Set(leaves.map(({ name }) => name));
  const fields = parsePartitionBy(partitionBy)!.map(({ column, transform }, index) => {
    const source = leaves.find(({ name }) => name === column);
    if (!canTransform(transform, source))
      throw new DataError(`partition-by cannot apply ${transform} to ${column}, which is ${source?.type ?? 'missing'}`);
    const suffix = baseOf(transform).replace('truncate', 'trunc');
    const name = transform === 'identity' ? column : `${column}_${suffix}`;
    if (name !== column && names.has(name)) throw new DataError(`partition-by needs the name ${name}, which is taken`);
    names.add(name);
    return { 'source-id': source!.id, 'field-id': FIRST_PARTITION_ID + index, name, transform };
  });
  return { 'spec-id': 0, fields };
}

const canTransform = (transform: string, source: Leaf | undefined): boolean =>
  source?.valueIn !== undefined && SOURCE_TYPES.get(baseOf(transform))?.test(source.type) === true;

export function resultTypeOf(transform: string, sourceType: string): string {
  if (transform === 'day') return 'date';
  return /^(identity|truncate|void)/.test(transform) ? sourceType : 'int';
}

/**
 * Returns the function that computes a row's partition. That throws a DataError if a result overflows.
 *
 * @throws PermanentError for an unknown transform.
 */
export function createPartitioner({ fields }: PartitionSpec, schema: TableSchema): (row: Row) => Partition {
  const leaves = leavesOf(schema.fields);
  const parts = fields.map(({ transform, 'source-id': sourceId }) => {
    if (transform === 'void') return () => null;
    const source = leaves.find(({ id }) => id === sourceId);
    if (!canTransform(transform, source))
      throw new PermanentError(`The partition transform ${transform} is not supported`);
    const apply = createTransform(transform, source!.type);
    return (row: Row) => {
      const value = source!.valueIn!(row);
      return value == null ? null : apply(value);
    };
  });
  return (row) => parts.map((part) => part(row));
}

export function createTransform(transform: string, type: string): (value: Scalar) => Scalar {
  const [width] = parametersOf(transform);
  const hours = (value: Scalar): number => Number(roundDown(value as bigint, HOUR_MICROS) / HOUR_MICROS);
  const days = (value: Scalar): number => (typeof value === 'number' ? value : Math.floor(hours(value) / 24));
  const checked = (value: bigint, limit: bigint): bigint => {
    if (value >= -limit && value < limit) return value;
    throw new DataError(`The result of the partition transform ${transform} is out of range`);
  };

  switch (baseOf(transform)) {
    case 'bucket':
      return (value) =>
        (murmur3(encodeScalar(type, typeof value === 'number' ? BigInt(value) : value)) & 0x7fffffff) % width;
    case 'truncate': {
      if (type === 'string' || type === 'binary') return (value) => prefixOf(value as string, width);
      if (type === 'int')
        return (value) => Number(checked(roundDown(BigInt(value as number), BigInt(width)), 2n ** 31n));
      const limit = type === 'long' ? 2n ** 63n : 10n ** BigInt(parametersOf(type)[0]);
      return (value) => checked(roundDown(value as bigint, BigInt(width)), limit);
    }
    case 'year':
      return (value) => Math.floor(monthsOf(days(value)) / 12);
    case 'month':
      return (value) => monthsOf(days(value));
    case 'day':
      return days;
    case 'hour':
      return (value) => Number(checked(BigInt(hours(value)), 2n ** 31n));
    default:
      return (value) => value;
  }
}

const roundDown = (value: bigint, unit: bigint): bigint => value - (((value % unit) + unit) % unit);

function monthsOf(days: number): number {
  const eras = Math.floor(days / ERA_DAYS);
  const date = new Date((days - eras * ERA_DAYS) * DAY_MS);
  return (400 * eras + date.getUTCFullYear() - 1970) * 12 + date.getUTCMonth();
}

/** MurmurHash3, in the x86 variant with 32 bits and the seed 0. */
function murmur3(bytes: Buffer): number {
  const rotate = (value: number, bits: number): number => (value << bits) | (value >>> (32 - bits));
  let hash = 0;
  for (let at = 0; at < bytes.length; at += 4) {
    const size = Math.min(4, bytes.length - at);
    hash ^= Math.imul(rotate(Math.imul(bytes.readUIntLE(at, size), 0xcc9e2d51), 15), 0x1b873593);
    if (size === 4) hash = (Math.imul(rotate(hash, 13), 5) + 0xe6546b64) | 0;
  }

  hash ^= bytes.length;
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return hash ^ (hash >>> 16);
}
