import type { StorageError } from '@skarab/base';
import { MemoryStorage, type StorageFile } from '@skarab/storage';

/** A storage whose asynchronous writes stay pending until the test calls `endWrites`. */
export class ThrottledStorage extends MemoryStorage {
  override blockingWriteBytes = 1000;
  readonly #pending: ((error?: StorageError) => void)[] = [];

  override file(path: string): StorageFile {
    const file = super.file(path);
    file.writeAsync = (chunks, position) =>
      new Promise((resolve, reject) => {
        this.#pending.push((error) => {
          if (error === undefined) resolve(file.write(chunks, position));
          else reject(error);
        });
      });
    return file;
  }

  get pendingWrites(): number {
    return this.#pending.length;
  }

  /** Ends all writes, with an error if one is given. */
  endWrites(error?: StorageError): void {
    for (const end of this.#pending.splice(0)) end(error);
  }
}
