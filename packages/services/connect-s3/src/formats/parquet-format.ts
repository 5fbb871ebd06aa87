/**
 * The Parquet format. Rows are buffered in V8's serialization format. A worker thread converts them to columns, because
 * the Parquet library would block the event loop.
 */
import { serialize } from 'node:v8';
import { ConcurrencyLimit, startThread } from '@skarab/base';
import { type Data, DataError, perSchema, type Schema } from '@skarab/connector';
import { CallableThread, transferring } from '@skarab/threads/calls';
import type { S3Settings } from '../s3-settings.ts';
import type { FileWriter, Format } from './format.ts';
import { mapSchema, type SchemaElement } from './parquet-schema.ts';

type Codec = S3Settings['parquet.codec'];

/** The input from which the worker thread builds one Parquet file. */
export interface ParquetRequest {
  readonly codec: Codec;
  readonly elements: SchemaElement[];
  readonly names: string[];
  /** The file's rows. Each block is an array of rows, serialized by `v8.serialize`. */
  readonly blocks: Uint8Array[];
}

export interface ParquetThread {
  /** Builds a Parquet file, and returns its bytes. */
  write(request: ParquetRequest): Uint8Array;
}

/**
 * The maximum number of rows per block. The first block has one row, and each next block has twice as many. The size of
 * the rows that are not serialized yet can then be estimated from the previous block.
 */
const MAX_BLOCK_ROWS = 128;

export class ParquetFormat implements Format<unknown[]> {
  readonly extension: string;
  readonly #codec: Codec;
  readonly #mapSchema = perSchema(mapSchema);
  readonly #oneAtATime = new ConcurrencyLimit(1);
  readonly #closed = new AbortController();
  #thread: CallableThread<ParquetThread> | undefined;

  constructor(codec: Codec) {
    this.#codec = codec;
    this.extension = `${{ none: '', snappy: '.snappy', gzip: '.gz', brotli: '.br', zstd: '.zstd' }[codec]}.parquet`;
  }

  encode({ schema, value }: Data): unknown[] {
    if (schema === undefined)
      throw new DataError('Parquet needs records with schemas; use Avro, Protobuf, or JSON with schemas');
    return this.#mapSchema(schema).rowOf(value);
  }

  open(schema: Schema | undefined): FileWriter<unknown[]> {
    const { elements, names } = this.#mapSchema(schema!);
    const blocks: Uint8Array[] = [];
    let [rows, size, rowSize]: [unknown[][], number, number] = [[], 0, 0];

    const endBlock = (): void => {
      const block = serialize(rows);
      blocks.push(block);
      [rows, size, rowSize] = [[], size + block.length, block.length / rows.length];
    };

    return {
      get size() {
        return size + rows.length * rowSize;
      },
      append(row) {
        if (rows.push(row) >= Math.min(2 ** blocks.length, MAX_BLOCK_ROWS)) endBlock();
      },
      finish: () => {
        if (rows.length > 0) endBlock();
        return this.#oneAtATime.run(() => this.#write({ codec: this.#codec, elements, names, blocks }));
      },
    };
  }

  /** Terminates the worker thread. A file that is still being written fails. */
  close(): void {
    this.#closed.abort();
    void this.#thread?.terminate(this.#closed.signal.reason);
  }

  async #write(request: ParquetRequest): Promise<Uint8Array[]> {
    this.#closed.signal.throwIfAborted();
    this.#thread ??= new CallableThread(startThread('parquet-thread', import.meta.url));
    const buffers = request.blocks.map(({ buffer }) => buffer as ArrayBuffer);
    return [await this.#thread.call('write', transferring(request, buffers))];
  }
}
