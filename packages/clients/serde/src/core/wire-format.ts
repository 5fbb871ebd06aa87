/**
 * How a record identifies its schema: with bytes before the payload, or with a header.
 *
 * | Place | Bytes |
 * | --- | --- |
 * | before the payload | 0, the ID in 4 bytes; for Protobuf, the message indexes |
 * | in the header `__key_schema_id` or `__value_schema_id` | 1, the GUID in 16 bytes; for Protobuf, the message indexes |
 */
import { Buffer } from 'node:buffer';
import { CorruptDataError, hexUuid } from '@skarab/base';

const ID = 0;
const GUID = 1;
const NO_INDEXES: readonly number[] = [];
const FIRST_MESSAGE: readonly number[] = [0];

/** What a record says about its schema. */
export interface SchemaTag {
  /** The schema ID, or the GUID as a string. */
  readonly schema: number | string;
  /** The message indexes, which locate a Protobuf message in its schema. Empty for Avro and JSON Schema. */
  readonly indexes: readonly number[];
  /** Where the payload starts. */
  readonly payloadAt: number;
}

/** Returns the name of the record header that identifies the schema of the key or of the value. */
export function schemaHeader(isKey: boolean): string {
  return isKey ? '__key_schema_id' : '__value_schema_id';
}

/** Returns the bytes that precede a payload: the magic byte, the ID and, for Protobuf only, the message indexes. */
export function idPrefix(id: number, indexes?: readonly number[]): Buffer {
  const prefix = Buffer.alloc(5);
  prefix.writeUInt32BE(id, 1);
  return Buffer.concat([prefix, indexBytes(indexes)]);
}

/** Returns the value of a schema header: the magic byte, the GUID and, for Protobuf only, the message indexes. */
export function guidHeader(guid: string, indexes?: readonly number[]): Buffer {
  return Buffer.concat([Buffer.of(GUID), Buffer.from(guid.replaceAll('-', ''), 'hex'), indexBytes(indexes)]);
}

/**
 * Reads the tag from the header, or from the start of the value if there is no header.
 *
 * @throws CorruptDataError if the bytes name no schema.
 */
export function readSchemaTag(
  value: Uint8Array,
  header: Uint8Array | null | undefined,
  hasIndexes: boolean,
): SchemaTag {
  const bytes = header ?? value;
  const buffer = Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const size = buffer[0] === ID ? 4 : 16;
  if ((buffer[0] !== ID && buffer[0] !== GUID) || buffer.length <= size)
    throw new CorruptDataError('the bytes name no schema: they were not written with a schema registry');
  const schema = buffer[0] === ID ? buffer.readUInt32BE(1) : hexUuid(buffer.subarray(1, 17));
  const { indexes, end } = hasIndexes ? readIndexes(buffer, 1 + size) : { indexes: NO_INDEXES, end: 1 + size };
  return { schema, indexes, payloadAt: header == null ? end : 0 };
}

/** Encodes message indexes. The common case, the first message of a schema, is a single 0. */
function indexBytes(indexes: readonly number[] | undefined): Buffer {
  if (indexes === undefined) return Buffer.alloc(0);
  const numbers = indexes.length === 1 && indexes[0] === 0 ? [0] : [indexes.length, ...indexes];
  const bytes: number[] = [];
  for (const number of numbers) {
    let zigzag = number * 2;
    for (; zigzag > 0x7f; zigzag = Math.floor(zigzag / 128)) bytes.push((zigzag % 128) | 0x80);
    bytes.push(zigzag);
  }
  return Buffer.from(bytes);
}

function readIndexes(buffer: Buffer, start: number): { indexes: readonly number[]; end: number } {
  if (buffer[start] === 0) return { indexes: FIRST_MESSAGE, end: start + 1 };
  let end = start;
  const next = (): number => {
    let zigzag = 0;
    for (let factor = 1; ; factor *= 128) {
      const byte = buffer[end++];
      if (byte === undefined || factor > 2 ** 28) throw new CorruptDataError('the message indexes are incomplete');
      zigzag += (byte & 0x7f) * factor;
      if (byte < 0x80) return zigzag % 2 === 0 ? zigzag / 2 : -(zigzag + 1) / 2;
    }
  };
  const count = next();
  if (count <= 0 || count > buffer.length - end) throw new CorruptDataError('the message indexes are incomplete');
  return { indexes: Array.from({ length: count }, next), end };
}
