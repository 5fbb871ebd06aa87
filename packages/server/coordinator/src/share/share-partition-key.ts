/**
 * The key under which the share coordinator stores the state of one topic partition for one share group.
 *
 * Its string form, `groupId:topicId:partition`, is the key in FindCoordinator requests and the input of the partition
 * hash.
 * Source: org.apache.kafka.server.share.SharePartitionKey.
 */
import { isUuid, type Uuid } from '@skarab/base';
import { javaHashCode } from '@skarab/base/java';
import { partitionForHash } from '../group/group-partition.ts';

export interface SharePartitionKey {
  readonly groupId: string;
  readonly topicId: Uuid;
  readonly partition: number;
}

/**
 * Parses the string form of a key; returns null if it is invalid. The string is parsed from the right, because a group
 * ID may contain colons.
 */
export function parseSharePartitionKey(text: string): SharePartitionKey | null {
  // Ignore trailing colons, because Java's `split` drops empty parts at the end.
  const parts = text.replace(/:+$/, '').split(':');
  if (parts.length < 3) return null;
  const [topicId, partition] = parts.slice(-2) as [string, string];
  const groupId = parts.slice(0, -2).join(':');
  if (groupId.trim() === '' || !isUuid(topicId) || !/^[-+]?\d{1,10}$/.test(partition)) return null;
  const number = Number(partition);
  return number > 0x7fffffff || number < -0x80000000 ? null : { groupId, topicId, partition: number };
}

/**
 * Caches the hash of the most recent group ID. A request may have thousands of partitions that all use the same group
 * ID, and that ID may be long.
 */
let lastGroup = { id: '', hash: 0 };

/** Returns the partition of `__share_group_state` that stores the state of `key`. */
export function partitionForSharePartition(
  { groupId, topicId, partition }: SharePartitionKey,
  partitionCount: number,
): number {
  if (groupId !== lastGroup.id) lastGroup = { id: groupId, hash: javaHashCode(groupId) };
  return partitionForHash(javaHashCode(`:${topicId}:${partition}`, lastGroup.hash), partitionCount);
}
