/** Reads the batches of a segment or snapshot one after the other, so that large files need little memory. */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { StateError } from '@skarab/base';
import {
  batchAt,
  HEADER_SIZE_UP_TO_MAGIC,
  iterateBatches,
  MAGIC_V2,
  nextBatchSize,
  type RecordBatch,
} from '@skarab/records';

export class SegmentFile implements Disposable {
  readonly #descriptor: number;
  /** The number of bytes to read: the size of the file, but at most `maxBytes`. */
  readonly size: number;

  /** @throws StateError */
  constructor(path: string, maxBytes: number = Number.POSITIVE_INFINITY) {
    try {
      this.#descriptor = openSync(path, 'r');
    } catch (error) {
      throw new StateError(`cannot read ${path}: ${(error as NodeJS.ErrnoException).code}`);
    }
    this.size = Math.min(fstatSync(this.#descriptor).size, maxBytes);
  }

  /**
   * Yields the complete batches from a position on.
   *
   * @throws CorruptDataError
   */
  *batchesFrom(start: number): Generator<{ batch: RecordBatch; position: number }, void, undefined> {
    let position = start;
    while (position + HEADER_SIZE_UP_TO_MAGIC <= this.size) {
      const size = nextBatchSize(this.#read(position, HEADER_SIZE_UP_TO_MAGIC), 0);
      if (position + size > this.size) return;
      const bytes = this.#read(position, size);
      // Yield a v0 or v1 message even if its CRC is wrong, so that it can be shown as invalid.
      const isOld = bytes[HEADER_SIZE_UP_TO_MAGIC - 1]! < MAGIC_V2;
      for (const batch of isOld ? [batchAt(bytes)] : iterateBatches(bytes)) yield { batch, position };
      position += size;
    }
  }

  [Symbol.dispose](): void {
    closeSync(this.#descriptor);
  }

  #read(position: number, size: number): Uint8Array {
    const bytes = new Uint8Array(size);
    readSync(this.#descriptor, bytes, 0, size, position);
    return bytes;
  }
}
