/**
 * A storage that spans several disks. A slow or hanging disk does not block the other disks.
 *
 * Each directory has a queue and a writer thread. Changes such as writes, renames and deletions go into the queue, and
 * the writer applies them to the disk. Reads combine the disk's content with the changes that are still pending.
 *
 * Callers see their changes at once, as with any storage. The disk gets the changes in the same order, so a crash
 * leaves the disk in a state that the callers saw at some earlier time. Before a caller promises that something is
 * written, it must wait for `whenWritten`.
 */
import { assert, type Clock } from '@skarab/base';
import { isWithin, parentOf } from '../paths.ts';
import type { DirectoryEntry, FileStatus, Storage, StorageFile, WriteBacklog } from '../ports.ts';
import type { ChangeWriter } from './change.ts';
import { DirectoryQueue } from './directory-queue.ts';
import { WriteBehindDirectory } from './write-behind-directory.ts';
import { WriteBehindFile } from './write-behind-file.ts';

export interface WriteBehindOptions {
  /** The storage that the writers change. */
  readonly disk: Storage;
  /** Every path that is used must lie in one of these directories. */
  readonly directories: readonly string[];
  readonly newWriter: (directory: string) => ChangeWriter;
  readonly clock: Clock;
}

export class WriteBehindStorage implements Storage {
  readonly blockingWriteBytes = Number.POSITIVE_INFINITY;
  readonly isOnDisk: boolean;
  readonly #disk: Storage;
  /** The directories, sorted with the longest path first, because one directory may contain another. */
  readonly #directories: readonly WriteBehindDirectory[];

  constructor({ disk, directories, newWriter, clock }: WriteBehindOptions) {
    this.isOnDisk = disk.isOnDisk === true;
    this.#disk = disk;
    this.#directories = [...new Set(directories)]
      .sort((a, b) => b.length - a.length)
      .map((root) => new WriteBehindDirectory(new DirectoryQueue(root, newWriter(root), clock), disk, clock));
  }

  whenWritten(path: string): Promise<void> | undefined {
    return this.#of(path).queue.whenWritten();
  }

  backlog(path: string): WriteBacklog {
    return this.#of(path).queue.backlog;
  }

  file(path: string): StorageFile {
    return new WriteBehindFile(path, this.#of(path));
  }

  status(path: string): FileStatus | null {
    return this.#of(path).status(path);
  }

  list(directory: string): DirectoryEntry[] {
    return this.#of(directory).list(directory);
  }

  makeDirectory(directory: string): boolean {
    return this.#of(directory).makeDirectory(directory);
  }

  rename(from: string, to: string): void {
    assert(this.#of(from) === this.#of(to), 'files are not renamed from one disk to another');
    this.#of(from).rename(from, to);
  }

  delete(path: string): boolean {
    return this.#of(path).delete(path);
  }

  /** Removes a path in the thread pool instead of the writer thread, because large files take long to remove. */
  remove(path: string): Promise<void> {
    return this.#of(path).afterChanges(() => this.#disk.remove(path));
  }

  readFile(path: string): Uint8Array | null {
    return this.#of(path).readFile(path);
  }

  replaceFile(path: string, bytes: Uint8Array): void {
    this.#of(path).replaceFile(path, bytes);
  }

  async replaceFileDurably(path: string, bytes: Uint8Array): Promise<void> {
    const file = this.file(`${path}.tmp`);
    try {
      file.delete();
      file.write([bytes], 0);
      await file.sync();
    } finally {
      file.close();
    }
    this.rename(file.path, path);
    await this.syncDirectory(parentOf(path));
  }

  syncDirectory(directory: string): Promise<void> {
    return this.#of(directory).afterChanges(() => this.#disk.syncDirectory(directory));
  }

  setModifiedMs(path: string, modifiedMs: number): void {
    this.#of(path).setModifiedMs(path, modifiedMs);
  }

  space(path: string): { readonly totalBytes: number; readonly usableBytes: number } {
    return this.#disk.space(path);
  }

  upSinceMs(): number {
    return this.#disk.upSinceMs();
  }

  lock(directory: string, name: string): (() => void) | null {
    return this.#disk.lock(directory, name);
  }

  close(): void {
    this.#disk.close();
  }

  /** Applies all pending changes and ends the writers. The storage must not be used afterwards. */
  async stop(): Promise<void> {
    await Promise.all(this.#directories.map(({ queue }) => queue.close()));
  }

  #of(path: string): WriteBehindDirectory {
    const directory = this.#directories.find(({ queue }) => isWithin(path, queue.root));
    assert(directory !== undefined, 'a path lies in one of the directories of its storage');
    return directory;
  }
}
