/**
 * One simulated process's view of a storage in memory. Its calls fail once the process is dead, while the storage keeps
 * its content.
 */

import { ForwardingStorage } from '../forwarding-storage.ts';
import { parentOf } from '../paths.ts';
import type { Storage, StorageFile } from '../ports.ts';
import { MemoryFile, type MemoryFileSystem } from './memory-file.ts';

type SharedStorage = Storage & MemoryFileSystem;

export class AttachedStorage extends ForwardingStorage implements Storage {
  readonly blockingWriteBytes = Number.POSITIVE_INFINITY;
  readonly #storage: SharedStorage;
  readonly #check: (path: string) => void;

  /** `check` throws if the process is dead. */
  constructor(storage: SharedStorage, check: (path: string) => void) {
    super();
    this.#storage = storage;
    this.#check = check;
  }

  file(path: string): StorageFile {
    const alive = this.#alive;
    return new MemoryFile(path, {
      open: (at, create) => alive(at).open(at, create),
      write: (at, node, chunks, position) => alive(at).write(at, node, chunks, position),
      truncate: (at, node, size) => alive(at).truncate(at, node, size),
      checkReadable: (at) => alive(at).checkReadable(at),
      missing: (at) => this.#storage.missing(at),
      sync: (at, node) => alive(at).sync(at, node),
      rename: (from, to) => alive(from).rename(from, to),
      delete: (at) => alive(at).delete(at),
    });
  }

  async remove(path: string): Promise<void> {
    await this.#alive(path).remove(path);
  }

  async replaceFileDurably(path: string, bytes: Uint8Array): Promise<void> {
    const temporary = this.file(`${path}.tmp`);
    temporary.truncate(0);
    temporary.write([bytes], 0);
    await temporary.sync();
    this.rename(`${path}.tmp`, path);
    await this.syncDirectory(parentOf(path));
  }

  async syncDirectory(directory: string): Promise<void> {
    await this.#alive(directory).syncDirectory(directory);
  }

  upSinceMs(): number {
    return this.#storage.upSinceMs();
  }

  close(): void {}

  protected storageFor(path: string): Storage {
    return this.#alive(path);
  }

  readonly #alive = (path: string): SharedStorage => {
    this.#check(path);
    return this.#storage;
  };
}
