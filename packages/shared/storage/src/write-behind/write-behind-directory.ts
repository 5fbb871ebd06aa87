/**
 * One directory as callers see it: the content on disk, with the pending changes applied on top. All methods throw
 * `StorageError` if they fail.
 */
import { type Clock, StorageError } from '@skarab/base';
import { isMissing } from '../disk/storage-errors.ts';
import { parentOf } from '../paths.ts';
import type { DirectoryEntry, FileStatus, Storage } from '../ports.ts';
import type { DirectoryQueue } from './directory-queue.ts';
import { patchBytes, patchedSize, patchedStatus } from './patches.ts';

export class WriteBehindDirectory {
  readonly queue: DirectoryQueue;
  /** The storage that the queue's writer changes. It is only read and synced here, unless `isDirect`. */
  readonly disk: Storage;
  /** See `WriteBehindOptions`. */
  readonly writesThrough: boolean;
  readonly #clock: Clock;
  #isDeferring = false;

  constructor(queue: DirectoryQueue, disk: Storage, writesThrough: boolean, clock: Clock) {
    this.queue = queue;
    this.disk = disk;
    this.writesThrough = writesThrough;
    this.#clock = clock;
  }

  /**
   * True within `defer`. Changes are then queued without a look at the disk, because even a lookup waits while another
   * thread creates a file in the same directory.
   */
  get isDeferring(): boolean {
    return this.#isDeferring;
  }

  /** See `Storage.defer`. */
  defer<Result>(run: () => Result): Result {
    const wasDeferring = this.#isDeferring;
    this.#isDeferring = true;
    try {
      return run();
    } finally {
      this.#isDeferring = wasDeferring;
    }
  }

  /** True if calls for a path go to the disk directly, without the queue. */
  isDirect(path: string): boolean {
    return this.writesThrough && !this.#isDeferring && !this.queue.isPendingAt(path);
  }

  /** See `Storage.whenWritten`. */
  whenWritten(path: string): Promise<void> | undefined {
    return this.writesThrough && !this.queue.isPendingAt(path) ? undefined : this.queue.whenWritten();
  }

  status(path: string): FileStatus | null {
    const { origin, sources, patches } = this.queue.lookUp(path);
    if (origin === 'absent') return null;
    const nowMs = this.#clock.nowMs();
    const stored = origin === 'onDisk' ? atSource(sources, (source) => this.disk.status(source)) : null;
    const isNew = origin !== 'onDisk' || patches.length > 0;
    const status = stored ?? (isNew ? { size: 0, modifiedMs: nowMs, isDirectory: origin === 'newDirectory' } : null);
    return status && patchedStatus(status, changesOf(patches), nowMs);
  }

  readFile(path: string): Uint8Array | null {
    const { origin, sources, patches: numbered } = this.queue.lookUp(path);
    if (origin === 'absent') return null;
    const found = origin === 'onDisk' ? atSource(sources, (source) => this.disk.readFile(source)) : new Uint8Array(0);
    if (numbered.length === 0) return found;
    const stored = found ?? new Uint8Array(0);
    const patches = changesOf(numbered);
    const bytes = new Uint8Array(patchedSize(stored.length, patches));
    const kept = stored.subarray(0, bytes.length);
    bytes.set(kept);
    patchBytes(bytes, kept.length, 0, patches);
    return bytes;
  }

  list(directory: string): DirectoryEntry[] {
    const { origin, sources, changedNames } = this.queue.lookUp(directory);
    const stored = origin === 'onDisk' ? atSource(sources, (source) => this.disk.list(source)) : null;
    if (stored === null && origin !== 'newDirectory') throw missing('list', directory);
    const entries = (stored ?? []).filter(({ name }) => !changedNames.has(name));
    for (const name of changedNames) {
      const status = this.status(`${directory}/${name}`);
      if (status !== null) entries.push({ name, isDirectory: status.isDirectory });
    }
    return entries.sort((a, b) => (a.name < b.name ? -1 : 1));
  }

  makeDirectory(path: string): boolean {
    const status = this.status(path);
    // Call the disk storage even for a directory that exists, because that call also corrects the directory's
    // permissions.
    if (path === this.queue.root || (status !== null && this.#isUnchanged(path))) return this.disk.makeDirectory(path);
    if (status?.isDirectory === false) throw new StorageError(path, 'EEXIST', `Cannot create ${path}: it is a file`);
    if (status !== null) return false;
    if (this.status(parentOf(path)) === null) this.makeDirectory(parentOf(path));
    this.queue.add({ kind: 'createDirectory', path });
    return true;
  }

  /** Creates an empty file unless it exists. */
  createFile(path: string): void {
    if (this.status(path) !== null) return;
    this.#mustExist('create', parentOf(path));
    this.queue.add({ kind: 'createFile', path });
  }

  replaceFile(path: string, bytes: Uint8Array): void {
    if (!this.#isDeferring) this.#mustExist('replace a file in', parentOf(path));
    this.queue.add({ kind: 'replace', path, bytes: new Uint8Array(bytes) });
  }

  rename(path: string, target: string): void {
    this.#mustExist('rename', path);
    this.#mustExist('rename into', parentOf(target));
    if (path !== target) this.queue.add({ kind: 'rename', path, target });
  }

  delete(path: string): boolean {
    const exists = this.status(path) !== null;
    if (exists) this.queue.add({ kind: 'delete', path });
    return exists;
  }

  setModifiedMs(path: string, modifiedMs: number): void {
    this.#mustExist('set the modification time of', path);
    this.queue.add({ kind: 'setModified', path, modifiedMs });
  }

  /**
   * Waits until the changes queued so far for `path` are applied, and then runs `call` within the directory's share of
   * the thread pool.
   */
  async afterChanges(path: string, call: () => Promise<void>): Promise<void> {
    await this.whenWritten(path);
    await this.queue.pool.run(call);
  }

  #isUnchanged(path: string): boolean {
    const { origin, sources } = this.queue.lookUp(path);
    return origin === 'onDisk' && sources[0] === path;
  }

  /** Rejects a change that is bound to fail, because its failure in the writer thread would stop the whole queue. */
  #mustExist(action: string, path: string): void {
    if (this.status(path) === null) throw missing(action, path);
  }
}

/** Returns the result of `read` for the first of the paths that exists, or null. */
export function atSource<Result>(sources: readonly string[], read: (source: string) => Result | null): Result | null {
  for (const source of sources) {
    try {
      const result = read(source);
      if (result !== null) return result;
    } catch (error) {
      if (!isMissing(error)) throw error;
    }
  }
  return null;
}

export function missing(action: string, path: string): StorageError {
  return new StorageError(path, 'ENOENT', `Cannot ${action} ${path}: no such file or directory`);
}

export function changesOf<C>(numbered: readonly { readonly change: C }[]): C[] {
  return numbered.map(({ change }) => change);
}
