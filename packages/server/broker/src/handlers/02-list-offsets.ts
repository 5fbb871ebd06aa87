/**
 * ListOffsets (2), versions 1-11: finds offsets by timestamp.
 *
 * Special timestamps: -1 latest, -2 earliest, -3 maximum timestamp (v7, KIP-734), -4 earliest local (v8, KIP-405), -5
 * latest tiered (v9, KIP-1005), -6 earliest pending upload (v11, KIP-1023). v2 isolation level; v4 leader epochs; v5
 * OFFSET_NOT_AVAILABLE; v6 flexible; v10 timeout.
 *
 * Searches in remote storage (KIP-1075) run in parallel, until the timeout of the request or else
 * remote.list.offsets.request.timeout.ms.
 */
import type { Clock } from '@skarab/base';
import type { BatchInspector } from '@skarab/log';
import {
  ErrorCode,
  type ListOffsetsPartition,
  type ListOffsetsPartitionResponse,
  type ListOffsetsRequest,
  type ListOffsetsTopicResponse,
  listOffsetsApi,
  newListOffsetsPartitionResponse,
  newListOffsetsResponse,
} from '@skarab/protocol';
import { RecordTooLargeError } from '@skarab/records';
import type { HandlerOf } from '../dispatch/api-handler.ts';
import type { RequestContext } from '../dispatch/request-context.ts';
import type { MetadataCache } from '../metadata/metadata-cache.ts';
import type { Partition } from '../replica/partition.ts';
import type { ReplicaSet } from '../replica/replica-set.ts';
import { RemoteSearches } from '../tiering/remote-searches.ts';
import { PartitionNames } from './partition-names.ts';

const LATEST = -1;
const EARLIEST = -2;
const MAX_TIMESTAMP = -3;
const EARLIEST_LOCAL = -4;
const LATEST_TIERED = -5;
const EARLIEST_PENDING_UPLOAD = -6;

const FIRST_VERSIONS: Readonly<Record<number, number>> = {
  [MAX_TIMESTAMP]: 7,
  [EARLIEST_LOCAL]: 8,
  [LATEST_TIERED]: 9,
  [EARLIEST_PENDING_UPLOAD]: 11,
};

const READ_COMMITTED = 1;
const CONSUMER_REPLICA_ID = -1;
const DEBUGGING_REPLICA_ID = -2;
const OFFSET_NOT_AVAILABLE_VERSION = 5;
const LEADER_EPOCH_VERSION = 4;

/** The offset found, `undefined` if there is none, or an error code. */
type Lookup =
  | { readonly timestamp: number; readonly offset: number; readonly leaderEpoch: number }
  | undefined
  | ErrorCode;

interface ListOffsetsDependencies {
  readonly metadata: MetadataCache;
  readonly replicas: ReplicaSet;
  readonly inspector: BatchInspector;
  readonly clock: Clock;
  /** `remote.list.offsets.request.timeout.ms`. */
  readonly remoteTimeoutMs: () => number;
}

/** The objects that a request uses to look up offsets by timestamp, in local and remote storage. */
interface Searchers {
  readonly inspector: BatchInspector;
  readonly remote: RemoteSearches;
}

export function listOffsetsHandler(deps: ListOffsetsDependencies): HandlerOf<typeof listOffsetsApi> {
  const { metadata, replicas, inspector, clock, remoteTimeoutMs } = deps;

  return {
    api: listOffsetsApi,
    handle: async (context, request) => {
      context.needDecisions('DESCRIBE', 'TOPIC', () => request.topics.map(({ name }) => name));
      // Unlike in Kafka, a follower needs no ACL on the topic, just as for its fetches.
      const isFollower = request.replicaId >= 0 && context.isAuthorizedForCluster('CLUSTER_ACTION', 'if allowed');
      const duplicates = duplicatePartitions(request);
      const remote = new RemoteSearches(request.timeoutMs > 0 ? request.timeoutMs : remoteTimeoutMs(), clock);

      const listOffset = (
        name: string,
        requested: ListOffsetsPartition,
      ): ListOffsetsPartitionResponse | Promise<ListOffsetsPartitionResponse> => {
        if (!isFollower && !context.isAuthorized('DESCRIBE', 'TOPIC', name))
          return failed(requested, ErrorCode.TOPIC_AUTHORIZATION_FAILED);
        if (duplicates.has(name, requested.partitionIndex)) return failed(requested, ErrorCode.INVALID_REQUEST);
        if (metadata.topic(name)?.partitions[requested.partitionIndex] === undefined)
          return failed(requested, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        return findOffset(context, request, requested, replicas.get(name, requested.partitionIndex), {
          inspector,
          remote,
        });
      };

      const topics: ListOffsetsTopicResponse[] = [];
      const searches: Promise<unknown>[] = [];
      for (const { name, partitions } of request.topics) {
        const results: ListOffsetsPartitionResponse[] = [];
        for (const [index, requested] of onePerIndex(partitions).entries()) {
          const started = remote.count;
          const listed = Promise.resolve(listOffset(name, requested)).then((result) => (results[index] = result));
          if (remote.count === started) await listed;
          else searches.push(listed.catch(() => (results[index] = failed(requested, ErrorCode.UNKNOWN_SERVER_ERROR))));
          await inspector.pause();
        }
        topics.push({ name, partitions: results });
      }

      await Promise.all(searches);
      return newListOffsetsResponse({ topics });
    },
    failure: (request, errorCode) =>
      newListOffsetsResponse({
        topics: request.topics.map(({ name, partitions }) => ({
          name,
          partitions: partitions.map((requested) => failed(requested, errorCode)),
        })),
      }),
  };
}

/**
 * Removes duplicate partitions, keeping the last entry. A partition that is requested twice then gets only one error
 * result.
 */
function onePerIndex(partitions: readonly ListOffsetsPartition[]): ListOffsetsPartition[] {
  return [...new Map(partitions.map((requested) => [requested.partitionIndex, requested])).values()];
}

function duplicatePartitions(request: ListOffsetsRequest): PartitionNames {
  const seen = new PartitionNames();
  const duplicates = new PartitionNames();
  for (const { name, partitions } of request.topics) {
    for (const { partitionIndex } of partitions) {
      if (seen.has(name, partitionIndex)) duplicates.add(name, partitionIndex);
      seen.add(name, partitionIndex);
    }
  }
  return duplicates;
}

function failed(requested: ListOffsetsPartition, errorCode: ErrorCode): ListOffsetsPartitionResponse {
  return newListOffsetsPartitionResponse({
    partitionIndex: requested.partitionIndex,
    errorCode,
    timestamp: -1n,
    offset: -1n,
  });
}

async function findOffset(
  context: RequestContext,
  request: ListOffsetsRequest,
  requested: ListOffsetsPartition,
  partition: Partition | undefined,
  searchers: Searchers,
): Promise<ListOffsetsPartitionResponse> {
  const timestamp = Number(requested.timestamp);
  const firstVersion =
    timestamp >= LATEST ? 0 : (FIRST_VERSIONS[timestamp] ?? (timestamp === EARLIEST ? 0 : Number.POSITIVE_INFINITY));
  if (context.apiVersion < firstVersion) return failed(requested, ErrorCode.UNSUPPORTED_VERSION);
  if (partition === undefined) return failed(requested, ErrorCode.NOT_LEADER_OR_FOLLOWER);

  const epochError = partition.checkLeaderEpoch(requested.currentLeaderEpoch);
  const isDebugging = request.replicaId === DEBUGGING_REPLICA_ID && epochError === ErrorCode.NOT_LEADER_OR_FOLLOWER;
  if (epochError !== ErrorCode.NONE && !isDebugging) return failed(requested, epochError);

  const found = await lookUp(partition, request, timestamp, searchers);
  if (typeof found === 'number') {
    const isOld = context.apiVersion < OFFSET_NOT_AVAILABLE_VERSION && found === ErrorCode.OFFSET_NOT_AVAILABLE;
    return failed(requested, isOld ? ErrorCode.LEADER_NOT_AVAILABLE : found);
  }
  if (found === undefined) return failed(requested, ErrorCode.NONE);

  return newListOffsetsPartitionResponse({
    partitionIndex: requested.partitionIndex,
    timestamp: BigInt(found.timestamp),
    offset: BigInt(found.offset),
    ...(context.apiVersion >= LEADER_EPOCH_VERSION && { leaderEpoch: found.leaderEpoch }),
  });
}

async function lookUp(
  partition: Partition,
  request: ListOffsetsRequest,
  timestamp: number,
  { inspector, remote }: Searchers,
): Promise<Lookup> {
  const { log } = partition;
  const isClient = request.replicaId === CONSUMER_REPLICA_ID;
  const lastFetchable = !isClient
    ? log.logEndOffset
    : request.isolationLevel === READ_COMMITTED
      ? log.lastStableOffset
      : log.highWatermark;
  const lagError = isClient && partition.isHighWatermarkBehindEpoch ? ErrorCode.OFFSET_NOT_AVAILABLE : ErrorCode.NONE;
  if (timestamp === LATEST)
    return lagError === ErrorCode.NONE
      ? { timestamp: -1, offset: lastFetchable, leaderEpoch: partition.leaderEpoch }
      : lagError;

  const found =
    (RemoteSearches.isNeeded(partition, timestamp) ? await remote.find(partition, timestamp) : null) ??
    (await inspector
      .locate((fromOffset) => partition.offsetForTimestamp(timestamp, fromOffset))
      .catch((error: unknown) => {
        if (error instanceof RecordTooLargeError) return ErrorCode.INVALID_RECORD;
        throw error;
      }));
  if (typeof found === 'number') return found;

  const isEarliest = timestamp === EARLIEST || timestamp === EARLIEST_LOCAL;
  if (found === null || (!isEarliest && found.offset >= lastFetchable))
    return lagError === ErrorCode.NONE ? undefined : lagError;
  return { timestamp: found.timestamp, offset: found.offset, leaderEpoch: found.leaderEpoch ?? -1 };
}
