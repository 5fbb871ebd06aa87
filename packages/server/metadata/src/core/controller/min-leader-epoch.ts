/**
 * Skarab's addition to AlterPartition: a tagged field with which a leader asks for a leader epoch of at least some
 * value.
 *
 * The field is needed when a controller was restored from a backup, and has forgotten leader epochs whose records are
 * in remote storage. JVM controllers ignore the field.
 */
import { Buffer } from 'node:buffer';
import type { AlterPartitionRequestPartitionData } from '@skarab/protocol';

type Tagged = Pick<AlterPartitionRequestPartitionData, 'unknownTaggedFields'>;

/** The tag of the field. It is far above the tags that Kafka assigns, which count from 0 in each structure. */
const TAG = 0x534b;

export function withMinLeaderEpoch(epoch: number): Tagged {
  const data = Buffer.alloc(4);
  data.writeInt32BE(epoch);
  return { unknownTaggedFields: [{ tag: TAG, data }] };
}

/** Returns 0 if the field is absent or malformed. */
export function minLeaderEpochOf({ unknownTaggedFields }: Tagged): number {
  const data = unknownTaggedFields?.find(({ tag }) => tag === TAG)?.data;
  return data?.length === 4 ? Buffer.from(data).readInt32BE() : 0;
}
