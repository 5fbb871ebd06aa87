/** Asks the active controller for the high watermark of the metadata log, using DescribeQuorum. */
import { ApiError, describeQuorumApi, newDescribeQuorumRequest } from '@skarab/protocol';
import { CLUSTER_METADATA_TOPIC } from '@skarab/raft';
import type { ControllerChannel } from './controller-channel.ts';

/**
 * Returns the high watermark of the metadata log.
 *
 * @throws ApiError if `ControllerChannel.call` fails, or if the response has an error.
 */
export async function remoteCommittedOffset(channel: ControllerChannel): Promise<number> {
  const topics = [{ topicName: CLUSTER_METADATA_TOPIC, partitions: [{ partitionIndex: 0 }] }];
  const { errorCode, topics: results } = await channel.call(describeQuorumApi, newDescribeQuorumRequest({ topics }));
  const partition = results[0]?.partitions[0];
  const failure = errorCode === 0 ? (partition?.errorCode ?? 0) : errorCode;
  if (failure !== 0 || partition === undefined) throw new ApiError(failure);
  return Number(partition.highWatermark);
}
