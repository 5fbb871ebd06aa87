/**
 * A file on disk. Its descriptor is opened on demand and can be closed by the descriptor cache.
 *
 * A descriptor survives renames and deletion of its file. The file is retained while an asynchronous call uses the
 * descriptor.
 */

import {
  close as closeCallback,
  closeSync,
  fdatasync,
  fstatSync,
  ftruncateSync,
  constants as modes,
  open as openCallback,
  openSync,
  read as readCallback,
  readSync,
  renameSync,
  statSync,
  unlinkSync,
  writeSync,
  writev as writevCallback,
  writevSync,
} from 'node:fs';
import { promisify } from 'node:util';
import { type FileRegion, readCached, realTimers, StorageError } from '@skarab/base';
import { ColdRead, loadRange, mustNotBlock } from '../cold-read.ts';
import type { StorageFile } from '../ports.ts';
import { withBallast } from './ballast.ts';
import type { DescriptorCache, DescriptorOwner } from './descriptor-cache.ts';
import { fileModeOf } from './file-modes.ts';
import { isMissing, isOutOfSpace, onDisk, toStorageError } from './storage-errors.ts';
import { LARGE_WRITE_BYTES, type WriteStalls } from './write-stalls.ts';

/** The maximum number of buffers that every platform accepts in one gathered write (`writev`). */
const MAX_GATHERED = 1024;
const BLOCKING_MS = 100;

export class DiskFile implements StorageFile, DescriptorOwner {
  readonly #cache: DescriptorCache;
  readonly #stalls: WriteStalls;
  #path: string;
  #fd = -1;
  /** The error from opening the file for writing, if that failed and the file was opened read-only instead. */
  #writeOpenError: unknown;
  #retainCount = 0;
  /** True if `close` was called while the file was retained: the last release closes the descriptor. */
  #isClosing = false;
  /** The running call of `openAhead`. It is reset when the path may no longer lead to this file. */
  #opening: Promise<void> | undefined;
  /** True if the descriptor was opened in the thread pool. `close` then closes it there too. */
  #isOpenedAhead = false;
  /** For a moment after a load that did not help, reads block, so that they finish or report their error. */
  #blocksUntilMs = 0;

  constructor(path: string, cache: DescriptorCache, stalls: WriteStalls) {
    this.#path = path;
    this.#cache = cache;
    this.#stalls = stalls;
  }

  get path(): string {
    return this.#path;
  }

  get isRetained(): boolean {
    return this.#retainCount > 0;
  }

  size(): number {
    if (this.#fd >= 0) return onDisk('stat', this.#path, () => fstatSync(this.#fd).size);
    return onDisk('stat', this.#path, () => statSync(this.#path, { throwIfNoEntry: false })?.size ?? 0);
  }

  write(chunks: readonly Uint8Array[], position: number): void {
    const fd = this.#descriptor(true);
    // Measuring a small write would take as long as the write, which never goes to the thread pool anyway.
    const stalls = sizeOf(chunks) >= LARGE_WRITE_BYTES ? this.#stalls : undefined;
    stalls?.onWriting(realTimers.monotonicNow());
    // Read the clock again, because the thread may have been preempted since the last reading.
    const startMs = realTimers.monotonicNow();
    try {
      withBallast(this.#path, () => writeChunks(fd, chunks, position));
    } catch (cause) {
      throw toStorageError('write to', this.#path, cause);
    }
    stalls?.onWritten(startMs, realTimers.monotonicNow(), false);
  }

  async writeAsync(chunks: readonly Uint8Array[], position: number): Promise<void> {
    this.#descriptor(true);
    this.retain();
    try {
      let at = position;
      for (const part of gathered(chunks)) {
        const startMs = realTimers.monotonicNow();
        at += await writeGatheredAsync(this.#fd, part, at);
        this.#stalls.onWritten(startMs, realTimers.monotonicNow(), true);
      }
    } catch (cause) {
      if (!isOutOfSpace(cause)) throw toStorageError('write to', this.#path, cause);
      // Only a synchronous write uses the ballast.
      this.write(chunks, position);
    } finally {
      this.release();
    }
  }

  read(target: Uint8Array, position: number): number {
    const fd = this.#descriptor(false);
    let done =
      mustNotBlock() && this.#blocksUntilMs <= realTimers.monotonicNow() ? this.#readCached(target, position) : 0;
    try {
      while (done < target.length) {
        const count = readSync(fd, target, done, target.length - done, position + done);
        if (count === 0) break;
        done += count;
      }
      return done;
    } catch (cause) {
      throw toStorageError('read from', this.#path, cause);
    }
  }

  /** Returns the number of bytes read. A blocking read must follow for the rest. */
  #readCached(target: Uint8Array, position: number): number {
    let done = 0;
    while (done < target.length) {
      const count = readCached(this.#fd, done === 0 ? target : target.subarray(done), position + done);
      if (count === 'cold') throw new ColdRead(() => this.#load(position + done, target.length - done));
      if (count === 'unknown' || count === 0) break;
      done += count;
    }
    return done;
  }

  async #load(position: number, length: number): Promise<void> {
    // A closed file may have been deleted, and nothing would close it again.
    const wasClosed = this.#fd < 0;
    try {
      this.retain();
    } catch {
      return;
    }
    if (wasClosed) this.close();
    const hasLoaded = await loadRange(this, position, length).then(
      () => true,
      () => false,
    );
    if (!hasLoaded || readCached(this.#fd, new Uint8Array(1), position + length - 1) === 'cold')
      this.#blocksUntilMs = realTimers.monotonicNow() + BLOCKING_MS;
    this.release();
  }

  async readAsync(target: Uint8Array, position: number): Promise<number> {
    this.retain();
    try {
      const fd = this.#fd;
      let done = 0;
      while (done < target.length) {
        const count = await readSome(fd, target.subarray(done), position + done);
        if (count === 0) break;
        done += count;
      }
      return done;
    } catch (cause) {
      throw toStorageError('read from', this.#path, cause);
    } finally {
      this.release();
    }
  }

  view(): undefined {
    return undefined;
  }

  truncate(size: number): void {
    const fd = this.#descriptor(true);
    onDisk('truncate', this.#path, () => ftruncateSync(fd, size));
  }

  async sync(): Promise<void> {
    try {
      this.retain();
    } catch (error) {
      if (isMissing(error)) return;
      throw error;
    }
    try {
      await syncDescriptor(this.#fd);
    } catch (cause) {
      throw toStorageError('sync', this.#path, cause);
    } finally {
      this.release();
    }
  }

  rename(path: string): void {
    try {
      withBallast(path, () => renameSync(this.#path, path));
    } catch (cause) {
      if (!isMissing(cause)) throw toStorageError('rename', this.#path, cause);
    }
    this.relocate(path);
  }

  relocate(path: string): void {
    if (path !== this.#path) this.#opening = undefined;
    this.#path = path;
  }

  async openAhead(): Promise<void> {
    if (this.#fd >= 0) return;
    const onOpened = (fd: number): void => {
      if (this.#opening !== opening || this.#fd >= 0) closeCallback(fd, () => {});
      else {
        [this.#fd, this.#writeOpenError, this.#isOpenedAhead] = [fd, undefined, true];
        this.#cache.add(this);
      }
    };
    const opening: Promise<void> = openDescriptor(this.#path, modes.O_RDWR).then(onOpened, () => {});
    this.#opening = opening;
    await opening;
  }

  delete(): void {
    this.close();
    deleteFile(this.#path);
  }

  retain(): void {
    this.#descriptor(false);
    this.#retainCount++;
  }

  release(): void {
    this.#retainCount--;
    if (this.#isClosing && this.#retainCount === 0) this.#closeInBackground();
  }

  region(position: number): FileRegion | undefined {
    return this.#retainCount > 0 ? { fd: this.#fd, position } : undefined;
  }

  close(): void {
    this.#opening = undefined;
    this.#isClosing = this.isRetained;
    if (this.isRetained) return;
    // Windows cannot rename a directory until its files are closed.
    if (this.#isOpenedAhead && process.platform !== 'win32') this.#closeInBackground();
    else this.closeDescriptor();
  }

  closeDescriptor(): void {
    if (this.#fd < 0) return;
    const fd = this.#fd;
    this.#fd = -1;
    this.#cache.remove(this);
    onDisk('close', this.#path, () => closeSync(fd));
  }

  /**
   * Closes the descriptor in the thread pool, because closing the last descriptor of a deleted file frees its disk
   * space, which takes time. Errors are ignored, because the data was synced before.
   */
  #closeInBackground(): void {
    this.#isClosing = false;
    if (this.#fd < 0) return;
    closeCallback(this.#fd, () => {});
    this.#fd = -1;
    this.#cache.remove(this);
  }

  #descriptor(isWriting: boolean): number {
    if (this.#fd < 0) {
      this.#fd = onDisk('open', this.#path, () => this.#cache.withRoom(() => this.#open(isWriting)));
      this.#cache.add(this);
    } else this.#cache.touch(this);
    if (isWriting && this.#writeOpenError !== undefined)
      throw toStorageError('write to', this.#path, this.#writeOpenError);
    return this.#fd;
  }

  /**
   * Opens the descriptor. For writing, this creates the file if it is missing. For reading, it also accepts a read-only
   * file, such as a metadata snapshot of JVM Kafka.
   */
  #open(isWriting: boolean): number {
    this.#writeOpenError = undefined;
    this.#isOpenedAhead = false;
    try {
      const flags = modes.O_RDWR | (isWriting ? modes.O_CREAT : 0);
      return withBallast(this.#path, () => openSync(this.#path, flags, fileModeOf(this.#path)));
    } catch (error) {
      if (isWriting || !['EACCES', 'EPERM'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
      this.#writeOpenError = error;
      return openSync(this.#path, modes.O_RDONLY);
    }
  }
}

/** Splits the chunks into lists of at most `MAX_GATHERED`, so that each list fits into one `writev` call. */
function* gathered(chunks: readonly Uint8Array[]): Generator<readonly Uint8Array[]> {
  if (chunks.length <= MAX_GATHERED) yield chunks;
  else
    for (let first = 0; first < chunks.length; first += MAX_GATHERED) yield chunks.slice(first, first + MAX_GATHERED);
}

function writeChunks(fd: number, chunks: readonly Uint8Array[], position: number): void {
  if (chunks.length === 1) writeAll(fd, chunks[0]!, position);
  else {
    let at = position;
    for (const part of gathered(chunks)) at += writeGathered(fd, part, at);
  }
}

export function writeAll(fd: number, bytes: Uint8Array, position: number): void {
  let done = 0;
  while (done < bytes.length) {
    const count = writeSync(fd, bytes, done, bytes.length - done, position + done);
    if (count === 0) throw new StorageError('', 'ENOSPC', 'the operating system wrote no bytes');
    done += count;
  }
}

/** Writes all chunks with one gathered write. If that write is short, it writes the remaining chunks one by one. */
function writeGathered(fd: number, chunks: readonly Uint8Array[], position: number): number {
  const total = sizeOf(chunks);
  let done = writevSync(fd, chunks, position);
  for (const rest of done < total ? withoutStart(chunks, done) : []) {
    writeAll(fd, rest, position + done);
    done += rest.length;
  }
  return total;
}

/** Writes all chunks in the thread pool. After a short write, it continues with the remaining bytes. */
export async function writeGatheredAsync(fd: number, chunks: readonly Uint8Array[], position: number): Promise<number> {
  const total = sizeOf(chunks);
  let left = chunks;
  for (let done = 0; done < total; ) {
    const count = await writeSome(fd, left, position + done);
    if (count === 0) throw new StorageError('', 'ENOSPC', 'the operating system wrote no bytes');
    done += count;
    left = withoutStart(left, count);
  }
  return total;
}

function sizeOf(chunks: readonly Uint8Array[]): number {
  let total = 0;
  for (const chunk of chunks) total += chunk.length;
  return total;
}

/** Returns the chunks without their first `length` bytes. */
function withoutStart(chunks: readonly Uint8Array[], length: number): Uint8Array[] {
  let skip = length;
  return chunks.flatMap((chunk) => {
    const rest = chunk.subarray(Math.min(skip, chunk.length));
    skip -= chunk.length - rest.length;
    return rest.length === 0 ? [] : [rest];
  });
}

function writeSome(fd: number, chunks: readonly Uint8Array[], position: number): Promise<number> {
  return new Promise((resolve, reject) => {
    writevCallback(fd, chunks, position, (error, count) => {
      if (error === null) resolve(count);
      else reject(error);
    });
  });
}

function readSome(fd: number, target: Uint8Array, position: number): Promise<number> {
  return new Promise((resolve, reject) => {
    readCallback(fd, target, 0, target.length, position, (error, count) => {
      if (error === null) resolve(count);
      else reject(error);
    });
  });
}

export const openDescriptor: (path: string, flags: number, mode?: number) => Promise<number> = promisify(openCallback);

/** Makes the data written to a descriptor durable. */
export const syncDescriptor: (fd: number) => Promise<void> = promisify(fdatasync);

/**
 * Returns false if the file did not exist.
 *
 * @throws StorageError
 */
export function deleteFile(path: string): boolean {
  try {
    unlinkSync(path);
    return true;
  } catch (cause) {
    if (isMissing(cause)) return false;
    throw toStorageError('delete', path, cause);
  }
}
