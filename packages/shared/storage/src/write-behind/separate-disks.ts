/** Creates the storage of a process that uses several directories, each of which may be a disk of its own. */
import { systemClock } from '@skarab/base';
import { DiskStorage } from '../disk/disk-storage.ts';
import { POOL_THREADS_PER_DIRECTORY } from './directory-queue.ts';
import { ThreadWriter } from './thread-writer.ts';
import { WriteBehindStorage } from './write-behind-storage.ts';

/**
 * The default size of Node's thread pool. This many threads stay free for DNS lookups, compression and password
 * hashing.
 */
const DEFAULT_POOL_THREADS = 4;

/**
 * Returns a storage in which each directory has its own writer thread and its own share of Node's thread pool. Call
 * this function before anything uses the thread pool, because Node reads the pool size only once.
 */
export function separateDisks(directories: readonly string[]): WriteBehindStorage {
  const needed = DEFAULT_POOL_THREADS + POOL_THREADS_PER_DIRECTORY * directories.length;
  process.env['UV_THREADPOOL_SIZE'] = String(Math.max(needed, Number(process.env['UV_THREADPOOL_SIZE']) || 0));
  const newWriter = (): ThreadWriter => new ThreadWriter();
  return new WriteBehindStorage({ disk: new DiskStorage(), directories, newWriter, clock: systemClock });
}
