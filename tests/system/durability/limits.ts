/**
 * Runs brokers with limited resources or permissions.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { chmodSync, mkdtempSync, rmdirSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Distribution } from '../../harness/raw-client/brokers.ts';

/** Returns a distribution whose scripts first run shell commands. The scripts are written to `directory`. */
export function wrapped(distribution: Distribution, directory: string, commands: string, run = 'exec'): Distribution {
  const written = new Set<string>();
  return {
    bin: (name) => {
      const file = join(directory, `${name}.sh`);
      // Never rewritten: a node that starts at the same time may be reading it.
      if (written.has(name)) return file;
      written.add(name);
      writeFileSync(file, `#!/usr/bin/env bash\n${commands}\n${run} ${distribution.bin(name)} "$@"\n`);
      chmodSync(file, 0o755);
      return file;
    },
  };
}

export interface SmallDisk {
  readonly directory: string;
  resize(megabytes: number): void;
  remove(): void;
}

/** Mounts a disk in memory; returns undefined if this user may not mount. */
export function smallDisk(megabytes: number): SmallDisk | undefined {
  const directory = mkdtempSync(join(tmpdir(), 'skarab-disk-'));
  const run = (program: string, ...args: string[]): void => {
    execFileSync(program, args, { stdio: 'ignore' });
  };

  try {
    run('mount', '-t', 'tmpfs', '-o', `size=${megabytes}m`, 'tmpfs', directory);
  } catch {
    rmdirSync(directory);
    return undefined;
  }

  return {
    directory,
    resize: (size) => run('mount', '-o', `remount,size=${size}m`, directory),
    remove: () => {
      run('umount', '-l', directory);
      rmdirSync(directory);
    },
  };
}

/** Makes a directory read-only, except for files that are open. Returns what undoes that, if this user may mount. */
export function mountReadOnly(directory: string): Disposable | undefined {
  if (spawnSync('mount', ['--bind', '-o', 'ro', directory, directory]).status !== 0) return undefined;
  return { [Symbol.dispose]: () => spawnSync('umount', ['-l', directory]) };
}

/** True if the process is running. */
export function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
}
