/** Writes a Parquet file, one row group at a time. */
import { brotliCompressSync, constants, gzipSync, zstdCompressSync } from 'node:zlib';
import type { ColumnMetaData, SchemaElement, SchemaTree } from 'hyparquet';
import { getSchemaPath } from 'hyparquet/src/schema.js';
import { ByteWriter, ParquetWriter } from 'hyparquet-writer';
import { columnsOf } from './row-blocks.ts';

export type { ColumnMetaData, SchemaElement };
export type ParquetCodec = keyof typeof CODECS;

const CODECS = { none: 'UNCOMPRESSED', snappy: 'SNAPPY', gzip: 'GZIP', brotli: 'BROTLI', zstd: 'ZSTD' } as const;

const compressors = {
  GZIP: (page: Uint8Array) => gzipSync(page),
  ZSTD: (page: Uint8Array) => zstdCompressSync(page),
  BROTLI: (page: Uint8Array) => brotliCompressSync(page, { params: { [constants.BROTLI_PARAM_QUALITY]: 4 } }),
};

/** The library's dictionary turns -0 into 0, and not every reader supports its run-length encoding of booleans. */
const needsPlainEncoding = ({ element, children }: SchemaTree): boolean =>
  ['FLOAT', 'DOUBLE', 'BOOLEAN'].includes(element.type ?? '') || children.some(needsPlainEncoding);

export class ParquetFileWriter {
  readonly #bytes = new ByteWriter();
  readonly #file: ParquetWriter;
  readonly #columns: readonly SchemaTree[];

  constructor(schema: SchemaElement[], codec: ParquetCodec) {
    const writer = this.#bytes;
    this.#file = new ParquetWriter({ writer, schema, codec: CODECS[codec], compressors, createdBy: 'skarab' });
    this.#columns = getSchemaPath(schema, [])[0]!.children;
  }

  /** The size of the file so far, in bytes. */
  get size(): number {
    return this.#bytes.offset;
  }

  /** For each row group, the position, size and statistics of each leaf column. */
  get rowGroups(): ColumnMetaData[][] {
    return this.#file.row_groups.map(({ columns }) => columns.map(({ meta_data }) => meta_data!));
  }

  /** Encodes blocks of `RowBlocks` as one row group, and returns the next bytes of the file. */
  write(blocks: readonly Uint8Array[]): Uint8Array {
    const columns = this.#columns.map((): unknown[] => []);
    for (const block of blocks)
      for (const [index, values] of columnsOf(block).entries()) columns[index]!.push(...values);
    return this.writeColumns(columns);
  }

  /** Like `write`, for the values of each top-level column. */
  writeColumns(columns: unknown[][]): Uint8Array {
    const columnData = this.#columns.map((column, index) => ({
      name: column.element.name,
      data: columns[index]!,
      ...(needsPlainEncoding(column) && { encoding: 'PLAIN' as const }),
    }));
    void this.#file.write({ columnData, rowGroupSize: columnData[0]!.data.length });
    return this.#take();
  }

  /** Returns the last bytes of the file. */
  finish(): Uint8Array {
    void this.#file.finish();
    return this.#take();
  }

  #take(): Uint8Array {
    const bytes = this.#bytes.getBytes().slice();
    this.#bytes.index = 0;
    return bytes;
  }
}
