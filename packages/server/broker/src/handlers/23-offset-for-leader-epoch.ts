/**
 * OffsetForLeaderEpoch (23), versions 2-4: returns where leader epochs end, so that followers and consumers detect
 * truncation (KIP-101, KIP-320).
 *
 * v3 replica ID; v4 flexible.
 */
import {
  ErrorCode,
  newOffsetForLeaderEpochResponse,
  newOffsetForLeaderEpochResponseEpochEndOffset,
  type OffsetForLeaderEpochResponseEpochEndOffset,
  type OffsetForLeaderPartition,
  offsetForLeaderEpochApi,
} from '@skarab/protocol';
import type { HandlerOf } from '../dispatch/api-handler.ts';
import type { MetadataCache } from '../metadata/metadata-cache.ts';
import type { Partition } from '../replica/partition.ts';
import type { ReplicaSet } from '../replica/replica-set.ts';

export function offsetForLeaderEpochHandler(
  metadata: MetadataCache,
  replicas: ReplicaSet,
): HandlerOf<typeof offsetForLeaderEpochApi> {
  return {
    api: offsetForLeaderEpochApi,
    handle: (context, request) => {
      const isFollower = context.isAuthorizedForCluster('CLUSTER_ACTION', 'if allowed');
      return newOffsetForLeaderEpochResponse({
        topics: request.topics.map(({ topic, partitions }) => ({
          topic,
          partitions: partitions.map((requested) => {
            if (!isFollower && !context.isAuthorized('DESCRIBE', 'TOPIC', topic))
              return failed(requested.partition, ErrorCode.TOPIC_AUTHORIZATION_FAILED);
            if (metadata.topic(topic)?.partitions[requested.partition] === undefined)
              return failed(requested.partition, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
            return endOffsetOf(requested, replicas.get(topic, requested.partition));
          }),
        })),
      });
    },
    failure: (request, errorCode) =>
      newOffsetForLeaderEpochResponse({
        topics: request.topics.map(({ topic, partitions }) => ({
          topic,
          partitions: partitions.map((requested) => failed(requested.partition, errorCode)),
        })),
      }),
  };
}

function failed(partition: number, errorCode: ErrorCode): OffsetForLeaderEpochResponseEpochEndOffset {
  return newOffsetForLeaderEpochResponseEpochEndOffset({ partition, errorCode, leaderEpoch: -1, endOffset: -1n });
}

function endOffsetOf(
  requested: OffsetForLeaderPartition,
  partition: Partition | undefined,
): OffsetForLeaderEpochResponseEpochEndOffset {
  if (partition === undefined) return failed(requested.partition, ErrorCode.NOT_LEADER_OR_FOLLOWER);
  const errorCode = partition.checkLeaderEpoch(requested.currentLeaderEpoch);
  if (errorCode !== ErrorCode.NONE) return failed(requested.partition, errorCode);
  if (requested.leaderEpoch >= 0 && !partition.log.tier.knowsEpoch(requested.leaderEpoch))
    return failed(requested.partition, ErrorCode.KAFKA_STORAGE_ERROR);
  const end = partition.log.endOffsetForEpoch(requested.leaderEpoch);
  if (end === null) return failed(requested.partition, ErrorCode.NONE);
  return newOffsetForLeaderEpochResponseEpochEndOffset({
    partition: requested.partition,
    leaderEpoch: end.epoch,
    endOffset: BigInt(end.endOffset),
  });
}
