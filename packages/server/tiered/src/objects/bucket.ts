/**
 * Wraps the object store for segments: counts requests, and reports a missing or truncated object as a damaged segment.
 */
import { type ObjectStore, ObjectStoreError } from '@skarab/object-store';
import { pieceWriter } from './format/pieces.ts';
import { DamagedSegmentError, type StoreStats } from './segment-store.ts';

export class Bucket {
  readonly #store: ObjectStore;
  readonly #stats: StoreStats;
  readonly #closing = new AbortController();

  constructor(store: ObjectStore, stats: StoreStats) {
    this.#store = store;
    this.#stats = stats;
    // Remove the listener limit, because every request in flight listens to the signal.
    process.getBuiltinModule('node:events').setMaxListeners(0, this.#closing.signal);
  }

  /** A signal that is aborted when `close` is called. */
  get signal(): AbortSignal {
    return this.#closing.signal;
  }

  /**
   * Reads at most `size` bytes of an object, and returns the number of bytes read.
   *
   * @throws DamagedSegmentError if the object is missing.
   */
  async read(key: string, position: number, size: number, receive: (piece: Uint8Array) => void): Promise<number> {
    if (this.signal.aborted) throw new ObjectStoreError('UNAVAILABLE', 'The store is closed');
    this.#stats.readRequests++;
    const count = await this.#counted(this.#store.read(key, { position, size, receive, signal: this.signal }));
    if (count === undefined) throw this.#error(`The object ${key} is missing`);
    this.#stats.downloadedBytes += count;
    return count;
  }

  /**
   * Reads an object from `position` into the buffers in `targets`, using a single request.
   *
   * @throws DamagedSegmentError if the object is missing or too short.
   */
  async readInto(key: string, position: number, targets: readonly Uint8Array[]): Promise<void> {
    const size = targets.reduce((sum, target) => sum + target.length, 0);
    const count = await this.read(key, position, size, pieceWriter(targets));
    if (count < size) throw this.damaged(key, `it has fewer than ${position + size} bytes`);
  }

  /** @throws DamagedSegmentError if the object is missing, or has fewer than `size` bytes. */
  async requireSize(key: string, size: number, signal: AbortSignal): Promise<void> {
    const found = await this.#counted(this.#store.describe(key, signal));
    if (found === undefined) throw this.#error(`The object ${key} is missing`);
    if (found.size < size) throw this.damaged(key, `it has ${found.size} of ${size} bytes`);
  }

  async put(key: string, parts: readonly Uint8Array[], signal: AbortSignal): Promise<number> {
    this.#stats.uploads++;
    const { size } = await this.#counted(this.#store.put(key, parts, { signal }));
    this.#stats.uploadedBytes += size;
    return size;
  }

  /** Uploads an object, and returns its size. */
  async upload(key: string, pieces: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<number> {
    const stats = this.#stats;
    let size = 0;
    async function* counted(): AsyncGenerator<Uint8Array> {
      for await (const piece of pieces) {
        size += piece.length;
        stats.uploadedBytes += piece.length;
        yield piece;
      }
    }
    stats.uploads++;
    await this.#counted(this.#store.upload(key, counted(), signal));
    return size;
  }

  delete(key: string, signal: AbortSignal): Promise<void> {
    this.#stats.deletions++;
    return this.#counted(this.#store.delete(key, signal));
  }

  damaged(key: string, reason: string): DamagedSegmentError {
    return this.#error(`The object ${key} is damaged: ${reason}`);
  }

  close(): void {
    this.#closing.abort();
    this.#store.close();
  }

  #error(message: string): DamagedSegmentError {
    this.#stats.damagedReads++;
    return new DamagedSegmentError(message);
  }

  async #counted<Result>(request: Promise<Result>): Promise<Result> {
    try {
      return await request;
    } catch (error) {
      if (error instanceof ObjectStoreError) this.#stats.failedRequests++;
      throw error;
    }
  }
}
