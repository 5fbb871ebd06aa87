/**
 * Transaction markers: the control batches that end a transaction in its partitions, and the port that writes them.
 */
import type { MarkerResult, TopicPartition, TransactionEnd } from '@skarab/coordinator';
import { buildEndTransactionMarkerBatch, ControlRecordType } from '@skarab/records';

export interface TransactionMarkers {
  /**
   * Writes the markers of a transaction to partitions; resolves with a result for each partition once its marker is
   * committed or has failed.
   */
  write(end: TransactionEnd, partitions: readonly TopicPartition[]): Promise<MarkerResult[]>;
}

export function buildMarkerBatch(end: TransactionEnd, timestamp: number, partitionLeaderEpoch?: number): Uint8Array {
  const { isCommit, producerId, producerEpoch, coordinatorEpoch } = end;
  return buildEndTransactionMarkerBatch({
    type: isCommit ? ControlRecordType.COMMIT : ControlRecordType.ABORT,
    producerId,
    producerEpoch,
    coordinatorEpoch,
    timestamp,
    ...(partitionLeaderEpoch !== undefined && { partitionLeaderEpoch }),
  });
}
