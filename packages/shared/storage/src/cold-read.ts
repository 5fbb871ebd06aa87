/**
 * Lets synchronous code read files without making the event loop wait for a disk.
 *
 * A lookup of an offset reads a few blocks of an index, and then a few batch headers. They are almost always in the
 * page cache. Within `tryReading`, a read of other bytes aborts the lookup instead of blocking. The caller loads these
 * bytes in the thread pool, and repeats the lookup. So the code must change nothing until its last read.
 */
import type { StorageFile } from './ports.ts';

/** Loads only fill the page cache, so they can all overwrite the same memory. */
let scratch: Uint8Array | undefined;
const SCRATCH_BYTES = 256 * 1024;
/** A scan with more reads blocks, because repeating it would take quadratic time, or never end in a small cache. */
const MAX_READS = 2048;

/** How many more reads of the running lookup must not block. */
let readsLeft = 0;

/** An aborted read. */
export class ColdRead extends Error {
  /** Loads the missing bytes. It never rejects: the repeated read reports an error. */
  readonly load: () => Promise<void>;

  constructor(load: () => Promise<void>) {
    super('the read would wait for the disk');
    this.load = load;
  }
}

/** Returns the result of `read`, or a `ColdRead` if it would wait for a disk. */
export function tryReading<Result>(read: () => Result): Result | ColdRead {
  const outer = readsLeft;
  readsLeft = MAX_READS;
  try {
    return read();
  } catch (error) {
    if (error instanceof ColdRead) return error;
    throw error;
  } finally {
    readsLeft = outer;
  }
}

/** Repeats `read` until it has found all its bytes in the page cache. */
export async function whenRead<Result>(read: () => Result): Promise<Result> {
  for (;;) {
    const result = tryReading(read);
    if (!(result instanceof ColdRead)) return result;
    await result.load();
  }
}

/**
 * A file calls this once for each read. If the result is true, it must throw a `ColdRead` instead of waiting for its
 * disk.
 */
export const mustNotBlock = (): boolean => readsLeft > 0 && readsLeft-- > 0;

/**
 * Lets a long scan that keeps its progress yield to the event loop, and loads the bytes that it needs next. Does
 * nothing outside `tryReading`.
 */
export function pauseReading(file: StorageFile, position: number, length: number): void {
  if (mustNotBlock()) throw new ColdRead(() => loadRange(file, position, length).catch(() => {}));
}

/**
 * Brings a range of a file into the page cache.
 *
 * @throws StorageError
 */
export async function loadRange(file: StorageFile, position: number, length: number): Promise<void> {
  scratch ??= new Uint8Array(SCRATCH_BYTES);
  for (let done = 0; done < length; done += SCRATCH_BYTES)
    await file.readAsync(scratch.subarray(0, length - done), position + done);
}
