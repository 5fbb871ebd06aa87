/**
 * Decides which batches are copied as they are, and which are decoded and merged.
 *
 * A request has one batch of a partition, and a partition has at most five requests in flight. Small batches would therefore limit a partition to a few of them
 * for each round trip. Merging costs little without compression. With compression, it pays only for tiny batches or over a slow link.
 */
import { isCopyable } from '@skarab/client/batches';
import type { RecordBatch } from '@skarab/records';

export interface MergeSizes {
  /** Batches below these sizes are merged. */
  readonly compressedBytes: number;
  readonly uncompressedBytes: number;
  /** The largest batch that the target takes. */
  readonly maxBytes: number;
}

/** Either one batch that is copied as it is, or consecutive batches of one codec whose records are encoded again. */
export interface Copy {
  readonly batches: readonly RecordBatch[];
  readonly isWhole: boolean;
}

/** Compressing this much again costs about as much as a request. */
const TINY_BYTES = 2048;
const SMALL_UNCOMPRESSED_BYTES = 64 * 1024;
/** Below this round trip, a link is as fast as one within a data centre. */
const NEAR_MS = 10;
/** For 50 MB/s with five batches in flight, a batch needs 10 kB for each millisecond of the round trip. Merging pays for batches of less than half of that. */
const BYTES_PER_MS = 5000;
/** Records may compress a little worse in other company. */
const COMPRESSED_SHARE = 0.95;

/** `busyPartitions` share the requests, so that each needs less. `givenBytes` is the setting `batch.merge.bytes`. */
export function mergeSizes(
  link: { readonly roundTripMs: number; readonly busyPartitions: number; readonly maxBytes: number },
  givenBytes: number | null,
): MergeSizes {
  const { roundTripMs, busyPartitions, maxBytes } = link;
  const forLink = roundTripMs < NEAR_MS ? 0 : (roundTripMs * BYTES_PER_MS) / Math.max(1, busyPartitions);
  return {
    compressedBytes: givenBytes ?? Math.max(forLink, TINY_BYTES),
    uncompressedBytes: givenBytes ?? Math.max(forLink, SMALL_UNCOMPRESSED_BYTES),
    maxBytes,
  };
}

const MIB = 1024 * 1024;

/**
 * Returns how much a fetch may return. A partition has only one fetch in flight, because its next offset is in the response. With 16 MiB, it reaches 50 MB/s
 * over a link of 1 Gbit/s with a round trip of 100 ms. A far target needs as much, so that most merged batches are full. Between near clusters, less saves
 * memory, unless each response costs a transaction.
 */
export function fetchBytes(roundTripMs: number, isExactlyOnce: boolean): number {
  return roundTripMs < NEAR_MS && !isExactlyOnce ? 3 * MIB : 16 * MIB;
}

/** Plans the batches of one response. `offset` is the first offset to copy. */
export function* planCopies(batches: Iterable<RecordBatch>, offset: number, sizes: MergeSizes): Generator<Copy> {
  const isIntact = (batch: RecordBatch): boolean => isCopyable(batch) && batch.baseOffset >= offset;
  const copyOf = (some: RecordBatch[]): Copy => ({ batches: some, isWhole: some.length === 1 && isIntact(some[0]!) });
  let group: RecordBatch[] = [];
  let groupBytes = 0;
  for (const batch of batches) {
    const { sizeInBytes, isCompressed, compressionType } = batch;
    const mayMerge = !isIntact(batch) || sizeInBytes < (isCompressed ? sizes.compressedBytes : sizes.uncompressedBytes);
    const fits = groupBytes + sizeInBytes <= sizes.maxBytes * (isCompressed ? COMPRESSED_SHARE : 1);
    if (group.length > 0 && !(mayMerge && fits && compressionType === group[0]!.compressionType)) {
      yield copyOf(group);
      [group, groupBytes] = [[], 0];
    }
    if (mayMerge) {
      group.push(batch);
      groupBytes += sizeInBytes;
    } else yield copyOf([batch]);
  }
  if (group.length > 0) yield copyOf(group);
}
