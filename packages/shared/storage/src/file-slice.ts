/**
 * A range of a file that can be sent to a client without loading it into memory first.
 *
 * The descriptor stays open until `release`, so the bytes stay readable when the file is deleted or renamed. If the
 * file is truncated below the end of the slice, reading fails and the sender must close its connection.
 */
import { assert, type ByteSource, type FileRegion, StorageError } from '@skarab/base';
import { tryReading } from './cold-read.ts';
import type { StorageFile } from './ports.ts';

export class FileSlice implements ByteSource {
  readonly byteLength: number;
  readonly #file: StorageFile;
  readonly #position: number;
  readonly isRecent: boolean;
  #isReleased = false;

  /** `isRecent`: the bytes are probably in the page cache, so a synchronous read is tried first. */
  constructor(file: StorageFile, position: number, byteLength: number, isRecent: boolean) {
    file.retain();
    this.#file = file;
    this.#position = position;
    this.byteLength = byteLength;
    this.isRecent = isRecent;
  }

  /**
   * Reads bytes from `offset` of the slice into `target`: all that fit, or less at the end of the slice.
   *
   * Code path: fetch, step 10 — reads the next piece; the file stays open until the slice is released.
   *
   * @throws StorageError
   */
  readInto(offset: number, target: Uint8Array, canBlock = false): number | Promise<number> {
    const left = this.byteLength - offset;
    const wanted = left < target.length ? target.subarray(0, left) : target;
    const position = this.#position + offset;
    if (canBlock) return this.#checked(this.#file.read(wanted, position), wanted.length);
    const cached = this.isRecent ? tryReading(() => this.#file.read(wanted, position)) : undefined;
    if (typeof cached === 'number') return this.#checked(cached, wanted.length);
    return this.#file.readAsync(wanted, position).then((length) => this.#checked(length, wanted.length));
  }

  fileRegion(): FileRegion | undefined {
    return this.#file.region(this.#position, this.byteLength);
  }

  release(): void {
    assert(!this.#isReleased, 'a slice is released exactly once');
    this.#isReleased = true;
    this.#file.release();
  }

  #checked(length: number, wanted: number): number {
    if (length === wanted) return length;
    throw new StorageError(this.#file.path, 'EOF', `${this.#file.path} was truncated while it was being read`);
  }
}
