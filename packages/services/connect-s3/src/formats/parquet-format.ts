/**
 * The Parquet format. Rows are buffered in V8's serialization format. A worker thread converts them to columns, because
 * the Parquet library would block the event loop.
 */

import { ConcurrencyLimit, startThread } from '@skarab/base';
import { type Data, DataError, perSchema, type Schema } from '@skarab/connector';
import { RowBlocks } from '@skarab/data-files';
import type { SchemaElement } from '@skarab/data-files/parquet-writer';
import { CallableThread, transferring } from '@skarab/threads/calls';
import type { S3Settings } from '../s3-settings.ts';
import type { FileWriter, Format } from './format.ts';
import { mapSchema } from './parquet-schema.ts';

type Codec = S3Settings['parquet.codec'];

/** The input from which the worker thread builds one Parquet file. */
export interface ParquetRequest {
  readonly codec: Codec;
  readonly elements: SchemaElement[];
  /** The file's rows, as the blocks of `RowBlocks`. */
  readonly blocks: Uint8Array[];
}

export interface ParquetThread {
  /** Builds a Parquet file, and returns its bytes. */
  write(request: ParquetRequest): Uint8Array[];
}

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
    const { elements } = this.#mapSchema(schema!);
    const rows = new RowBlocks();
    return {
      get size() {
        return rows.size;
      },
      append: (row) => void rows.append(row),
      finish: () => this.#oneAtATime.run(() => this.#write({ codec: this.#codec, elements, blocks: rows.seal() })),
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
    return await this.#thread.call('write', transferring(request, buffers));
  }
}
