/**
 * Replaces the package `@node-rs/crc32` in the single executable. It loads the native addon that is embedded in the
 * executable.
 */
import { closeSync, existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { getRawAsset } from 'node:sea';
import { getEnvironmentData } from 'node:worker_threads';
import { loadLibc } from '@skarab/base';

const MFD_CLOEXEC = 1;
const addon = new Uint8Array(getRawAsset('crc32.node'));

function open(path: string): { crc32c?: unknown } {
  const module = { exports: {} };
  process.dlopen(module, path);
  return module.exports;
}

/**
 * Returns the path of an in-memory file that contains the addon. Such a file needs no writable directory. All threads
 * use the same file, so that the process maps the addon only once.
 */
function memoryFile(): string | undefined {
  const shared = new Int32Array(getEnvironmentData('skarab:addon') as SharedArrayBuffer);
  if (Atomics.load(shared, 0) === 0) {
    const libc = loadLibc<{ memfd_create(name: string, flags: number): number }>({
      memfd_create: { arguments: ['string', 'u32'], return: 'i32' },
    });
    const fd = existsSync('/proc/self/fd') ? (libc?.functions.memfd_create('crc32.node', MFD_CLOEXEC) ?? -1) : -1;
    if (fd < 0) return undefined;
    writeFileSync(fd, addon);
    if (Atomics.compareExchange(shared, 0, 0, fd) !== 0) closeSync(fd);
  }
  return `/proc/self/fd/${Atomics.load(shared, 0)}`;
}

function openTemporaryFile(): { crc32c?: unknown } {
  const directory = mkdtempSync(join(tmpdir(), 'skarab-addon-'));
  try {
    writeFileSync(join(directory, 'crc32.node'), addon);
    return open(join(directory, 'crc32.node'));
  } finally {
    // Windows cannot delete a library that is in use.
    if (process.platform !== 'win32') rmSync(directory, { recursive: true });
  }
}

const path = memoryFile();
export const { crc32c } = path === undefined ? openTemporaryFile() : open(path);
