/**
 * The file `.skarab_directories`, which lists the ID of every directory that a broker has had since it was formatted.
 *
 * The metadata may assign a replica to a directory that the broker does not have. If the broker still has every listed
 * directory, that one belonged to a machine that the broker replaces, and is gone. Otherwise it may only be unmounted.
 * The first start writes the file before any other, so an interrupted start does not change the result.
 */
import { Buffer } from 'node:buffer';
import { FORMATS, parseVersioned, type Uuid } from '@skarab/base';
import type { Storage } from '@skarab/storage';

/**
 * Adds the current directories to the file. Returns true if the broker is known to have had no others.
 *
 * @throws NewerFormatError
 * @throws StorageError
 */
export async function trackDirectories(
  storage: Storage,
  metadataLogDir: string,
  current: readonly Uuid[],
  isFirstStart: boolean,
): Promise<boolean> {
  const path = `${metadataLogDir}/.skarab_directories`;
  const known = readIds(storage, path) ?? (isFirstStart ? [] : undefined);
  if (known === undefined) return false;

  const ids = [...new Set([...known, ...current])];
  const { version } = FORMATS['known-directories'];
  if (ids.length > known.length) await storage.replaceFileDurably(path, Buffer.from(JSON.stringify({ version, ids })));
  return ids.length === current.length;
}

function readIds(storage: Storage, path: string): Uuid[] | undefined {
  try {
    return parseVersioned<{ ids?: Uuid[] } | null>(
      'known-directories',
      Buffer.from(storage.readFile(path) ?? []).toString(),
      path,
    )?.ids;
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}
