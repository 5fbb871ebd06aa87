import type { Buffer } from 'node:buffer';
import { readFileSync, statSync } from 'node:fs';

const MAX_SIZE = 16 << 20;

/**
 * Reads a file whose path comes from a setting, such as a key store. API callers can choose such paths, so this
 * function refuses files that would block the event loop or fill the memory.
 *
 * @throws Error if the path is a pipe or a device, or if the file is larger than 16 MiB.
 * @throws Error if the file cannot be read.
 */
export function readNamedFile(path: string): Buffer {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats !== undefined && (!stats.isFile() || stats.size > MAX_SIZE))
    throw new Error(`${path} must be a regular file of at most 16 MiB`);
  return readFileSync(path);
}
