/**
 * Adds leader hints to responses (KIP-951). If this broker does not lead a partition, the hint tells the client which
 * broker does.
 */
import type { PartitionRegistration } from '@skarab/metadata';
import { ErrorCode } from '@skarab/protocol';
import type { MetadataCache, NodeEndpoint } from './metadata-cache.ts';

type HintedNode = Omit<NodeEndpoint, 'isFenced'>;

/**
 * Returns the current leader of a partition. Also adds the leader's address on the client's listener to
 * `nodeEndpoints`.
 */
export function leaderHint(
  metadata: Pick<MetadataCache, 'endpoint'>,
  listenerName: string,
  { leader, leaderEpoch }: PartitionRegistration,
  nodeEndpoints: HintedNode[],
): { leaderId: number; leaderEpoch: number } {
  const node = metadata.endpoint(leader, listenerName);
  if (node !== undefined && !nodeEndpoints.some(({ nodeId }) => nodeId === leader))
    nodeEndpoints.push({ nodeId: leader, host: node.host, port: node.port, rack: node.rack });
  return { leaderId: leader, leaderEpoch };
}

/**
 * Adds the current leader to each partition result that failed because another broker leads the partition, or because
 * the request's leader epoch did not match.
 */
export function hintLeaders(
  metadata: Pick<MetadataCache, 'topicById' | 'endpoint'>,
  listenerName: string,
  topics: readonly {
    readonly topicId: string;
    readonly partitions: readonly {
      readonly partitionIndex: number;
      readonly errorCode: ErrorCode;
      currentLeader: { leaderId: number; leaderEpoch: number };
    }[];
  }[],
  nodeEndpoints: HintedNode[],
): void {
  for (const { topicId, partitions } of topics)
    for (const data of partitions) {
      if (data.errorCode !== ErrorCode.NOT_LEADER_OR_FOLLOWER && data.errorCode !== ErrorCode.FENCED_LEADER_EPOCH)
        continue;
      const known = metadata.topicById(topicId)?.partitions[data.partitionIndex];
      if (known !== undefined) data.currentLeader = leaderHint(metadata, listenerName, known, nodeEndpoints);
    }
}
