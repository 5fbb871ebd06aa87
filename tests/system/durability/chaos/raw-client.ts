/**
 * A client in this process, with one `PartitionProducer` and connection per partition.
 */
import { seededRandom } from '@skarab/base';
import { PartitionLedger } from '../ledger.ts';
import { PartitionProducer } from './partition-producer.ts';
import type { Client } from './writer.ts';

export const rawClient: Client = {
  name: 'raw',
  async write(task) {
    const producing = task.partitions.map((partition) => {
      const random = seededRandom(task.seed + 1 + partition);
      return new PartitionProducer(new PartitionLedger(task.topic, partition, 'none'), { ...task, random }).run(task);
    });
    await Promise.all(producing);
  },
};
