/** Kills and restarts the leaders of partitions, one node at a time, so that no partition loses two replicas. */
import { setTimeout as sleep } from 'node:timers/promises';
import { ClusterWatch } from '../../harness/cluster/cluster-watch.ts';
import type { ProcessCluster } from '../../harness/cluster/process-cluster.ts';
import { pollUntil } from '../cluster/harness.ts';

const SYNC_TIMEOUT_MS = 60_000;

export interface TopicPartition {
  readonly topic: string;
  readonly partition: number;
}

export class LeaderKills {
  readonly #cluster: ProcessCluster;
  readonly #watches: ReadonlyMap<string, ClusterWatch>;

  constructor(cluster: ProcessCluster, topics: readonly string[]) {
    const ports = new Map(cluster.brokers.map(({ id, port }) => [id, port!]));
    this.#cluster = cluster;
    this.#watches = new Map(topics.map((topic) => [topic, new ClusterWatch(topic, ports)]));
  }

  /**
   * Resolves once the node has restarted and all topics are in sync.
   *
   * @throws Error if there is no leader, or after a timeout.
   */
  async kill({ topic, partition }: TopicPartition, downMs: number): Promise<void> {
    await this.#untilInSync();
    const node = this.#cluster.node(this.#watches.get(topic)!.partitions.get(partition)!.leaderId);
    await node.kill();
    await sleep(downMs);
    await node.start();
    await this.#untilInSync();
  }

  async #untilInSync(): Promise<void> {
    for (const watch of this.#watches.values())
      await pollUntil(
        () => watch.isInSync(),
        (isSo) => isSo,
        `${watch.topic} to be in sync`,
        SYNC_TIMEOUT_MS,
      );
  }
}
