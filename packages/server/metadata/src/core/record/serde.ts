/**
 * Encodes and decodes metadata records, the values of records in the metadata log and its snapshots.
 *
 * Layout: frameVersion varint (1) | type varint | version varint | fields of the record.
 * Source: org.apache.kafka.metadata.MetadataRecordSerde, AbstractApiMessageSerde.
 */
import { assert, CorruptDataError, UnknownFormatError } from '@skarab/base';
import { metadataRecordCodecs, Reader, type TypedRecordCodec, Writer } from '@skarab/protocol';
import type { MetadataRecord } from './metadata-record.ts';

const FRAME_VERSION = 1;
/** Arrays in snapshot records may be longer than the limit for requests. */
const MAX_ARRAY_LENGTH = 0x7fffffff;

const codecByName: ReadonlyMap<string, TypedRecordCodec> = new Map(
  [...metadataRecordCodecs.values()].map((entry) => [entry.name, entry]),
);

export function encodeMetadataRecord(record: MetadataRecord): Uint8Array {
  const entry = codecByName.get(record.type);
  assert(entry !== undefined, `no schema for ${record.type}`);
  const writer = new Writer();
  writer.unsignedVarint(FRAME_VERSION);
  writer.unsignedVarint(entry.type);
  writer.unsignedVarint(record.version);
  entry.codec.encode(writer, record.data, record.version);
  return writer.toBytes();
}

/**
 * @throws UnknownFormatError for an unknown type or version.
 * @throws CorruptDataError unless the bytes are exactly one record.
 */
export function decodeMetadataRecord(bytes: Uint8Array): MetadataRecord {
  const reader = new Reader(bytes, 0, MAX_ARRAY_LENGTH);
  const { entry, version } = readFrame(reader);
  const data = entry.codec.decode(reader, version);
  if (reader.remaining > 0) throw new CorruptDataError(`${reader.remaining} bytes remain after a ${entry.name}`);
  // The cast is safe: each codec returns the fields of its own record type, which the type system cannot express.
  return { type: entry.name, version, data } as unknown as MetadataRecord;
}

/**
 * Returns the type of an encoded record without decoding its fields.
 *
 * @throws UnknownFormatError for an unknown type or version.
 */
export function metadataRecordType(bytes: Uint8Array): string {
  return readFrame(new Reader(bytes)).entry.name;
}

function readFrame(reader: Reader): { entry: TypedRecordCodec; version: number } {
  const frameVersion = reader.unsignedVarint();
  if (frameVersion !== FRAME_VERSION) {
    throw new UnknownFormatError(
      `Metadata record has frame version ${frameVersion}; only ${FRAME_VERSION} is supported`,
    );
  }
  const type = reader.unsignedVarint();
  const version = reader.unsignedVarint();
  const entry = metadataRecordCodecs.get(type);
  if (entry === undefined) throw new UnknownFormatError(`Unknown metadata record type ${type}`);
  if (version > entry.versions.max) throw new UnknownFormatError(`Unknown version ${version} of ${entry.name}`);
  return { entry, version };
}
