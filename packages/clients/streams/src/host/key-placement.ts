/**
 * Finds out which partitioner has placed the keys of a store.
 *
 * A store that is fed by an input topic has its keys where that topic's producer put them. Clients differ in their
 * default partitioner, so the keys that a member has are compared with the common ones.
 */
import { crc32 } from 'node:zlib';
import { partitionForKey } from '@skarab/records';

/** Returns the partition of a serialized key in a topic with `partitionCount` partitions. */
export type KeyPartitioner = (key: Uint8Array, partitionCount: number) => number;

export const PARTITIONERS = {
  murmur2: (key, partitionCount) => partitionForKey(key, partitionCount),
  crc32: (key, partitionCount) => crc32(key) % partitionCount,
  fnv1a: (key, partitionCount) => Math.abs(fnv1a(key) % partitionCount),
} as const satisfies Record<string, KeyPartitioner>;

/** A serialized key, and the partition that has it. */
export interface PlacedKey {
  readonly key: Uint8Array;
  readonly partition: number;
}

/** Returns the first partitioner that explains all the keys, or undefined if none does. */
export function findPartitioner(keys: readonly PlacedKey[], partitionCount: number): KeyPartitioner | undefined {
  return Object.values(PARTITIONERS).find((partitioner) =>
    keys.every(({ key, partition }) => partitioner(key, partitionCount) === partition),
  );
}

/** Returns the 32-bit FNV-1a hash as a signed integer. */
function fnv1a(bytes: Uint8Array): number {
  return bytes.reduce((hash, byte) => Math.imul(hash ^ byte, 0x0100_0193), 0x811c_9dc5 | 0);
}
