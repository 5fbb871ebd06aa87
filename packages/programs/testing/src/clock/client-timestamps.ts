/**
 * Moves the timestamps of produced messages forward while the brokers' clock is ahead of the clients' clock. Otherwise,
 * retention would treat new messages as old and delete them.
 */
import { CorruptDataError } from '@skarab/base';
import type { RequestInterceptor } from '@skarab/broker';
import { ApiKey, type ProduceRequest } from '@skarab/protocol';
import { iterateBatches, NO_TIMESTAMP, type RecordBatch } from '@skarab/records';

/** Positions in a record batch. */
const CRC = 17;
const BASE_TIMESTAMP = 27;
const MAX_TIMESTAMP = 35;

/** `aheadMs` returns how far the brokers' time is ahead of the clients'. */
export function timestampInterceptor(aheadMs: () => number): RequestInterceptor {
  return (handler, { apiKey }, request) => {
    const byMs = aheadMs();
    if (byMs === 0 || apiKey !== ApiKey.PRODUCE) return handler;
    for (const { partitionData } of (request as ProduceRequest).topicData)
      for (const { records } of partitionData) if (ArrayBuffer.isView(records)) moveTimestamps(records, byMs);
    return handler;
  };
}

/** Shifts the timestamps of record batches. A damaged batch is left for the broker to reject. */
function moveTimestamps(records: Uint8Array, byMs: number): void {
  try {
    for (const batch of iterateBatches(records))
      if (batch.isValidCrc() && batch.maxTimestamp !== NO_TIMESTAMP) move(batch, byMs);
  } catch (error) {
    if (!(error instanceof CorruptDataError)) throw error;
  }
}

function move(batch: RecordBatch, byMs: number): void {
  const { bytes, position } = batch;
  const view = new DataView(bytes.buffer, bytes.byteOffset + position);
  for (const field of [BASE_TIMESTAMP, MAX_TIMESTAMP]) view.setBigInt64(field, view.getBigInt64(field) + BigInt(byMs));
  view.setUint32(CRC, batch.computeCrc());
}
