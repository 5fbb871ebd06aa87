/**
 * The invariants that are checked after every event:
 *
 * - The offsets of a log are in order.
 * - The high watermark of a leader never decreases.
 * - Each epoch of a partition or of the quorum has at most one leader.
 * - All nodes have the same committed metadata.
 * - A running node that can reach the active controller is not fenced for long.
 */
import assert from 'node:assert/strict';
import type { SimNetwork } from '../world/network.ts';
import type { SimNode } from './sim-node.ts';

/**
 * The longest time that a running node may stay fenced. After a start or a network partition, the node needs this time
 * to send its first heartbeat. The time includes the timeouts of old connections.
 */
const MAX_FENCED_MS = 6000;

export class Invariants {
  readonly #nodes: readonly SimNode[];
  readonly #network: SimNetwork;
  /**
   * The nodes that are fenced without a reason, by ID. Each entry says which controller fenced the node, and since
   * when.
   */
  readonly #fenced = new Map<number, { readonly by: number; readonly sinceMs: number }>();
  /**
   * The last high watermark and epoch of each leadership. After a restart, a leader's high watermark starts at its
   * checkpoint.
   */
  readonly #leaderships = new WeakMap<object, { readonly highWatermark: number; readonly leaderEpoch: number }>();
  /** Leader by partition and epoch. */
  readonly #leaders = new Map<string, number>();
  /** Leader of the quorum by epoch. */
  readonly #controllers = new Map<number, number>();
  /** Epoch of the committed metadata record at each offset. */
  readonly #committed = new Map<number, number>();
  /** The highest high watermark that any leader of a partition has had. */
  readonly #highWatermarks = new Map<string, number>();

  constructor(nodes: readonly SimNode[], network: SimNetwork) {
    this.#nodes = nodes;
    this.#network = network;
  }

  /** Number of epochs in which the quorum had a leader. */
  get quorumEpochs(): number {
    return this.#controllers.size;
  }

  /**
   * Returns the highest high watermark that the partition has ever had, even under a leader that is now dead. Only
   * records below this offset can have been acknowledged.
   */
  highWatermarkOf(topic: string, partition: number): number {
    return this.#highWatermarks.get(`${topic}-${partition}`) ?? 0;
  }

  /** Call this after a restore from a backup, because the cluster then uses epochs and offsets again. */
  forgetHistory(): void {
    for (const known of [this.#leaders, this.#controllers, this.#committed, this.#highWatermarks]) known.clear();
  }

  /** @throws AssertionError */
  check(): void {
    const active = this.#nodes.find(({ id, kafka }) => kafka?.metadata?.leader.leaderId === id);
    for (const node of this.#nodes) {
      this.#checkFence(node, active);
      this.#checkQuorum(node);
      this.#checkPartitions(node);
    }
  }

  #checkFence(node: SimNode, active: SimNode | undefined): void {
    const broker = active?.kafka?.metadata?.image.cluster.brokers.get(node.id);
    if (active === undefined || broker?.fenced !== true || !this.#canTalk(node, active)) {
      this.#fenced.delete(node.id);
      return;
    }
    const nowMs = this.#network.clock.monotonicMs();
    const known = this.#fenced.get(node.id);
    if (known?.by !== active.id) this.#fenced.set(node.id, { by: active.id, sinceMs: nowMs });
    else if (nowMs - known.sinceMs > MAX_FENCED_MS)
      assert.fail(
        `node ${node.id} is running and can reach controller ${active.id}, but has been fenced since ${known.sinceMs}`,
      );
  }

  #canTalk(node: SimNode, active: SimNode): boolean {
    const isUp = node.kafka !== undefined && !node.isPaused && !active.isPaused;
    return isUp && !this.#network.isBlocked(node.id, active.id) && !this.#network.isBlocked(active.id, node.id);
  }

  #checkQuorum({ id, kafka }: SimNode): void {
    const metadata = kafka?.metadata;
    if (metadata === undefined) return;
    const { leaderId, epoch } = metadata.leader;
    if (leaderId !== null) {
      const known = this.#controllers.get(epoch) ?? leaderId;
      assert.equal(leaderId, known, `node ${id} has a different leader of the quorum in epoch ${epoch}`);
      this.#controllers.set(epoch, leaderId);
    }
    const { lastContainedOffset, lastContainedEpoch } = metadata.image.provenance;
    const committed = this.#committed.get(lastContainedOffset) ?? lastContainedEpoch;
    assert.equal(
      lastContainedEpoch,
      committed,
      `node ${id} has a different committed record at ${lastContainedOffset}`,
    );
    this.#committed.set(lastContainedOffset, lastContainedEpoch);
  }

  #checkPartitions({ id, kafka }: SimNode): void {
    for (const partition of kafka?.broker?.replicas.all() ?? []) {
      if (partition.isOffline) continue;
      const { log, topic, topicId, index, leaderEpoch, leadership } = partition;
      const { logStartOffset, lastStableOffset, highWatermark, logEndOffset } = log;
      if (logStartOffset > lastStableOffset || lastStableOffset > highWatermark || highWatermark > logEndOffset)
        assert.fail(
          `${topic}-${index} on ${id}: start ${logStartOffset}, stable ${lastStableOffset}, high watermark ${highWatermark}, end ${logEndOffset}`,
        );

      const firstOffset = log.state.segments.first?.baseOffset ?? logStartOffset;
      if (firstOffset > logStartOffset && !log.config.isTiered)
        assert.fail(
          `${topic}-${index} on node ${id} starts at ${logStartOffset}, but its first segment at ${firstOffset}`,
        );

      if (leadership === undefined) continue;
      const before = this.#leaderships.get(leadership);
      if (highWatermark === before?.highWatermark && leaderEpoch === before.leaderEpoch) continue;

      if (before !== undefined && highWatermark < before.highWatermark)
        assert.fail(
          `the high watermark of ${topic}-${index} on node ${id} decreased from ${before.highWatermark} to ${highWatermark}`,
        );

      if (leaderEpoch !== before?.leaderEpoch)
        this.#addLeader(`${topic}-${index} (${topicId}) epoch ${leaderEpoch}`, id);
      this.#leaderships.set(leadership, { highWatermark, leaderEpoch });
      this.#highWatermarks.set(`${topic}-${index}`, Math.max(highWatermark, this.highWatermarkOf(topic, index)));
    }
  }

  #addLeader(epoch: string, id: number): void {
    const known = this.#leaders.get(epoch) ?? id;
    if (known !== id) assert.fail(`${known} and ${id} both lead ${epoch}`);
    this.#leaders.set(epoch, id);
  }
}
