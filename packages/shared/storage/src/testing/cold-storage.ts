import { ColdRead, loadRange, mustNotBlock } from '../cold-read.ts';
import { MemoryStorage } from '../memory/memory-storage.ts';
import type { StorageFile } from '../ports.ts';

const PAGE_BYTES = 4096;

/** An in-memory storage with a page cache. A read that would make the event loop wait for the disk fails. */
export class ColdStorage extends MemoryStorage {
  /** The errors of such reads, which the reader may have caught. */
  readonly blockingReads: Error[] = [];
  readonly #cold = new Set<string>();

  /** Removes the files of a directory from the page cache. */
  evict(directory: string): void {
    for (const { name } of this.list(directory)) {
      const path = `${directory}/${name}`;
      for (const page of pagesOf(path, 0, this.status(path)!.size)) this.#cold.add(page);
    }
  }

  override file(path: string): StorageFile {
    const file = super.file(path);
    const read = file.read.bind(file);
    file.view = () => undefined;
    file.readAsync = async (target, position) => {
      for (const page of pagesOf(file.path, position, target.length)) this.#cold.delete(page);
      return read(target, position);
    };
    file.read = (target, position) => {
      const isAborted = mustNotBlock();
      if (!pagesOf(file.path, position, target.length).some((page) => this.#cold.has(page)))
        return read(target, position);
      if (isAborted) throw new ColdRead(() => loadRange(file, position, target.length));
      this.blockingReads.push(new Error(`a read of ${file.path} at ${position} blocks the event loop`));
      throw this.blockingReads.at(-1);
    };
    return file;
  }
}

function* pagesOf(path: string, position: number, length: number): Generator<string> {
  for (let page = Math.floor(position / PAGE_BYTES); page * PAGE_BYTES < position + length; page++)
    yield `${path} ${page}`;
}
