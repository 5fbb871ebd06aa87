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
   * Called with each piece of the range, in order. A piece is valid only during the call. It is never called after
   * `read` has settled.
   */
  receive(piece: Uint8Array): void;
}

export interface PutOptions {
  readonly signal: AbortSignal;
  /**
   * Makes the put conditional: the existing object must have this version, or must not exist if this is null. By
   * default, the put is unconditional.
   */
  readonly replaces?: string | null | undefined;
}

/**
 * A store of objects by key. Every request has a deadline, and is canceled when its signal aborts. Requests to a cloud
 * store are retried a few times if the store is unavailable.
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
  /** Returns the object's size and version, or undefined if there is no such object. */
  describe(key: string, signal: AbortSignal): Promise<ObjectInfo | undefined>;
  /**
   * Reads a range, or the part of the range that lies within the object. Returns the number of bytes read, or undefined
   * if there is no such object.
   */
  read(key: string, options: ReadOptions): Promise<number | undefined>;
  /**
   * Stores an object of any size with bounded memory. Readers see all of it or nothing.
   *
   * The `pieces` iterator may reuse a piece's buffer once the next piece is requested. If the iterator throws, its
   * error is rethrown unchanged. After a failure, call `delete` to remove the unfinished upload.
   */
  upload(key: string, pieces: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<void>;
  /** Deletes an object if it exists. Also deletes any unfinished uploads for the same key. */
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
