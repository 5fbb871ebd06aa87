/** Wire-level Protobuf helpers: map entries, wire types, and the messages for Connect's logical types. */
import { type DescEnum, type DescField, type DescMessage, ScalarType } from '@bufbuild/protobuf';
import { type BinaryReader, type BinaryWriter, WireType } from '@bufbuild/protobuf/wire';
import { DataError, Decimal, LogicalType, type Schema } from '@skarab/connector';
import { DAY_MS, scaleOf } from '../../core/data/values.ts';
import { WRAPPERS } from './protobuf-names.ts';

/** The type of a field, or of a map's key or value. Exactly one property is set. */
export interface ValueType {
  readonly scalar?: ScalarType | undefined;
  readonly enum?: DescEnum | undefined;
  readonly message?: DescMessage | undefined;
}

/**
 * The key or value of a map entry. It is a `DescField` if the map is encoded as a repeated message instead of as a
 * Protobuf `map`.
 */
export type EntryPart = DescField | (ValueType & { readonly number: number });

/**
 * Returns the key and value types if a field is a map. That includes repeated messages named `…Entry`, which is how
 * Confluent's converter writes maps.
 */
export function entryPartsOf(field: DescField): readonly [EntryPart, EntryPart] | undefined {
  if (field.fieldKind === 'map')
    return [
      { number: 1, scalar: field.mapKey },
      { number: 2, scalar: field.scalar, enum: field.enum, message: field.message },
    ];
  if (field.fieldKind !== 'list' || !field.message?.name.endsWith('Entry')) return undefined;
  const [key, value, more] = field.message.fields;
  return key?.name === 'key' && value?.name === 'value' && more === undefined ? [key, value] : undefined;
}

export const isWrapper = (message: DescMessage): boolean =>
  message.typeName.startsWith('google.protobuf.') && Object.values(WRAPPERS).includes(message.name);

/** Returns the name of a scalar type, which is also the name of its method on `BinaryReader` and `BinaryWriter`. */
export const scalarName = (type: ScalarType) => ScalarType[type].toLowerCase() as 'int64';

export function wireTypeOf({ scalar, message }: ValueType): WireType {
  const name: string = scalar === undefined ? 'enum' : scalarName(scalar);
  if (message !== undefined || name === 'string' || name === 'bytes') return WireType.LengthDelimited;
  if (name === 'double' || name.endsWith('fixed64')) return WireType.Bit64;
  return name === 'float' || name.endsWith('fixed32') ? WireType.Bit32 : WireType.Varint;
}

/** Writes the values as consecutive varint fields, starting at field number `first`. Zeros are omitted. */
function writeIntegers(writer: BinaryWriter, values: readonly (number | bigint)[], first = 1): void {
  for (const [index, value] of values.entries())
    if (Number(value) !== 0) writer.tag(first + index, WireType.Varint).int64(value);
}

/** Returns the writer for the message that represents a logical type: decimal, date, time or timestamp. */
export function logicalWriter(schema: Schema): (writer: BinaryWriter, value: never) => void {
  switch (schema.name) {
    case LogicalType.decimal:
      return (writer, value: Decimal) => {
        writer.tag(1, WireType.LengthDelimited).bytes(value.toBytes());
        const digits = String(value.unscaled).replace('-', '').length;
        writeIntegers(writer, [digits, value.scale], 2);
      };
    case LogicalType.date:
      return (writer, days: number) => {
        const date = new Date(days * DAY_MS);
        if (Number.isNaN(date.getTime())) throw new DataError('The date is more than 270,000 years from 1970');
        writeIntegers(writer, [date.getUTCFullYear(), date.getUTCMonth() + 1, date.getUTCDate()]);
      };
    case LogicalType.time:
      return (writer, ms: number) =>
        writeIntegers(writer, [
          Math.trunc(ms / 3_600_000),
          Math.trunc(ms / 60_000) % 60,
          Math.trunc(ms / 1000) % 60,
          (ms % 1000) * 1e6,
        ]);
    default:
      return (writer, ms: bigint) => {
        const rest = ((ms % 1000n) + 1000n) % 1000n;
        writeIntegers(writer, [(ms - rest) / 1000n, rest * 1_000_000n]);
      };
  }
}

/** Returns the reader for the message that represents a logical type. It reads up to the byte position `end`. */
export function logicalReader(schema: Schema, hasScale: boolean): (reader: BinaryReader, end: number) => unknown {
  return (reader, end) => {
    const integers = [0n, 0n, 0n, 0n, 0n];
    let bytes: Uint8Array = new Uint8Array(0);
    while (reader.pos < end) {
      const [number, type] = reader.tag();
      if (type === WireType.Varint && number < integers.length) integers[number] = BigInt(reader.int64());
      else if (type === WireType.LengthDelimited && number === 1) bytes = reader.bytes();
      else reader.skip(type, number);
    }
    const [, first = 0, second = 0, third = 0, fourth = 0] = integers.map(Number);
    if (schema.name === LogicalType.date) return new Date(0).setUTCFullYear(first, second - 1, third) / DAY_MS;
    if (schema.name === LogicalType.time) return ((first * 60 + second) * 60 + third) * 1000 + Math.trunc(fourth / 1e6);
    if (schema.name === LogicalType.timestamp) return integers[1]! * 1000n + integers[2]! / 1_000_000n;
    const decimal = bytes.length === 0 ? new Decimal(0n, third) : Decimal.fromBytes(bytes, third);
    return hasScale && third < scaleOf(schema) ? decimal.withScale(scaleOf(schema)) : decimal;
  };
}
