/**
 * The ballast is a file that holds disk space for a directory, so that other programs cannot take it.
 *
 * Suppose that another program fills the disk, and the next write to `/data/orders-0/0.log` fails with ENOSPC. The
 * writer then shortens `/data/.skarab_ballast` and retries. It releases little more than it needs, because that program
 * would take the rest. For the same reason, the retry is always synchronous. The file is the only state, so this works
 * in every thread, and at a start after a crash.
 *
 * A failed sync is never retried, because the operating system may have dropped the data.
 */
import { randomBytes } from 'node:crypto';
import { closeSync, constants, ftruncateSync, openSync, statSync } from 'node:fs';
import { appendFile, truncate } from 'node:fs/promises';
import { dirname } from 'node:path';
import { isOutOfSpace } from './storage-errors.ts';

const FIRST_RELEASE_BYTES = 8 * 1024;
const SMALL_RELEASE_BYTES = 32 * 1024;
const PIECE_BYTES = 256 * 1024;
/** The ballast shrinks only above this multiple of its target, so that it is not rewritten all the time. */
const MAX_EXCESS = 1.25;

/** Random bytes, because a file system may compress zeros. */
let piece: Uint8Array | undefined;

const pathIn = (directory: string): string => `${directory}/.skarab_ballast`;

/** Returns 0 if the directory has no ballast. */
export function ballastBytes(directory: string): number {
  try {
    return statSync(pathIn(directory), { throwIfNoEntry: false })?.size ?? 0;
  } catch {
    return 0;
  }
}

/** See `Storage.adjustBallast`. */
export async function adjustBallast(directory: string, targetBytes: number): Promise<boolean> {
  const size = ballastBytes(directory);
  try {
    if (size > MAX_EXCESS * targetBytes) await truncate(pathIn(directory), targetBytes);
    if (size >= targetBytes) return true;
    piece ??= randomBytes(PIECE_BYTES);
    await appendFile(pathIn(directory), piece.subarray(0, targetBytes - size));
    return false;
  } catch {
    // The ballast is only a precaution. If the disk has failed, the next checkpoint reports that.
    return true;
  }
}

/** Runs a change of `path`, and repeats it with space from the ballast while the disk is full. */
export function withBallast<Result>(path: string, change: () => Result): Result {
  for (let bytes = FIRST_RELEASE_BYTES; ; bytes *= 2) {
    try {
      return change();
    } catch (error) {
      if (!isOutOfSpace(error) || !release(path, bytes)) throw error;
    }
  }
}

/**
 * Returns false if neither the directory of `path` nor its parent has enough ballast. Large writes fail before it is
 * used up, so that the node can start again.
 */
function release(path: string, bytes: number): boolean {
  for (const directory of [dirname(path), dirname(dirname(path))]) {
    const size = ballastBytes(directory);
    if (size === 0 || bytes > Math.max(SMALL_RELEASE_BYTES, size / 4)) continue;
    // The parent of a log directory may be writable by other users, who could put a symbolic link there.
    const descriptor = openSync(pathIn(directory), constants.O_WRONLY | constants.O_NOFOLLOW);
    try {
      ftruncateSync(descriptor, Math.max(0, size - bytes));
    } finally {
      closeSync(descriptor);
    }
    return true;
  }
  return false;
}
