/**
 * Clients in this process, with one `PartitionProducer` and connection per partition.
 */
import { seededRandom } from '@skarab/base';
import { PartitionLedger } from '../ledger.ts';
import { PartitionProducer } from './partition-producer.ts';
import type { Client } from './writer.ts';

const CODECS = ['gzip', 'snappy', 'lz4', 'zstd'] as const;
/** With this, about half of the batches are large enough for an inspector thread, so the others could overtake them. */
const MAX_NOISE_BYTES = 1500;

export const rawClient: Client = clientOf('raw', (topic, partition) => new PartitionLedger(topic, partition, 'none'));

/** Uses another codec in each partition. */
export const compressingClient: Client = clientOf(
  'compressing',
  (topic, partition) => new PartitionLedger(topic, partition, CODECS[partition % CODECS.length]!, MAX_NOISE_BYTES),
);

function clientOf(name: string, newLedger: (topic: string, partition: number) => PartitionLedger): Client {
  return {
    name,
    async write(task) {
      const producing = task.partitions.map((partition) => {
        const random = seededRandom(task.seed + 1 + partition);
        return new PartitionProducer(newLedger(task.topic, partition), { ...task, random }).run(task);
      });
      await Promise.all(producing);
    },
  };
}
