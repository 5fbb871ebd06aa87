/**
 * The deliveries of `Producer.sendTogether`. The records of one partition are tied together (`Delivery.isTied`), so
 * that they stay in one batch.
 */
import type { KafkaError } from '@skarab/base';
import type { Delivery } from '../core/producer/producer-batch.ts';
import type { ProducerRecord, WrittenRecords } from './producer-record.ts';
import type { PendingRecord } from './record-entry.ts';

export interface GroupedDeliveries {
  /** The records, grouped by partition. */
  readonly parts: readonly PendingRecord[];
  /**
   * Waits until the records of every partition have been written or have failed.
   *
   * @throws the first error if any partition has failed.
   */
  readonly written: () => Promise<WrittenRecords[]>;
}

export function tiedDeliveries(
  records: readonly ProducerRecord<unknown, unknown>[],
  timeoutMs: number | undefined,
): GroupedDeliveries {
  const parts: PendingRecord[] = [];
  const outcomes: Promise<WrittenRecords | KafkaError>[] = [];
  for (const those of Map.groupBy(records, ({ topic, partition }) => `${topic}-${partition}`).values()) {
    const { promise, resolve } = Promise.withResolvers<WrittenRecords | KafkaError>();
    outcomes.push(promise);
    const { topic, partition } = those[0]!;
    const onWritten: Delivery['onWritten'] = (baseOffset, logAppendTimeMs, logStartOffset) =>
      resolve({ topic, partition: partition!, baseOffset, logStartOffset, logAppendTimeMs });
    for (const [i, record] of those.entries())
      parts.push({ record, delivery: { index: 0, isTied: i > 0, timeoutMs, onWritten, onFailed: resolve } });
  }

  const written = async (): Promise<WrittenRecords[]> => {
    const results = await Promise.all(outcomes);
    const failure = results.find((result) => result instanceof Error);
    if (failure !== undefined) throw failure;
    return results as WrittenRecords[];
  };
  return { parts, written };
}
