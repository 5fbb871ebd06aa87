/**
 * Detects transactional produce requests.
 * Source: org.apache.kafka.common.requests.RequestUtils.hasTransactionalRecords.
 */
import { toBytes } from '@skarab/base';
import type { TopicProduceData } from '@skarab/protocol';
import { MAGIC_V2, RECORD_BATCH_OVERHEAD, RecordBatch } from '@skarab/records';

/** Returns whether any batch is transactional. */
export function hasTransactionalBatch(topics: readonly TopicProduceData[]): boolean {
  for (const topic of topics) {
    for (const { records } of topic.partitionData) {
      if (records === null || records.byteLength < RECORD_BATCH_OVERHEAD) continue;
      const batch = new RecordBatch(toBytes(records), 0);
      if (batch.magic === MAGIC_V2 && batch.isTransactional) return true;
    }
  }
  return false;
}
