/** Writes one data file or delete file, and describes it for a manifest. */
import { RowBlocks } from '@skarab/data-files';
import { ParquetFileWriter } from '@skarab/data-files/parquet-writer';
import { computeMetrics } from '../core/column-metrics.ts';
import { Content, type ContentFile } from '../core/manifest.ts';
import { parquetSchemaOf } from '../core/parquet-columns.ts';
import { type Column, type Leaf, leavesOf, type Row } from '../core/types.ts';
import type { TableView } from '../table/table-view.ts';

type Placement = Pick<ContentFile, 'specId' | 'partition' | 'content' | 'referenced_data_file'>;

/** The limit of a row group, in serialized bytes. Encoding it takes about ten times as much memory. */
const MAX_ROW_GROUP_SIZE = 4 * 2 ** 20;
/** The estimated memory of a writer without rows, in bytes. */
const OWN_SIZE = 1024;

export class ContentWriter {
  readonly #view: TableView;
  readonly #columns: readonly Column[];
  readonly #placement: Placement;
  readonly #rowGroupSize: number;
  readonly #parts: Uint8Array[] = [];
  #rows = new RowBlocks();
  #rowCount = 0;
  #opened: ParquetFileWriter | undefined;

  constructor(view: TableView, columns: readonly Column[], placement: Placement) {
    const { 'write.parquet.row-group-size-bytes': groupSize, 'write.target-file-size-bytes': fileSize } = view.options;
    this.#view = view;
    this.#columns = columns;
    this.#placement = placement;
    this.#rowGroupSize = Math.min(MAX_ROW_GROUP_SIZE, groupSize, fileSize);
  }

  get encodedSize(): number {
    return this.#opened?.size ?? 0;
  }

  get memorySize(): number {
    return OWN_SIZE + this.#rows.size + this.encodedSize;
  }

  append(row: Row): void {
    this.#rows.append(row);
    this.#rowCount++;
    if (this.#rows.size >= this.#rowGroupSize) this.#encodeRows();
  }

  /** Appends a whole row group. Do not combine it with `append`. */
  appendColumns(columns: unknown[][]): void {
    this.#parts.push(this.#file.writeColumns(columns));
    this.#rowCount += columns[0]!.length;
  }

  /** Moves all rows out of the heap. */
  seal(): void {
    this.#rows.seal();
  }

  /** Stores the file. `more` rows are streamed to its end, and so need not fit in memory. */
  async store(more?: AsyncIterable<Row[]>): Promise<ContentFile> {
    const { storage, properties, options } = this.#view;
    const isData = this.#placement.content === Content.data;
    const location = this.#view.newLocation('data', isData ? '.parquet' : '-deletes.parquet');
    if (more === undefined) await storage.put(location, this.#finish());
    else await storage.upload(location, this.#stream(more));

    const { rowGroups, size } = this.#file;
    const modeOf = ({ name }: Leaf): string =>
      isData
        ? (properties[`write.metadata.metrics.column.${name}`] ?? options['write.metadata.metrics.default'])
        : 'full';
    return {
      ...this.#placement,
      ...computeMetrics(leavesOf(this.#columns), rowGroups, modeOf),
      file_path: location,
      file_format: 'PARQUET',
      record_count: this.#rowCount,
      file_size_in_bytes: size,
      split_offsets: rowGroups.map(([first]) => Number(first!.dictionary_page_offset ?? first!.data_page_offset)),
    };
  }

  get #file(): ParquetFileWriter {
    const codec = this.#view.options['write.parquet.compression-codec'];
    this.#opened ??= new ParquetFileWriter(parquetSchemaOf(this.#columns), codec === 'uncompressed' ? 'none' : codec);
    return this.#opened;
  }

  #encodeRows(): void {
    if (this.#rows.size > 0) this.#parts.push(this.#file.write(this.#rows.seal()));
    this.#rows = new RowBlocks();
  }

  #finish(): Uint8Array[] {
    this.#encodeRows();
    return [...this.#parts.splice(0), this.#file.finish()];
  }

  async *#stream(batches: AsyncIterable<Row[]>): AsyncGenerator<Uint8Array> {
    for await (const rows of batches) {
      for (const row of rows) this.append(row);
      yield* this.#parts.splice(0);
    }
    yield* this.#finish();
  }
}
