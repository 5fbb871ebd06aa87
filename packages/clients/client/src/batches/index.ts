/**
 * Reads and writes whole record batches without decompressing them, for the replicator. This entry point is not
 * published.
 */
export { BatchReader, type Discontinuity, type FetchedBatches } from './batch-reader.ts';
export { type BatchDelivery, isCopyable, writeBatch } from './write-batch.ts';
