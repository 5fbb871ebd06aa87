/** The interface of stores that keep immutable objects by key, such as S3. */
import { KafkaError } from '@skarab/base';

/** What a store knows about an object. */
export interface ObjectInfo {
  /** The size in bytes. */
  readonly size: number;
  /** An opaque string that changes when the content does, such as S3's ETag. */
  readonly version: string;
}

export interface StoredObject extends ObjectInfo {
  readonly bytes: Uint8Array;
}

export interface ListedObject {
  readonly key: string;
  /** The size in bytes. */
  readonly size: number;
  /** When the object was stored, in milliseconds since the epoch. */
  readonly modifiedMs: number;
}

export interface ReadOptions {
  readonly signal: AbortSignal;
  readonly position: number;
  /** The size of the range in bytes, at least 1. */
  readonly size: number;
  /**
   * Takes the pieces of the range in order. A piece is valid only during the call, and none comes after the read has
   * ended.
   */
  receive(piece: Uint8Array): void;
}

export interface PutOptions {
  readonly signal: AbortSignal;
  /** The version that the put may replace, or null if the key must be unused. Default: it replaces any object. */
  readonly replaces?: string | null | undefined;
}

/**
 * Every request has a deadline, is retried a few times if a cloud is unavailable, and ends when its signal is aborted.
 *
 * @throws ObjectStoreError
 */
export interface ObjectStore {
  /**
   * Stores the concatenation of `parts`. Readers see all of it or nothing. A put that has failed may still take effect
   * later.
   */
  put(key: string, parts: readonly Uint8Array[], options: PutOptions): Promise<ObjectInfo>;
  /** Returns a whole object, or undefined if there is none. */
  get(key: string, signal: AbortSignal): Promise<StoredObject | undefined>;
  /** Returns undefined if there is no such object. */
  describe(key: string, signal: AbortSignal): Promise<ObjectInfo | undefined>;
  /**
   * Reads a range, or the part of the range that lies within the object. Returns the number of bytes read, or undefined
   * if there is no such object.
   */
  read(key: string, options: ReadOptions): Promise<number | undefined>;
  /**
   * Stores an object of any size with bounded memory. Readers see all of it or nothing. The source may reuse a piece
   * once the next one is requested. An error of the source is passed on as it is. After a failure, `delete` removes
   * what is left.
   */
  upload(key: string, pieces: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<void>;
  /** Deletes an object if it exists, and the unfinished uploads of its key. */
  delete(key: string, signal: AbortSignal): Promise<void>;
  /** Yields the objects whose keys begin with `prefix`, in any order. */
  list(prefix: string, signal: AbortSignal): AsyncIterable<ListedObject>;
  /** Closes the connections. */
  close(): void;
}

/**
 * Why a request to an object store has failed:
 * - `UNAVAILABLE`: the store cannot be reached, is overloaded or has not responded in time. Only this is retriable.
 * - `CONFLICT`: the key does not have the version that the put may replace.
 * - `REFUSED`: the credentials, the permissions, the bucket or the region are wrong.
 */
export type ObjectStoreErrorCode = 'UNAVAILABLE' | 'CONFLICT' | 'REFUSED';

export class ObjectStoreError extends KafkaError {
  override readonly name = 'ObjectStoreError';
  declare readonly code: ObjectStoreErrorCode;

  constructor(code: ObjectStoreErrorCode, message: string) {
    super(code, message, { retriable: code === 'UNAVAILABLE' });
  }
}
