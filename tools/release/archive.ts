/** Tar archives that depend only on their entries: not on the time, the user, or the order of files on a disk. */
import { createReadStream, createWriteStream, statSync } from 'node:fs';
import { dirname } from 'node:path/posix';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { Header } from 'tar';

export type Entry = {
  /** Relative, without a slash at its end. */
  readonly path: string;
  readonly mode: number;
  /** Default: root. */
  readonly owner?: { readonly uid: number; readonly gid: number };
} & (
  | { readonly content: string | Uint8Array }
  /** The path of a file to copy. */
  | { readonly file: string }
  /** The target of a symbolic link. */
  | { readonly link: string }
  | { readonly directory: true }
);

/** The modification time of all entries. It is not 0, which some tools treat as an error. */
export const ENTRY_TIME = new Date('2026-01-01T00:00:00Z');
const BLOCK_BYTES = 512;

/** Returns the entries moved into a directory. */
export function under(directory: string, entries: readonly Entry[]): Entry[] {
  return entries.map((entry) => ({ ...entry, path: `${directory}/${entry.path}` }));
}

/**
 * Returns the entries sorted by path, with the directories that they lack. Of two entries with one path, the later one
 * stays.
 */
export function completed(entries: readonly Entry[]): Entry[] {
  const byPath = new Map(entries.map((entry) => [entry.path, entry]));
  for (const entry of entries) {
    for (let path = dirname(entry.path); path !== '.' && !byPath.has(path); path = dirname(path))
      byPath.set(path, { path, mode: 0o755, directory: true });
  }
  return [...byPath.keys()].sort().map((path) => byPath.get(path)!);
}

export function sizeOf(entry: Entry): number {
  if ('file' in entry) return statSync(entry.file).size;
  return 'content' in entry ? Buffer.byteLength(entry.content) : 0;
}

function headerOf(entry: Entry, size: number): Buffer {
  const { path, mode, owner = { uid: 0, gid: 0 } } = entry;
  const common = { path, mode, uid: owner.uid, gid: owner.gid, size, mtime: ENTRY_TIME };
  let header = new Header({ ...common, type: 'File' });
  if ('directory' in entry) header = new Header({ ...common, type: 'Directory', path: `${path}/` });
  if ('link' in entry) header = new Header({ ...common, type: 'SymbolicLink', linkpath: entry.link });
  const block = Buffer.alloc(BLOCK_BYTES);
  if (header.encode(block)) throw new RangeError(`${path} does not fit a tar header; choose a shorter name in ASCII`);
  return block;
}

/** Yields the bytes of the archive. */
export async function* tarOf(entries: readonly Entry[]): AsyncGenerator<Uint8Array> {
  for (const entry of completed(entries)) {
    const size = sizeOf(entry);
    yield headerOf(entry, size);
    if ('file' in entry) yield* createReadStream(entry.file, { highWaterMark: 1024 * 1024 });
    if ('content' in entry) yield Buffer.from(entry.content);
    yield Buffer.alloc(-size & (BLOCK_BYTES - 1));
  }
  yield Buffer.alloc(2 * BLOCK_BYTES);
}

/** Writes the archive. With `gzipLevel`, from 0 (stored) to 9, it is a `.tar.gz`. */
export async function writeTar(path: string, entries: readonly Entry[], gzipLevel?: number): Promise<void> {
  const output = createWriteStream(path);
  if (gzipLevel === undefined) await pipeline(tarOf(entries), output);
  else await pipeline(tarOf(entries), createGzip({ level: gzipLevel, chunkSize: 1024 * 1024 }), output);
}
