/** Looks up offsets in partitions, and deletes the records before a given offset. */
import type { TopicPartition } from '@skarab/base';
import { deleteRecordsApi, listOffsetsApi, newListOffsetsPartition } from '@skarab/protocol';
import type { AdminCluster } from './admin-cluster.ts';
import type { Outcomes } from './outcomes.ts';
import { partitionOutcomes, topicsOf } from './partition-lists.ts';
import { requestFromLeaders } from './routes.ts';

/**
 * The offset to look up.
 *
 * - A `Date` selects the first record at or after that time.
 * - `max-timestamp` selects the record with the highest timestamp.
 * - `earliest-local` selects the first offset on the broker's disk. It is for topics with remote storage.
 * - `latest-tiered` selects the last offset in remote storage.
 */
export type OffsetSpec =
  | Date
  | 'earliest'
  | 'latest'
  | 'max-timestamp'
  | 'earliest-local'
  | 'latest-tiered'
  | 'earliest-pending-upload';

/** Source: org.apache.kafka.common.requests.ListOffsetsRequest. */
const TIMESTAMPS = {
  latest: -1,
  earliest: -2,
  'max-timestamp': -3,
  'earliest-local': -4,
  'latest-tiered': -5,
  'earliest-pending-upload': -6,
} as const;

/** A partition, and the offset to look up in it. */
export interface OffsetQuery extends TopicPartition {
  /** Default: latest. */
  readonly at?: OffsetSpec | undefined;
}

/** A result of `Admin.listOffsets`. */
export interface ListedOffset extends TopicPartition {
  /** The offset that was found, or -1 if no record matches. */
  readonly offset: number;
  /**
   * The timestamp of the record, in milliseconds since the epoch. It is -1 for lookups such as `latest`, which don't
   * search for a record.
   */
  readonly timestamp: number;
  /** The leader epoch at the offset, or -1 if it is unknown. */
  readonly leaderEpoch: number;
}

/** Says whether a lookup of offsets sees the records of open transactions. */
export interface IsolationOptions {
  /**
   * With `read_committed`, `latest` is the last stable offset, where the first open transaction starts. Default:
   * `read_uncommitted`.
   */
  readonly isolationLevel?: 'read_uncommitted' | 'read_committed' | undefined;
}

/** A partition, and the offset before which its records are to be deleted. */
export interface DeletionPoint extends TopicPartition {
  /** Records before this offset are deleted; `latest` deletes all. */
  readonly before: number | 'latest';
}

/** A result of `Admin.deleteRecords`. */
export interface DeletedRecords extends TopicPartition {
  /** The first offset that is left. */
  readonly lowWatermark: number;
}

/** Looks up one offset in each partition, at the partition's leader. */
export function listOffsets(
  access: AdminCluster,
  partitions: readonly OffsetQuery[],
  { isolationLevel }: IsolationOptions = {},
): Promise<Outcomes<ListedOffset>> {
  return requestFromLeaders(access, partitions, async (nodeId, those) => {
    const request = {
      replicaId: -1,
      isolationLevel: isolationLevel === 'read_committed' ? 1 : 0,
      timeoutMs: access.requestTimeoutMs,
      topics: topicsOf(those, ({ partition, at = 'latest' }) => {
        const timestamp = BigInt(at instanceof Date ? at.getTime() : TIMESTAMPS[at]);
        return newListOffsetsPartition({ partitionIndex: partition, timestamp });
      }),
    };
    const { topics } = await access.sendOnce(nodeId, listOffsetsApi, request);
    return partitionOutcomes(topics, ({ offset, timestamp, leaderEpoch }, partition) => {
      return { ...partition, offset: Number(offset), timestamp: Number(timestamp), leaderEpoch };
    });
  });
}

/** Deletes the records before an offset in each partition, and returns the new low watermarks. */
export function deleteRecords(
  access: AdminCluster,
  partitions: readonly DeletionPoint[],
): Promise<Outcomes<DeletedRecords>> {
  return requestFromLeaders(access, partitions, async (nodeId, those) => {
    const request = {
      timeoutMs: access.requestTimeoutMs,
      topics: topicsOf(those, ({ partition, before }) => {
        return { partitionIndex: partition, offset: BigInt(before === 'latest' ? TIMESTAMPS.latest : before) };
      }),
    };
    const { topics } = await access.sendOnce(nodeId, deleteRecordsApi, request);
    return partitionOutcomes(topics, ({ lowWatermark }, partition) => {
      return { ...partition, lowWatermark: Number(lowWatermark) };
    });
  });
}
