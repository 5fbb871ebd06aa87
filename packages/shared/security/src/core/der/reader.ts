/**
 * Reads ASN.1 values in the encodings DER and BER. BER is needed because some programs write PKCS #12 stores with
 * indefinite lengths.
 *
 * Source: ITU-T X.690.
 */
import { Buffer } from 'node:buffer';
import { CorruptDataError } from '@skarab/base';

export interface DerValue {
  readonly tag: number;
  readonly content: Buffer;
  /** The whole value, with tag and length. */
  readonly bytes: Buffer;
}

export const DerTag = {
  INTEGER: 0x02,
  BIT_STRING: 0x03,
  OCTET_STRING: 0x04,
  OBJECT_ID: 0x06,
  UTF8_STRING: 0x0c,
  PRINTABLE_STRING: 0x13,
  T61_STRING: 0x14,
  IA5_STRING: 0x16,
  GENERALIZED_TIME: 0x18,
  GENERAL_STRING: 0x1b,
  UNIVERSAL_STRING: 0x1c,
  BMP_STRING: 0x1e,
  SEQUENCE: 0x30,
  /** The base of `[APPLICATION n]` tags: add n to it. */
  APPLICATION: 0x60,
  /** The base of context-specific `[n]` tags: add n to it. */
  FIELD: 0xa0,
} as const;

const CONSTRUCTED = 0x20;
const INDEFINITE = 0x80;
const END_OF_CONTENT_BYTES = 2;
const MAX_UNTRUSTED_VALUES = 100;

/**
 * Reads the value that starts at `position`. Views of `bytes` are returned, not copies.
 *
 * @throws CorruptDataError
 */
export function readDer(bytes: Buffer, position = 0): DerValue {
  const isIndefinite = byteAt(bytes, position + 1) === INDEFINITE;
  return isIndefinite ? readIndefinite(bytes, position, byteAt(bytes, position)) : readDefinite(bytes, position);
}

function readDefinite(bytes: Buffer, position: number): DerValue {
  const tag = byteAt(bytes, position);
  const length = byteAt(bytes, position + 1);
  if (length === INDEFINITE) throw new CorruptDataError('indefinite ASN.1 length', { position });
  const sizeBytes = length < INDEFINITE ? 0 : length & 0x7f;
  if (sizeBytes > 4) throw new CorruptDataError('ASN.1 length of more than 4 bytes', { position });
  const start = position + 2 + sizeBytes;
  if (start > bytes.length) throw new CorruptDataError('truncated ASN.1 value', { position });
  const end = start + (sizeBytes === 0 ? length : bytes.readUIntBE(position + 2, sizeBytes));
  if (end > bytes.length) throw new CorruptDataError('truncated ASN.1 value', { position });
  return { tag, content: bytes.subarray(start, end), bytes: bytes.subarray(position, end) };
}

/** Returns the values that follow each other in `content`. */
function readAllDer(
  content: Buffer,
  read: typeof readDefinite = readDer,
  maxCount = Number.POSITIVE_INFINITY,
): DerValue[] {
  const values: DerValue[] = [];
  for (let position = 0; position < content.length; ) {
    if (values.length === maxCount) throw new CorruptDataError('too many DER values', { position });
    const value = read(content, position);
    values.push(value);
    position += value.bytes.length;
  }
  return values;
}

/**
 * Reads consecutive values that an unauthenticated peer has sent. It accepts only DER, and only as many values as
 * Kerberos needs, because one token could otherwise block the event loop for 100 ms.
 *
 * @throws CorruptDataError
 */
export function readUntrustedDer(bytes: Uint8Array): DerValue[] {
  return readAllDer(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length), readDefinite, MAX_UNTRUSTED_VALUES);
}

/**
 * Returns the elements of a sequence or set. The element type includes undefined, because callers destructure the
 * result and trailing elements may be missing.
 *
 * @throws CorruptDataError
 */
export function readElements(value: DerValue | undefined): (DerValue | undefined)[] {
  return value === undefined ? [] : readAllDer(value.content);
}

/**
 * Returns the bytes of an octet string. If BER has split it into several pieces, they are concatenated.
 *
 * @throws CorruptDataError if `value` is undefined.
 */
export function readOctets(value: DerValue | undefined): Buffer {
  if (value === undefined) throw new CorruptDataError('missing ASN.1 octet string');
  return (value.tag & CONSTRUCTED) === 0 ? value.content : Buffer.concat(readAllDer(value.content).map(readOctets));
}

/**
 * Returns an object identifier as text, such as `2.5.4.3`.
 *
 * @throws CorruptDataError if it is missing.
 */
export function readObjectId(value: DerValue | undefined): string {
  if (value?.tag !== DerTag.OBJECT_ID) throw new CorruptDataError('missing ASN.1 object identifier');
  const numbers: number[] = [];
  let number = 0;
  for (const byte of value.content) {
    number = number * 128 + (byte & 0x7f);
    if (byte >= 0x80) continue;
    if (numbers.length === 0) {
      const first = Math.min(2, Math.floor(number / 40));
      numbers.push(first, number - first * 40);
    } else numbers.push(number);
    number = 0;
  }
  return numbers.join('.');
}

/**
 * Returns a small integer.
 *
 * @throws CorruptDataError
 */
export function readInteger(value: DerValue | undefined): number {
  if (value?.tag !== DerTag.INTEGER || value.content.length === 0 || value.content.length > 6)
    throw new CorruptDataError('missing ASN.1 integer');
  return value.content.readIntBE(0, value.content.length);
}

function readIndefinite(bytes: Buffer, position: number, tag: number): DerValue {
  const start = position + 2;
  let end = start;
  while (byteAt(bytes, end) !== 0 || byteAt(bytes, end + 1) !== 0) end += readDer(bytes, end).bytes.length;
  return {
    tag,
    content: bytes.subarray(start, end),
    bytes: bytes.subarray(position, end + END_OF_CONTENT_BYTES),
  };
}

function byteAt(bytes: Buffer, position: number): number {
  const byte = bytes[position];
  if (byte === undefined) throw new CorruptDataError('truncated ASN.1 value', { position });
  return byte;
}
