/**
 * Decides which fetched batches are forwarded byte for byte, and which are decoded and merged into larger ones.
 *
 * A produce request carries one batch per partition, and at most five requests are in flight. With small batches, a
 * partition would therefore move very little data per round trip. Merging is cheap for uncompressed batches. For
 * compressed ones, it pays off only if they are tiny or the link has high latency.
 */
import { isCopyable } from '@skarab/client/batches';
import type { RecordBatch } from '@skarab/records';

export interface MergeSizes {
  /**
   * Compressed batches below this size are merged. `uncompressedBytes` is the corresponding threshold for uncompressed
   * batches.
   */
  readonly compressedBytes: number;
  readonly uncompressedBytes: number;
  /** The largest batch that the target topic accepts. */
  readonly maxBytes: number;
}

/**
 * Either a single batch that is forwarded unchanged (`isWhole`), or consecutive batches with the same codec whose
 * records are re-encoded.
 */
export interface BatchGroup {
  readonly batches: readonly RecordBatch[];
  readonly isWhole: boolean;
}

/** Recompressing this many bytes costs about as much CPU time as one produce request. */
const TINY_BYTES = 2048;
const SMALL_UNCOMPRESSED_BYTES = 64 * 1024;
/** A cluster with a shorter round-trip time is treated as being in the same data center. */
const NEAR_MS = 10;
/**
 * The merge threshold per millisecond of round-trip time. To reach 50 MB/s with five batches in flight, a batch needs
 * 10 kB per millisecond. Merging pays off for batches below half of that.
 */
const BYTES_PER_MS = 5000;
/**
 * The fraction of the maximum batch size that merged compressed batches may fill. It leaves a margin, because records
 * may compress slightly worse when regrouped.
 */
const COMPRESSED_SHARE = 0.95;

/**
 * Returns the sizes below which batches are merged. The sizes shrink as `busyPartitions` grows, because each partition
 * then needs less throughput. `givenBytes` is the setting `batch.merge.bytes`, which overrides the calculation.
 */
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

/** Five batches of 4 MiB in flight saturate any link, and still fit into the producer's buffer. */
export const maxMergedBytes = ({ maxBytes }: MergeSizes): number => Math.min(maxBytes, 4 * MIB);

/**
 * Returns the maximum size of a fetch response.
 *
 * A partition has only one fetch in flight, because the next fetch offset depends on the response. So a distant source
 * needs large responses. With 16 MiB, a partition reaches 50 MB/s over a 1 Gbit/s link with a 100 ms round trip. A
 * distant target needs the same size, so that most merged batches are full.
 *
 * Nearby clusters use smaller responses to save memory. With exactly-once they do not, because each response costs a
 * transaction.
 */
export function fetchBytes(roundTripMs: number, isExactlyOnce: boolean): number {
  return roundTripMs < NEAR_MS && !isExactlyOnce ? 3 * MIB : 16 * MIB;
}

/**
 * Groups the batches of one fetch response into units that are forwarded or merged. `offset` is the first offset to
 * replicate.
 */
export function* groupBatches(
  batches: Iterable<RecordBatch>,
  offset: number,
  sizes: MergeSizes,
): Generator<BatchGroup> {
  const isIntact = (batch: RecordBatch): boolean =>
    isCopyable(batch) && batch.baseOffset >= offset && batch.sizeInBytes <= sizes.maxBytes;
  const copyOf = (some: RecordBatch[]): BatchGroup => ({
    batches: some,
    isWhole: some.length === 1 && isIntact(some[0]!),
  });
  let group: RecordBatch[] = [];
  let groupBytes = 0;

  for (const batch of batches) {
    const { sizeInBytes, isCompressed, compressionType } = batch;
    const mayMerge = !isIntact(batch) || sizeInBytes < (isCompressed ? sizes.compressedBytes : sizes.uncompressedBytes);
    const fits = groupBytes + sizeInBytes <= maxMergedBytes(sizes) * (isCompressed ? COMPRESSED_SHARE : 1);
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
