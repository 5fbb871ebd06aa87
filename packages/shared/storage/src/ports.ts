/**
 * The storage interface: the operations on directories and files that logs, snapshots and state stores need.
 *
 * Writes to and reads from the page cache are synchronous, because they cost less than a trip through the thread pool.
 * Only calls that may wait for the device (`sync…`, `readAsync`, `writeAsync`) return a promise. Paths are plain
 * strings with `/`. Every failure is a `StorageError` with the platform's errno; a missing file is ENOENT. All
 * implementations pass `storageContract`.
 */
import type { FileRegion } from '@skarab/base';

export interface DirectoryEntry {
  readonly name: string;
  readonly isDirectory: boolean;
}

export interface FileStatus {
  readonly size: number;
  readonly modifiedMs: number;
  readonly isDirectory: boolean;
}

/**
 * A handle to a file at a path. Creating it does no I/O. The descriptor is opened when a call first needs it, and may
 * be closed between any two calls unless the file is retained. The first `write` creates the file.
 */
export interface StorageFile {
  /** The current path; `rename` and `relocate` change it. */
  readonly path: string;
  /** Size in bytes; 0 when the file does not exist. */
  size(): number;
  /**
   * Writes all chunks in sequence from `position`, with one gathered write where possible. The caller can reuse the
   * chunks afterwards.
   */
  write(chunks: readonly Uint8Array[], position: number): void;
  /** Same as `write`, without blocking the event loop. The chunks must not change until the promise settles. */
  writeAsync(chunks: readonly Uint8Array[], position: number): Promise<void>;
  /**
   * Reads into `target` until it is full or the file ends. Returns the number of bytes read. It may wait for the disk,
   * except within `tryReading`.
   */
  read(target: Uint8Array, position: number): number;
  /** Same as `read`, without blocking the event loop. `target` must not be used until the promise settles. */
  readAsync(target: Uint8Array, position: number): Promise<number>;
  /** Returns a view of bytes that never change, or undefined if this storage does not keep them in memory. */
  view(position: number, length: number): Uint8Array | undefined;
  /** Truncates the file to `size` bytes, or extends it with zeros. */
  truncate(size: number): void;
  /**
   * Resolves once everything written before the call survives a power loss. Does nothing if the file does not exist.
   */
  sync(): Promise<void>;
  /** Renames the file if it exists. Later calls use the new path even if the file did not exist. */
  rename(path: string): void;
  /** Must be called after the file's directory was renamed. Later calls use the new path. */
  relocate(path: string): void;
  /** Removes the file if it exists. A retained descriptor stays readable. */
  delete(): void;
  /**
   * Opens the descriptor without blocking the event loop, so that the next call does not have to. It never rejects: if
   * the file cannot be opened, the next call finds that out. Only a file that has a descriptor has this method.
   */
  openAhead?(): Promise<void>;
  /** Keeps the descriptor open until `release`; the bytes stay readable even if the file is deleted. */
  retain(): void;
  release(): void;
  /**
   * Returns the descriptor and position of a byte range, for zero-copy sending. Returns undefined unless the file is
   * retained and the bytes can be read through its descriptor.
   */
  region(position: number, length: number): FileRegion | undefined;
  /** Closes the descriptor, after the last release if the file is retained. The file can still be used. */
  close(): void;
}

/** A directory's pending changes, which have not been passed to the operating system yet. */
export interface WriteBacklog {
  readonly bytes: number;
  /** How long the disk has been busy with the oldest of the pending changes. */
  readonly waitedMs: number;
}

/** Releases a lock and deletes its file. Pass `keepsFile` for a disk that has failed. It never throws. */
export type ReleaseLock = (options?: { readonly keepsFile: boolean }) => void;

export interface Storage {
  /** True if other threads and processes find the same files at the same paths. */
  readonly isOnDisk?: boolean;
  /**
   * Resolves once all changes made so far in the directory that contains `path` would survive a crash of the process.
   * Returns undefined if they already would. Only a storage that applies changes later has this method.
   *
   * @throws StorageError
   */
  whenWritten?(path: string): Promise<void> | undefined;
  /**
   * Calls `run`, whose changes are applied later and without blocking the event loop. They must all lie in `directory`,
   * or create or rename it. Callers see them at once, and further changes in `directory` are applied after them. If one
   * of them fails, `whenWritten` rejects. Use `deferring` to call this method on any storage.
   */
  defer?<Result>(directory: string, run: () => Result): Result;
  /**
   * Resolves once the changes that `defer` has put off in `directory` are applied. Returns undefined if there are none,
   * or if this storage puts off all changes.
   *
   * @throws StorageError
   */
  whenCaughtUp?(directory: string): Promise<void> | undefined;
  /**
   * Returns the pending changes of the directory that contains `path`. Only a storage that applies changes later has
   * this method.
   */
  backlog?(path: string): WriteBacklog;
  /**
   * Synchronous writes of at least this size would currently block the event loop. The value is Infinity unless a
   * recent write had to wait for the disk.
   */
  readonly blockingWriteBytes: number;
  /** Returns a handle to the file at a path, without doing any I/O. */
  file(path: string): StorageFile;
  status(path: string): FileStatus | null;
  /** Returns the entries of a directory, sorted by name. */
  list(directory: string): DirectoryEntry[];
  /** Creates a directory and its parents; returns false if it exists already. */
  makeDirectory(directory: string): boolean;
  /** Moves a file or directory, and replaces a file at the target. */
  rename(from: string, to: string): void;
  /** Deletes a file; returns whether it existed. */
  delete(path: string): boolean;
  /**
   * Deletes a file, or a directory with its content, without blocking the event loop. Does nothing if it does not
   * exist.
   */
  remove(path: string): Promise<void>;
  /** Returns all bytes of a file, or null if it does not exist. */
  readFile(path: string): Uint8Array | null;
  /**
   * Replaces a file atomically: readers see the old or the new bytes. Durable only after `syncDirectory` and a sync of
   * the file.
   */
  replaceFile(path: string, bytes: Uint8Array): void;
  /**
   * Replaces a file atomically: after a power loss it has the old or the new bytes. Resolves once the new bytes are
   * durable.
   */
  replaceFileDurably(path: string, bytes: Uint8Array): Promise<void>;
  /** Makes creations, renames and deletions in a directory durable. Does nothing if the directory does not exist. */
  syncDirectory(directory: string): Promise<void>;
  setModifiedMs(path: string, modifiedMs: number): void;
  /** Returns the size of the volume and how much of it this process can use, including the ballast of `path`. */
  space(path: string): { readonly totalBytes: number; readonly usableBytes: number };
  /**
   * Brings the ballast of a directory one step closer to `targetBytes`, and resolves with true if no step is left. When
   * the disk is full, changes in the directory and its direct subdirectories use the ballast's space. It never rejects.
   */
  adjustBallast(directory: string, targetBytes: number): Promise<boolean>;
  /**
   * Returns when the machine was booted, in milliseconds since the epoch. No write since then has been lost, even if
   * the process that made it was killed before a sync.
   */
  upSinceMs(): number;
  /**
   * Locks a directory for this process, using the lock file `name` inside it. Returns a function that releases the
   * lock, or null if another owner holds it.
   */
  lock(directory: string, name: string): ReleaseLock | null;
  /** Closes all descriptors of files that are not retained. */
  close(): void;
}

/** Calls `run` within `storage.defer`, or directly if the storage has no such method. */
export function deferring<Result>(storage: Storage, directory: string, run: () => Result): Result {
  return storage.defer === undefined ? run() : storage.defer(directory, run);
}
