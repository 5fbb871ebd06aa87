/**
 * The operating system's random number generator. This reads the random device file if there is one, because loading
 * node:crypto takes a lot of memory.
 */
import { closeSync, openSync, readSync } from 'node:fs';
import { crypto } from './node-crypto.ts';
import type { Random } from './random.ts';

/**
 * Returns a generator that reads random bytes from the file `device`, and falls back on node:crypto if reading fails.
 */
export function createRandom(device: string): Random {
  return {
    next: () => Math.random(),
    int: (bound) => Math.floor(Math.random() * bound),
    bytes: (length) => read(device, length) ?? crypto().randomBytes(length),
  };
}

export const systemRandom: Random = createRandom('/dev/urandom');

/** Reads `length` bytes from a device. Returns undefined if the device cannot be read or has too few bytes. */
function read(device: string, length: number): Uint8Array | undefined {
  const bytes = new Uint8Array(length);
  try {
    const descriptor = openSync(device, 'r');
    try {
      return readSync(descriptor, bytes) === length ? bytes : undefined;
    } finally {
      closeSync(descriptor);
    }
  } catch {
    return undefined;
  }
}
