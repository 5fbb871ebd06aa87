/** Formats and parses the JSON-like strings of SimpleHeaderConverter. Source: org.apache.kafka.connect.data.Values. */

import { shortestFloat } from '@skarab/base/java';
import { type Data, Decimal, LogicalType, type Schema, schemaOf, WholeFloat } from '@skarab/connector';
import { elementsOf, entriesOf, javaText } from './java-text.ts';
import { DAY_MS, isFields, timeMsOf } from './values.ts';

/** Formats a header value as a string. */
export function headerText(data: Data): string {
  const { schema, value } = data;
  if (value === null || value === undefined) return 'null';
  const timeMs = timeMsOf(schema, value);
  if (timeMs !== undefined) return temporalText(timeMs);
  if (Array.isArray(value)) return `[${elementsOf(schema, value).map(embeddedText).join(',')}]`;
  if (!(value instanceof Map) && !isFields(value)) return javaText(data);
  const entries = entriesOf(schema, value).map(([key, part]) => {
    const shown = schema?.type === 'struct' ? { ...part, value: part.value ?? part.schema?.defaultValue } : part;
    return `${embeddedText(key)}:${embeddedText(shown)}`;
  });
  return `{${entries.join(',')}}`;
}

function embeddedText(data: Data): string {
  const isQuoted = typeof data.value === 'string' || data.value instanceof Uint8Array;
  return isQuoted ? `"${javaText(data).replace(/["\\]/g, '\\$&')}"` : headerText(data);
}

/**
 * Formats a time as ISO 8601. The result is a time of day, a date or a full timestamp. As on the JVM, the choice
 * depends on the value, not on the schema.
 */
export function temporalText(timeMs: number): string {
  const [day, time] = (new Date(timeMs).toJSON() ?? '').split('T');
  if (time === undefined) return String(timeMs);
  if (timeMs >= 0 && timeMs < DAY_MS) return time;
  return timeMs % DAY_MS === 0 ? day! : `${day}T${time}`;
}

const STRING = schemaOf.string();
const BOOLEAN = schemaOf.boolean();
const DATE = schemaOf.date();
const TIME = schemaOf.time();
const TIMESTAMP = schemaOf.timestamp();
/** The numeric schemas, from narrowest to widest. */
const NUMBERS = (['int8', 'int16', 'int32', 'int64', 'float32', 'float64'] as const).map((type): Schema => ({ type }));
const NUMBER = /^(?=[\d+-])[+-]?(?:\d+\.?\d*|\.\d+)(?:[eE][+-]?\d{1,4})?$/;
const TEMPORAL = /^(?:(\d{4}-\d\d-\d\d)(?:T(?=\d)|$))?(\d\d:\d\d:\d\d\.\d{3}Z)?$/;
// Longer numbers and deeper nesting are left as strings, so that no header is expensive to parse.
const MAX_NUMBER_LENGTH = 1000;
const MAX_NESTING = 100;
const QUOTED = /\s*"([^"\\]*(?:\\.[^"\\]*)*)"\s*/sy;
const BARE = /\s*(?:(?:\d{4}-\d\d-\d\dT)?\d\d:\d\d:\d\d\.\d{3}Z\s*|[^:,{}[\]"]+)/y;
const DELIMITER = /\s*([:,{}[\]])\s*/y;

/**
 * Parses a header string and infers its type: boolean, number, date, time, timestamp, array or map. Anything else stays
 * a string.
 */
export function parseHeaderText(text: string): Data {
  const parsed = /^\s*[[{]/.test(text) ? new CollectionParser(text).whole() : parseScalar(text.trim());
  return parsed ?? { schema: STRING, value: text };
}

function parseScalar(text: string): Data | undefined {
  if (text === 'null') return { value: null };
  if (text === 'true' || text === 'false') return { schema: BOOLEAN, value: text === 'true' };
  return text.length <= MAX_NUMBER_LENGTH && NUMBER.test(text) ? parseNumber(text) : parseTemporal(text);
}

function parseTemporal(text: string): Data | undefined {
  const [, day, time] = TEMPORAL.exec(text) ?? [];
  if (day === undefined && time === undefined) return undefined;
  const complete = `${day ?? '1970-01-01'}T${time ?? '00:00:00.000Z'}`;
  const date = new Date(complete);
  if (date.toJSON() !== complete) return undefined;
  if (day === undefined) return { schema: TIME, value: date.getTime() };
  if (time === undefined) return { schema: DATE, value: date.getTime() / DAY_MS };
  return { schema: TIMESTAMP, value: BigInt(date.getTime()) };
}

function parseNumber(text: string): Data {
  const decimal = Decimal.parse(text);
  if (decimal.scale <= 0 || decimal.unscaled % 10n ** BigInt(decimal.scale) === 0n) {
    const whole = decimal.withScale(0).unscaled;
    const size = [8, 16, 32, 64].findIndex((bits) => BigInt.asIntN(bits, whole) === whole);
    if (size >= 0) return { schema: NUMBERS[size], value: size < 3 ? Number(whole) : whole };
  }
  const double = Number(text);
  if (decimal.scale === 0 || !Number.isFinite(double))
    return { schema: schemaOf.decimal(decimal.scale), value: decimal };
  const float = Math.fround(double);
  return Number.isFinite(float) ? { schema: NUMBERS[4], value: float } : { schema: NUMBERS[5], value: double };
}

/** Parses nested arrays and maps in a header string. Its methods return undefined for malformed input. */
class CollectionParser {
  readonly #text: string;
  #position = 0;

  constructor(text: string) {
    this.#text = text;
  }

  whole(): Data | undefined {
    const data = this.#value(0);
    return this.#position === this.#text.length ? data : undefined;
  }

  #value(depth: number): Data | undefined {
    if (depth > MAX_NESTING) return undefined;
    if (this.#take(DELIMITER, '[')) return this.#collection(']', depth + 1);
    if (this.#take(DELIMITER, '{')) return this.#collection('}', depth + 1);
    const quoted = this.#take(QUOTED)?.[1];
    if (quoted !== undefined) return parseTemporal(quoted) ?? { schema: STRING, value: quoted };
    return parseScalar(this.#take(BARE)?.[0].trim() ?? '');
  }

  #collection(end: ']' | '}', depth: number): Data | undefined {
    const keys: Data[] = [];
    const values: Data[] = [];
    for (let hasComma = true; !this.#take(DELIMITER, end); hasComma = this.#take(DELIMITER, ',') !== undefined) {
      if (!hasComma) return undefined;
      if (end === '}') {
        const key = this.#value(depth);
        if (key?.schema === undefined || !this.#take(DELIMITER, ':')) return undefined;
        keys.push(key);
      }
      const value = this.#value(depth);
      if (value === undefined) return undefined;
      values.push(value);
    }
    return end === ']' ? arrayOf(values) : mapOf(keys, values);
  }

  #take(pattern: RegExp, expected?: string): RegExpExecArray | undefined {
    pattern.lastIndex = this.#position;
    const match = pattern.exec(this.#text);
    if (match === null || (expected !== undefined && match[1] !== expected)) return undefined;
    this.#position = pattern.lastIndex;
    return match;
  }
}

/**
 * Returns the schema that all elements share, or undefined if they differ. Mixed numeric types widen to the widest one.
 */
function commonSchema(parts: readonly Data[]): Schema | undefined {
  const ranks = parts.map(({ schema }) => NUMBERS.indexOf(schema!));
  if (!ranks.includes(-1)) return NUMBERS[ranks.reduce((widest, rank) => Math.max(widest, rank), -1)];
  const first = JSON.stringify(parts[0]!.schema);
  return parts.every(({ schema }) => JSON.stringify(schema) === first) ? parts[0]!.schema : undefined;
}

function widened({ value }: Data, schema: Schema): unknown {
  if (!NUMBERS.includes(schema)) return value;
  if (schema.type === 'int64') return BigInt(value as number);
  return schema.type === 'float32' ? Math.fround(Number(value)) : Number(value);
}

function withoutSchema({ schema, value }: Data): unknown {
  if (schema === undefined || schema.name === LogicalType.decimal) return value;
  const timeMs = timeMsOf(schema, value);
  if (timeMs !== undefined) return new Date(timeMs);
  if (schema.type === 'array') return elementsOf(schema, value as unknown[]).map(withoutSchema);
  if (value instanceof Map)
    return new Map(entriesOf(schema, value).map(([key, part]) => [withoutSchema(key), withoutSchema(part)]));
  return schema.type === 'float32' ? WholeFloat.orNumber(shortestFloat(value as number)) : value;
}

function arrayOf(parts: readonly Data[]): Data {
  const items = commonSchema(parts);
  if (items === undefined) return { value: parts.map(withoutSchema) };
  return { schema: schemaOf.array(items), value: parts.map((part) => widened(part, items)) };
}

function mapOf(keys: readonly Data[], values: readonly Data[]): Data {
  const keySchema = commonSchema(keys);
  const valueSchema = commonSchema(values);
  if (keySchema === undefined || valueSchema === undefined)
    return { value: new Map(keys.map((key, index) => [withoutSchema(key), withoutSchema(values[index]!)])) };
  return {
    schema: schemaOf.map(keySchema, valueSchema),
    value: new Map(keys.map((key, index) => [widened(key, keySchema), widened(values[index]!, valueSchema)])),
  };
}
