/**
 * Implements `Storage` in memory, for brokers without a disk and as the base of `FaultyStorage`.
 *
 * Reads return views of the stored bytes without a copy. A `StorageObserver` is called before every change and can make
 * it fail.
 */
import { realTimers, StorageError } from '@skarab/base';
import { baseName, parentOf } from '../paths.ts';
import type { DirectoryEntry, FileStatus, Storage, StorageFile } from '../ports.ts';
import { AttachedStorage } from './attached-storage.ts';
import { MemoryFile, type MemoryFileSystem } from './memory-file.ts';
import { MemoryDirectory, MemoryNode } from './memory-node.ts';

/** `modify` is the creation of a directory or a lock, or a new modification time. */
export type StorageOperation = 'write' | 'read' | 'truncate' | 'sync' | 'rename' | 'delete' | 'create' | 'modify';

export interface StorageObserver {
  /** Called before an operation; throws to make it fail. */
  before(operation: StorageOperation, path: string): void;
  /**
   * Called before bytes are written. Returns how many of them to store. If that is fewer than all, the write stores
   * them and then fails.
   */
  onWrite(path: string, node: MemoryNode, bytes: Uint8Array, position: number): number;
  onTruncate(node: MemoryNode, size: number): void;
  onSync(node: MemoryNode): void;
  /** Called after a file or directory was created, deleted or renamed. `undo` reverts that change. */
  onNames(undo: () => void): void;
  onSyncDirectory(): void;
}

export interface MemoryStorageOptions {
  /** Clock for modification times; the system's by default. */
  readonly nowMs?: () => number;
}

export class MemoryStorage implements Storage, MemoryFileSystem {
  readonly blockingWriteBytes = Number.POSITIVE_INFINITY;
  #root = new MemoryDirectory();
  readonly #locks = new Set<string>();
  readonly #nowMs: () => number;
  protected observer: StorageObserver | undefined;
  #generation = 0;
  #upSinceMs = Number.NEGATIVE_INFINITY;

  constructor(options: MemoryStorageOptions = {}) {
    this.#nowMs = options.nowMs ?? realTimers.now;
  }

  /**
   * Returns the storage as one simulated process sees it. After the next `detach` all its calls fail with EBADF, so
   * that pending work of a dead process has no effect. Calls on this object itself always work.
   */
  openForProcess(): Storage {
    const generation = this.#generation;
    return new AttachedStorage(this, (path) => {
      if (generation !== this.#generation) throw failure(path, 'EBADF');
    });
  }

  /**
   * Simulates killing the processes that use the storage. Their writes are kept, their later calls fail, and their
   * locks are released.
   */
  detach(): void {
    this.#generation++;
    this.#locks.clear();
  }

  /**
   * Returns a copy of the storage that has the same content and no locks. File content is shared until one of the two
   * storages changes it.
   */
  copy(): MemoryStorage {
    const copy = new MemoryStorage({ nowMs: this.#nowMs });
    copy.#root = this.#root.copy();
    return copy;
  }

  file(path: string): StorageFile {
    return new MemoryFile(path, this);
  }

  status(path: string): FileStatus | null {
    const found = this.#lookUp(path);
    if (found === undefined) return null;
    if (found instanceof MemoryDirectory) return { size: 0, modifiedMs: 0, isDirectory: true };
    return { size: found.size, modifiedMs: found.modifiedMs, isDirectory: false };
  }

  list(directory: string): DirectoryEntry[] {
    this.observer?.before('read', directory);
    const { entries } = this.#directory(directory);
    return [...entries]
      .map(([name, entry]) => ({ name, isDirectory: entry instanceof MemoryDirectory }))
      .sort((a, b) => (a.name < b.name ? -1 : 1));
  }

  makeDirectory(directory: string): boolean {
    let parent = this.#root;
    let isNew = false;
    for (const name of partsOf(directory)) {
      const found = parent.entries.get(name);
      if (found instanceof MemoryNode) throw failure(directory, 'ENOTDIR');
      isNew = found === undefined;
      if (isNew) this.observer?.before('modify', directory);
      parent = found ?? this.#create(parent, name, new MemoryDirectory());
    }
    return isNew;
  }

  rename(from: string, to: string): void {
    this.observer?.before('rename', from);
    const [source, sourceName] = this.#place(from);
    const [target, targetName] = this.#place(to);
    const moved = source.entries.get(sourceName);
    if (moved === undefined) throw failure(from, 'ENOENT');
    const replaced = target.entries.get(targetName);
    if (replaced === moved) return;
    if (replaced instanceof MemoryDirectory && replaced.entries.size > 0) throw failure(to, 'ENOTEMPTY');
    source.entries.delete(sourceName);
    target.entries.set(targetName, moved);
    this.observer?.onNames(() => {
      source.entries.set(sourceName, moved);
      if (replaced === undefined) target.entries.delete(targetName);
      else target.entries.set(targetName, replaced);
    });
  }

  delete(path: string): boolean {
    this.observer?.before('delete', path);
    if (this.#lookUp(path) === undefined) return false;
    const [parent, name] = this.#place(path);
    this.#remove(parent, name);
    return true;
  }

  async remove(path: string): Promise<void> {
    this.delete(path);
  }

  readFile(path: string): Uint8Array | null {
    this.observer?.before('read', path);
    const found = this.#lookUp(path);
    if (found instanceof MemoryDirectory) throw failure(path, 'EISDIR');
    return found?.view(0, found.size) ?? null;
  }

  replaceFile(path: string, bytes: Uint8Array): void {
    const temporary = this.file(`${path}.tmp`);
    temporary.truncate(0);
    temporary.write([bytes], 0);
    this.rename(`${path}.tmp`, path);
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
    this.observer?.before('sync', directory);
    this.observer?.onSyncDirectory();
  }

  setModifiedMs(path: string, modifiedMs: number): void {
    const node = this.open(path, false);
    if (node === undefined) throw failure(path, 'ENOENT');
    this.observer?.before('modify', path);
    node.modifiedMs = modifiedMs;
  }

  space(_path: string): { totalBytes: number; usableBytes: number } {
    return { totalBytes: Number.MAX_SAFE_INTEGER, usableBytes: Number.MAX_SAFE_INTEGER };
  }

  /** Memory needs no ballast, because it has no capacity. */
  async adjustBallast(_directory: string, _targetBytes: number): Promise<boolean> {
    return true;
  }

  upSinceMs(): number {
    return this.#upSinceMs;
  }

  lock(directory: string, name: string): (() => void) | null {
    const path = `${directory}/${name}`;
    this.observer?.before('modify', path);
    if (this.#locks.has(path)) return null;
    this.#locks.add(path);
    return () => this.#locks.delete(path);
  }

  close(): void {}

  open(path: string, create: boolean): MemoryNode | undefined {
    const found = this.#lookUp(path);
    if (found instanceof MemoryDirectory) throw failure(path, 'EISDIR');
    if (found !== undefined || !create) return found;
    this.observer?.before('create', path);
    const [parent, name] = this.#place(path);
    return this.#create(parent, name, new MemoryNode(this.#nowMs()));
  }

  write(path: string, node: MemoryNode, chunks: readonly Uint8Array[], position: number): void {
    this.observer?.before('write', path);
    let at = position;
    for (const bytes of chunks) {
      const arriving = this.observer?.onWrite(path, node, bytes, at) ?? bytes.length;
      node.write(bytes.subarray(0, arriving), at);
      node.modifiedMs = this.#nowMs();
      if (arriving < bytes.length) throw failure(path, 'EIO');
      at += bytes.length;
    }
  }

  truncate(path: string, node: MemoryNode, size: number): void {
    this.observer?.before('truncate', path);
    this.observer?.onTruncate(node, size);
    node.truncate(size);
    node.modifiedMs = this.#nowMs();
  }

  checkReadable(path: string): void {
    this.observer?.before('read', path);
  }

  missing(path: string): StorageError {
    return failure(path, 'ENOENT');
  }

  async sync(path: string, node: MemoryNode): Promise<void> {
    this.observer?.before('sync', path);
    this.observer?.onSync(node);
  }

  /** Returns the size of a file, or of all files in a directory and below. */
  usedBytes(path = '/'): number {
    return this.#lookUp(path)?.size ?? 0;
  }

  /** Called when power is back after a power loss. */
  protected comeUp(): void {
    this.#upSinceMs = this.#nowMs();
  }

  #create<Entry extends MemoryDirectory | MemoryNode>(parent: MemoryDirectory, name: string, entry: Entry): Entry {
    parent.entries.set(name, entry);
    this.observer?.onNames(() => parent.entries.delete(name));
    return entry;
  }

  #remove(parent: MemoryDirectory, name: string): void {
    const removed = parent.entries.get(name)!;
    parent.entries.delete(name);
    this.observer?.onNames(() => parent.entries.set(name, removed));
  }

  #lookUp(path: string): MemoryDirectory | MemoryNode | undefined {
    let found: MemoryDirectory | MemoryNode | undefined = this.#root;
    for (const name of partsOf(path)) {
      if (!(found instanceof MemoryDirectory)) return undefined;
      found = found.entries.get(name);
    }
    return found;
  }

  #directory(path: string): MemoryDirectory {
    const found = this.#lookUp(path);
    if (found === undefined) throw failure(path, 'ENOENT');
    if (found instanceof MemoryNode) throw failure(path, 'ENOTDIR');
    return found;
  }

  #place(path: string): [MemoryDirectory, string] {
    return [this.#directory(parentOf(path)), baseName(path)];
  }
}

function partsOf(path: string): string[] {
  return path.split('/').filter((part) => part !== '');
}

export function failure(path: string, errno: string): StorageError {
  return new StorageError(path, errno, `${errno}: ${path}`);
}
