/**
 * Asks the active controller for the high watermark of the metadata log.
 *
 * It sends a Fetch, because DescribeQuorum needs DESCRIBE on the cluster, and Kafka's brokers need only CLUSTER_ACTION.
 * The Fetch names no replica and starts beyond the end of the log, so it changes nothing and returns no records.
 */
import { METADATA_TOPIC_ID } from '@skarab/base';
import {
  ApiError,
  ErrorCode,
  type FetchResponsePartitionData,
  fetchApi,
  newFetchRequest,
  newFetchRequestFetchPartition,
} from '@skarab/protocol';
import { CLUSTER_METADATA_TOPIC } from '@skarab/raft';
import type { ControllerChannel } from './controller-channel.ts';

const BEYOND_THE_END = BigInt(Number.MAX_SAFE_INTEGER);

/**
 * Returns the high watermark of the metadata log. `epoch` is the newest epoch of the quorum that this node knows.
 *
 * @throws ApiError if `ControllerChannel.call` fails, if the response has an error, or if a new leader has no high
 * watermark yet.
 */
export async function remoteCommittedOffset(channel: ControllerChannel, epoch: number): Promise<number> {
  let partition = await fetchIn(channel, epoch);
  // The request may have waited for an election.
  if (partition.errorCode === ErrorCode.FENCED_LEADER_EPOCH)
    partition = await fetchIn(channel, partition.currentLeader.leaderEpoch);

  if (partition.errorCode !== ErrorCode.NONE) throw new ApiError(partition.errorCode);
  if (partition.highWatermark < 0n) throw new ApiError(ErrorCode.OFFSET_NOT_AVAILABLE);
  return Number(partition.highWatermark);
}

async function fetchIn(channel: ControllerChannel, epoch: number): Promise<FetchResponsePartitionData> {
  const position = { currentLeaderEpoch: epoch, lastFetchedEpoch: epoch, fetchOffset: BEYOND_THE_END };
  const partitions = [newFetchRequestFetchPartition(position)];
  const topics = [{ topic: CLUSTER_METADATA_TOPIC, topicId: METADATA_TOPIC_ID, partitions }];
  const { errorCode, responses } = await channel.call(fetchApi, newFetchRequest({ maxWaitMs: 0, topics }));
  const partition = responses[0]?.partitions[0];
  if (errorCode !== ErrorCode.NONE || partition === undefined) throw new ApiError(errorCode);
  return partition;
}
