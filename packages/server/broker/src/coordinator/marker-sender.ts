/**
 * Sends each transaction marker to the leader of its partition, which may be this broker or another one.
 *
 * Partitions that no longer exist need no marker. Partitions without a leader get NOT_LEADER_OR_FOLLOWER, after which
 * the coordinator retries.
 * Source: TransactionMarkerChannelManager.addTxnMarkersToBrokerQueue.
 */
import type { MarkerResult, TopicPartition, TransactionEnd } from '@skarab/coordinator';
import { ErrorCode } from '@skarab/protocol';
import type { ReplicaSet } from '../replica/replica-set.ts';
import type { WriteRemoteMarkers } from './remote-markers.ts';
import type { TransactionMarkers } from './transaction-markers.ts';

interface MarkerSenderOptions {
  readonly nodeId: number;
  readonly replicas: ReplicaSet;
  readonly local: TransactionMarkers;
  readonly remote: WriteRemoteMarkers;
  /**
   * Returns the leader of a partition from the latest metadata, which clients may not see yet.
   * Returns -1 if the partition has no leader or its leader is fenced. Returns undefined if the partition does not
   * exist.
   */
  readonly leaderOf: (at: TopicPartition) => number | undefined;
}

const NO_LEADER = -1;

export class MarkerSender implements TransactionMarkers {
  readonly #options: MarkerSenderOptions;

  constructor(options: MarkerSenderOptions) {
    this.#options = options;
  }

  async write(end: TransactionEnd, partitions: readonly TopicPartition[]): Promise<MarkerResult[]> {
    const { local, remote, nodeId } = this.#options;
    const results: MarkerResult[] = [];
    const byLeader = new Map<number, TopicPartition[]>();
    for (const at of partitions) {
      const leader = this.#leaderOf(at);
      if (leader === undefined) results.push({ ...at, errorCode: ErrorCode.NONE });
      else if (leader === NO_LEADER) results.push({ ...at, errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER });
      else if (byLeader.has(leader)) byLeader.get(leader)!.push(at);
      else byLeader.set(leader, [at]);
    }
    const written = await Promise.all(
      [...byLeader].map(([leader, ofLeader]) =>
        leader === nodeId ? local.write(end, ofLeader) : remote(leader, end, ofLeader),
      ),
    );
    return [...results, ...written.flat()];
  }

  /**
   * Returns the leader of a partition. Checks the local replica first, because the metadata may name this broker as the
   * leader before its replica has applied that change.
   */
  #leaderOf(at: TopicPartition): number | undefined {
    const { nodeId, replicas, leaderOf } = this.#options;
    if (replicas.get(at.topic, at.partition)?.isLeader === true) return nodeId;
    const leader = leaderOf(at);
    return leader === nodeId ? NO_LEADER : leader;
  }
}
