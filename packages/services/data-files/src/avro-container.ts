/** Avro's object container files: a header with the schema, and blocks of values. Source: the specification of Avro. */
import { Buffer } from 'node:buffer';
import { promisify } from 'node:util';
import { crc32, deflateRaw, deflateRawSync, inflateRawSync, zstdCompress, zstdDecompressSync } from 'node:zlib';
import { type Clock, CorruptDataError, nextTurn, type Random } from '@skarab/base';
import { AvroInput } from '@skarab/serde/format';
import { snappyUncompress } from 'hyparquet/src/snappy.js';
import { readVarInt } from 'hyparquet/src/thrift.js';
import { ByteWriter } from 'hyparquet-writer';
import { snappyCompress } from 'hyparquet-writer/src/snappy.js';
import type { Chunk } from './chunks.ts';

type Codec = 'null' | 'deflate' | 'zstandard' | 'snappy';
type Metadata = Readonly<Record<string, string> & { 'avro.schema': string; 'avro.codec': Codec }>;

const MAGIC = Buffer.from('Obj\x01');
const SYNC_MARKER_SIZE = 16;
/** A block up to this size is compressed without the thread pool, so that a seeded run keeps its order of events. */
const MAX_INLINE_SIZE = 1 << 16;

const COMPRESSORS: Readonly<Record<Codec, (block: Buffer, clock: Clock) => Promise<Uint8Array>>> = {
  null: async (block) => block,
  async deflate(block, clock) {
    if (block.length > MAX_INLINE_SIZE) return promisify(deflateRaw)(block);
    await nextTurn(clock);
    return deflateRawSync(block);
  },
  zstandard: (block) => promisify(zstdCompress)(block),
  async snappy(block, clock) {
    await nextTurn(clock);
    const checksum = Buffer.alloc(4);
    checksum.writeUInt32BE(crc32(block));
    return Buffer.concat([snappyCompress(block), checksum]);
  },
};

const DECOMPRESSORS: Readonly<Record<Codec, (block: Buffer) => Buffer>> = {
  null: (block) => block,
  deflate: (block) => inflateRawSync(block),
  zstandard: (block) => zstdDecompressSync(block),
  snappy(block) {
    const bytes = Buffer.alloc(readVarInt({ view: new DataView(block.buffer, block.byteOffset), offset: 0 }));
    snappyUncompress(block.subarray(0, -4), bytes);
    return bytes;
  },
};

function long(value: number): Uint8Array {
  const writer = new ByteWriter(10);
  writer.appendZigZag(BigInt(value));
  return writer.getBytes();
}

const string = (text: string): Uint8Array[] => [long(Buffer.byteLength(text)), Buffer.from(text)];

/** Returns the bytes of a file that has a block for each chunk of encoded values. */
export async function writeContainer(
  metadata: Metadata,
  chunks: readonly Chunk[],
  { clock, random }: { readonly clock: Clock; readonly random: Random },
): Promise<Uint8Array[]> {
  const marker = random.bytes(SYNC_MARKER_SIZE);
  const entries = Object.entries(metadata);
  const parts = [MAGIC, long(entries.length), ...entries.flat().flatMap(string), long(0), marker];
  for (const { bytes, rowCount } of chunks.filter((chunk) => chunk.rowCount > 0)) {
    const block = await COMPRESSORS[metadata['avro.codec']](bytes, clock);
    parts.push(long(rowCount), long(block.length), block, marker);
  }
  return parts;
}

/**
 * Yields the values of a file. `compile` returns the reader for the file's schema.
 *
 * @throws CorruptDataError
 */
export function* readContainer<Value>(
  bytes: Uint8Array,
  compile: (schemaText: string) => (input: AvroInput) => Value,
): Generator<Value> {
  const file = new AvroInput();
  const block = new AvroInput();
  const metadata = new Map<string, string>();
  file.start(bytes, 0);
  if (!MAGIC.equals(file.bytes(MAGIC.length))) throw new CorruptDataError('The file is not an Avro container');
  for (let count = file.blockLength(); count > 0; count = count - 1 || file.blockLength())
    metadata.set(file.text(file.int()), file.text(file.int()));

  const marker = file.bytes(SYNC_MARKER_SIZE);
  const codec = metadata.get('avro.codec') ?? 'null';
  if (!Object.hasOwn(DECOMPRESSORS, codec)) throw new CorruptDataError(`The Avro codec ${codec} is not supported`);
  const read = compile(metadata.get('avro.schema') ?? '');

  while (!file.isAtEnd) {
    const count = file.int();
    block.start(DECOMPRESSORS[codec as Codec](file.bytes(file.int())), 0);
    if (!marker.equals(file.bytes(SYNC_MARKER_SIZE)))
      throw new CorruptDataError('An Avro block has a wrong sync marker');
    for (let i = 0; i < count; i++) yield read(block);
  }
}
