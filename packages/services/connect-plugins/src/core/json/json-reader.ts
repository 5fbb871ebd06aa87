/**
 * Reads JSON values as JsonConverter does, with one difference: a value of the wrong type is an error, whereas the JVM
 * silently turns it into 0, false or null.
 */
import { Buffer } from 'node:buffer';
import { addDecodedSize, decodedSizeOf, withDecodingBudget } from '@skarab/base';
import type { JsonKind } from '@skarab/base/json';
import {
  DataError,
  Decimal,
  LogicalType,
  type MapSchema,
  perSchema,
  type Schema,
  type StructSchema,
  WholeFloat,
} from '@skarab/connector';
import { type Entry, hashedFields, inHashOrder } from '../data/hash-order.ts';
import { type Fields, inField, scaleOf, setField, typeCheckOf } from '../data/values.ts';
import { JsonCursor } from './json-cursor.ts';
import { type OnDefault, quoted } from './json-writer.ts';

type Read = (cursor: JsonCursor) => unknown;
/** Reads a non-null JSON value. It returns undefined if the value has the wrong type. */
type ReadPresent = (cursor: JsonCursor, kind: JsonKind) => unknown;

/**
 * A hook with which another converter overrides how some schemas are read. It returns undefined for schemas that it
 * does not handle. `compile` builds the reader for a nested schema.
 */
export type ReaderDialect = (schema: Schema, compile: (part: Schema) => Read) => ReadPresent | undefined;

interface ReaderOptions {
  readonly replacesNullWithDefault: boolean;
  /** Whether a required field may be missing from a JSON object. It then gets its default, or null. Default: false. */
  readonly allowsAbsent?: boolean;
}

const NOT_INTEGER = /[.eE]/;
const ZERO = /^-?[0.]+(?:[eE]|$)/;
const NOT_FINITE = new Set(['NaN', 'Infinity', '-Infinity']);
const BASE64 = /^[\w+/\s-]*={0,2}$/;

/**
 * Reads JSON into Connect values, with one compiled and cached function per schema object.
 *
 * @throws DataError
 */
export class JsonReader {
  readonly #replacesNull: boolean;
  readonly #onDefault: OnDefault | undefined;
  readonly #allowsAbsent: boolean;
  readonly #dialect: ReaderDialect | undefined;
  readonly #readerOf = perSchema((schema: Schema) => this.#compile(schema, undefined));

  constructor(
    { replacesNullWithDefault, allowsAbsent = false }: ReaderOptions,
    onDefault?: OnDefault,
    dialect?: ReaderDialect,
  ) {
    this.#dialect = dialect;
    this.#allowsAbsent = allowsAbsent;
    this.#replacesNull = replacesNullWithDefault;
    this.#onDefault = onDefault;
  }

  /** Reads the next value. */
  read(schema: Schema | undefined, cursor: JsonCursor): unknown {
    return schema === undefined
      ? schemaless(cursor)
      : withDecodingBudget(cursor.textLength, () => this.#readerOf(schema)(cursor));
  }

  #compile(schema: Schema, field: string | undefined): Read {
    const fits = typeCheckOf(schema);
    const read = this.#dialect?.(schema, (part) => this.#compile(part, field)) ?? this.#present(schema, field);
    return (cursor) => {
      const kind = cursor.peek();
      if (kind === 'NULL') return cursor.word() ?? this.#missing(schema, field);
      const value = read(cursor, kind);
      if (fits(value)) return value;
      throw new DataError(`The JSON ${kind} is not a valid ${schema.type.toUpperCase()}${inField(field)}`);
    };
  }

  #missing(schema: Schema, field: string | undefined): unknown {
    if (this.#replacesNull && schema.defaultValue !== undefined) {
      if (schema.optional) this.#onDefault?.(field);
      return schema.defaultValue;
    }
    if (schema.optional) return null;
    throw new DataError(`Invalid null value for required ${schema.type.toUpperCase()} field${inField(field)}`);
  }

  #present(schema: Schema, field: string | undefined): ReadPresent {
    if (schema.name === LogicalType.decimal) return decimal(schema);

    switch (schema.type) {
      case 'string':
        return (cursor, kind) => (kind === 'STRING' ? cursor.string() : undefined);
      case 'boolean':
        return (cursor, kind) => (kind === 'BOOLEAN' ? cursor.word() : undefined);
      case 'bytes':
        return bytes;
      case 'float32':
        return (cursor, kind) => (kind === 'NUMBER' ? float(cursor.number()) : double(cursor, kind));
      case 'float64':
        return double;
      case 'int64':
        return (cursor, kind) => (kind === 'NUMBER' ? long(cursor.number()) : undefined);
      case 'array': {
        const item = this.#compile(schema.items, field);
        return (cursor, kind) => (kind === 'ARRAY' ? elements(cursor, item) : undefined);
      }
      case 'map':
        return this.#map(schema, field);
      case 'struct':
        return this.#struct(schema);
      default:
        return (cursor, kind) => (kind === 'NUMBER' ? Number(cursor.number()) + 0 : undefined);
    }
  }

  #map(schema: MapSchema, field: string | undefined): ReadPresent {
    const key = this.#compile(schema.keys, field);
    const value = this.#compile(schema.values, field);
    if (schema.keys.type === 'string')
      return (cursor, kind) => (kind === 'OBJECT' ? new Map(inHashOrder(members(cursor, value))) : undefined);
    const pair = (cursor: JsonCursor): Entry<unknown> => {
      const first = cursor.peek() === 'ARRAY' && cursor.enter(']') ? key(cursor) : undefined;
      const second = first !== undefined && cursor.hasMore(']') ? value(cursor) : undefined;
      if (second !== undefined && !cursor.hasMore(']')) return [first, second];
      throw new DataError(`Found invalid map entry, expected an array of a key and a value${inField(field)}`);
    };
    return (cursor, kind) => (kind === 'ARRAY' ? new Map(inHashOrder(elements(cursor, pair))) : undefined);
  }

  #struct(schema: StructSchema): ReadPresent {
    const fields = schema.fields.map((field) => ({
      ...field,
      label: [quoted(field.name), ':'].join(''),
      read: this.#compile(field.schema, field.name),
    }));
    const size = decodedSizeOf(fields);
    const byName = new Map(fields.map((field) => [field.name, field]));

    return (cursor, kind) => {
      if (kind !== 'OBJECT') return undefined;
      addDecodedSize(size);
      const struct: Fields = {};
      // Fast path: fields nearly always appear in schema order, so match the expected name instead of parsing it.
      let next = 0;
      for (let more = cursor.enter('}'); more; more = cursor.hasMore('}')) {
        const field =
          next < fields.length && cursor.takes(fields[next]!.label) ? fields[next++] : byName.get(cursor.name());
        if (field === undefined) cursor.skip();
        else setField(struct, field.name, field.read(cursor));
      }
      for (; next < fields.length; next++) {
        const { name, schema: part } = fields[next]!;
        if (Object.hasOwn(struct, name)) continue;
        setField(struct, name, this.#allowsAbsent ? (part.defaultValue ?? null) : this.#missing(part, name));
      }
      return struct;
    };
  }
}

function elements<Item>(cursor: JsonCursor, read: (cursor: JsonCursor) => Item): Item[] {
  const items: Item[] = [];
  for (let more = cursor.enter(']'); more; more = cursor.hasMore(']')) items.push(read(cursor));
  return items;
}

/** Reads the members of a JSON object, in document order. */
export function members(cursor: JsonCursor, read: Read): Entry[] {
  const entries: Entry[] = [];
  cursor.peek();
  for (let more = cursor.enter('}'); more; more = cursor.hasMore('}')) entries.push([cursor.name(), read(cursor)]);
  return entries;
}

function long(text: string): bigint | undefined {
  if (!NOT_INTEGER.test(text)) return BigInt(text);
  if (ZERO.test(text)) return 0n;
  // Check the magnitude first, because expanding a huge exponent would take a long time.
  const size = Math.abs(Number(text));
  return size >= 1 && size < 2 ** 64 ? Decimal.parse(text).withScale(0).unscaled : undefined;
}

function double(cursor: JsonCursor, kind: JsonKind): number | undefined {
  if (kind === 'NUMBER') return Number(cursor.number());
  const text = kind === 'STRING' ? cursor.string() : '';
  return NOT_FINITE.has(text) ? Number(text) : undefined;
}

/**
 * Parses a float32 without double rounding. If the parsed double lies exactly between two floats, the original digits
 * decide which is nearer.
 */
function float(text: string): number {
  const value = Number(text);
  const even = Math.fround(value);
  const odd = 2 * value - even;
  if (even === value || !Number.isFinite(odd) || Math.fround(odd) !== odd) return even;
  const given = Decimal.parse(text);
  const halfway = Decimal.parse(value.toPrecision(100));
  const scale = Math.max(given.scale, halfway.scale);
  const excess = given.withScale(scale).unscaled - halfway.withScale(scale).unscaled;
  return excess === 0n || excess > 0n === even > odd ? even : odd;
}

function bytes(cursor: JsonCursor, kind: JsonKind): Buffer | undefined {
  const text = kind === 'STRING' ? cursor.string().trim() : undefined;
  return text !== undefined && BASE64.test(text) ? Buffer.from(text, 'base64') : undefined;
}

function decimal(schema: Schema): ReadPresent {
  return (cursor, kind) => {
    if (kind === 'NUMBER') return Decimal.parse(cursor.number());
    const unscaled = bytes(cursor, kind);
    return unscaled && Decimal.fromBytes(unscaled, scaleOf(schema));
  };
}

function schemaless(cursor: JsonCursor): unknown {
  switch (cursor.peek()) {
    case 'STRING':
      return cursor.string();
    case 'OBJECT':
      return hashedFields(members(cursor, schemaless));
    case 'ARRAY':
      return elements(cursor, schemaless);
    case 'NUMBER': {
      const text = cursor.number();
      const value = Number(text);
      if (NOT_INTEGER.test(text)) return WholeFloat.orNumber(value);
      return Number.isSafeInteger(value) ? value + 0 : BigInt(text);
    }
    default:
      return cursor.word();
  }
}

/**
 * Parses JSON as JsonConverter does with `schemas.enable=false`.
 *
 * @throws DataError
 */
export function parseSchemaless(text: string): unknown {
  return schemaless(new JsonCursor(text));
}
