/** The data files of a batch: an open one for each partition, and those that are already stored. */
import { Content, type ContentFile } from '../core/manifest.ts';
import { tupleKey } from '../core/scalars.ts';
import type { TableLayout } from '../core/table-layout.ts';
import type { Row } from '../core/types.ts';
import { ContentWriter } from '../files/content-writer.ts';
import type { TableView } from '../table/table-view.ts';

/** Each writer keeps its last rows in the heap. With thousands of partitions, that needs a common limit. */
const MAX_UNSEALED_ROWS = 16_384;
const CONCURRENT_UPLOADS = 8;

export class DataFiles {
  readonly stored: ContentFile[] = [];
  /** The locations of all files that the batch has written. */
  readonly written: string[] = [];
  /** The memory of the open files, in bytes. */
  memorySize = 0;
  readonly #view: TableView;
  readonly #layout: TableLayout;
  readonly #open = new Map<string, ContentWriter>();
  /** The files that have reached their target size. */
  readonly #full: ContentWriter[] = [];
  #rowCount = 0;

  constructor(view: TableView, layout: TableLayout) {
    this.#view = view;
    this.#layout = layout;
  }

  get fileCount(): number {
    return this.stored.length + this.#full.length + this.#open.size;
  }

  /** @throws DataError before it has changed anything. */
  append(row: Row): void {
    const partition = this.#layout.partitionOf(row);
    const key = partition.length === 0 ? '' : tupleKey(partition);
    let writer = this.#open.get(key);
    this.memorySize -= writer?.memorySize ?? 0;
    if (writer === undefined) {
      const specId = this.#view.metadata['default-spec-id'];
      writer = new ContentWriter(this.#view, this.#layout.columns, { specId, partition, content: Content.data });
      this.#open.set(key, writer);
    }

    writer.append(row);
    this.memorySize += writer.memorySize;
    if (writer.encodedSize >= this.#view.options['write.target-file-size-bytes']) {
      this.#open.delete(key);
      this.#full.push(writer);
    }
    if (++this.#rowCount % MAX_UNSEALED_ROWS === 0) this.#seal();
  }

  /** Stores the largest files, until the others take at most `maxSize` bytes. */
  async store(maxSize = 0): Promise<void> {
    this.memorySize = 0;
    for (const [key, writer] of [...this.#open].sort(([, a], [, b]) => a.memorySize - b.memorySize)) {
      if (this.memorySize + writer.memorySize <= maxSize) this.memorySize += writer.memorySize;
      else {
        this.#open.delete(key);
        this.#full.push(writer);
      }
    }

    while (this.#full.length > 0) {
      const files = await Promise.all(this.#full.splice(0, CONCURRENT_UPLOADS).map((writer) => writer.store()));
      this.stored.push(...files);
      this.written.push(...files.map((file) => file.file_path));
    }
  }

  #seal(): void {
    for (const writer of this.#open.values()) {
      this.memorySize -= writer.memorySize;
      writer.seal();
      this.memorySize += writer.memorySize;
    }
  }
}
