/**
 * Decodes Protobuf without a schema, as `protoc --decode_raw` does. The JSON has field numbers instead of names.
 *
 * Source: https://protobuf.dev/programming-guides/encoding/
 */
import { type Buffer, isUtf8 } from 'node:buffer';
import { getOrInsert } from '@skarab/base';
import { ByteReader, floatText, MAX_DEPTH } from './byte-reader.ts';

const MAX_FIELD_NUMBER = 2n ** 29n - 1n;

function readVarint(reader: ByteReader): bigint {
  for (let [value, shift] = [0n, 0n]; shift < 70n; shift += 7n) {
    const byte = reader.byte();
    value |= BigInt(byte & 0x7f) << shift;
    if (byte < 0x80) return value;
  }
  throw new RangeError('a number is too long');
}

/** The bits of an ordinary integer make an extremely small or large float. */
const isOrdinary = (value: number): boolean => Math.abs(value) > 1e-9 && Math.abs(value) < 1e15;

/** The wire format does not say whether these bytes are a string, a message or plain bytes. */
function delimitedText(bytes: Buffer, depth: number): string {
  const text = isUtf8(bytes) ? bytes.toString() : undefined;
  if (text !== undefined && !/\p{Cc}/u.test(text)) return JSON.stringify(text);
  try {
    return protobufToJson(bytes, depth + 1);
  } catch {
    return JSON.stringify(text ?? `0x${bytes.toString('hex')}`);
  }
}

function readValue(reader: ByteReader, wireType: number, depth: number): string {
  if (wireType === 0) return String(BigInt.asIntN(64, readVarint(reader)));
  if (wireType === 2) return delimitedText(reader.take(Number(readVarint(reader))), depth);
  if (wireType === 1) {
    const bytes = reader.take(8);
    return String(isOrdinary(bytes.readDoubleLE()) ? bytes.readDoubleLE() : bytes.readBigInt64LE());
  }
  if (wireType !== 5) throw new RangeError(`it has the wire type ${wireType}`);
  const bytes = reader.take(4);
  return isOrdinary(bytes.readFloatLE()) ? floatText(bytes.readFloatLE()) : String(bytes.readInt32LE());
}

/** @throws RangeError */
export function protobufToJson(bytes: Buffer, depth = 0): string {
  if (depth > MAX_DEPTH) throw new RangeError('it is nested too deeply');
  const fields = new Map<bigint, string[]>();
  for (const reader = new ByteReader(bytes); !reader.isAtEnd; ) {
    const tag = readVarint(reader);
    if (tag < 8n || tag >> 3n > MAX_FIELD_NUMBER) throw new RangeError('it has an invalid field number');
    getOrInsert(fields, tag >> 3n, () => []).push(readValue(reader, Number(tag & 7n), depth));
  }
  return `{${Array.from(fields, ([number, all]) => `"${number}":${all.length === 1 ? all[0] : `[${all}]`}`)}}`;
}
