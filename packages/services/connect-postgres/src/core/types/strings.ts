/** Mappings for string, binary, bit string and hstore types. */
import { Buffer } from 'node:buffer';
import { inHashSetOrder } from '@skarab/base/java';
import { type SchemaDetails, schemaOf } from '@skarab/connector';
import type { SourceSettings } from '../settings.ts';
import { type ColumnType, debezium, OPTIONAL, type TypeMapper } from './column-type.ts';

const same = <Value>(value: Value): Value => value;

export function stringType(details?: SchemaDetails): ColumnType {
  return { schema: schemaOf.string(details), parse: same, zero: '', placeholder: String };
}

const ENCODERS = {
  bytes: same<Buffer>,
  base64: (bytes: Buffer) => bytes.toString('base64'),
  'base64-url-safe': (bytes: Buffer) => bytes.toString('base64url').padEnd(Math.ceil(bytes.length / 3) * 4, '='),
  hex: (bytes: Buffer) => bytes.toString('hex'),
};

/** Returns the schema and the encoder for binary values, as selected by `binary.handling.mode`. */
export function binaryMode(settings: SourceSettings) {
  const mode = settings['binary.handling.mode'];
  return { schema: mode === 'bytes' ? schemaOf.bytes() : schemaOf.string(), encode: ENCODERS[mode] };
}

function binaryType(settings: SourceSettings, bytesOf: (text: string) => Buffer): ColumnType {
  const { schema, encode } = binaryMode(settings);
  return {
    schema,
    parse: (text) => encode(bytesOf(text)),
    zero: '',
    placeholder: schema.type === 'bytes' ? same : String,
  };
}

export const bytea: TypeMapper = (_, settings) => binaryType(settings, (text) => Buffer.from(text.slice(2), 'hex'));

/** The mapping for `include.unknown.datatypes`: a value becomes the UTF-8 bytes of its text format. */
export const unknownType = (settings: SourceSettings): ColumnType => binaryType(settings, (text) => Buffer.from(text));

/** Maps `bit` and `varbit` to little-endian bytes without trailing zero bytes. A single bit becomes a boolean. */
export const bits: TypeMapper = (modifier, _, { name }) => {
  const length = modifier === -1 && name === 'varbit' ? 2 ** 31 - 1 : modifier;
  if (length <= 1) return { schema: schemaOf.boolean(), parse: (text) => text === '1', zero: '0' };
  const parse = (text: string): Buffer => {
    const hex = text.includes('1') ? BigInt(`0b${text}`).toString(16) : '';
    return Buffer.from(hex.length % 2 === 0 ? hex : `0${hex}`, 'hex').reverse();
  };
  const schema = schemaOf.bytes(debezium('data.Bits', { parameters: { length: String(length) } }));
  return { schema, parse, zero: '', placeholder: same };
};

const HSTORE_PAIR = /"([^"\\]*(?:\\.[^"\\]*)*)"=>(?:"([^"\\]*(?:\\.[^"\\]*)*)"|NULL)/gs;

/** Removes the backslash escapes from a quoted array element or hstore string. */
export const unescaped = (text: string): string => (text.includes('\\') ? text.replace(/\\(.)/gs, '$1') : text);

/**
 * Parses an hstore value. The pairs are put into Java's HashMap order, because Debezium's JSON string has that order.
 */
function parseHstore(text: string): Map<string, string | null> {
  const pairs = new Map<string, string | null>();
  for (const [, key, value] of text.matchAll(HSTORE_PAIR))
    pairs.set(unescaped(key!), value === undefined ? null : unescaped(value));
  return new Map(inHashSetOrder(pairs.keys()).map((key) => [key, pairs.get(key)!]));
}

const hstoreToJson = (pairs: Map<string, string | null>): string =>
  `{${[...pairs].map(([key, value]) => `${JSON.stringify(key)}:${JSON.stringify(value)}`).join(',')}}`;

export const hstore: TypeMapper = (_, settings) => {
  const isJson = settings['hstore.handling.mode'] === 'json';
  const convert = isJson ? hstoreToJson : same;
  return {
    schema: isJson
      ? schemaOf.string(debezium('data.Json'))
      : schemaOf.map(schemaOf.string(), schemaOf.string(OPTIONAL)),
    parse: (text) => convert(parseHstore(text)),
    zero: '',
    placeholder: (bytes) => convert(new Map([[String(bytes), String(bytes)]])),
  };
};
