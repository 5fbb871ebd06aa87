/**
 * Maps a group to the partition that stores it.
 *
 * Source: org.apache.kafka.common.utils.Utils.abs.
 */
import { javaHashCode } from '@skarab/base/java';

/** Returns the partition of `__consumer_offsets` that stores a group. */
export function partitionForGroup(groupId: string, partitionCount: number): number {
  return partitionForHash(javaHashCode(groupId), partitionCount);
}

/** Returns the partition for a key with this hash. */
export function partitionForHash(hash: number, partitionCount: number): number {
  // The most negative hash has no positive counterpart, so JVM Kafka uses 0 for it.
  return (hash === -0x80000000 ? 0 : Math.abs(hash)) % partitionCount;
}
