/**
 * Java's string hash, which decides the partition of a group.
 *
 * Source: java.lang.String.hashCode, org.apache.kafka.common.utils.Utils.abs.
 */

/** `String.hashCode`: 31-based over UTF-16 units, a signed 32-bit integer. `prefixHash` is the hash of text before `text`. */
export function javaHashCode(text: string, prefixHash = 0): number {
  let hash = prefixHash;
  for (let i = 0; i < text.length; i++) hash = (Math.imul(hash, 31) + text.charCodeAt(i)) | 0;
  return hash;
}

/** Returns the partition of `__consumer_offsets` that stores a group. */
export function partitionForGroup(groupId: string, partitionCount: number): number {
  return partitionForHash(javaHashCode(groupId), partitionCount);
}

/** Returns the partition for a key with this hash. */
export function partitionForHash(hash: number, partitionCount: number): number {
  // The most negative hash has no positive counterpart; Kafka takes 0.
  return (hash === -0x80000000 ? 0 : Math.abs(hash)) % partitionCount;
}
