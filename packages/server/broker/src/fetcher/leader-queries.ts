/** Asks the leader of a partition about the offsets of its log. Source: kafka.server.RemoteLeaderEndPoint. */
import type { NodeChannel } from '@skarab/connections';
import type { EpochEndOffset } from '@skarab/log';
import {
  ApiError,
  ErrorCode,
  listOffsetsApi,
  newListOffsetsPartition,
  newListOffsetsRequest,
  newOffsetForLeaderEpochRequest,
  offsetForLeaderEpochApi,
} from '@skarab/protocol';
import type { OutOfRange } from './replica-fetcher.ts';

/**
 * Every method rejects with `ApiError` if the leader returns an error code, and with `TransportError` if the request
 * fails.
 */
export class LeaderQueries {
  readonly #channel: NodeChannel;
  readonly #replicaId: number;
  readonly #at: OutOfRange;

  constructor(channel: NodeChannel, replicaId: number, at: OutOfRange) {
    this.#channel = channel;
    this.#replicaId = replicaId;
    this.#at = at;
  }

  /** Sends ListOffsets with a special timestamp, such as earliest or latest, and returns the offset. */
  async offset(timestamp: number): Promise<number> {
    const { partition, leaderEpoch } = this.#at;
    const requested = newListOffsetsPartition({
      partitionIndex: partition.index,
      currentLeaderEpoch: leaderEpoch,
      timestamp: BigInt(timestamp),
    });
    const topics = [{ name: partition.topic, partitions: [requested] }];
    const request = newListOffsetsRequest({ replicaId: this.#replicaId, topics });
    return Number(resultOf(await this.#channel.send(listOffsetsApi, request)).offset);
  }

  /**
   * Returns the offset at which a leader epoch ends in the leader's log. If the leader does not have that epoch,
   * returns the end of the greatest epoch below it.
   */
  async endOfEpoch(leaderEpoch: number): Promise<EpochEndOffset> {
    const { partition, leaderEpoch: currentLeaderEpoch } = this.#at;
    const partitions = [{ partition: partition.index, currentLeaderEpoch, leaderEpoch }];
    const topics = [{ topic: partition.topic, partitions }];
    const request = newOffsetForLeaderEpochRequest({ replicaId: this.#replicaId, topics });
    const result = resultOf(await this.#channel.send(offsetForLeaderEpochApi, request));
    return { epoch: result.leaderEpoch, endOffset: Number(result.endOffset) };
  }
}

function resultOf<Result extends { readonly errorCode: ErrorCode }>(response: {
  readonly topics: readonly { readonly partitions: readonly Result[] }[];
}): Result {
  const result = response.topics[0]?.partitions[0];
  if (result === undefined) throw new ApiError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  if (result.errorCode !== ErrorCode.NONE) throw new ApiError(result.errorCode);
  return result;
}
