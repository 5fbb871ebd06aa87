/**
 * Compacts the log of a group or transaction coordinator at random before each load. The real log cleaner would need
 * much longer runs to produce such sequences of records. Only the records that the coordinator loads are compacted; the
 * log itself stays as it is.
 */
import type { Random } from '@skarab/base';
import { ReplicaCoordinatorLog } from '@skarab/broker/testing';
import { compactAtRandom } from '@skarab/coordinator/testing';
import type { RecordBatch } from '@skarab/records';

const COMPACTED_TOPICS = ['__consumer_offsets', '__transaction_state'];

/** Turns the random compaction on for all nodes in this process, until the returned object is disposed of. */
export function compactBeforeLoads(random: Random): Disposable {
  const { prototype } = ReplicaCoordinatorLog;
  const { readAll } = prototype;
  prototype.readAll = async function (index, onBatch) {
    if (!COMPACTED_TOPICS.includes(this.topic)) return readAll.call(this, index, onBatch);
    const batches: RecordBatch[] = [];
    const ends = await readAll.call(this, index, (batch) => batches.push(batch) > 0);
    compactAtRandom(batches, ends.highWatermark, random).every((batch) => onBatch(batch, ends.highWatermark));
    return ends;
  };
  return {
    [Symbol.dispose]: () => {
      prototype.readAll = readAll;
    },
  };
}
