/** Makes a server read from a slow disk, and counts these reads. */
import { existsSync, mkdirSync, readFileSync, rmdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runCommand } from '../systems/program.ts';
import { readProc } from './proc-stat.ts';

/** The baseline performance of a gp3 volume on AWS. */
export const DISK_LIMIT = { mbPerSecond: 125, iops: 3000 };

/** The files must have been synced, because dirty pages stay in the cache. */
export async function evictFromPageCache(files: readonly string[]): Promise<void> {
  const script = 'for file; do dd if="$file" iflag=nocache count=0 status=none; done';
  await runCommand({ program: 'sh', args: ['-ec', script, 'sh', ...files] });
}

/** Returns the bytes that the processes have read from block devices; NaN if the kernel does not count them. */
export function diskReadBytesOf(pids: readonly number[]): number {
  const bytesOf = (pid: number): number => Number(/^read_bytes: (\d+)/m.exec(readProc(`/proc/${pid}/io`) ?? '')?.[1]);
  return pids.reduce((total, pid) => total + bytesOf(pid), 0);
}

/**
 * Limits the reads of these child processes from the disk of `directory`, until the result is disposed. Returns
 * undefined if that is not possible: it needs root, a block device and the blkio controller of cgroup v1.
 */
export function throttleReads(pids: readonly number[], directory: string): Disposable | undefined {
  const own = /^\d+:blkio:(.*)$/m.exec(readProc('/proc/self/cgroup') ?? '')?.[1];
  if (own === undefined) return undefined;
  const parent = join('/sys/fs/cgroup/blkio', own);
  const group = join(parent, `skarab-bench-${process.pid}`);

  const release = (): void => {
    process.off('exit', release);
    try {
      const members = readFileSync(join(group, 'cgroup.procs'), 'utf8').match(/\d+/g) ?? [];
      for (const pid of members) writeFileSync(join(parent, 'cgroup.procs'), pid);
      rmdirSync(group);
    } catch {
      // The group was never created, or its process is exiting. An empty group limits nothing.
    }
  };
  process.prependListener('exit', release);

  try {
    const disk = diskOf(directory);
    mkdirSync(group, { recursive: true });
    writeFileSync(join(group, 'blkio.throttle.read_bps_device'), `${disk} ${DISK_LIMIT.mbPerSecond * 1e6}`);
    writeFileSync(join(group, 'blkio.throttle.read_iops_device'), `${disk} ${DISK_LIMIT.iops}`);
    for (const pid of pids) writeFileSync(join(group, 'cgroup.procs'), String(pid));
    return { [Symbol.dispose]: release };
  } catch {
    release();
    return undefined;
  }
}

/** Returns `MAJOR:MINOR` of the whole disk, because the kernel does not throttle its partitions. */
function diskOf(directory: string): string {
  const { dev } = statSync(directory);
  const device = `/sys/dev/block/${(dev >>> 8) & 0xfff}:${(dev & 0xff) | ((dev >>> 12) & 0xfff00)}`;
  return readFileSync(existsSync(`${device}/partition`) ? `${device}/../dev` : `${device}/dev`, 'utf8').trim();
}
