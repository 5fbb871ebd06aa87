/**
 * Prevents two processes, including JVM brokers, from using the same directory.
 *
 * JVM Kafka takes a POSIX record lock on `.lock`. If the runtime has `node:ffi`, this module takes the same kind of
 * lock with `lockf(3)`. Both Skarab and JVM Kafka see that lock, and it ends with its process. Without `node:ffi`, the
 * file contains the owner's process ID, and the lock of a dead owner is ignored. POSIX locks do not exclude a second
 * owner in the same process, so `heldHere` tracks the locks of this process.
 * Source: org.apache.kafka.server.util.FileLock.
 */

import { closeSync, openSync, readFileSync, realpathSync, unlinkSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { loadLibc } from '@skarab/base';
import type { ReleaseLock } from '../ports.ts';
import { withBallast } from './ballast.ts';
import { onDisk } from './storage-errors.ts';

const F_TLOCK = 2;

type LockRange = (fd: number, command: number, length: bigint) => number;

const heldHere = new Set<string>();
let lockRange: LockRange | null | undefined;

/**
 * Locks `directory`, using the lock file `name` inside it. Returns a function that releases the lock, or null if
 * another owner holds it.
 */
export function lockDirectory(directory: string, name: string): ReleaseLock | null {
  const path = join(
    onDisk('lock', directory, () => realpathSync(directory)),
    name,
  );
  if (heldHere.has(path)) return null;

  const fd = onDisk('lock', path, () => withBallast(path, () => takeFile(path)));
  if (fd === null) return null;
  heldHere.add(path);

  return (options) => {
    if (!heldHere.delete(path)) return;
    if (options?.keepsFile !== true) attempt(() => unlinkSync(path));
    attempt(() => closeSync(fd));
  };
}

function attempt(release: () => void): void {
  try {
    release();
  } catch {
    // The lock ends with the process at the latest, and its file alone excludes no other owner.
  }
}

function takeFile(path: string): number | null {
  const lockf = { arguments: ['i32', 'i32', 'i64'], return: 'i32' };
  lockRange ??= loadLibc<{ lockf: LockRange }>({ lockf })?.functions.lockf ?? null;
  const fd = openSync(path, 'a+', 0o644);
  const isTaken = lockRange === null ? ownerIsAlive(path) : lockRange(fd, F_TLOCK, 0n) !== 0;
  if (isTaken) {
    closeSync(fd);
    return null;
  }
  if (lockRange === null) writeSync(fd, `${process.pid}\n`);
  return fd;
}

/** Returns whether the last process that wrote its ID to the file is still running. */
function ownerIsAlive(path: string): boolean {
  const owner = Number(readFileSync(path, 'utf8').trim().split('\n').at(-1));
  if (!Number.isInteger(owner) || owner <= 0 || owner === process.pid) return false;
  try {
    process.kill(owner, 0);
    return true;
  } catch (error) {
    return (error as { code?: string }).code === 'EPERM';
  }
}
