/**
 * Hashes that show whether the topics of a group have changed.
 *
 * A topic's hash covers these fields, in order:
 * - The magic byte 0.
 * - The topic ID, as two longs.
 * - The name and the partition count.
 * - For each partition, its index and its sorted racks. Each rack comes with its length.
 *
 * Numbers are little-endian. A string is its UTF-16 code units, followed by their count.
 * A group's hash covers the hashes of its topics, ordered by topic name. It is 0 if the group has no topics.
 * Source: org.apache.kafka.coordinator.group.Utils.computeTopicHash, computeGroupHash.
 */
import { Buffer } from 'node:buffer';
import { uuidToBytes } from '@skarab/base';
import type { TopicMetadata } from './cluster-image.ts';
import { xxh3 } from './xxh3.ts';

export function topicHash(topic: TopicMetadata): bigint {
  const parts: Buffer[] = [Buffer.of(0), idBytes(topic), textBytes(topic.name), intBytes(topic.partitionCount)];
  for (let partition = 0; partition < topic.partitionCount; partition++) {
    parts.push(intBytes(partition));
    for (const rack of [...topic.racksOf(partition)].sort()) parts.push(intBytes(rack.length), textBytes(rack));
  }
  return xxh3(Buffer.concat(parts));
}

/** Combines the hashes of a group's topics, given by topic name. */
export function groupHash(topicHashes: ReadonlyMap<string, bigint>): bigint {
  if (topicHashes.size === 0) return 0n;
  const bytes = Buffer.alloc(8 * topicHashes.size);
  for (const [index, name] of [...topicHashes.keys()].sort().entries())
    bytes.writeBigInt64LE(topicHashes.get(name)!, 8 * index);
  return xxh3(bytes);
}

/** Java holds a topic ID as two big-endian longs, and hashes each of them in little-endian order. */
function idBytes({ id }: TopicMetadata): Buffer {
  const bytes = Buffer.alloc(16);
  uuidToBytes(id, bytes);
  return bytes.swap64();
}

function intBytes(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32LE(value);
  return bytes;
}

function textBytes(text: string): Buffer {
  return Buffer.concat([Buffer.from(text, 'utf16le'), intBytes(text.length)]);
}
