/**
 * Locks a state directory that no other process uses, and reads the process identity stored in it.
 *
 * Members on the same machine take the subdirectories 0, 1, 2 and so on. The lock is an SQLite file lock, which the
 * operating system releases when the process dies.
 */
import { mkdirSync, rmSync, statSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import type { DatabaseSync } from 'node:sqlite';
import { type Random, StorageError } from '@skarab/base';
import { checkOwnership, privateDirectory } from '@skarab/base/private-directory';
import type { ProcessIdentity } from './engine.ts';
import { newIdentity } from './memory-engine.ts';
import { openSqlite } from './open-sqlite.ts';

export interface StateDirectory {
  readonly path: string;
  readonly identity: ProcessIdentity;
  unlock(): void;
}

const MAX_DIRECTORIES = 256;
const SQLITE_BUSY = 5;
const CORRUPTION_CODES = [11, 26];

/**
 * Returns the directory to use when `stateDirectory` is not set.
 *
 * @throws StorageError
 */
export function defaultStateDirectory(): string {
  try {
    return privateDirectory('skarab-streams');
  } catch (error) {
    const { code = 'EIO', message } = error as NodeJS.ErrnoException;
    throw new StorageError('', code, `cannot keep state: ${message} (set stateDirectory)`, error);
  }
}

/**
 * Locks the first free numbered subdirectory of `parent`.
 *
 * @throws StorageError
 */
export function lockDirectory(parent: string, random: Random): StateDirectory {
  try {
    checkOwnership(parent, { claim: true });
    for (let number = 0; number < MAX_DIRECTORIES; number++) {
      const directory = tryLock(join(parent, String(number)), random, true);
      if (directory !== undefined) return directory;
    }
    throw new Error(`${MAX_DIRECTORIES} processes use it already`);
  } catch (error) {
    const { code = 'EIO', message } = error as NodeJS.ErrnoException;
    throw new StorageError(parent, code, `cannot keep state in ${parent}: ${message} (set stateDirectory)`, error);
  }
}

function tryLock(path: string, random: Random, mayRepair: boolean): StateDirectory | undefined {
  const file = join(path, 'member.lock');
  mkdirSync(path, { recursive: true, mode: 0o700 });
  const lock = openSqlite(file);
  try {
    lock.exec('PRAGMA locking_mode = EXCLUSIVE; PRAGMA synchronous = OFF; BEGIN EXCLUSIVE');
    const identity = identityIn(lock, `${hostname()} ${statSync(file).ino}`, random);
    lock.exec('COMMIT');
    return { path, identity, unlock: () => lock.close() };
  } catch (error) {
    lock.close();
    const { errcode = 0 } = error as { errcode?: number };
    if ((errcode & 0xff) === SQLITE_BUSY) return undefined;
    if (!mayRepair || !CORRUPTION_CODES.includes(errcode & 0xff)) throw error;
    rmSync(file);
    return tryLock(path, random, false);
  }
}

/**
 * Reads or creates the directory's identity. The identity is tied to `place`, which consists of the host name and the
 * lock file's inode. A copy of the directory therefore gets a new identity, which is necessary because the original may
 * still be in use.
 */
function identityIn(lock: DatabaseSync, place: string, random: Random): ProcessIdentity {
  lock.exec('CREATE TABLE IF NOT EXISTS identity (place TEXT, processId TEXT, memberId TEXT)');
  const known = lock.prepare('SELECT processId, memberId FROM identity WHERE place = ?').get(place);
  if (known !== undefined) return { processId: String(known['processId']), memberId: String(known['memberId']) };
  const identity = newIdentity(random);
  lock.exec('DELETE FROM identity');
  lock.prepare('INSERT INTO identity VALUES (?, ?, ?)').run(place, identity.processId, identity.memberId);
  return identity;
}
