/**
 * A sequence of bytes that is not necessarily in memory, such as log segment records that are about to be sent to a
 * client. The bytes can be in any kind of storage.
 *
 * Owner: a `ByteSource` is released exactly once, by its last owner. `toBytes` and `readBytes` release it.
 */
import { assert } from './assert.ts';

/** The location of bytes in an open file. It lets a sender transfer them with zero-copy. */
export interface FileRegion {
  readonly fd: number;
  readonly position: number;
}

export interface ByteSource {
  readonly byteLength: number;
  /**
   * Reads bytes into `target`, starting at `offset` of the source. Returns the number of bytes read, which is at least
   * one. If the storage is slow, the result is a promise. With `canBlock`, the call blocks instead.
   */
  readInto(offset: number, target: Uint8Array, canBlock?: boolean): number | Promise<number>;
  /**
   * Returns the file and position at which the bytes start, or undefined if they are not in a file. The file descriptor
   * stays open until `release`.
   */
  fileRegion?(): FileRegion | undefined;
  /** True if the bytes are probably in the page cache, so that reading them is unlikely to wait for the disk. */
  readonly isRecent?: boolean;
  release(): void;
}

/**
 * Returns all bytes of the source. The event loop is blocked while they are read from local storage.
 *
 * @throws Error if reading the source fails.
 */
export function toBytes(source: Uint8Array | ByteSource): Uint8Array {
  if (source instanceof Uint8Array) return source;
  const bytes = new Uint8Array(source.byteLength);
  try {
    for (let done = 0; done < bytes.length; ) {
      const count = source.readInto(done, done === 0 ? bytes : bytes.subarray(done), true);
      assert(typeof count === 'number', 'remote bytes are read asynchronously');
      done += count;
    }
    return bytes;
  } finally {
    source.release();
  }
}

/**
 * Returns all bytes of the source without blocking the event loop.
 *
 * @throws Error if reading the source fails.
 */
export async function readBytes(source: Uint8Array | ByteSource): Promise<Uint8Array> {
  if (source instanceof Uint8Array) return source;
  const bytes = new Uint8Array(source.byteLength);
  try {
    for (let done = 0; done < bytes.length; ) done += await source.readInto(done, bytes.subarray(done));
    return bytes;
  } finally {
    source.release();
  }
}

/** Releases bytes that are not needed. */
export function releaseBytes(source: Uint8Array | ByteSource): void {
  if (!(source instanceof Uint8Array)) source.release();
}
