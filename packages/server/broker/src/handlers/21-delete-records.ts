/**
 * DeleteRecords (21), versions 0-2: deletes the records before an offset, or before the high watermark if the offset is
 * -1 (KIP-107).
 *
 * v2 flexible. Responds once every live replica has deleted the records, or with REQUEST_TIMED_OUT after timeoutMs.
 * Deleted records never reappear after a crash. In JVM Kafka they can, if the crash happens within a minute.
 */
import type { LogManager } from '@skarab/log';
import { reasonToKeepRecords } from '@skarab/metadata';
import {
  type DeleteRecordsPartition,
  type DeleteRecordsPartitionResult,
  type DeleteRecordsTopic,
  deleteRecordsApi,
  ErrorCode,
  newDeleteRecordsResponse,
} from '@skarab/protocol';
import type { HandlerOf } from '../dispatch/api-handler.ts';
import { isInternalTopic } from '../metadata/internal-topics.ts';
import type { MetadataCache } from '../metadata/metadata-cache.ts';
import type { Partition } from '../replica/partition.ts';
import type { Purgatory } from '../replica/purgatory.ts';
import type { ReplicaSet } from '../replica/replica-set.ts';

const HIGH_WATERMARK = -1;

interface DeleteRecordsDependencies {
  readonly logs: LogManager;
  readonly metadata: MetadataCache;
  readonly replicas: ReplicaSet;
  readonly purgatory: Purgatory;
}

export function deleteRecordsHandler({
  logs,
  metadata,
  replicas,
  purgatory,
}: DeleteRecordsDependencies): HandlerOf<typeof deleteRecordsApi> {
  return {
    api: deleteRecordsApi,
    handle: (context, request) => {
      context.needDecisions('DELETE', 'TOPIC', () => request.topics.map(({ name }) => name));
      const deletions: Deletion[] = [];
      const topics = withEachOnce(request.topics).map(({ name, partitions }) => ({
        name,
        partitions: partitions.map((requested) => {
          if (!context.isAuthorized('DELETE', 'TOPIC', name))
            return failed(requested, ErrorCode.TOPIC_AUTHORIZATION_FAILED);
          if (metadata.topic(name)?.partitions[requested.partitionIndex] === undefined)
            return failed(requested, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
          if (isInternalTopic(name)) return failed(requested, ErrorCode.INVALID_TOPIC_EXCEPTION);
          if (reasonToKeepRecords(metadata.newestImage, name) !== null)
            return failed(requested, ErrorCode.POLICY_VIOLATION);
          return deleteBefore(requested, replicas.get(name, requested.partitionIndex), deletions);
        }),
      }));
      const response = newDeleteRecordsResponse({ topics });
      if (deletions.length === 0) return response;

      const pending = deletions.filter(({ result }) => result.errorCode !== ErrorCode.NONE);
      return Promise.all([
        whenAllDeleted(pending, request.timeoutMs, purgatory),
        ...deletions.map(({ partition }) => logs.persistLogStart(partition.log.topicPartition)),
      ]).then(() => {
        // Ask whether the log directory is online, because a partition learns only later that its directory has failed.
        for (const { partition, result } of deletions)
          if (!logs.isOnline(partition.log.logDir))
            Object.assign(result, { errorCode: ErrorCode.KAFKA_STORAGE_ERROR, lowWatermark: -1n });
        return response;
      });
    },
    failure: (request, errorCode) =>
      newDeleteRecordsResponse({
        topics: request.topics.map(({ name, partitions }) => ({
          name,
          partitions: partitions.map((requested) => failed(requested, errorCode)),
        })),
      }),
  };
}

/**
 * Removes duplicate partitions, so that each partition has one result. As in JVM Kafka, the last offset that the
 * request gives for a partition applies.
 */
function withEachOnce(topics: readonly DeleteRecordsTopic[]): DeleteRecordsTopic[] {
  const merged = new Map<string, Map<number, DeleteRecordsPartition>>();
  for (const { name, partitions } of topics) {
    const known = merged.get(name) ?? new Map<number, DeleteRecordsPartition>();
    for (const partition of partitions) known.set(partition.partitionIndex, partition);
    merged.set(name, known);
  }
  return [...merged].map(([name, partitions]) => ({ name, partitions: [...partitions.values()] }));
}

/** A deletion of records that this broker has applied to its log. The other replicas may not have applied it yet. */
interface Deletion {
  readonly partition: Partition;
  readonly offset: number;
  readonly result: DeleteRecordsPartitionResult;
}

function failed(requested: DeleteRecordsPartition, errorCode: ErrorCode): DeleteRecordsPartitionResult {
  return { partitionIndex: requested.partitionIndex, lowWatermark: -1n, errorCode };
}

function deleteBefore(
  requested: DeleteRecordsPartition,
  partition: Partition | undefined,
  deletions: Deletion[],
): DeleteRecordsPartitionResult {
  if (partition === undefined) return failed(requested, ErrorCode.NOT_LEADER_OR_FOLLOWER);
  const errorCode = partition.checkLeaderEpoch(-1);
  if (errorCode !== ErrorCode.NONE) return failed(requested, errorCode);

  const { log } = partition;
  if (!log.config.delete && log.config.compact) return failed(requested, ErrorCode.POLICY_VIOLATION);

  const offset = Number(requested.offset) === HIGH_WATERMARK ? log.highWatermark : Number(requested.offset);
  if (offset < 0) return failed(requested, ErrorCode.OFFSET_OUT_OF_RANGE);
  const rejection = partition.deleteRecordsBefore(offset);
  if (rejection !== ErrorCode.NONE) return failed(requested, rejection);

  const lowWatermark = partition.lowWatermark.offset;
  const isPending = lowWatermark < offset;
  const result = {
    partitionIndex: requested.partitionIndex,
    lowWatermark: BigInt(lowWatermark),
    errorCode: isPending ? ErrorCode.REQUEST_TIMED_OUT : ErrorCode.NONE,
  };
  deletions.push({ partition, offset, result });
  return result;
}

/** Waits until the other replicas have applied all deletions, or until the timeout. */
function whenAllDeleted(pending: readonly Deletion[], timeoutMs: number, purgatory: Purgatory): Promise<void> {
  if (pending.length === 0) return Promise.resolve();

  return new Promise((resolve) => {
    let remaining = pending.length;
    const cancellations: (() => void)[] = [];
    const parked = purgatory.park(timeoutMs, () => {
      for (const cancel of cancellations) cancel();
      resolve();
    });
    for (const { partition, offset, result } of pending) {
      const cancel = partition.lowWatermark.whenReached(offset, (errorCode) => {
        result.errorCode = errorCode;
        result.lowWatermark = BigInt(errorCode === ErrorCode.NONE ? partition.lowWatermark.offset : -1);
        remaining--;
        if (remaining === 0 && parked.complete()) resolve();
      });
      cancellations.push(cancel);
    }
  });
}
