/** The thread that writes Parquet files. */
import { ParquetFileWriter } from '@skarab/data-files/parquet-writer';
import { serveCalls, transferring } from '@skarab/threads/calls';
import type { ParquetRequest, ParquetThread } from './parquet-format.ts';

/**
 * The target size of a row group, measured in serialized bytes. The deserialized rows take several times as much
 * memory.
 */
const ROW_GROUP_SIZE = 8 * 2 ** 20;

function write({ codec, elements, blocks }: ParquetRequest): Uint8Array[] {
  const file = new ParquetFileWriter(elements, codec);
  const parts: Uint8Array[] = [];
  let start = 0;
  let size = 0;
  for (const [index, block] of blocks.entries()) {
    size += block.length;
    if (size < ROW_GROUP_SIZE && index < blocks.length - 1) continue;
    parts.push(file.write(blocks.slice(start, index + 1)));
    [start, size] = [index + 1, 0];
  }
  parts.push(file.finish());
  return transferring(
    parts,
    parts.map(({ buffer }) => buffer as ArrayBuffer),
  );
}

serveCalls({ write } satisfies ParquetThread);
