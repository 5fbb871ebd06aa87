/**
 * A storage whose changes do not wait for the disk. A slow or hanging disk blocks neither the event loop nor other
 * disks.
 *
 * Each directory has a queue and a writer thread. Changes such as writes, renames and deletions go into the queue, and
 * the writer applies them to the disk. Reads combine the disk's content with the changes that are still pending.
 *
 * Callers see their changes at once, as with any storage. The disk gets the changes in the same order, so a crash
 * leaves the disk in a state that the callers saw at some earlier time. Before a caller promises that something is
 * written, it must wait for `whenWritten`.
 *
 * With `writesThrough`, the queue is the exception. It takes only the changes within `defer`, and the later changes in
 * the same top-level entry until those are applied. For example, while `orders-0` rolls, its appends are queued behind
 * the roll, and the appends to `orders-1` are written at once. The order then holds within each top-level entry.
 */
import { assert, type Clock } from '@skarab/base';
import { isWithin, parentOf } from '../paths.ts';
import type { DirectoryEntry, FileStatus, ReleaseLock, Storage, StorageFile, WriteBacklog } from '../ports.ts';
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
  /** True if changes are synchronous unless `defer` puts them off, which takes less CPU time. Default: false. */
  readonly writesThrough?: boolean;
  readonly clock: Clock;
}

export class WriteBehindStorage implements Storage {
  readonly isOnDisk: boolean;
  readonly #writesThrough: boolean;
  readonly #disk: Storage;
  /** The directories, sorted with the longest path first, because one directory may contain another. */
  readonly #directories: readonly WriteBehindDirectory[];

  constructor({ disk, directories, newWriter, writesThrough = false, clock }: WriteBehindOptions) {
    this.#writesThrough = writesThrough;
    this.isOnDisk = disk.isOnDisk === true;
    this.#disk = disk;
    this.#directories = [...new Set(directories)]
      .sort((a, b) => b.length - a.length)
      .map(
        (root) =>
          new WriteBehindDirectory(new DirectoryQueue(root, newWriter(root), clock), disk, writesThrough, clock),
      );
  }

  get blockingWriteBytes(): number {
    return this.#writesThrough ? this.#disk.blockingWriteBytes : Number.POSITIVE_INFINITY;
  }

  defer<Result>(directory: string, run: () => Result): Result {
    return this.#of(directory).defer(run);
  }

  whenCaughtUp(directory: string): Promise<void> | undefined {
    return this.#writesThrough ? this.whenWritten(directory) : undefined;
  }

  whenWritten(path: string): Promise<void> | undefined {
    return this.#of(path).whenWritten(path);
  }

  backlog(path: string): WriteBacklog {
    return this.#of(path).queue.backlog;
  }

  file(path: string): StorageFile {
    return new WriteBehindFile(path, this.#of(path));
  }

  status(path: string): FileStatus | null {
    return this.#viewOf(path).status(path);
  }

  list(directory: string): DirectoryEntry[] {
    return this.#viewOf(directory).list(directory);
  }

  makeDirectory(directory: string): boolean {
    return this.#viewOf(directory).makeDirectory(directory);
  }

  rename(from: string, to: string): void {
    assert(this.#of(from) === this.#of(to), 'files are not renamed from one disk to another');
    (this.#of(to).isDirect(to) ? this.#viewOf(from) : this.#of(from)).rename(from, to);
  }

  delete(path: string): boolean {
    return this.#viewOf(path).delete(path);
  }

  /** Removes a path in the thread pool instead of the writer thread, because large files take long to remove. */
  remove(path: string): Promise<void> {
    return this.#of(path).afterChanges(path, () => this.#disk.remove(path));
  }

  readFile(path: string): Uint8Array | null {
    return this.#viewOf(path).readFile(path);
  }

  replaceFile(path: string, bytes: Uint8Array): void {
    this.#viewOf(path).replaceFile(path, bytes);
  }

  async replaceFileDurably(path: string, bytes: Uint8Array): Promise<void> {
    const directory = this.#of(path);
    if (directory.isDirect(path)) return this.#disk.replaceFileDurably(path, bytes);
    const file = this.file(`${path}.tmp`);
    try {
      file.delete();
      file.write([bytes], 0);
      await file.sync();
    } finally {
      file.close();
    }
    directory.rename(file.path, path);
    await this.syncDirectory(parentOf(path));
  }

  syncDirectory(directory: string): Promise<void> {
    return this.#of(directory).afterChanges(directory, () => this.#disk.syncDirectory(directory));
  }

  setModifiedMs(path: string, modifiedMs: number): void {
    this.#viewOf(path).setModifiedMs(path, modifiedMs);
  }

  space(path: string): { readonly totalBytes: number; readonly usableBytes: number } {
    return this.#disk.space(path);
  }

  adjustBallast(directory: string, targetBytes: number): Promise<boolean> {
    return this.#of(directory).queue.pool.run(() => this.#disk.adjustBallast(directory, targetBytes));
  }

  upSinceMs(): number {
    return this.#disk.upSinceMs();
  }

  lock(directory: string, name: string): ReleaseLock | null {
    return this.#disk.lock(directory, name);
  }

  close(): void {
    this.#disk.close();
  }

  /** Applies all pending changes and ends the writers. The storage must not be used afterwards. */
  async stop(): Promise<void> {
    await Promise.all(this.#directories.map(({ queue }) => queue.close()));
  }

  /** Returns the disk if a call for `path` can go there directly, or else the directory with its pending changes. */
  #viewOf(path: string): Storage | WriteBehindDirectory {
    const directory = this.#of(path);
    return directory.isDirect(path) ? this.#disk : directory;
  }

  #of(path: string): WriteBehindDirectory {
    const directory = this.#directories.find(({ queue }) => isWithin(path, queue.root));
    assert(directory !== undefined, 'a path lies in one of the directories of its storage');
    return directory;
  }
}
