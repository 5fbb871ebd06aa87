/**
 * Fetches one partition from its current leader.
 */
import { Attempts, type ClusterClient, type PartitionLeader } from '@skarab/connections';
import {
  ErrorCode,
  type FetchRequest,
  type FetchResponsePartitionData,
  fetchApi,
  newFetchRequest,
  newFetchRequestFetchPartition,
  newFetchRequestFetchTopic,
} from '@skarab/protocol';

const MAX_WAIT_MS = 500;
const MAX_BYTES = 10_000;
const READ_UNCOMMITTED = 0;
export const READ_COMMITTED = 1;

export class PartitionFetcher {
  readonly topic: string;
  readonly partition: number;
  readonly #cluster: ClusterClient;
  readonly #isolationLevel: number;
  readonly #attempts: Attempts;

  constructor(cluster: ClusterClient, topic: string, partition: number, isolationLevel = READ_UNCOMMITTED) {
    this.topic = topic;
    this.partition = partition;
    this.#cluster = cluster;
    this.#isolationLevel = isolationLevel;
    this.#attempts = new Attempts(cluster.settings.retry, cluster.settings);
  }

  /**
   * Fetches from an offset on. Resolves with undefined when there is no response or an error; the next call waits
   * before it tries again.
   */
  async fetch(offset: number): Promise<FetchResponsePartitionData | undefined> {
    await this.#attempts.next();
    const data = await this.#fetch(offset).catch(() => undefined);
    if (data === undefined) this.#attempts.failed();
    else this.#attempts.reset();
    return data;
  }

  async #fetch(offset: number): Promise<FetchResponsePartitionData | undefined> {
    const leader = await this.#cluster.leaderOf(this.topic, this.partition);
    const response = await this.#cluster.send(leader.nodeId, fetchApi, this.#requestTo(leader, offset));
    const data = response.responses[0]?.partitions[0];
    if (data?.errorCode === ErrorCode.NONE) return data;
    this.#cluster.metadata.markStale(leader);
    return undefined;
  }

  #requestTo({ topicId }: PartitionLeader, offset: number): FetchRequest {
    const partition = newFetchRequestFetchPartition({
      partition: this.partition,
      fetchOffset: BigInt(offset),
      partitionMaxBytes: MAX_BYTES,
    });
    return newFetchRequest({
      maxWaitMs: MAX_WAIT_MS,
      minBytes: 1,
      isolationLevel: this.#isolationLevel,
      topics: [newFetchRequestFetchTopic({ topicId, partitions: [partition] })],
    });
  }
}
