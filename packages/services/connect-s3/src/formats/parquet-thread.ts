/** The thread that writes Parquet files. */
import { deserialize } from 'node:v8';
import { brotliCompressSync, constants, gzipSync, zstdCompressSync } from 'node:zlib';
import { serveCalls, transferring } from '@skarab/threads/calls';
import { ByteWriter, ParquetWriter } from 'hyparquet-writer';
import type { ParquetRequest, ParquetThread } from './parquet-format.ts';

/**
 * The target size of a row group, measured in serialized bytes. The deserialized rows take several times as much
 * memory.
 */
const ROW_GROUP_SIZE = 8 * 2 ** 20;
const CODECS = { none: 'UNCOMPRESSED', snappy: 'SNAPPY', gzip: 'GZIP', brotli: 'BROTLI', zstd: 'ZSTD' } as const;

const compressors = {
  GZIP: (page: Uint8Array) => gzipSync(page),
  ZSTD: (page: Uint8Array) => zstdCompressSync(page),
  BROTLI: (page: Uint8Array) => brotliCompressSync(page, { params: { [constants.BROTLI_PARAM_QUALITY]: 4 } }),
};

function write({ codec, elements, names, blocks }: ParquetRequest): Uint8Array {
  const writer = new ByteWriter();
  const file = new ParquetWriter({ writer, schema: elements, codec: CODECS[codec], compressors, createdBy: 'skarab' });
  let [rows, size]: [unknown[][], number] = [[], 0];
  for (const block of blocks) {
    rows.push(...(deserialize(block) as unknown[][]));
    size += block.length;
    if (size < ROW_GROUP_SIZE && block !== blocks.at(-1)) continue;
    const columnData = names.map((name, column) => ({ name, data: rows.map((row) => row[column]) }));
    void file.write({ columnData, rowGroupSize: rows.length });
    [rows, size] = [[], 0];
  }
  void file.finish();
  const bytes = writer.getBytes();
  return transferring(bytes, [bytes.buffer as ArrayBuffer]);
}

serveCalls({ write } satisfies ParquetThread);
