/**
 * The port for whole segments in remote storage.
 * Source: org.apache.kafka.server.log.remote.storage.RemoteStorageManager.
 */
import { type ByteSource, KafkaError, type Uuid } from '@skarab/base';
import type { ClosedSegment, SegmentContent } from '@skarab/log';
import type { ListedObject } from '@skarab/object-store';
import type { ThreadLoad } from '@skarab/threads';
import type { BatchWindow, Cursor, WantedBatches } from '../core/batch-window.ts';

/** The fields that identify the objects of one copy of a segment. */
export interface StoredSegment {
  readonly topic: string;
  readonly topicId: Uuid;
  readonly partition: number;
  /** The ID of this copy. Each attempt to copy a segment gets a new ID. */
  readonly id: Uuid;
  readonly startOffset: number;
  /** The size of the segment's log file in bytes. */
  readonly size: number;
  /** The custom metadata that `copy` returned for this segment. */
  readonly customMetadata: Uint8Array | null;
}

export type IndexKind = 'offset' | 'timestamp' | 'producerSnapshot' | 'leaderEpoch' | 'transaction';

export interface SegmentFiles {
  /** The log file. The caller releases it after the copy has ended. */
  readonly log: ByteSource;
  /** The bytes of each file as they are on disk. Only the transaction index can be null. */
  readonly indexes: Readonly<Record<IndexKind, Uint8Array | null>>;
}

export interface CopyOptions {
  readonly signal: AbortSignal;
  /**
   * Called before each piece of the log file is read. The copy waits for the returned promise, so the caller can use
   * this to limit the copy rate.
   */
  pace(sizeInBytes: number): Promise<void>;
}

/** The segment fields that can be parsed from an object key. */
export type NamedSegment = Omit<StoredSegment, 'size' | 'customMetadata'>;

export interface SegmentObject extends ListedObject {
  /** Undefined if the object belongs to no segment. */
  readonly segment: NamedSegment | undefined;
  /**
   * True if the object is a manifest. The manifest is stored last and deleted first, so its presence shows that the
   * segment is complete.
   */
  readonly isManifest: boolean;
}

/** The description of a segment's records that its manifest stores. */
export type SegmentSummary = Omit<ClosedSegment, 'startOffset'>;

export interface CacheStats {
  hits: number;
  misses: number;
  /** The current size in bytes. */
  size: number;
}

/** The store's counters, accumulated since it was opened. */
export interface StoreStats {
  readRequests: number;
  /** The number of uploaded objects. A multipart upload counts once. */
  uploads: number;
  deletions: number;
  failedRequests: number;
  /** How often an object was missing or damaged. */
  damagedReads: number;
  downloadedBytes: number;
  uploadedBytes: number;
  readonly caches: Readonly<Record<'memory' | 'disk' | 'indexes' | 'manifests', CacheStats>>;
}

export function newStats(): StoreStats {
  const cache = (): CacheStats => ({ hits: 0, misses: 0, size: 0 });
  return {
    readRequests: 0,
    uploads: 0,
    deletions: 0,
    failedRequests: 0,
    damagedReads: 0,
    downloadedBytes: 0,
    uploadedBytes: 0,
    caches: { memory: cache(), disk: cache(), indexes: cache(), manifests: cache() },
  };
}

/**
 * Stores and reads whole segments. Every request to the store has a deadline, so no call hangs forever.
 *
 * @throws ObjectStoreError if a request to the store fails.
 * @throws DamagedSegmentError if an object of a segment is missing or damaged.
 */
export interface SegmentStore {
  readonly stats: Readonly<StoreStats>;
  /** Returns the load of the store's threads, if it has any. */
  threads?(): readonly ThreadLoad[];
  /** The setting `request.timeout.ms`. */
  readonly timeoutMs: number;
  /** The setting `unverified.start.timeout.ms`; Infinity if it is not set. */
  readonly unverifiedStartTimeoutMs: number;
  /**
   * Validates all batches of a local log file before its copy. The caller releases `log` after the call has ended.
   *
   * @throws StorageError if the file cannot be read.
   */
  inspect(log: ByteSource, startOffset: number, signal: AbortSignal): Promise<SegmentContent>;
  /**
   * Stores the objects of a segment, and returns its custom metadata. After a failure, the caller must `delete` the
   * segment.
   */
  copy(segment: StoredSegment & SegmentSummary, files: SegmentFiles, options: CopyOptions): Promise<Uint8Array | null>;
  /** Deletes all objects of a segment, including unfinished uploads. */
  delete(segment: StoredSegment, signal: AbortSignal): Promise<void>;
  /** Returns the bytes of an index, which the caller must not change. A missing transaction index is empty. */
  index(segment: StoredSegment, kind: IndexKind): Promise<Uint8Array>;
  /**
   * Fills `target` with the bytes of the log file from `position`. The range must lie within the file.
   *
   * Callers share downloads and caches. A caller that reads sequentially passes `following`. The store then prefetches
   * the rest of this segment, and after that the manifests and data of the segments that `following` yields.
   */
  read(
    segment: StoredSegment,
    position: number,
    target: Uint8Array,
    following?: Iterable<StoredSegment>,
  ): Promise<void>;
  /**
   * Like `read` from the position of `cursor`, but also validates the batches and selects the wanted ones.
   *
   * The call detaches the whole buffer of `target`, even if it fails. The returned records are a view of that memory.
   *
   * @throws CorruptDataError if a batch is invalid.
   */
  scan(
    segment: StoredSegment,
    cursor: Cursor,
    wanted: WantedBatches,
    target: Uint8Array,
    following?: Iterable<StoredSegment>,
  ): Promise<BatchWindow>;
  /** Removes a segment from all caches, because the caller has found damage in its bytes. */
  forget(segment: StoredSegment): void;
  /**
   * Limits the index cache to `size` bytes from now on. If the store's settings have a lower limit, that limit still
   * applies.
   */
  limitIndexCache(size: number): void;
  /**
   * Checks the store by writing, reading, listing and deleting a small object. The object's key ends with `name`, or is
   * random if `name` is absent.
   *
   * @throws ObjectStoreError if the check fails. Its message says in one sentence what is wrong.
   */
  check(signal: AbortSignal, name?: string): Promise<void>;
  /**
   * Yields the objects of a partition, in any order. Without a partition, yields all objects below the prefix, except
   * the test objects that `check` writes.
   */
  list(
    signal: AbortSignal,
    partition?: Pick<NamedSegment, 'topic' | 'topicId' | 'partition'>,
  ): AsyncIterable<SegmentObject>;
  /** Reads the manifest of a segment, without using the segment's remote log metadata. */
  summaryOf(segment: NamedSegment): Promise<SegmentSummary>;
  /**
   * Returns the sizes in bytes that a segment's log object and index object must have. The manifest is read again from
   * the store.
   */
  sizesOf(segment: StoredSegment): Promise<readonly [number, number]>;
  /**
   * Checks, without any cache, that the manifest of a segment is valid and that the segment's other objects have the
   * sizes that the manifest states.
   */
  confirm(segment: StoredSegment, signal: AbortSignal): Promise<void>;
  /**
   * Returns the keys of the objects that a finished copy has: log, indexes and manifest. Custom metadata can put them
   * below another prefix.
   */
  keysOf(segment: StoredSegment): readonly string[];
  /** Returns whether an object exists. */
  has(key: string, signal: AbortSignal): Promise<boolean>;
  /** Ends all downloads, and closes the object store. */
  close(): Promise<void>;
}

/** An object of a segment is missing, or its bytes are not those that were stored. The message names the object. */
export class DamagedSegmentError extends KafkaError {
  override readonly name = 'DamagedSegmentError';

  constructor(message: string) {
    super('DAMAGED_SEGMENT', message);
  }
}
