/**
 * Uploads the three objects of a segment: the log, the indexes, and last the manifest. It holds only one page of the
 * log in memory, besides the current part of a multipart upload.
 */
import { Buffer } from 'node:buffer';
import { type ByteSource, type Clock, ConcurrencyLimit, nextTurn, sleep } from '@skarab/base';
import { ObjectStoreError } from '@skarab/object-store';
import { crc32c } from '@skarab/records';
import type { Bucket } from './bucket.ts';
import { type DataKey, encrypted, type KeyRing } from './format/encryption.ts';
import {
  byKind,
  encodeManifest,
  INDEX_KINDS,
  type IndexPlace,
  type IndexPlaces,
  MAX_CHUNK_COUNT,
  MAX_INDEX_SIZE,
} from './format/manifest.ts';
import { buildCustomMetadata, buildObjectKeys } from './format/object-keys.ts';
import { checksumOf, PAGE_SIZE } from './format/pieces.ts';
import { compressed } from './format/zstd.ts';
import type { CopyOptions, IndexKind, SegmentFiles, SegmentSummary, StoredSegment } from './segment-store.ts';
import type { StoreSettings } from './settings/read-properties.ts';

interface Upload extends CopyOptions {
  readonly log: ByteSource;
  readonly page: Uint8Array;
  readonly isCompressed: boolean;
  readonly dataKey: DataKey | undefined;
  /** The size and checksum of each block that has been stored so far. */
  readonly blocks: { size: number; checksum: number }[];
}

const MAGIC_POSITION = 16;

export class SegmentWriter {
  readonly #settings: StoreSettings;
  readonly #bucket: Bucket;
  readonly #keyRing: KeyRing;
  readonly #clock: Clock;
  readonly #uploads: ConcurrencyLimit;
  /** The earliest time at which more bytes may be uploaded without exceeding the rate limit. */
  #allowedMs = 0;

  constructor(settings: StoreSettings, bucket: Bucket, keyRing: KeyRing, clock: Clock) {
    this.#settings = settings;
    this.#bucket = bucket;
    this.#keyRing = keyRing;
    this.#clock = clock;
    this.#uploads = new ConcurrencyLimit(settings.maxUploads);
  }

  /** See `SegmentStore.copy`. A copy that waits for a free slot ends as soon as its signal is aborted. */
  copy(
    segment: StoredSegment & SegmentSummary,
    files: SegmentFiles,
    { signal: own, pace }: CopyOptions,
  ): Promise<Uint8Array | null> {
    const signal = AbortSignal.any([own, this.#bucket.signal]);
    return new Promise((resolve, reject) => {
      const giveUp = (): void => reject(aborted());
      signal.addEventListener('abort', giveUp);
      if (signal.aborted) giveUp();
      const start = async (): Promise<Uint8Array | null> => {
        signal.removeEventListener('abort', giveUp);
        return signal.aborted ? null : this.#store(segment, files, { signal, pace });
      };
      this.#uploads.run(start).then(resolve, reject);
    });
  }

  async #store(
    segment: StoredSegment & SegmentSummary,
    { log, indexes }: SegmentFiles,
    options: CopyOptions,
  ): Promise<Uint8Array | null> {
    const { prefix, chunkSize, compresses, hasHeuristic, encrypts, keyPairId, customFields } = this.#settings;
    const { signal } = options;
    const keys = buildObjectKeys(segment, prefix);
    const isCompressed = compresses && !(hasHeuristic && (await beginsCompressed(log)));
    const dataKey = encrypts ? this.#keyRing.newKey(keyPairId!) : undefined;
    // Fail now, because a copy that readers would reject must not be marked as finished.
    if (log.byteLength !== segment.size) throw cannotStore(keys.log, `its file does not have ${segment.size} bytes`);
    if ((isCompressed || encrypts) && segment.size / chunkSize > MAX_CHUNK_COUNT)
      throw cannotStore(keys.log, `it would have more than ${MAX_CHUNK_COUNT} chunks; raise chunk.size`);

    const upload: Upload = {
      ...options,
      log,
      page: Buffer.allocUnsafeSlow(Math.min(PAGE_SIZE, segment.size)),
      isCompressed,
      dataKey,
      blocks: [],
    };
    const { parts, places } = await this.#indexesOf(indexes, dataKey);
    if (Object.values(places).some((place) => place !== null && place.size > MAX_INDEX_SIZE))
      throw cannotStore(keys.indexes, `an index has more than ${MAX_INDEX_SIZE} bytes`);

    let size = await this.#bucket.upload(keys.log, this.#blocksOf(upload), signal);
    size += await this.#bucket.put(keys.indexes, parts, signal);

    const manifest = encodeManifest(segment, {
      chunkSize,
      blocks: upload.blocks,
      isCompressed,
      encryption: dataKey?.wrapped,
      indexes: places,
    });
    size += await this.#bucket.put(keys.manifest, [manifest], signal);
    return buildCustomMetadata(segment, customFields, prefix, size);
  }

  async *#blocksOf(upload: Upload): AsyncGenerator<Uint8Array> {
    const { log, isCompressed, dataKey, blocks } = upload;
    const blockSize = isCompressed || dataKey !== undefined ? this.#settings.chunkSize : PAGE_SIZE;
    for (let start = 0; start < log.byteLength; start += blockSize) {
      const end = Math.min(start + blockSize, log.byteLength);
      let pieces = this.#pagesOf(upload, start, end);
      if (isCompressed) pieces = compressed(pieces, end - start);
      if (dataKey !== undefined) pieces = encrypted(pieces, dataKey, this.#clock);
      const block = { size: 0, checksum: 0 };
      for await (const piece of pieces) {
        block.size += piece.length;
        block.checksum = crc32c(piece, 0, piece.length, block.checksum);
        await this.#limitRate(piece.length, upload.signal);
        yield piece;
      }
      blocks.push(block);
    }
  }

  async *#pagesOf({ log, page, pace, signal }: Upload, start: number, end: number): AsyncGenerator<Uint8Array> {
    for (let position = start; position < end; position += page.length) {
      const piece = page.subarray(0, end - position);
      // Yield after each page. A source that reads synchronously would otherwise block the event loop for a whole
      // upload part.
      if (position % PAGE_SIZE < page.length && position >= PAGE_SIZE) await nextTurn(this.#clock);
      await pace(piece.length);
      if (signal.aborted) throw aborted();
      await fill(log, position, piece);
      yield piece;
    }
  }

  async #limitRate(size: number, signal: AbortSignal): Promise<void> {
    const { uploadBytesPerSecond } = this.#settings;
    if (uploadBytesPerSecond === undefined) return;
    const nowMs = this.#clock.monotonicMs();
    // After idle time, such as a wait for a part to upload, allow a burst of at most one second's worth of bytes.
    this.#allowedMs = Math.max(this.#allowedMs, nowMs - 1000) + (1000 * size) / uploadBytesPerSecond;
    if (this.#allowedMs > nowMs) await sleep(this.#clock, this.#allowedMs - nowMs, signal);
  }

  async #indexesOf(
    indexes: SegmentFiles['indexes'],
    dataKey: DataKey | undefined,
  ): Promise<{ parts: Uint8Array[]; places: IndexPlaces }> {
    const parts: Uint8Array[] = [];
    const places = new Map<IndexKind, IndexPlace>();
    let position = 0;

    for (const kind of INDEX_KINDS) {
      if (indexes[kind] === null && kind === 'transaction') continue;
      const bytes = indexes[kind] ?? new Uint8Array();
      const pieces =
        dataKey === undefined || bytes.length === 0
          ? [bytes]
          : await Array.fromAsync(encrypted([bytes], dataKey, this.#clock));
      const size = pieces.reduce((sum, piece) => sum + piece.length, 0);
      places.set(kind, { position, size, checksum: checksumOf(pieces) });
      parts.push(...pieces);
      position += size;
    }

    return { parts, places: byKind((kind) => places.get(kind) ?? null) };
  }
}

const aborted = (): ObjectStoreError => new ObjectStoreError('UNAVAILABLE', 'The copy was aborted');
const cannotStore = (key: string, reason: string): ObjectStoreError =>
  new ObjectStoreError('REFUSED', `Cannot store ${key}: ${reason}`);

async function fill(log: ByteSource, position: number, target: Uint8Array): Promise<void> {
  for (let done = 0; done < target.length; ) done += await log.readInto(position + done, target.subarray(done));
}

/**
 * Returns whether the first batch is compressed. The batch's attributes field follows the magic byte, except in message
 * format 2, where it follows the CRC.
 */
async function beginsCompressed(log: ByteSource): Promise<boolean> {
  const header = new Uint8Array(Math.min(23, log.byteLength));
  await fill(log, 0, header);
  return ((header[header[MAGIC_POSITION] === 2 ? 22 : 17] ?? 0) & 7) !== 0;
}
