/** Writes values as JsonConverter does, byte for byte. Source: org.apache.kafka.connect.json.JsonConverter. */
import {
  type Data,
  DataError,
  type Decimal,
  LogicalType,
  type MapSchema,
  perSchema,
  type Schema,
  type StructSchema,
  WholeFloat,
} from '@skarab/connector';
import { numberText } from '../data/java-text.ts';
import {
  asBuffer,
  decimalBytes,
  type Fields,
  fieldOf,
  inField,
  invalidType,
  isFields,
  kindOf,
  MAX_DEPTH,
  scaleOf,
  typeCheckOf,
} from '../data/values.ts';

/** How values become JSON. */
export interface JsonOptions {
  /** Whether a decimal is written as its bytes or as a number. Default: base64. */
  readonly decimalFormat?: 'base64' | 'numeric';
  /** Whether a null is replaced with its schema's default value. Default: true. */
  readonly replacesNullWithDefault?: boolean;
}

/** Called when a null in an optional field is replaced with the field's default. */
export type OnDefault = (field: string | undefined) => void;

type Write = (value: unknown) => string;

/**
 * A hook with which another converter overrides how some schemas are written. It returns undefined for schemas that it
 * does not handle. `compile` builds the writer for a nested schema.
 */
export type WriterDialect = (
  schema: Schema,
  compile: (part: Schema) => Write,
) => ((value: never) => string) | undefined;

/** Jackson escapes control characters, quotes, backslashes, and both halves of a surrogate pair. */
const ESCAPED = /[^ !#-[\]-\ud7ff\ue000-\uffff]/;
/**
 * Matches the characters that `JSON.stringify` may escape differently from Jackson. Other strings can take the native
 * fast path.
 */
const UNUSUAL = /[^\t\n\r -\ud7ff\ue000-\uffff]/;
const ALL_ESCAPED = new RegExp(ESCAPED, 'g');

function escapeOf(character: string): string {
  const short = JSON.stringify(character).slice(1, -1);
  return short.length === 2 ? short : `\\u${character.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}`;
}

/** Quotes and escapes a string exactly as Jackson does. */
export function quoted(text: string): string {
  if (!ESCAPED.test(text)) return `"${text}"`;
  return UNUSUAL.test(text) ? `"${text.replace(ALL_ESCAPED, escapeOf)}"` : JSON.stringify(text);
}

const base64 = (bytes: Uint8Array): string => `"${asBuffer(bytes).toString('base64')}"`;
const float = (value: number, type?: Schema['type']): string =>
  Number.isFinite(type === 'float32' ? Math.fround(value) : value)
    ? numberText(value, type)
    : `"${numberText(value, type)}"`;

/** Formats the items and joins them with commas. This loop is faster than `map` and `join`. */
function joined<Item>(items: Iterable<Item>, write: (item: Item) => string): string {
  let text = '';
  for (const item of items) text += text === '' ? write(item) : `,${write(item)}`;
  return text;
}

/**
 * Writes Connect values as JSON, with one compiled and cached function per schema object.
 *
 * @throws DataError if a value does not fit its schema.
 */
export class JsonWriter {
  readonly #isNumeric: boolean;
  readonly #replacesNull: boolean;
  readonly #onDefault: OnDefault | undefined;
  readonly #dialect: WriterDialect | undefined;
  readonly #writerOf = perSchema((schema: Schema) => this.#compile(schema, undefined));

  constructor(options: JsonOptions, onDefault?: OnDefault, dialect?: WriterDialect) {
    this.#dialect = dialect;
    this.#isNumeric = options.decimalFormat === 'numeric';
    this.#replacesNull = options.replacesNullWithDefault ?? true;
    this.#onDefault = onDefault;
  }

  /** Serializes a value as JSON. */
  write({ schema, value }: Data): string {
    return schema === undefined ? schemaless(value, 0) : this.#writerOf(schema)(value);
  }

  #compile(schema: Schema, field: string | undefined): Write {
    const fits = typeCheckOf(schema);
    const write = this.#dialect?.(schema, (part) => this.#compile(part, field)) ?? this.#present(schema, field);
    const fallback = this.#replacesNull ? (schema.defaultValue ?? null) : null;
    return (given) => {
      const value = given ?? fallback;
      if (value === null) {
        if (schema.optional) return 'null';
        throw new DataError(
          `Conversion error: null value for field that is required and has no default value${inField(field)}`,
        );
      }
      if (fallback !== null && schema.optional && (given ?? null) === null) this.#onDefault?.(field);
      if (!fits(value)) throw invalidType(schema, value, field);
      return write(value as never);
    };
  }

  #present(schema: Schema, field: string | undefined): (value: never) => string {
    if (schema.name === LogicalType.decimal) {
      if (this.#isNumeric) return String;
      const scale = scaleOf(schema);
      return (value: Decimal) => base64(decimalBytes(value, scale));
    }

    switch (schema.type) {
      case 'string':
        return quoted;
      case 'bytes':
        return base64;
      case 'float32':
      case 'float64':
        return (value: number) => float(value, schema.type);
      case 'array': {
        const item = this.#compile(schema.items, field);
        return (values: unknown[]) => `[${joined(values, item)}]`;
      }
      case 'map':
        return this.#map(schema, field);
      case 'struct':
        return this.#struct(schema);
      default:
        return String;
    }
  }

  #map(schema: MapSchema, field: string | undefined): (map: Map<unknown, unknown>) => string {
    const key = this.#compile(schema.keys, field);
    const value = this.#compile(schema.values, field);
    if (schema.keys.type !== 'string')
      return (map) => `[${joined(map, (entry) => `[${key(entry[0])},${value(entry[1])}]`)}]`;
    const name = (text: string): string => (text === 'null' ? '"null"' : text);
    return (map) => `{${joined(map, (entry) => `${name(key(entry[0]))}:${value(entry[1])}`)}}`;
  }

  #struct(schema: StructSchema): (struct: Fields) => string {
    const fields = schema.fields.map(({ name, schema: part }, index) => ({
      name,
      isInherited: name in Object.prototype,
      write: fieldWriter([index === 0 ? '' : ',', quoted(name), ':'].join(''), this.#compile(part, name)),
    }));
    return (struct) => {
      let text = '{';
      for (const { name, isInherited, write } of fields)
        text += write(isInherited ? fieldOf(struct, name) : struct[name]);
      return `${text}}`;
    };
  }
}

/**
 * Wraps a field's writer with a cache of its last primitive value, because most fields of a change event repeat from
 * record to record.
 */
function fieldWriter(prefix: string, write: Write): Write {
  let last: unknown = {};
  let text: string = '';
  return (value) => {
    if (typeof value === 'object' && value !== null) return prefix + write(value);
    if (!Object.is(value, last)) {
      text = prefix + write(value);
      last = value;
    }
    return text;
  };
}

function schemaless(value: unknown, depth: number): string {
  if (typeof value === 'string') return quoted(value);
  if (typeof value === 'number') return float(value);
  if (typeof value === 'boolean' || typeof value === 'bigint') return String(value);
  if (value === null || value === undefined) return 'null';
  if (depth >= MAX_DEPTH) throw new DataError(`The value is nested more than ${MAX_DEPTH} levels deep`);
  const write: Write = (part) => schemaless(part, depth + 1);
  if (isFields(value)) return `{${joined(Object.keys(value), (name) => `${quoted(name)}:${write(value[name])}`)}}`;
  if (Array.isArray(value)) return `[${joined(value, write)}]`;
  if (value instanceof WholeFloat) return float(value.value, 'float64');
  if (value instanceof Uint8Array) return base64(value);
  if (!(value instanceof Map))
    throw new DataError(`A value of the type ${kindOf(value)} does not have corresponding schema type.`);
  if (value.keys().every((key) => typeof key === 'string'))
    return `{${joined(value, ([name, part]) => `${quoted(name)}:${write(part)}`)}}`;
  return write([...value]);
}

const writers = (['base64', 'numeric'] as const).map((decimalFormat) =>
  [true, false].map((replacesNullWithDefault) => new JsonWriter({ decimalFormat, replacesNullWithDefault })),
);

/**
 * Returns a value as JsonConverter writes it without an envelope.
 *
 * @throws DataError if the value does not fit its schema.
 * @example
 * jsonText({ schema: schemaOf.decimal(2), value: Decimal.parse('1.50') }, { decimalFormat: 'numeric' }); // '1.50'
 */
export function jsonText(data: Data, options: JsonOptions = {}): string {
  const format = options.decimalFormat === 'numeric' ? 1 : 0;
  const nulls = options.replacesNullWithDefault === false ? 1 : 0;
  return writers[format]![nulls]!.write(data);
}
