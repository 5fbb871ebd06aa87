/**
 * Implements `Storage` on the platform's file system.
 *
 * A durable replacement writes and syncs a temporary file, renames it over the old one and syncs the directory, so that
 * a crash at any point leaves the old or the new file.
 */

import {
  close as closeCallback,
  closeSync,
  fsync,
  mkdirSync,
  constants as modes,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  statfsSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { rm } from 'node:fs/promises';
import { uptime } from 'node:os';
import { dirname } from 'node:path';
import { promisify } from 'node:util';
import { realTimers } from '@skarab/base';
import { parentOf } from '../paths.ts';
import type { DirectoryEntry, FileStatus, ReleaseLock, Storage, StorageFile } from '../ports.ts';
import { adjustBallast, ballastBytes, withBallast } from './ballast.ts';
import { cpuWaitMs } from './cpu-wait.ts';
import { DescriptorCache } from './descriptor-cache.ts';
import { lockDirectory } from './directory-lock.ts';
import { DiskFile, deleteFile, openDescriptor, syncDescriptor, writeAll } from './disk-file.ts';
import { fileModeOf, protectDirectory } from './file-modes.ts';
import { isMissing, onDisk, toStorageError } from './storage-errors.ts';
import { WriteStalls } from './write-stalls.ts';

export interface DiskStorageOptions {
  /** Maximum number of open descriptors, not counting those of retained files; default 2,048. */
  readonly maxOpenFiles?: number;
}

export class DiskStorage implements Storage {
  readonly isOnDisk = true;
  readonly #descriptors: DescriptorCache;
  readonly #stalls = new WriteStalls(cpuWaitMs);

  constructor(options: DiskStorageOptions = {}) {
    this.#descriptors = new DescriptorCache(options.maxOpenFiles ?? 2048);
  }

  get openFileCount(): number {
    return this.#descriptors.openCount;
  }

  get blockingWriteBytes(): number {
    return this.#stalls.blockingWriteBytes(realTimers.monotonicNow());
  }

  /** Calls `open`. If the process has no descriptors left, closes some and retries. */
  withRoomFor<Result>(open: () => Promise<Result>): Promise<Result> {
    return this.#descriptors.withRoomFor(open);
  }

  file(path: string): StorageFile {
    return new DiskFile(path, this.#descriptors, this.#stalls);
  }

  status(path: string): FileStatus | null {
    const found = onDisk('stat', path, () => statSync(path, { throwIfNoEntry: false }));
    if (found === undefined) return null;
    return { size: found.size, modifiedMs: Math.floor(found.mtimeMs), isDirectory: found.isDirectory() };
  }

  list(directory: string): DirectoryEntry[] {
    const entries = onDisk('list', directory, () =>
      this.#descriptors.withRoom(() => readdirSync(directory, { withFileTypes: true })),
    );
    return entries
      .map((entry) => ({
        name: entry.name,
        isDirectory: entry.isDirectory() || this.#isLinkToDirectory(directory, entry),
      }))
      .sort((a, b) => (a.name < b.name ? -1 : 1));
  }

  makeDirectory(directory: string): boolean {
    const isNew = onDisk('create', directory, () => withBallast(directory, () => makeWithParents(directory)));
    protectDirectory(directory);
    return isNew;
  }

  rename(from: string, to: string): void {
    onDisk('rename', from, () => withBallast(to, () => renameSync(from, to)));
  }

  delete(path: string): boolean {
    return deleteFile(path);
  }

  async remove(path: string): Promise<void> {
    try {
      await this.withRoomFor(() => rm(path, { recursive: true, force: true }));
    } catch (cause) {
      throw toStorageError('delete', path, cause);
    }
    this.#descriptors.closeWithin(path);
  }

  readFile(path: string): Uint8Array | null {
    try {
      return this.#descriptors.withRoom(() => readFileSync(path));
    } catch (cause) {
      if (isMissing(cause)) return null;
      throw toStorageError('read', path, cause);
    }
  }

  replaceFile(path: string, bytes: Uint8Array): void {
    onDisk('replace', path, () => {
      const write = (): void => writeFileSync(`${path}.tmp`, bytes, { mode: fileModeOf(path) });
      this.#descriptors.withRoom(() => withBallast(path, write));
      this.#renameOver(`${path}.tmp`, path);
    });
  }

  async replaceFileDurably(path: string, bytes: Uint8Array): Promise<void> {
    try {
      const fd = this.#descriptors.withRoom(() =>
        withBallast(path, () => openSync(`${path}.tmp`, 'w', fileModeOf(path))),
      );
      try {
        withBallast(path, () => writeAll(fd, bytes, 0));
        await syncDescriptor(fd);
      } finally {
        closeSync(fd);
      }
      this.#renameOver(`${path}.tmp`, path);
    } catch (cause) {
      throw toStorageError('replace', path, cause);
    }
    await this.syncDirectory(parentOf(path));
  }

  /**
   * Renames a file over another one. A busy disk may take tens of milliseconds to free the space of the replaced file.
   * So the replaced file is kept open during the rename, and its space is freed when that descriptor is closed in the
   * thread pool.
   */
  #renameOver(from: string, to: string): void {
    let replaced = -1;
    try {
      // Do not keep the replaced file open on Windows, which cannot replace an open file.
      if (process.platform !== 'win32') replaced = openSync(to, 'r');
    } catch {
      // The old file does not exist or cannot be opened, so the rename frees its space at once.
    }
    try {
      withBallast(to, () => renameSync(from, to));
    } finally {
      if (replaced >= 0) closeCallback(replaced, () => {});
    }
  }

  async syncDirectory(directory: string): Promise<void> {
    let fd: number;
    try {
      fd = await this.withRoomFor(() => openDescriptor(directory, modes.O_RDONLY));
    } catch (cause) {
      if (isMissing(cause)) return;
      throw toStorageError('sync', directory, cause);
    }
    try {
      await promisify(fsync)(fd);
    } catch (cause) {
      throw toStorageError('sync', directory, cause);
    } finally {
      await new Promise((resolve) => closeCallback(fd, resolve));
    }
  }

  setModifiedMs(path: string, modifiedMs: number): void {
    onDisk('set the modification time of', path, () => utimesSync(path, modifiedMs / 1000, modifiedMs / 1000));
  }

  space(path: string): { totalBytes: number; usableBytes: number } {
    const { bsize, blocks, bavail } = onDisk('get the free space of', path, () => statfsSync(path));
    return { totalBytes: bsize * blocks, usableBytes: bsize * bavail + ballastBytes(path) };
  }

  adjustBallast(directory: string, targetBytes: number): Promise<boolean> {
    return adjustBallast(directory, targetBytes);
  }

  upSinceMs(): number {
    return realTimers.now() - uptime() * 1000;
  }

  lock(directory: string, name: string): ReleaseLock | null {
    return lockDirectory(directory, name);
  }

  close(): void {
    this.#descriptors.closeAll();
  }

  #isLinkToDirectory(directory: string, entry: { name: string; isSymbolicLink(): boolean }): boolean {
    return entry.isSymbolicLink() && this.status(`${directory}/${entry.name}`)?.isDirectory === true;
  }
}

/**
 * Creates a directory and its parents; returns false if it exists already.
 *
 * Tries each level at most twice. Node's recursive mkdir loops forever if a file system returns ENOENT below an
 * existing directory, as /proc does.
 */
function makeWithParents(directory: string): boolean {
  try {
    mkdirSync(directory);
  } catch (cause) {
    if (statSync(directory, { throwIfNoEntry: false })?.isDirectory()) return false;
    const parent = dirname(directory);
    if (!isMissing(cause) || parent === directory) throw cause;
    makeWithParents(parent);
    mkdirSync(directory);
  }
  return true;
}
