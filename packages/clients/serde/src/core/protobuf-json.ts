/** Adds the parts of Protobuf's JSON mapping that the Java library implements and the JavaScript library lacks. */
import type { DescField, DescMessage } from '@bufbuild/protobuf';

type Convert = (type: number | undefined, value: unknown) => unknown;

// Source: FieldDescriptorProto.Type in descriptor.proto.
const FLOAT = 2;
const BOOL = 8;
const STRING = 9;
const MAX_FLOAT_DIGITS = 9;

/** Converts numbers and booleans in string fields to strings, and 'true' and 'false' in boolean fields to booleans. */
export function withExactTypes(message: DescMessage, json: unknown): unknown {
  return mapScalars(message, json, (type, value) => {
    if (type === STRING && (typeof value === 'number' || typeof value === 'boolean')) return String(value);
    return type === BOOL && (value === 'true' || value === 'false') ? value === 'true' : value;
  });
}

/**
 * Rounds each float field to the fewest digits that still identify its value, such as 0.1 instead of
 * 0.10000000149011612.
 */
export function withShortFloats(message: DescMessage, json: unknown): unknown {
  return mapScalars(message, json, (type, value) => {
    if (type !== FLOAT || typeof value !== 'number') return value;
    for (let digits = 1; digits <= MAX_FLOAT_DIGITS; digits++) {
      const short = Number(value.toPrecision(digits));
      if (Math.fround(short) === value) return short;
    }
    return value;
  });
}

function mapScalars(message: DescMessage, json: unknown, convert: Convert): unknown {
  // Well-known types have their own JSON forms.
  if (message.typeName.startsWith('google.protobuf.')) return json;
  return mapValues(json, (value, name) => {
    const field = message.fields.find((one) => one.jsonName === name || one.name === name);
    return field === undefined ? value : mapField(field, value, convert);
  });
}

function mapField(field: DescField, value: unknown, convert: Convert): unknown {
  const one = (item: unknown): unknown =>
    field.message === undefined ? convert(field.scalar, item) : mapScalars(field.message, item, convert);
  if (field.fieldKind === 'list') return Array.isArray(value) ? value.map(one) : value;
  return field.fieldKind === 'map' ? mapValues(value, one) : one(value);
}

function mapValues(json: unknown, map: (value: unknown, name: string) => unknown): unknown {
  if (typeof json !== 'object' || json === null || Array.isArray(json)) return json;
  return Object.fromEntries(Object.entries(json).map(([name, value]) => [name, map(value, name)]));
}
