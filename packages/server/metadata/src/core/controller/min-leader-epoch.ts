/**
 * A Skarab extension of AlterPartition: a tagged field with which a leader requests a minimum leader epoch.
 *
 * The field is needed after a controller was restored from a backup. The restored leader epoch may then be lower than
 * the epochs of records in remote storage. JVM controllers ignore the field.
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
