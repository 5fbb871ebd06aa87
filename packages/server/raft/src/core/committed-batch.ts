/**
 * A batch of the metadata log or of a snapshot, in the form in which the state machine receives it. Its record values
 * are not decoded yet.
 *
 * Source: org.apache.kafka.raft.Batch, org.apache.kafka.raft.internals.RecordsIterator.
 */
import { CorruptDataError } from '@skarab/base';
import type { RecordBatch } from '@skarab/records';

/** A committed batch with its record values. For a control batch, `values` is empty. */
export interface CommittedBatch {
  readonly baseOffset: number;
  readonly lastOffset: number;
  readonly epoch: number;
  readonly appendTimestampMs: number;
  readonly sizeInBytes: number;
  /** The record values. They are views of the batch's buffer, not copies. */
  readonly values: readonly Uint8Array[];
}

/**
 * Extracts the record values of a batch.
 *
 * @throws CorruptDataError if the CRC is wrong.
 * @throws CorruptDataError if a record has a key or lacks a value.
 */
export function committedBatch(batch: RecordBatch): CommittedBatch {
  batch.ensureValid();
  return {
    baseOffset: batch.baseOffset,
    lastOffset: batch.lastOffset,
    epoch: batch.partitionLeaderEpoch,
    appendTimestampMs: batch.maxTimestamp,
    sizeInBytes: batch.sizeInBytes,
    values: batch.isControlBatch ? [] : valuesOf(batch),
  };
}

function valuesOf(batch: RecordBatch): Uint8Array[] {
  const values: Uint8Array[] = [];
  for (const { key, value, offset } of batch.records()) {
    if (key !== null || value === null || value.length === 0) {
      throw new CorruptDataError(`Record at offset ${offset} of the metadata log has a key or no value`);
    }
    values.push(value);
  }
  return values;
}
