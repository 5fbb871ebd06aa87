/** Reads one leaf column of a row group page by page, so that memory does not grow with the size of the row group. */
import { Buffer } from 'node:buffer';
import { brotliDecompressSync, gunzipSync, zstdDecompressSync } from 'node:zlib';
import type { ColumnMetaData, DecodedArray, SchemaTree } from 'hyparquet';
import { parquetHeader, readPage } from 'hyparquet/src/column.js';
import { DEFAULT_PARSERS } from 'hyparquet/src/convert.js';

export type ReadRange = (position: number, size: number) => Promise<Uint8Array>;

const MAX_HEADER_SIZE = 1 << 16;
const READ_SIZE = 1 << 19;

const compressors = {
  GZIP: (page: Uint8Array) => gunzipSync(page),
  ZSTD: (page: Uint8Array) => zstdDecompressSync(page),
  BROTLI: (page: Uint8Array) => brotliDecompressSync(page),
};

export class ColumnCursor {
  readonly #read: ReadRange;
  readonly #decoder: Parameters<typeof readPage>[2];
  readonly #end: number;
  #position: number;
  #unread: Uint8Array = new Uint8Array(0);
  #dictionary: DecodedArray | undefined;
  #rows: unknown[] = [];
  #takenCount = 0;

  constructor(read: ReadRange, chunk: ColumnMetaData, schemaPath: SchemaTree[]) {
    const { element, path: pathInSchema } = schemaPath.at(-1)!;
    this.#read = read;
    this.#decoder = { ...chunk, element, pathInSchema, schemaPath, compressors, parsers: DEFAULT_PARSERS, utf8: false };
    this.#position = Number(chunk.dictionary_page_offset || chunk.data_page_offset);
    this.#end = this.#position + Number(chunk.total_compressed_size);
  }

  /** Decodes pages until a row is complete, and returns the number of complete rows. That is 0 only at the end. */
  async advance(): Promise<number> {
    for (;;) {
      const count = this.#rows.length - this.#takenCount;
      if (this.#position === this.#end && this.#unread.length === 0) return count;
      // The last row may continue on the next page.
      if (count > 1) return count - 1;
      await this.#decodePage();
    }
  }

  take(count: number): unknown[] {
    this.#takenCount += count;
    return this.#rows.slice(this.#takenCount - count, this.#takenCount);
  }

  async #decodePage(): Promise<void> {
    const start = { view: await this.#peek(MAX_HEADER_SIZE), offset: 0 };
    const header = parquetHeader(start);
    const reader = { view: await this.#peek(start.offset + header.compressed_page_size), offset: start.offset };
    const rest = this.#rows.slice(this.#takenCount);
    const { data = [] } = readPage(reader, header, this.#decoder, this.#dictionary, rest, 0);
    this.#unread = this.#unread.subarray(reader.offset);

    if (header.type === 'DICTIONARY_PAGE') this.#dictionary = data;
    else [this.#rows, this.#takenCount] = [data === rest ? rest : rest.concat(Array.from<unknown>(data)), 0];
  }

  async #peek(size: number): Promise<DataView> {
    if (this.#unread.length < size && this.#position < this.#end) {
      const count = Math.min(Math.max(size, READ_SIZE), this.#end - this.#position);
      this.#unread = Buffer.concat([this.#unread, await this.#read(this.#position, count)]);
      this.#position += count;
    }
    return new DataView(this.#unread.buffer, this.#unread.byteOffset, this.#unread.length);
  }
}
