/**
 * Runs brokers with limited resources or permissions.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { chmodSync, mkdtempSync, rmdirSync, rmSync, writeFileSync } from 'node:fs';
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

function run(program: string, ...args: string[]): void {
  execFileSync(program, args, { stdio: 'ignore' });
}

export interface SmallDisk {
  readonly directory: string;
  /** Takes all free space, as another program would. Returns a function that frees it. */
  fill(): () => void;
  remove(): void;
}

/** Mounts a small file system; returns undefined if this user may not mount. */
export function smallDisk(megabytes: number, type: 'tmpfs' | 'ext4' = 'tmpfs'): SmallDisk | undefined {
  const directory = mkdtempSync(join(tmpdir(), 'skarab-disk-'));
  const [image, filler] = [`${directory}.img`, join(directory, 'filler')];
  try {
    if (type === 'tmpfs') run('mount', '-t', 'tmpfs', '-o', `size=${megabytes}m`, 'tmpfs', directory);
    else {
      run('mkfs.ext4', '-b', '4096', '-m', '0', image, `${megabytes}m`);
      run('mount', '-o', 'loop', image, directory);
    }
  } catch {
    rmdirSync(directory);
    return undefined;
  } finally {
    rmSync(image, { force: true });
  }

  return {
    directory,
    fill: () => {
      for (const size of ['1M', '4K'])
        spawnSync('dd', ['if=/dev/zero', `of=${filler}`, `bs=${size}`, 'oflag=append', 'conv=notrunc']);
      return () => rmSync(filler);
    },
    remove: () => {
      run('umount', '-l', directory);
      rmdirSync(directory);
    },
  };
}

/** Makes a directory read-only, except for files that are open. Returns what undoes that, if this user may mount. */
export function mountReadOnly(directory: string): Disposable | undefined {
  try {
    run('mount', '--bind', '-o', 'ro', directory, directory);
  } catch {
    return undefined;
  }
  return { [Symbol.dispose]: () => run('umount', '-l', directory) };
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
