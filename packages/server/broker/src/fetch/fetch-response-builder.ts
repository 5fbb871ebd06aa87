/**
 * Builds the response to a fetch from the read results of its partitions.
 *
 * Source: kafka.server.KafkaApis.handleFetchRequest.
 */
import type { UpperBound } from '@skarab/log';
import {
  EMPTY_BYTES,
  ErrorCode,
  encodeFetchResponse,
  type FetchRequest,
  type FetchResponse,
  type FetchResponsePartitionData,
  newFetchResponse,
  newFetchResponseEpochEndOffset,
  newFetchResponseLeaderIdAndEpoch,
  newFetchResponsePartitionData,
  newFetchResponseSnapshotId,
  Writer,
} from '@skarab/protocol';
import { hintLeaders } from '../metadata/leader-hints.ts';
import type { MetadataCache } from '../metadata/metadata-cache.ts';
import type { PartitionReadResult } from '../replica/partition-read.ts';
import type { FetchPartition } from './session-partition.ts';

interface FetchResponseOptions {
  readonly apiVersion: number;
  /**
   * The listener that the client is connected to. Leader addresses in the response are the addresses of this listener.
   */
  readonly listenerName: string;
  /** Which offset the client may read up to, such as the high watermark. */
  readonly upperBound: UpperBound;
  readonly metadata: Pick<MetadataCache, 'topicById' | 'endpoint'>;
  /** The ID of the fetch session; 0 for a sessionless fetch. */
  readonly sessionId: number;
}

const STORAGE_ERROR_VERSION = 6;
const SESSIONS_VERSION = 7;
const UNKNOWN_OFFSETS = { highWatermark: -1n, lastStableOffset: -1n, logStartOffset: -1n };
const LEADER_HINT_VERSION = 16;
/**
 * Errors that are found before a partition is read. Responses put partitions with these errors last, and give them an
 * empty list of aborted transactions instead of null.
 */
const REJECTIONS: ReadonlySet<number> = new Set([
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
]);

/** True if the partition was rejected before it was read. */
export function isRejected({ errorCode }: PartitionReadResult): boolean {
  return REJECTIONS.has(errorCode);
}

/** Returns the response to a request that fails as a whole. */
export function failedFetch(request: FetchRequest, errorCode: ErrorCode, apiVersion: number): FetchResponse {
  const failure = { errorCode, ...UNKNOWN_OFFSETS, abortedTransactions: [], records: EMPTY_BYTES };
  return newFetchResponse({
    ...(apiVersion >= SESSIONS_VERSION && { errorCode }),
    responses: request.topics.map(({ topic, topicId, partitions }) => ({
      topic,
      topicId,
      partitions: partitions.map(({ partition }) =>
        newFetchResponsePartitionData({ partitionIndex: partition, ...failure }),
      ),
    })),
  });
}

export class FetchResponseBuilder {
  readonly #options: FetchResponseOptions;
  readonly #response: FetchResponse;

  constructor(options: FetchResponseOptions) {
    this.#options = options;
    this.#response = newFetchResponse({ sessionId: options.sessionId });
  }

  /** Adds a partition to the response. Consecutive partitions of the same topic go into one topic entry. */
  add(requested: FetchPartition, result: PartitionReadResult): void {
    let topic = this.#response.responses.at(-1);
    if (topic === undefined || topic.topicId !== requested.topicId || topic.topic !== (requested.topic ?? '')) {
      topic = { topic: requested.topic ?? '', topicId: requested.topicId, partitions: [] };
      this.#response.responses.push(topic);
    }
    topic.partitions.push(this.#describe(requested, result));
  }

  /** Size of the response so far, in bytes. */
  get encodedSize(): number {
    const writer = new Writer();
    encodeFetchResponse(writer, this.#response, this.#options.apiVersion);
    return writer.size;
  }

  build(): FetchResponse {
    const { apiVersion, metadata, listenerName } = this.#options;
    const { responses, nodeEndpoints } = this.#response;
    if (apiVersion >= LEADER_HINT_VERSION) hintLeaders(metadata, listenerName, responses, nodeEndpoints);
    return this.#response;
  }

  #describe(requested: FetchPartition, result: PartitionReadResult): FetchResponsePartitionData {
    const isOldClient = this.#options.apiVersion < STORAGE_ERROR_VERSION;
    const isStorageError = result.errorCode === ErrorCode.KAFKA_STORAGE_ERROR;
    const data: FetchResponsePartitionData = {
      partitionIndex: requested.partition,
      errorCode: isOldClient && isStorageError ? ErrorCode.NOT_LEADER_OR_FOLLOWER : result.errorCode,
      highWatermark: BigInt(result.highWatermark),
      lastStableOffset: BigInt(result.lastStableOffset),
      logStartOffset: BigInt(result.logStartOffset),
      divergingEpoch: newFetchResponseEpochEndOffset(),
      currentLeader: newFetchResponseLeaderIdAndEpoch(),
      snapshotId: newFetchResponseSnapshotId(),
      abortedTransactions: isRejected(result) ? [] : null,
      preferredReadReplica: result.preferredReadReplica,
      records: EMPTY_BYTES,
    };
    if (result.diverging !== undefined) {
      data.divergingEpoch = { epoch: result.diverging.epoch, endOffset: BigInt(result.diverging.endOffset) };
    }

    const { read } = result;
    if (read === undefined) return data;
    data.records = read.records;
    if (this.#options.upperBound === 'lastStable') {
      data.abortedTransactions = (read.abortedTransactions ?? []).map(({ producerId, firstOffset }) => ({
        producerId: BigInt(producerId),
        firstOffset: BigInt(firstOffset),
      }));
    }

    return data;
  }
}
