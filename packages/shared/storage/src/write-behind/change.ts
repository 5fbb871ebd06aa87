/** The changes of a directory as values, so that they can wait in a queue and be applied by another thread. */
import { getOrInsert } from '@skarab/base';
import { isWithin } from '../paths.ts';
import type { Storage, StorageFile } from '../ports.ts';

/**
 * A change of the content or the time of an existing file. Applying a list of patches twice gives the same result as
 * applying it once.
 */
export type Patch =
  | { readonly kind: 'write'; readonly path: string; readonly position: number; readonly bytes: Uint8Array }
  | { readonly kind: 'truncate'; readonly path: string; readonly size: number }
  | { readonly kind: 'setModified'; readonly path: string; readonly modifiedMs: number };

export type Change =
  | Patch
  | { readonly kind: 'createFile' | 'createDirectory' | 'delete' | 'close'; readonly path: string }
  | { readonly kind: 'replace'; readonly path: string; readonly bytes: Uint8Array }
  | { readonly kind: 'rename'; readonly path: string; readonly target: string };

/**
 * Applies lists of changes to a directory without blocking the event loop. It gets the next list only after the
 * previous one has ended.
 */
export interface ChangeWriter {
  /**
   * Applies the changes in order.
   *
   * @throws StorageError at the first one that fails.
   */
  apply(changes: readonly Change[]): Promise<void>;
  close(): Promise<void>;
}

/** A list of changes contains at most this many bytes, unless it is a single replacement. */
export const MAX_LIST_BYTES = 4 * 1024 * 1024;

/** Applies changes to a storage with synchronous calls, and keeps the files that it writes open. */
export class ChangeApplier {
  readonly #storage: Storage;
  readonly #files = new Map<string, StorageFile>();

  constructor(storage: Storage) {
    this.#storage = storage;
  }

  /** @throws StorageError */
  apply(change: Change): void {
    const storage = this.#storage;
    const { path } = change;

    switch (change.kind) {
      case 'write':
        this.#file(path).write([change.bytes], change.position);
        break;
      case 'truncate':
        this.#file(path).truncate(change.size);
        break;
      case 'setModified':
        storage.setModifiedMs(path, change.modifiedMs);
        break;
      case 'createFile':
        this.#close(path);
        this.#file(path).write([], 0);
        break;
      case 'createDirectory':
        storage.makeDirectory(path);
        break;
      case 'close':
        this.#close(path);
        break;
      case 'delete':
        this.#close(path);
        storage.delete(path);
        break;
      case 'replace':
        this.#close(path);
        storage.replaceFile(path, change.bytes);
        break;
      case 'rename':
        this.#close(change.target);
        for (const open of this.#files.keys()) if (isWithin(open, path)) this.#close(open);
        storage.rename(path, change.target);
        break;
    }
  }

  #file(path: string): StorageFile {
    return getOrInsert(this.#files, path, () => this.#storage.file(path));
  }

  #close(path: string): void {
    this.#files.get(path)?.close();
    this.#files.delete(path);
  }
}
