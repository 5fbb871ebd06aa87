/**
 * Decodes the records that a ShareFetch response has acquired for this member. The response's batches may also contain
 * records that were not acquired.
 */
import { CorruptDataError } from '@skarab/base';
import type { ShareFetchResponsePartitionData } from '@skarab/protocol';
import { iterateBatches, RecordReader } from '@skarab/records';
import type { RecordSource } from '../consumer/consumer-record.ts';
import { AcknowledgeType, ShareRecord } from './share-record.ts';

export interface Acquired {
  readonly records: readonly ShareRecord<unknown, unknown>[];
  /**
   * The acquired offsets that have no readable record (gaps and corrupt records), each with the acknowledgement to
   * send.
   */
  readonly others: ReadonlyMap<number, AcknowledgeType>;
}

export function acquiredRecords(
  source: RecordSource,
  { records: bytes, acquiredRecords: ranges }: ShareFetchResponsePartitionData,
  checksCrcs: boolean,
): Acquired {
  const counts = new Map<number, number>();
  for (const { firstOffset, lastOffset, deliveryCount } of ranges)
    for (let offset = Number(firstOffset); offset <= Number(lastOffset); offset++) counts.set(offset, deliveryCount);
  const records: ShareRecord<unknown, unknown>[] = [];
  let missing: AcknowledgeType = AcknowledgeType.GAP;

  try {
    for (const batch of iterateBatches(bytes instanceof Uint8Array ? bytes : new Uint8Array())) {
      if (batch.isControlBatch) continue;
      if (checksCrcs) batch.ensureValid();
      const reader = new RecordReader(batch);
      while (reader.next()) {
        const count = counts.get(reader.offset);
        if (count === undefined) continue;
        records.push(new ShareRecord(source, reader, batch.partitionLeaderEpoch, count));
        counts.delete(reader.offset);
      }
    }
  } catch (error) {
    if (!(error instanceof CorruptDataError)) throw error;
    missing = AcknowledgeType.RELEASE;
  }

  return { records, others: new Map([...counts.keys()].map((offset) => [offset, missing])) };
}
