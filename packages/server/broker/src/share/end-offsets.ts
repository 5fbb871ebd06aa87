/**
 * Looks up the high watermarks of partitions, either on this broker or with ListOffsets at their leaders. One request
 * per broker is in flight, and further lookups are batched into the next request.
 *
 * Source: org.apache.kafka.coordinator.group.NetworkPartitionMetadataClient (KIP-1226).
 */
import { partitionName } from '@skarab/base';
import { BatchPerBroker, type NodeChannels } from '@skarab/connections';
import type { TopicPartition } from '@skarab/coordinator';
import {
  ErrorCode,
  type ListOffsetsResponse,
  listOffsetsApi,
  newListOffsetsPartition,
  newListOffsetsRequest,
} from '@skarab/protocol';
import { byTopic } from '../coordinator/by-topic.ts';
import type { ReplicaSet } from '../replica/replica-set.ts';

type EndOffset = { readonly offset: number } | { readonly errorCode: ErrorCode };

interface EndOffsetsOptions {
  readonly nodeId: number;
  readonly replicas: ReplicaSet;
  readonly peers: Pick<NodeChannels, 'send'>;
  /**
   * Returns the leader of a partition. Returns -1 if no leader is available, and undefined if the partition is unknown.
   */
  readonly leaderOf: (partition: TopicPartition) => number | undefined;
}

const CONSUMER_REPLICA_ID = -1;
const LATEST = -1n;

export class EndOffsets {
  readonly #options: EndOffsetsOptions;
  readonly #batches: BatchPerBroker<TopicPartition, EndOffset>;

  constructor(options: EndOffsetsOptions) {
    this.#options = options;
    this.#batches = new BatchPerBroker({
      keyOf: partitionName,
      send: (brokerId, partitions) => this.#listOffsets(brokerId, partitions),
    });
  }

  /** Looks up the high watermark of a partition. Never rejects. */
  async of(at: TopicPartition): Promise<EndOffset> {
    const leader = this.#options.leaderOf(at) ?? -1;
    if (leader === -1) return { errorCode: ErrorCode.LEADER_NOT_AVAILABLE };
    return leader === this.#options.nodeId ? this.#local(at) : this.#batches.submit(leader, at);
  }

  #local({ topic, partition }: TopicPartition): EndOffset {
    const replica = this.#options.replicas.get(topic, partition);
    const errorCode = replica?.checkLeaderEpoch(-1) ?? ErrorCode.NOT_LEADER_OR_FOLLOWER;
    return replica === undefined || errorCode !== ErrorCode.NONE
      ? { errorCode }
      : { offset: replica.log.highWatermark };
  }

  async #listOffsets(brokerId: number, partitions: readonly TopicPartition[]): Promise<EndOffset[]> {
    const topics = byTopic(partitions).map(([name, indexes]) => ({
      name,
      partitions: indexes.map((partitionIndex) => newListOffsetsPartition({ partitionIndex, timestamp: LATEST })),
    }));
    const request = newListOffsetsRequest({ replicaId: CONSUMER_REPLICA_ID, topics });
    try {
      const response = await this.#options.peers.send(brokerId, listOffsetsApi, request);
      const endOffsets = endOffsetsIn(response);
      const unknown = { errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION };
      return partitions.map((at) => endOffsets.get(partitionName(at)) ?? unknown);
    } catch {
      return partitions.map(() => ({ errorCode: ErrorCode.NETWORK_EXCEPTION }));
    }
  }
}

function endOffsetsIn({ topics }: ListOffsetsResponse): ReadonlyMap<string, EndOffset> {
  return new Map(
    topics.flatMap(({ name, partitions }) =>
      partitions.map(({ partitionIndex, errorCode, offset }) => [
        partitionName({ topic: name, partition: partitionIndex }),
        errorCode === ErrorCode.NONE ? { offset: Number(offset) } : { errorCode },
      ]),
    ),
  );
}
