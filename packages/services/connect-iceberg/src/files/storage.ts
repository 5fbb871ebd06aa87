/**
 * Reads and writes files by their location. A catalog or a manifest can name any location, so each one is checked
 * against the worker's allowlists.
 */
import { dirname, relative, sep } from 'node:path';
import { LruCache } from '@skarab/connect-plugins/data';
import { PermanentError, type Properties, RetriableError } from '@skarab/connector';
import type { ObjectStore, StoredObject } from '@skarab/object-store';
import { DirectoryStore } from '@skarab/object-store/directory';
import type { S3StoreOptions } from '@skarab/object-store/s3';
import { isInside, parseLocation } from '../core/location.ts';
import type { Context } from '../iceberg-settings.ts';

export type OpenStore = (options: S3StoreOptions) => ObjectStore | Promise<ObjectStore>;

const openS3: OpenStore = async (options) => new (await import('@skarab/object-store/s3')).S3Store(options);

const ENCRYPTIONS = { s3: 'AES256', kms: 'aws:kms', 'dsse-kms': 'aws:kms:dsse' } as const;
const MAX_CACHED_FILES = 500;
const MAX_CACHED_SIZE = 16_384;
/** A catalog may vend new credentials with every response, and each set has its own client. */
const MAX_CLIENTS = 16;

/** Returns the credentials in `access-key-id` and its siblings. */
export function awsCredentialsOf(config: Properties, prefix: string) {
  const [accessKeyId, secretAccessKey, sessionToken] = ['access-key-id', 'secret-access-key', 'session-token'].map(
    (name) => config[prefix + name],
  );
  return accessKeyId && secretAccessKey
    ? { accessKeyId, secretAccessKey, ...(sessionToken && { sessionToken }) }
    : undefined;
}

/** The S3 clients and the cache that all tables of a task share. */
export class Stores {
  readonly context: Context;
  /** Small manifests and manifest lists, by location. They never change. */
  readonly cache = new LruCache<string, Uint8Array>(MAX_CACHED_FILES);
  readonly #open: OpenStore;
  readonly #clients = new Map<string, ObjectStore>();

  constructor(context: Context, open = openS3) {
    this.context = context;
    this.#open = open;
  }

  resolve(path: string): string {
    try {
      return this.context.resolveFile(path);
    } catch {
      throw new PermanentError(`${path} is not allowed. Add its directory to connector.allowed.paths of the worker.`);
    }
  }

  /** `config` has Iceberg's catalog properties. */
  async bucket(bucket: string, config: Properties): Promise<ObjectStore> {
    const { 's3.endpoint': endpoint, 'client.region': region = config['s3.region'], 's3.sse.key': key } = config;
    const credentials = awsCredentialsOf(config, 's3.');
    const encryption = config['s3.sse.type']?.toLowerCase();
    if (credentials === undefined && config['s3.remote-signing-enabled'] === 'true')
      throw new PermanentError(
        's3.remote-signing-enabled is not supported. Set iceberg.catalog.header.X-Iceberg-Access-Delegation=vended-credentials.',
      );
    if (!/^[\w-]*$/.test(region ?? '')) throw new PermanentError('client.region is not the name of a region');
    const url = endpoint ?? `https://s3.amazonaws.com/${bucket}`;
    this.context.checkUrl(endpoint === undefined ? url : 'iceberg.catalog.s3.endpoint', url, credentials === undefined);

    const options = {
      bucket,
      endpoint,
      region,
      credentials,
      usesPathStyle: config['s3.path-style-access']?.toLowerCase() === 'true',
      customerKey: encryption === 'custom' ? key : undefined,
      objects: {
        ServerSideEncryption: ENCRYPTIONS[encryption as 's3'],
        SSEKMSKeyId: encryption?.endsWith('kms') ? key : undefined,
      },
    };
    const id = JSON.stringify(options);
    const store = this.#clients.get(id) ?? (await this.#open({ ...options, clock: this.context.clock }));
    this.#clients.delete(id);
    this.#clients.set(id, store);
    for (const [oldId, old] of [...this.#clients].slice(0, -MAX_CLIENTS)) {
      old.close();
      this.#clients.delete(oldId);
    }
    return store;
  }

  close(): void {
    for (const store of this.#clients.values()) store.close();
  }
}

export class Storage {
  readonly #stores: Stores;
  readonly #signal: AbortSignal;
  readonly #root: string;
  readonly #configOf: (location: string) => Properties;

  /**
   * If `root` is a directory, it must exist. So a volume that is not mounted is an error, and not an empty warehouse.
   */
  constructor(stores: Stores, root: string, configOf: (location: string) => Properties) {
    this.#stores = stores;
    this.#signal = stores.context.signal;
    this.#root = root;
    this.#configOf = configOf;
  }

  async find(location: string): Promise<StoredObject | undefined> {
    const [store, key] = await this.#locate(location);
    return store.get(key, this.#signal);
  }

  /** Returns undefined if the file does not exist. */
  async versionOf(location: string): Promise<string | undefined> {
    const [store, key] = await this.#locate(location);
    return (await store.describe(key, this.#signal))?.version;
  }

  async readImmutable(location: string): Promise<Uint8Array> {
    const cached = this.#stores.cache.get(location);
    if (cached !== undefined) return cached;
    const found = await this.find(location);
    if (found === undefined) throw new MissingFileError(location);
    if (found.size <= MAX_CACHED_SIZE) this.#stores.cache.set(location, found.bytes);
    return found.bytes;
  }

  async readRange(location: string, position: number, size: number): Promise<Uint8Array> {
    const [store, key] = await this.#locate(location);
    const bytes = new Uint8Array(size);
    let filled = 0;
    const receive = (piece: Uint8Array): void => {
      bytes.set(piece, filled);
      filled += piece.length;
    };
    await store.read(key, { position, size, receive, signal: this.#signal });
    if (filled < size) throw new MissingFileError(location);
    return bytes;
  }

  /** Returns the file's version. With `replaces` null, the file must not exist. */
  async put(location: string, parts: readonly Uint8Array[], replaces?: null): Promise<string> {
    const [store, key] = await this.#locate(location);
    return (await store.put(key, parts, { replaces, signal: this.#signal })).version;
  }

  /** Writes a new file of any size. */
  async upload(location: string, pieces: AsyncIterable<Uint8Array>): Promise<void> {
    const [store, key] = await this.#locate(location);
    await store.upload(key, pieces, this.#signal).catch(async (error: unknown) => {
      await store.delete(key, this.#signal).catch(() => {});
      throw error;
    });
  }

  async delete(location: string): Promise<void> {
    const [store, key] = await this.#locate(location);
    await store.delete(key, this.#signal);
  }

  /** Yields the relative paths of the files in a directory that begin with `prefix`. */
  async *list(directory: string, prefix = ''): AsyncGenerator<string> {
    const [store, key] = await this.#locate(directory);
    const start = key.replace(/(?<=[^/])$/, '/');
    for await (const listed of store.list(start + prefix, this.#signal)) yield listed.key.slice(start.length);
  }

  async #locate(location: string): Promise<[ObjectStore, string]> {
    this.#signal.throwIfAborted();
    const { bucket, path } = parseLocation(location);
    if (bucket !== undefined) return [await this.#stores.bucket(bucket, this.#configOf(location)), path];
    const file = this.#stores.resolve(path);
    const root = isInside(`${location}/`, this.#root)
      ? this.#stores.resolve(parseLocation(this.#root).path)
      : dirname(file);
    return [new DirectoryStore({ root, clock: this.#stores.context.clock }), relative(root, file).replaceAll(sep, '/')];
  }
}

/** The error is retriable, because the snapshot that names the file may have expired meanwhile. */
export class MissingFileError extends RetriableError {
  constructor(location: string) {
    super(`The file ${location} is missing or too short`);
  }
}
