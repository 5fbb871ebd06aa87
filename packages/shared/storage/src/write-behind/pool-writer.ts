/**
 * Applies changes in Node's thread pool. Unlike `ThreadWriter` it takes no memory, but each system call takes a turn of
 * the event loop. So it suits rare changes, such as those of a segment roll.
 *
 * When a thousand logs roll at once, their changes would take many thousands of turns. So only the changes within one
 * top-level entry, such as a partition directory, are applied in order, and several entries advance together.
 */
import { close, ftruncate, mkdir, constants as modes, rename, unlink, utimes } from 'node:fs';
import { promisify } from 'node:util';
import { ConcurrencyLimit } from '@skarab/base';
import { openDescriptor, writeGatheredAsync } from '../disk/disk-file.ts';
import type { DiskStorage } from '../disk/disk-storage.ts';
import { fileModeOf, protectDirectory } from '../disk/file-modes.ts';
import { isMissing, isOutOfSpace, toStorageError } from '../disk/storage-errors.ts';
import { topEntryOf } from '../paths.ts';
import { type Change, ChangeApplier, type ChangeWriter } from './change.ts';

/** How many top-level entries are changed at a time. Each holds a descriptor. */
const MAX_ENTRIES = 16;

/** Completes "Cannot … PATH" in the message of a failed change. */
const ACTIONS: Readonly<Record<Change['kind'], string>> = {
  write: 'write to',
  truncate: 'truncate',
  setModified: 'set the modification time of',
  createFile: 'create',
  createDirectory: 'create',
  delete: 'delete',
  close: 'close',
  replace: 'replace',
  rename: 'rename',
};

export class PoolWriter implements ChangeWriter {
  readonly #root: string;
  readonly #disk: DiskStorage;
  readonly #limit = new ConcurrencyLimit(MAX_ENTRIES);

  constructor(root: string, disk: DiskStorage) {
    this.#root = root;
    this.#disk = disk;
  }

  async apply(changes: readonly Change[]): Promise<void> {
    // A rename is always the last change of its list. It waits for all others, because it may affect two entries.
    const renames = changes.filter(({ kind }) => kind === 'rename');
    const others = changes.filter(({ kind }) => kind !== 'rename');
    const entries = [...Map.groupBy(others, ({ path }) => topEntryOf(path, this.#root)).values()];
    // Wait for all entries even if one fails, so that nothing changes after the failure has been reported.
    const outcomes = await Promise.allSettled(entries.map((each) => this.#limit.run(() => this.#applyInOrder(each))));
    for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason;
    await this.#applyInOrder(renames);
  }

  async close(): Promise<void> {}

  async #applyInOrder(changes: readonly Change[]): Promise<void> {
    for (const change of changes) {
      try {
        await this.#apply(change);
      } catch (cause) {
        if (isOutOfSpace(cause)) this.#applyNow(change);
        else if (change.kind !== 'delete' || !isMissing(cause))
          throw toStorageError(ACTIONS[change.kind], change.path, cause);
      }
    }
  }

  /** Only a synchronous change uses the ballast. */
  #applyNow(change: Change): void {
    const applier = new ChangeApplier(this.#disk);
    applier.apply(change);
    applier.apply({ kind: 'close', path: change.path });
  }

  async #apply(change: Change): Promise<unknown> {
    const { path } = change;

    switch (change.kind) {
      case 'write':
        return this.#withFile(path, 0, (fd) => writeGatheredAsync(fd, [change.bytes], change.position));
      case 'truncate':
        return this.#withFile(path, 0, (fd) => promisify(ftruncate)(fd, change.size));
      case 'createFile':
        return this.#withFile(path, 0, async () => {});
      case 'replace':
        await this.#withFile(`${path}.tmp`, modes.O_TRUNC, (fd) => writeGatheredAsync(fd, [change.bytes], 0));
        return promisify(rename)(`${path}.tmp`, path);
      case 'rename':
        return promisify(rename)(path, change.target);
      case 'delete':
        return promisify(unlink)(path);
      case 'setModified':
        return promisify(utimes)(path, change.modifiedMs / 1000, change.modifiedMs / 1000);
      case 'createDirectory':
        await promisify(mkdir)(path, { recursive: true });
        return protectDirectory(path);
      case 'close':
        return undefined;
    }
  }

  /** Opens a file, creating it if necessary, and closes it after `use`. */
  async #withFile(path: string, flags: number, use: (fd: number) => Promise<unknown>): Promise<void> {
    const fd = await this.#disk.withRoomFor(() =>
      openDescriptor(path, modes.O_RDWR | modes.O_CREAT | flags, fileModeOf(path)),
    );
    try {
      await use(fd);
    } finally {
      await promisify(close)(fd);
    }
  }
}
