/** The table of PostgreSQL types that Debezium supports, with their mappings. */

import { nameUuid } from '@skarab/connect-plugins/debezium';
import { schemaOf } from '@skarab/connector';
import type { SourceSettings } from '../settings.ts';
import { arrayType } from './array.ts';
import { type CatalogType, type ColumnType, debezium, resolveDomain, type TypeMapper } from './column-type.ts';
import { GEOMETRIC_TYPES } from './geometry.ts';
import { interval } from './interval.ts';
import { float32, float64, money, numeric, sparseVector, vector } from './numbers.ts';
import { bits, bytea, hstore, stringType, unknownType } from './strings.ts';
import { date, time, timestamp, timestamptz, timetz } from './times.ts';

const PLAIN_STRING_TYPES =
  'text varchar bpchar char name citext isbn inet cidr macaddr macaddr8 int4range int8range numrange daterange tsrange tstzrange'.split(
    ' ',
  );
/** Debezium leaves out arrays of these types, even with `include.unknown.datatypes`. */
const WITHOUT_ARRAYS = new Set(['money', 'name', 'interval', 'varbit', 'xml', 'point', 'refcursor']);

const int64: ColumnType = { schema: schemaOf.int64(), parse: BigInt, zero: '0' };

const TYPES = new Map<string, ColumnType | TypeMapper>(
  Object.entries({
    bool: { schema: schemaOf.boolean(), parse: (text: string) => text === 't', zero: 'f' },
    int2: { schema: schemaOf.int16(), parse: Number, zero: '0' },
    int4: { schema: schemaOf.int32(), parse: Number, zero: '0' },
    int8: int64,
    oid: int64,
    float4: float32,
    float8: float64,
    numeric,
    money,
    ...Object.fromEntries(PLAIN_STRING_TYPES.map((name) => [name, stringType()])),
    json: stringType(debezium('data.Json')),
    jsonb: stringType(debezium('data.Json')),
    xml: stringType(debezium('data.Xml')),
    ltree: stringType(debezium('data.Ltree')),
    tsvector: stringType(debezium('data.Tsvector')),
    uuid: { ...stringType(debezium('data.Uuid')), placeholder: nameUuid },
    bytea,
    bit: bits,
    varbit: bits,
    hstore,
    date,
    time,
    timetz,
    timestamp,
    timestamptz,
    interval,
    ...GEOMETRIC_TYPES,
    vector: vector('DoubleVector', float64),
    halfvec: vector('FloatVector', float32),
    sparsevec: sparseVector,
  }),
);

/** Returns the mapping for a column type, or undefined if the column is omitted because its type is unknown. */
export function mapType(
  declared: CatalogType,
  declaredModifier: number,
  settings: SourceSettings,
): ColumnType | undefined {
  const { type, modifier } = resolveDomain(declared, declaredModifier);
  if (type.labels !== undefined)
    return stringType(debezium('data.Enum', { parameters: { allowed: type.labels.join(',') } }));
  if (type.element !== undefined) return mapArray(type.element, modifier, settings);
  const known = TYPES.get(type.name);
  if (known === undefined) return settings['include.unknown.datatypes'] ? unknownType(settings) : undefined;
  return typeof known === 'function' ? known(modifier, settings, type) : known;
}

/**
 * Maps an array type. As in Debezium, an array of a domain counts as an unknown type, and only arrays of built-in types
 * may contain nulls.
 */
function mapArray(element: CatalogType, modifier: number, settings: SourceSettings): ColumnType | undefined {
  if (WITHOUT_ARRAYS.has(element.name)) return undefined;
  const mapped = mapType(element.base === undefined ? element : { name: '' }, modifier, settings);
  return mapped && arrayType(mapped, TYPES.has(element.name), element.delimiter);
}
