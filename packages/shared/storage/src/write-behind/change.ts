/** Represents changes to a directory as plain data, so that they can be queued and then applied by another thread. */
import { getOrInsert } from '@skarab/base';
import { isWithin } from '../paths.ts';
import type { Storage, StorageFile } from '../ports.ts';

/**
 * A change to the content or the modification time of a file. A change to the content creates a missing file. Applying
 * a list of patches twice gives the same result as applying it once.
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
   * Applies the changes in order, at least those within each top-level entry of the directory.
   *
   * @throws StorageError at the first one that fails.
   */
  apply(changes: readonly Change[]): Promise<void>;
  close(): Promise<void>;
}

/** The maximum number of bytes in one list of changes. Only a list with a single file replacement may exceed it. */
export const MAX_LIST_BYTES = 4 * 1024 * 1024;

/** Applies changes to a storage with synchronous calls. It keeps files open after writing to them. */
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
