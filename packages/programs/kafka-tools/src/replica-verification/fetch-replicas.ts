/** Fetches the same partitions from all their replicas. */
import { KafkaError, partitionName, type Uuid } from '@skarab/base';
import type { TopicPartition } from '@skarab/client';
import type { ClusterClient } from '@skarab/connections';
import {
  ErrorCode,
  type FetchRequest,
  type FetchResponse,
  fetchApi,
  newFetchRequest,
  newFetchRequestFetchPartition,
  newFetchRequestFetchTopic,
  withVersions,
} from '@skarab/protocol';
import { iterateBatches } from '@skarab/records';
import type { FetchedReplica } from './compare-replicas.ts';

/**
 * With this replica ID, followers also respond to a fetch, not only the leader.
 * Source: org.apache.kafka.common.requests.FetchRequest.
 */
const DEBUGGING_REPLICA_ID = -2;
/** Limit the version, because later versions of Fetch identify the replica in another field. */
const replicaFetchApi = withVersions(fetchApi, { max: 14 });
const MAX_BYTES = 0x7fffffff;

export interface VerifiedPartition extends TopicPartition {
  /** The topic's ID. It is all zeros if the brokers have no topic IDs. */
  readonly topicId: Uuid;
  readonly replicas: readonly number[];
  /** The next offset to compare. */
  offset: number;
}

export interface FetchLimits {
  readonly maxWaitMs: number;
  /** The maximum bytes to fetch from each partition. */
  readonly partitionMaxBytes: number;
}

/** Returns the responses of the replicas, keyed by `partitionName`. Replicas whose fetch failed are left out. */
export async function fetchReplicas(
  cluster: Pick<ClusterClient, 'send'>,
  partitions: readonly VerifiedPartition[],
  limits: FetchLimits,
  warn: (text: string) => void,
): Promise<Map<string, FetchedReplica[]>> {
  const fetched = new Map<string, FetchedReplica[]>();
  const nodeIds = new Set(partitions.flatMap(({ replicas }) => replicas));
  const names = new Map(partitions.map(({ topicId, topic }) => [topicId, topic]));

  await Promise.all(
    [...nodeIds].map(async (nodeId) => {
      const own = partitions.filter(({ replicas }) => replicas.includes(nodeId));
      const response = await cluster
        .send(nodeId, replicaFetchApi, fetchRequest(own, limits))
        .catch((error: unknown) => {
          if (!(error instanceof KafkaError)) throw error;
          warn(`broker ${nodeId}: ${error.message}\n`);
        });
      // Fetch responses identify a topic by name up to version 12, and by ID in later versions.
      for (const { topic, topicId, partitions: results } of response?.responses ?? [])
        for (const result of results) {
          if (result.errorCode !== ErrorCode.NONE) continue;
          const name = partitionName({
            topic: topic || (names.get(topicId) ?? ''),
            partition: result.partitionIndex,
          });
          fetched.set(name, [...(fetched.get(name) ?? []), fetchedReplica(nodeId, result)]);
        }
    }),
  );

  return fetched;
}

function fetchRequest(
  partitions: readonly VerifiedPartition[],
  { maxWaitMs, partitionMaxBytes }: FetchLimits,
): FetchRequest {
  return newFetchRequest({
    replicaId: DEBUGGING_REPLICA_ID,
    maxWaitMs,
    minBytes: 1,
    maxBytes: MAX_BYTES,
    topics: [...Map.groupBy(partitions, ({ topic }) => topic)].map(([topic, own]) =>
      newFetchRequestFetchTopic({
        topic,
        topicId: own[0]!.topicId,
        partitions: own.map(({ partition, offset }) =>
          newFetchRequestFetchPartition({ partition, fetchOffset: BigInt(offset), partitionMaxBytes }),
        ),
      }),
    ),
  });
}

type PartitionData = FetchResponse['responses'][number]['partitions'][number];

function fetchedReplica(nodeId: number, { highWatermark, records }: PartitionData): FetchedReplica {
  const batches = records === null ? [] : [...iterateBatches(records as Uint8Array)];
  return {
    nodeId,
    highWatermark: Number(highWatermark),
    batches: batches.map(({ lastOffset, crc }) => ({ lastOffset: Number(lastOffset), crc })),
  };
}
