/** Partitioners, which select the partition of a message by its key, or in rotation if it has none. */
import { Buffer } from 'node:buffer';
import { murmur2 } from '@skarab/records';
import type { PartitionMetadata } from '../partition-metadata.ts';
import type { Message } from './message.ts';

/** What a partitioner receives for each message. */
export interface PartitionerArgs {
  topic: string;
  partitionMetadata: PartitionMetadata[];
  message: Message;
}

/**
 * Creates a partitioner, which returns the partition for a message. Pass it as the producer's option
 * `createPartitioner`.
 */
export type ICustomPartitioner = () => (args: PartitionerArgs) => number;

/** The type of `Partitioners.DefaultPartitioner`. */
export type DefaultPartitioner = ICustomPartitioner;
/** The type of `Partitioners.LegacyPartitioner`. */
export type LegacyPartitioner = ICustomPartitioner;

type KeyHash = (key: Buffer) => number;

function partitionerWith(hash: KeyHash): ICustomPartitioner {
  return () => {
    const counts = new Map<string, number>();
    return ({ topic, partitionMetadata, message: { partition, key } }) => {
      if (partition !== undefined && partition !== null) return partition;
      const { length } = partitionMetadata;
      if (key !== undefined && key !== null) return positive(hash(bytesOf(key))) % length;
      const count = (counts.get(topic) ?? Math.floor(Math.random() * length)) + 1;
      counts.set(topic, count);
      const available = partitionMetadata.filter(({ leader }) => leader >= 0);
      return available.length > 0 ? available[count % available.length]!.partitionId : count % length;
    };
  };
}

/** Hashes keys as the Java client does. */
const javaPartitioner = partitionerWith((key) => murmur2(key));
/** Hashes keys as kafkajs did before 2.0. */
const legacyPartitioner = partitionerWith(legacyHash);

/**
 * The built-in partitioners. The default hashes keys as the Java client does, and `LegacyPartitioner` as kafkajs did
 * before 2.0.
 */
export const Partitioners = {
  DefaultPartitioner: javaPartitioner,
  LegacyPartitioner: legacyPartitioner,
  JavaCompatiblePartitioner: javaPartitioner,
};

function positive(hash: number): number {
  return hash & 0x7fffffff;
}

function bytesOf(key: Buffer | string): Buffer {
  return Buffer.isBuffer(key) ? key : Buffer.from(String(key));
}

/**
 * Murmur2 with the deviations of kafkajs 1.x: products are not reduced to 32 bits, and an incomplete last word is mixed
 * in twice.
 * Source: kafkajs, src/producer/partitioners/legacy/murmur2.js.
 */
function legacyHash(key: Buffer): number {
  const { length } = key;
  const byte = (index: number): number => key[index] ?? 0;
  let hash = 0x9747b28c ^ length;
  for (let at = 0; at < length; at += 4) {
    let word = byte(at) + (byte(at + 1) << 8) + (byte(at + 2) << 16) + (byte(at + 3) << 24);
    word *= 0x5bd1e995;
    word ^= word >>> 24;
    word *= 0x5bd1e995;
    hash *= 0x5bd1e995;
    hash ^= word;
  }
  const rest = length % 4;
  for (let i = rest - 1; i >= 0; i--) hash ^= byte(length - rest + i) << (8 * i);
  if (rest > 0) hash *= 0x5bd1e995;
  hash ^= hash >>> 13;
  hash *= 0x5bd1e995;
  return hash ^ (hash >>> 15);
}
