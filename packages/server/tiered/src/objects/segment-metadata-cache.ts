/** Loads, verifies and caches the manifests and indexes of segments. */
import { Buffer } from 'node:buffer';
import { type Clock, ConcurrencyLimit, messageOf, NewerFormatError } from '@skarab/base';
import { ObjectStoreError } from '@skarab/object-store';
import type { Bucket } from './bucket.ts';
import { LoadingCache } from './cache/loading-cache.ts';
import { decrypt, IV_SIZE, type KeyRing, TAG_SIZE } from './format/encryption.ts';
import {
  checkManifestVersion,
  decodeManifest,
  decodeSummary,
  INDEX_KINDS,
  MAX_MANIFEST_SIZE,
  type Manifest,
} from './format/manifest.ts';
import { buildObjectKeys, type ObjectKeys } from './format/object-keys.ts';
import { checksumOf } from './format/pieces.ts';
import type { IndexKind, NamedSegment, SegmentSummary, StoredSegment, StoreStats } from './segment-store.ts';
import type { StoreSettings } from './settings/read-properties.ts';

/** A segment whose manifest has been read. */
export interface OpenSegment extends Manifest {
  readonly id: string;
  readonly keys: ObjectKeys;
}

/**
 * The indexes of a segment by kind. A damaged index maps to its error, so that the other indexes from the same request
 * remain usable.
 */
type Indexes = ReadonlyMap<IndexKind, Uint8Array | Error>;

/**
 * The groups of indexes that are loaded with one request. The time index is loaded together with the offset index,
 * because a timestamp search needs both.
 */
const GROUPS: Readonly<Record<string, readonly IndexKind[]>> = {
  ...Object.fromEntries(INDEX_KINDS.map((kind) => [kind, [kind]])),
  timestamp: ['offset', 'timestamp'],
  all: INDEX_KINDS,
};
const SMALL_INDEXES_SIZE = 64 << 10;
const ENTRY_OVERHEAD = 1024;
const BYTES_PER_MANIFEST = 8192;
const MAX_MANIFEST_LOADS = 32;
const MAX_INDEX_LOADS = 16;
const EMPTY = new Uint8Array();

export class SegmentMetadataCache {
  readonly #prefix: string;
  readonly #bucket: Bucket;
  readonly #keyRing: KeyRing;
  readonly #clock: Clock;
  readonly #manifests: LoadingCache<OpenSegment>;
  readonly #indexes: LoadingCache<Indexes>;
  readonly #manifestLoads = new ConcurrencyLimit(MAX_MANIFEST_LOADS);
  readonly #indexLoads = new ConcurrencyLimit(MAX_INDEX_LOADS);

  constructor({ prefix, caches }: StoreSettings, bucket: Bucket, keyRing: KeyRing, clock: Clock, stats: StoreStats) {
    this.#prefix = prefix;
    this.#bucket = bucket;
    this.#keyRing = keyRing;
    this.#clock = clock;

    this.#manifests = new LoadingCache({
      clock,
      stats: stats.caches.manifests,
      maxLength: caches.manifestCacheLength,
      maxSize: caches.manifestCacheLength * BYTES_PER_MANIFEST,
      retentionMs: caches.manifestRetentionMs,
      sizeOf: ({ positions, checksums }) => ENTRY_OVERHEAD + (positions?.byteLength ?? 0) + (checksums?.length ?? 0),
    });

    this.#indexes = new LoadingCache({
      clock,
      stats: stats.caches.indexes,
      maxLength: Number.POSITIVE_INFINITY,
      maxSize: caches.indexCacheSize,
      retentionMs: caches.indexRetentionMs,
      sizeOf: (indexes) =>
        [...indexes.values()].reduce((sum, index) => sum + (index instanceof Error ? 0 : index.length), ENTRY_OVERHEAD),
    });
  }

  /** Whether loads of manifests or indexes are queued. A prefetch would then delay a waiting reader. */
  get isBusy(): boolean {
    return this.#manifestLoads.waitingCount + this.#indexLoads.waitingCount > 0;
  }

  /** Returns the segment with its manifest if the manifest is cached, and undefined otherwise. */
  peek(segment: StoredSegment): OpenSegment | undefined {
    return this.#manifests.peek(segment.id);
  }

  open(segment: StoredSegment): Promise<OpenSegment> {
    return this.#manifests.get(segment.id, () => this.#manifestLoads.run(() => this.#loadManifest(segment)));
  }

  summaryOf(segment: NamedSegment): Promise<SegmentSummary> {
    const keys = buildObjectKeys({ ...segment, size: 0, customMetadata: null }, this.#prefix);
    return this.#manifestLoads.run(() =>
      this.#readManifest(keys, (bytes) => decodeSummary(bytes, segment.startOffset)),
    );
  }

  async sizesOf(segment: StoredSegment): Promise<[number, number]> {
    const { positions, fileSize, indexes } = await this.#manifestLoads.run(() => this.#loadManifest(segment));
    return [positions?.at(-1) ?? fileSize, INDEX_KINDS.reduce((sum, kind) => sum + (indexes[kind]?.size ?? 0), 0)];
  }

  async index(segment: StoredSegment, kind: IndexKind): Promise<Uint8Array> {
    const open = await this.open(segment);
    if (!open.indexes[kind]?.size) return EMPTY;
    const size = INDEX_KINDS.reduce((sum, other) => sum + (open.indexes[other]?.size ?? 0), 0);
    const isWithTimes = kind === 'offset' && this.#indexes.has(`${segment.id}/timestamp`);
    const group = size <= SMALL_INDEXES_SIZE ? 'all' : isWithTimes ? 'timestamp' : kind;
    try {
      const load = (): Promise<Indexes> => this.#indexLoads.run(() => this.#loadIndexes(open, GROUPS[group]!));
      const index = (await this.#indexes.get(`${segment.id}/${group}`, load)).get(kind)!;
      if (index instanceof Error) throw index;
      return index;
    } catch (error) {
      // Drop the cached manifest. It may have been corrupted in transit, and so be the real cause of this error.
      if (!(error instanceof ObjectStoreError)) this.forget(segment);
      throw error;
    }
  }

  forget({ id }: StoredSegment): void {
    this.#manifests.delete(id);
    for (const group of Object.keys(GROUPS)) this.#indexes.delete(`${id}/${group}`);
  }

  resizeIndexCache(size: number): void {
    this.#indexes.resize(size);
  }

  clear(): void {
    this.#manifests.clear();
    this.#indexes.clear();
  }

  async #loadManifest(segment: StoredSegment): Promise<OpenSegment> {
    const keys = buildObjectKeys(segment, this.#prefix);
    return this.#readManifest(keys, (bytes) => ({
      id: segment.id,
      keys,
      ...decodeManifest(bytes, segment, (key) => this.#keyRing.unwrap(key)),
    }));
  }

  async #readManifest<Result>(keys: ObjectKeys, decode: (bytes: Buffer) => Result): Promise<Result> {
    const pieces: Uint8Array[] = [];
    await this.#bucket.read(keys.manifest, 0, MAX_MANIFEST_SIZE, (piece) => pieces.push(new Uint8Array(piece)));
    try {
      const bytes = Buffer.concat(pieces);
      checkManifestVersion(bytes, keys.manifest);
      return decode(bytes);
    } catch (error) {
      if (error instanceof ObjectStoreError || error instanceof NewerFormatError) throw error;
      throw this.#bucket.damaged(keys.manifest, error instanceof SyntaxError ? 'it is not JSON' : messageOf(error));
    }
  }

  /** Loads several indexes with one request. They must be adjacent in the index object. */
  async #loadIndexes(segment: OpenSegment, kinds: readonly IndexKind[]): Promise<Indexes> {
    const { keys, indexes } = segment;
    const stored = new Map(
      kinds.filter((kind) => indexes[kind]?.size).map((kind) => [kind, new Uint8Array(indexes[kind]!.size)]),
    );
    await this.#bucket.readInto(keys.indexes, indexes[kinds[0]!]!.position, [...stored.values()]);
    const loaded = new Map<IndexKind, Uint8Array | Error>();
    for (const [kind, bytes] of stored)
      loaded.set(
        kind,
        (await this.#verified(segment, kind, bytes)) ??
          this.#bucket.damaged(keys.indexes, `the ${kind} index does not match its checksum`),
      );
    return loaded;
  }

  async #verified(
    { indexes, dataKey }: OpenSegment,
    kind: IndexKind,
    bytes: Uint8Array,
  ): Promise<Uint8Array | undefined> {
    const { checksum } = indexes[kind]!;
    if (checksum !== undefined && checksum !== checksumOf([bytes])) return undefined;
    if (dataKey === undefined) return bytes;
    const pieces = [bytes.subarray(0, IV_SIZE), bytes.subarray(IV_SIZE, -TAG_SIZE), bytes.subarray(-TAG_SIZE)];
    return decrypt(pieces, dataKey, this.#clock).then(
      () => pieces[1],
      () => undefined,
    );
  }
}
