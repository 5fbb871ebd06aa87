/** Mappings for the `numeric` and `money` types, and for pgvector's vector types. */
import { Buffer } from 'node:buffer';
import { DataError, Decimal, schemaOf } from '@skarab/connector';
import { type ColumnType, debezium, type TypeMapper } from './column-type.ts';

const SPECIAL = new Map([
  ['NaN', 'NAN'],
  ['Infinity', 'POSITIVE_INFINITY'],
  ['-Infinity', 'NEGATIVE_INFINITY'],
]);

export const float64: ColumnType = { schema: schemaOf.float64(), parse: Number, zero: '0' };
export const float32: ColumnType = {
  schema: schemaOf.float32(),
  parse: (text) => Math.fround(Number(text)),
  zero: '0',
};

/** Decodes the type modifier of `numeric`. The scale is a signed 11-bit integer. */
export function precisionAndScale(modifier: number): [precision: number, scale: number] {
  return [(modifier - 4) >> 16, ((modifier - 4) << 21) >> 21];
}

/** Parses a `numeric` value. It is faster than `Decimal.parse`, because PostgreSQL's output never has an exponent. */
function parseDecimal(text: string): Decimal {
  if (text.charCodeAt(text.length - 1) > 0x39)
    throw new DataError(`A precise decimal cannot be ${text}. Set decimal.handling.mode to string or double`);
  const point = text.indexOf('.');
  if (point === -1) return new Decimal(BigInt(text), 0);
  return new Decimal(BigInt(text.slice(0, point) + text.slice(point + 1)), text.length - point - 1);
}

const variableScale: ColumnType = {
  schema: schemaOf.struct(
    { scale: schemaOf.int32(), value: schemaOf.bytes() },
    debezium('data.VariableScaleDecimal', { doc: 'Variable scaled decimal' }),
  ),
  parse: (text) => {
    let end = text.length;
    if (text.includes('.')) while (text[end - 1] === '0') end--;
    const decimal = parseDecimal(text.slice(0, end));
    return { scale: decimal.scale, value: decimal.toBytes() };
  },
  zero: '0',
  placeholder: (value) => ({ scale: 0, value }),
};

export const numeric: TypeMapper = (modifier, settings) => {
  const mode = settings['decimal.handling.mode'];
  const [precision, scale] = modifier === -1 ? [0, 0] : precisionAndScale(modifier);
  const zero = (0).toFixed(Math.min(Math.max(scale, 0), 100));
  if (mode === 'double') return float64;
  if (mode === 'string')
    return { schema: schemaOf.string(), parse: (text) => SPECIAL.get(text) ?? text, zero, placeholder: String };
  if (modifier === -1) return variableScale;
  const schema = schemaOf.decimal(scale, { parameters: { 'connect.decimal.precision': String(precision) } });
  return {
    schema,
    parse: (text) => parseDecimal(text).withScale(scale),
    zero,
    placeholder: (bytes) => Decimal.fromBytes(Buffer.from(bytes.length === 0 ? [0] : bytes), scale),
  };
};

function roundedHalfUp({ unscaled, scale }: Decimal, wanted: number): Decimal {
  if (wanted >= scale) return new Decimal(unscaled, scale).withScale(wanted);
  const factor = 10n ** BigInt(scale - wanted);
  return new Decimal((unscaled + (unscaled < 0n ? -factor : factor) / 2n) / factor, wanted);
}

/**
 * Maps `money`. Its text format depends on the locale, but always includes every fractional digit, so the parser keeps
 * just the digits and the sign.
 */
export const money: TypeMapper = (_, settings, { scale = 2 }) => {
  const read = (text: string): Decimal =>
    new Decimal(BigInt(`${/[-(]/.test(text) ? '-' : ''}${text.replace(/\D/g, '')}`), scale);
  const mode = settings['decimal.handling.mode'];
  const digits = settings['money.fraction.digits'];
  if (mode === 'precise')
    return { schema: schemaOf.decimal(digits), parse: (text) => roundedHalfUp(read(text), digits), zero: '0' };
  if (mode === 'string') return { schema: schemaOf.string(), parse: (text) => read(text).toPlainString(), zero: '0' };
  return { ...float64, parse: (text) => Number(read(text).toPlainString()) };
};

export function vector(name: string, element: ColumnType): ColumnType {
  return {
    schema: schemaOf.array(element.schema, debezium(`data.${name}`)),
    parse: (text) => (text === '[]' ? [] : text.slice(1, -1).split(',').map(element.parse)),
    zero: '[]',
    placeholder: (bytes) => [...new Int8Array(bytes)],
  };
}

export const sparseVector: ColumnType = {
  schema: schemaOf.struct(
    { dimensions: schemaOf.int16(), vector: schemaOf.map(schemaOf.int16(), schemaOf.float64()) },
    debezium('data.SparseDoubleVector', { doc: 'Sparse double vector' }),
  ),
  parse: (text) => {
    const dimensions = Number(text.slice(text.indexOf('/') + 1));
    if (dimensions > 0x7fff) throw new DataError('A sparse vector can have at most 32,767 dimensions');
    const pairs = [...text.matchAll(/(\d+):([^,}]+)/g)].map(
      ([, index, value]) => [Number(index), Number(value)] as const,
    );
    return { dimensions, vector: new Map(pairs) };
  },
  zero: '{}/0',
};
