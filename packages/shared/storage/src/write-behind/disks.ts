/**
 * Creates the storage of a node. Call these functions before anything uses the thread pool, because Node reads the pool
 * size only once.
 */
import { systemClock } from '@skarab/base';
import { DiskStorage } from '../disk/disk-storage.ts';
import { POOL_THREADS_PER_DIRECTORY } from './directory-queue.ts';
import { PoolWriter } from './pool-writer.ts';
import { ThreadWriter } from './thread-writer.ts';
import { WriteBehindStorage } from './write-behind-storage.ts';

/**
 * The default size of Node's thread pool. This many threads never wait for a sync, and so stay free for deferred
 * changes, DNS lookups, compression and password hashing.
 */
const DEFAULT_POOL_THREADS = 4;

/**
 * Returns a storage for directories that may each be a disk of their own. Each has its own writer thread and its own
 * share of Node's thread pool.
 */
export function separateDisks(directories: readonly string[]): WriteBehindStorage {
  reservePoolThreads(directories.length);
  const newWriter = (): ThreadWriter => new ThreadWriter();
  return new WriteBehindStorage({ disk: new DiskStorage(), directories, newWriter, clock: systemClock });
}

/**
 * Returns a storage for a node that writes to only one of its directories. Its changes are synchronous, except those
 * within `defer`, which run in Node's thread pool.
 */
export function singleDisk(directories: readonly string[]): WriteBehindStorage {
  reservePoolThreads(1);
  const disk = new DiskStorage();
  const newWriter = (root: string): PoolWriter => new PoolWriter(root, disk);
  return new WriteBehindStorage({ disk, directories, newWriter, writesThrough: true, clock: systemClock });
}

function reservePoolThreads(directoryCount: number): void {
  const needed = DEFAULT_POOL_THREADS + POOL_THREADS_PER_DIRECTORY * directoryCount;
  process.env['UV_THREADPOOL_SIZE'] = String(Math.max(needed, Number(process.env['UV_THREADPOOL_SIZE']) || 0));
}
