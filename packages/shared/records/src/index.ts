export {
  type AppendOptions,
  assignOffsets,
  type InspectedBatch,
  needsCodec,
  type ValidatedBatch,
  validateAndAssignOffsets,
  validateAtOnce,
} from './append-validation.ts';
export {
  BatchBuilder,
  type BatchOptions,
  buildBatch,
  type ProducerState,
  resetHeader,
  setProducerState,
} from './batch-builder.ts';
export { iterateBatches } from './batch-iterator.ts';
export {
  HEADER_SIZE_UP_TO_MAGIC,
  LOG_OVERHEAD,
  MAGIC_V2,
  NO_PRODUCER_EPOCH,
  NO_SEQUENCE,
  NO_TIMESTAMP,
  RECORD_BATCH_OVERHEAD,
  type TimestampType,
} from './batch-layout.ts';
export { nextBatchSize, wholeBatchSize } from './batch-size.ts';
export { compress, DEFAULT_MAX_DECOMPRESSED_BYTES, decompress } from './codec/codec.ts';
export { type CompressionType, compressionTypeOf, compressionTypes } from './compression-type.ts';
export {
  buildControlBatch,
  buildEndTransactionMarkerBatch,
  type ControlRecord,
  ControlRecordType,
  parseControlRecordType,
  parseEndTransactionMarker,
} from './control-record.ts';
export { crc32c } from './crc32c.ts';
export { compressInBackground } from './host/background-compression.ts';
export { inspectBatch } from './host/batch-inspection.ts';
export type { Pause } from './host/piecewise-decoding.ts';
export { findRecord } from './host/record-search.ts';
export { murmur2, partitionForKey } from './key-partition.ts';
export { batchAt, LegacyBatch, legacyTimestamp } from './legacy-batch.ts';
export { checkMessageCrc, type LegacyMessage, readMessageSet } from './message-set.ts';
export { ExpansionAllowance, ONE_TURN } from './one-turn.ts';
export { validateProduceBatches } from './produce-request.ts';
export type { DecodedRecord, FieldValue, RecordHeader, SimpleRecord, TextRecord } from './record.ts';
export { RecordBatch } from './record-batch.ts';
export type { RecordOutline } from './record-outline-decoder.ts';
export { type RecordPositions, RecordReader, readHeadersAt } from './record-reader.ts';
export { RecordTooLargeError, recordSizeLimit } from './record-size.ts';
export { decrementSequence, incrementSequence } from './sequence.ts';
export type { AppendOrigin, RecordError, ValidationFailure } from './validation.ts';
