/**
 * Reads and writes whole record batches without decompressing them, for the replicator. This entry point is not
 * published.
 */
export type { LastRecord } from '../core/consumer/last-record.ts';
export { BatchReader, type Discontinuity, type FetchedBatches } from './batch-reader.ts';
export { type BatchDelivery, isCopyable, writeBatch } from './write-batch.ts';
