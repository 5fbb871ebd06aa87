/** Downloads blocks of a log file into pages: verifies, decrypts and decompresses them. */
import { type Clock, ConcurrencyLimit, messageOf } from '@skarab/base';
import type { Bucket } from './bucket.ts';
import type { PageCache } from './cache/page-cache.ts';
import { decrypt, IV_SIZE, TAG_SIZE } from './format/encryption.ts';
import { checksumOf } from './format/pieces.ts';
import { decompressInto } from './format/zstd.ts';
import type { OpenSegment } from './segment-metadata-cache.ts';

export class BlockLoader {
  readonly #bucket: Bucket;
  readonly #cache: PageCache;
  readonly #clock: Clock;
  /**
   * At most two decompressions run at a time. That leaves two of the four libuv threads to the logs, and bounds the
   * memory for chunks that are held both compressed and decompressed.
   */
  readonly #decompressions = new ConcurrencyLimit(2);

  constructor(bucket: Bucket, cache: PageCache, clock: Clock) {
    this.#bucket = bucket;
    this.#cache = cache;
    this.#clock = clock;
  }

  /**
   * Downloads the range from `start` to `end` into buffers taken from the page cache. The range consists of whole
   * blocks. If the segment is compressed or encrypted, the range is exactly one block.
   */
  async load(segment: OpenSegment, start: number, end: number): Promise<Uint8Array[]> {
    const { keys, positions, blockSize, dataKey, isCompressed } = segment;
    const block = start / blockSize;
    const [from, to] = positions === undefined ? [start, end] : [positions[block]!, positions[block + 1]!];
    const pages = this.#cache.take(to - from - (dataKey === undefined ? 0 : IV_SIZE + TAG_SIZE));
    const stored = dataKey === undefined ? pages : [new Uint8Array(IV_SIZE), ...pages, new Uint8Array(TAG_SIZE)];

    try {
      await this.#bucket.readInto(keys.log, from, stored);
      if (positions === undefined)
        for (const [index, page] of pages.entries()) this.#verify(segment, block + index, [page]);
      else this.#verify(segment, block, stored);
      if (dataKey !== undefined)
        await decrypt(stored, dataKey, this.#clock).catch(() => {
          throw this.#bucket.damaged(keys.log, `chunk ${block} cannot be decrypted`);
        });
    } catch (error) {
      for (const page of pages) this.#cache.recycle(page);
      throw error;
    }

    return isCompressed ? this.#decompressions.run(() => this.#decompress(segment, block, pages, end - start)) : pages;
  }

  #verify({ keys, checksums, blockSize }: OpenSegment, block: number, stored: readonly Uint8Array[]): void {
    if (checksums !== undefined && checksums.readUInt32BE(4 * block) !== checksumOf(stored))
      throw this.#bucket.damaged(
        keys.log,
        `the bytes from position ${block * blockSize} of the segment do not match their checksum`,
      );
  }

  async #decompress(
    { keys }: OpenSegment,
    block: number,
    frame: readonly Uint8Array[],
    size: number,
  ): Promise<Uint8Array[]> {
    const pages = this.#cache.take(size);
    try {
      await decompressInto(frame, pages);
    } catch (error) {
      for (const page of [...frame, ...pages]) this.#cache.abandon(page);
      throw this.#bucket.damaged(keys.log, `chunk ${block} cannot be decompressed: ${messageOf(error)}`);
    }
    for (const page of frame) this.#cache.recycle(page);
    return pages;
  }
}
