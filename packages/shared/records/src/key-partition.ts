/**
 * Selects the partition of a key like Kafka's Java producer.
 *
 * Source: org.apache.kafka.clients.producer.internals.BuiltInPartitioner; MurmurHash2, Austin Appleby (public domain),
 * as an algorithm.
 */
const SEED = 0x9747b28c;
const MULTIPLIER = 0x5bd1e995;

/** `length` is the size of the key, which may be followed by other bytes. */
export function partitionForKey(key: Uint8Array, partitions: number, length: number = key.length): number {
  return (murmur2(key, length) & 0x7fffffff) % partitions;
}

export function murmur2(bytes: Uint8Array, length: number = bytes.length): number {
  let hash = SEED ^ length;
  const end = length - (length % 4);
  for (let i = 0; i < end; i += 4) {
    const word = bytes[i]! | (bytes[i + 1]! << 8) | (bytes[i + 2]! << 16) | (bytes[i + 3]! << 24);
    const mixed = Math.imul(word, MULTIPLIER);
    hash = Math.imul(hash, MULTIPLIER) ^ Math.imul(mixed ^ (mixed >>> 24), MULTIPLIER);
  }
  if (length > end) {
    for (let i = end; i < length; i++) hash ^= bytes[i]! << (8 * (i - end));
    hash = Math.imul(hash, MULTIPLIER);
  }
  hash = Math.imul(hash ^ (hash >>> 13), MULTIPLIER);
  return hash ^ (hash >>> 15);
}
