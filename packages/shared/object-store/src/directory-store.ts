/**
 * An object store in a directory, with a file for each object. Each file is written under a temporary name, synced, and
 * then renamed.
 */
import { Buffer } from 'node:buffer';
import type { BigIntStats } from 'node:fs';
import { type FileHandle, link, mkdir, open, readdir, rename, rm, rmdir, stat, unlink } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { ConcurrencyLimit, crypto, freeMemory } from '@skarab/base';
import {
  type ListedObject,
  type ObjectInfo,
  type ObjectStore,
  ObjectStoreError,
  type PutOptions,
  type ReadOptions,
  type StoredObject,
} from './object-store.ts';
import { SLICE_BYTES } from './parts.ts';
import { type Failure, type RequestOptions, Requests } from './requests.ts';

export interface DirectoryStoreOptions extends RequestOptions {
  /**
   * The store's directory, which must exist. The store never creates it, because a missing directory may be a volume
   * that is not mounted.
   */
  readonly root: string;
}

/** The subdirectory of the root that holds unfinished uploads. It is removed when it is empty. */
const UPLOADS = '.uploads';
/**
 * The maximum number of attempts to create a directory and use it. Retries are needed because deleting another key
 * removes empty directories, possibly including the one just created.
 */
const MAX_ATTEMPTS = 10;
/**
 * An upload is synced each time it has grown by this much. Frequent syncs are short, so they do not delay the logs on
 * the same disk for long.
 */
const SYNC_BYTES = 16 << 20;
/**
 * Limits how many threads of Node's pool all directory stores together may use. The logs need the remaining threads,
 * even while a network file system hangs.
 *
 * Each slot runs one system call at a time. An operation keeps its slot even after its deadline, because a system call
 * cannot be aborted.
 */
const threads = new ConcurrencyLimit(2);

export class DirectoryStore implements ObjectStore {
  readonly #root: string;
  readonly #requests: Requests;
  /** A lock that makes the version check and the rename atomic within this process. */
  readonly #replacing = new ConcurrencyLimit(1);

  constructor(options: DirectoryStoreOptions) {
    this.#root = resolve(options.root);
    // Do not retry: the file system has retried already, and a call that has missed its deadline still occupies a
    // thread.
    this.#requests = new Requests(`the directory ${this.#root}`, failureOf, { ...options, maxAttempts: 1 });
  }

  put(key: string, parts: readonly Uint8Array[], options: PutOptions): Promise<ObjectInfo> {
    return this.#write(key, parts, options);
  }

  async upload(key: string, pieces: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<void> {
    await this.#write(key, pieces, { signal });
  }

  get(key: string, signal: AbortSignal): Promise<StoredObject | undefined> {
    return this.#find(`read ${key}`, signal, async () => {
      const file = await open(this.#pathOf(key));
      try {
        return { ...infoOf(await file.stat({ bigint: true })), bytes: await file.readFile() };
      } finally {
        await file.close();
      }
    });
  }

  describe(key: string, signal: AbortSignal): Promise<ObjectInfo | undefined> {
    return this.#find(`look up ${key}`, signal, async () => {
      const status = await stat(this.#pathOf(key), { bigint: true });
      return status.isFile() ? infoOf(status) : undefined;
    });
  }

  read(key: string, { position, size, signal, receive }: ReadOptions): Promise<number | undefined> {
    return this.#find(`read ${key}`, signal, async (limited) => {
      const file = await open(this.#pathOf(key));
      const buffer = Buffer.allocUnsafeSlow(Math.min(size, SLICE_BYTES));
      try {
        let count = 0;
        while (count < size) {
          const { bytesRead } = await file.read(buffer, 0, Math.min(buffer.length, size - count), position + count);
          limited.throwIfAborted();
          if (bytesRead === 0) break;
          receive(buffer.subarray(0, bytesRead));
          count += bytesRead;
        }
        return count;
      } finally {
        freeMemory(buffer);
        await file.close();
      }
    });
  }

  async delete(key: string, signal: AbortSignal): Promise<void> {
    await this.#find(`delete ${key}`, signal, async () => {
      const path = this.#pathOf(key);
      const upload = this.#uploadPathOf(key);
      for (const name of await readdir(dirname(upload)).catch(unlessMissing([])))
        if (name.startsWith(basename(upload))) await rm(join(dirname(upload), name), { force: true });
      await this.#prune(dirname(upload));
      await unlink(path)
        .then(() => syncDirectory(dirname(path)))
        .catch(unlessMissing(undefined));
      await this.#prune(dirname(path));
      await this.#requireRoot();
    });
  }

  list(prefix: string, signal: AbortSignal): AsyncIterable<ListedObject> {
    return this.#listBelow('', prefix, signal);
  }

  close(): void {}

  async *#listBelow(parent: string, prefix: string, signal: AbortSignal): AsyncGenerator<ListedObject> {
    const entries = await this.#find('list the objects', signal, () =>
      readdir(join(this.#root, parent), { withFileTypes: true }),
    );
    for (const entry of entries ?? []) {
      const key = parent + entry.name;
      if (key === UPLOADS || key === 'lost+found') continue;
      if (entry.isDirectory()) {
        if (key.startsWith(prefix) || prefix.startsWith(`${key}/`)) yield* this.#listBelow(`${key}/`, prefix, signal);
      } else if (key.startsWith(prefix)) {
        const status = await this.#find(`look up ${key}`, signal, () => stat(join(this.#root, key)));
        if (status !== undefined) yield { key, size: status.size, modifiedMs: Math.floor(status.mtimeMs) };
      }
    }
  }

  async #write(
    key: string,
    pieces: Iterable<Uint8Array> | AsyncIterable<Uint8Array>,
    { signal, replaces }: PutOptions,
  ): Promise<ObjectInfo> {
    const path = this.#pathOf(key);
    const upload = this.#uploadPathOf(key) + crypto().randomUUID();
    const step = <Result>(work: () => Promise<Result>, size = 0): Promise<Result> =>
      this.#requests.send(`store ${key}`, signal, (limited) => threads.run(work, limited), size);
    let opening: Promise<FileHandle> | undefined;

    try {
      const file = await step(() => {
        opening = this.#inDirectory(dirname(upload), () => open(upload, 'wx'));
        return opening;
      });
      let unsynced = 0;

      for await (const piece of pieces) {
        await step(() => file.writeFile(piece), piece.length);
        unsynced += piece.length;
        if (unsynced < SYNC_BYTES) continue;
        await step(() => file.datasync(), unsynced);
        unsynced = 0;
      }

      await step(() => file.sync(), unsynced);
      const info = infoOf(await step(() => file.stat({ bigint: true })));
      await step(() => this.#inDirectory(dirname(path), () => this.#publish(upload, path, replaces)));

      // Sync every directory up to the root, because another upload may have created one of them without syncing it
      // yet.
      for (let child = path; child !== this.#root; child = dirname(child))
        await step(() => syncDirectory(dirname(child)));
      return info;
    } finally {
      const cleaning = opening && this.#cleanUp(key, upload, opening);
      // Wait for the cleanup unless the caller has aborted, because the directory may hang.
      if (!signal.aborted) await cleaning;
    }
  }

  /**
   * Closes and removes the temporary file of an upload. The cleanup continues in the background after a timeout,
   * because the file must be closed even if opening it finishes late.
   */
  async #cleanUp(key: string, upload: string, opening: Promise<FileHandle>): Promise<void> {
    const cleanUp = async (): Promise<void> => {
      const file = await opening;
      await threads.run(async () => {
        await file.close();
        await rm(upload, { force: true });
        await this.#prune(dirname(upload));
      });
    };
    await this.#requests.find(`clean up after ${key}`, new AbortController().signal, cleanUp).catch(() => {});
  }

  async #publish(upload: string, path: string, replaces: PutOptions['replaces']): Promise<void> {
    if (replaces === undefined) return rename(upload, path);
    if (replaces === null) return link(upload, path);
    await this.#replacing.run(async () => {
      const version = await stat(path, { bigint: true }).then((status) => infoOf(status).version, unlessMissing(null));
      if (version !== replaces) throw new ObjectStoreError('CONFLICT', `${path} was changed by another client`);
      await rename(upload, path);
    });
  }

  async #inDirectory<Result>(directory: string, work: () => Promise<Result>): Promise<Result> {
    for (let attempt = 1; ; attempt++) {
      await this.#requireRoot();
      try {
        await mkdir(directory, { recursive: true });
        return await work();
      } catch (error) {
        if (attempt === MAX_ATTEMPTS || !isMissing(error)) throw error;
      }
    }
  }

  /** Removes a directory and then its parents, stopping at the first one that is not empty. */
  async #prune(directory: string): Promise<void> {
    try {
      for (let path = directory; path !== this.#root; path = dirname(path)) await rmdir(path);
    } catch {
      // Ignore the error: the directory has other files, or is already gone.
    }
  }

  /** Runs a request for an object, and distinguishes a missing object from a missing root directory. */
  #find<Result>(
    what: string,
    signal: AbortSignal,
    work: (signal: AbortSignal) => Promise<Result>,
  ): Promise<Result | undefined> {
    const run = (limited: AbortSignal): Promise<Result> =>
      work(limited).catch(async (error: unknown) => {
        if (isMissing(error)) await this.#requireRoot();
        throw error;
      });
    return this.#requests.find(what, signal, (limited) => threads.run(() => run(limited), limited));
  }

  async #requireRoot(): Promise<void> {
    if (!(await stat(this.#root).then((status) => status.isDirectory(), unlessMissing(false))))
      throw new ObjectStoreError(
        'REFUSED',
        `The directory ${this.#root} does not exist; create or mount it, or correct its name`,
      );
  }

  #pathOf(key: string): string {
    const names = key.split('/');
    if (names[0] === UPLOADS || names.some((name) => ['', '.', '..'].includes(name) || /[\\\0]/.test(name)))
      throw new ObjectStoreError(
        'REFUSED',
        `The key ${key} does not name a file below ${this.#root}; check the prefix`,
      );
    return join(this.#root, key);
  }

  /** Returns the common path prefix of all uploads of a key. */
  #uploadPathOf(key: string): string {
    return join(this.#root, UPLOADS, `${crypto().hash('sha256', Buffer.from(key))}-`);
  }
}

const infoOf = ({ size, ino, mtimeNs }: BigIntStats): ObjectInfo => ({
  size: Number(size),
  version: `${ino}-${mtimeNs}-${size}`,
});

const isMissing = (error: unknown): boolean =>
  ['ENOENT', 'ENOTDIR'].includes((error as NodeJS.ErrnoException).code ?? '');

const unlessMissing =
  <Value>(value: Value) =>
  (error: unknown): Value => {
    if (isMissing(error)) return value;
    throw error;
  };

async function syncDirectory(path: string): Promise<void> {
  const directory = await open(path);
  await directory.sync().finally(() => directory.close());
}

function failureOf(error: NodeJS.ErrnoException): Failure {
  if (isMissing(error)) return 'missing';
  if (error.code === 'EEXIST' && error.syscall === 'link') return { code: 'CONFLICT', reason: 'it exists already' };
  if (['EACCES', 'EPERM', 'EROFS'].includes(error.code ?? ''))
    return {
      code: 'REFUSED',
      reason: `access is denied (${error.code}); the user of this process must be able to read and write there`,
    };
  return { code: 'UNAVAILABLE', reason: error.message };
}
