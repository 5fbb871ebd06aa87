/** Access to the logs of all replicas of a partition. */
import { toBytes } from '@skarab/base';
import type { PartitionLog } from '@skarab/log';
import { iterateBatches } from '@skarab/records';
import type { BrokerCluster } from '../../src/testing/index.ts';

/** Returns all bytes of a log. */
export function bytesOf(log: PartitionLog): Buffer {
  const parts: Uint8Array[] = [];
  let offset = log.logStartOffset;
  while (offset < log.logEndOffset) {
    const read = log.read({ startOffset: offset, maxBytes: 1 << 20, minOneMessage: true, upperBound: 'logEnd' });
    const bytes = toBytes(read.records);
    for (const batch of iterateBatches(bytes)) {
      parts.push(bytes.slice(batch.view.byteOffset - bytes.byteOffset).subarray(0, batch.sizeInBytes));
      offset = batch.nextOffset;
    }
  }
  return Buffer.concat(parts);
}

/** Returns the logs of a partition by broker ID, for the brokers that are running. */
export function logsOf(cluster: BrokerCluster, topic: string, index: number): Map<number, PartitionLog> {
  const logs = new Map<number, PartitionLog>();
  for (const broker of cluster.brokers) {
    const partition = broker.isRunning ? broker.server.replicas.get(topic, index) : undefined;
    if (partition !== undefined) logs.set(broker.id, partition.log);
  }
  return logs;
}
