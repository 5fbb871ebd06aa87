/**
 * The cluster model in which the search moves replicas and leaders. It uses typed arrays for speed.
 * Brokers, disks, topics, partitions and replicas are identified by their indexes, not by their Kafka IDs. The
 * partitions of a topic have consecutive indexes, and so do the replicas of a partition.
 */
import { getOrInsert } from '@skarab/base';
import { logOn, type PartitionState, type TopicState } from '../cluster/snapshot.ts';
import { type Broker, type Disk, diskWithMostFreeSpace } from './brokers.ts';
import type { Cause, Reason } from './cause.ts';
import { RESOURCES, Resource, ROWS, Row } from './resources.ts';

export const NONE = -1;

/** The bit flags in `ClusterModel.flags`. */
export const ReplicaFlag = {
  /** The replica must stay on its broker, and must neither gain nor lose leadership. */
  PINNED: 1,
  MUST_LEAVE: 2,
  /** The search has moved the replica to a broker that does not host its partition in the real cluster. */
  MOVED: 4,
  OUT_OF_SYNC: 8,
} as const;

export class ClusterModel {
  readonly brokers: readonly Broker[];
  readonly disks: readonly Disk[];
  readonly topics: readonly TopicState[];
  readonly partitions: PartitionState[] = [];
  /** The index of each topic's first partition, plus a final entry with the partition count. */
  readonly firstPartition: Int32Array;
  /** The index of each partition's first replica, plus a final entry with the replica count. */
  readonly firstReplica: Int32Array;
  readonly topicOf: Int32Array;
  /** The index of each partition's leader replica. */
  readonly leaderOf: Int32Array;
  /** The index of each partition's preferred leader, which is the first in Kafka's replica list. */
  readonly preferredOf: Int32Array;
  readonly partitionOf: Int32Array;
  readonly brokerOf: Int32Array;
  /** The index of each replica's disk, or `NONE` if it is unknown. */
  readonly diskOf: Int32Array;
  readonly flags: Uint8Array;
  /**
   * The resource usage of each partition, as `ROWS` rows of `RESOURCES` numbers (see `Row`). A final row of zeros
   * stands for "no replica".
   */
  readonly weights: Float64Array;
  /** The current load of each broker, as one row of `RESOURCES` numbers. */
  readonly loads: Float64Array;
  /**
   * The replica indexes on each broker. They are kept sorted, so that the search depends only on the current state and
   * not on the order of earlier moves.
   */
  readonly replicasOn: readonly number[][];
  /** The causes of each partition's changes, oldest first, by partition index. */
  readonly causes = new Map<number, Cause[]>();
  /**
   * The replica count on each broker, cached for large topics only. The replicas of a small topic are counted on
   * demand.
   */
  readonly #topicCounts: (Int32Array | undefined)[];

  constructor(brokers: readonly Broker[], topics: readonly TopicState[], partitions: number, replicas: number) {
    this.brokers = brokers;
    this.disks = brokers.flatMap(({ disks }) => disks);
    this.topics = topics;
    this.firstPartition = new Int32Array(topics.length + 1);
    this.firstReplica = new Int32Array(partitions + 1);
    this.topicOf = new Int32Array(partitions);
    this.leaderOf = new Int32Array(partitions);
    this.preferredOf = new Int32Array(partitions);
    this.partitionOf = new Int32Array(replicas);
    this.brokerOf = new Int32Array(replicas);
    this.diskOf = new Int32Array(replicas);
    this.flags = new Uint8Array(replicas);
    this.weights = new Float64Array((partitions * ROWS + 1) * RESOURCES);
    this.loads = new Float64Array(brokers.length * RESOURCES);
    this.replicasOn = brokers.map(() => []);
    this.#topicCounts = topics.map(() => undefined);
  }

  load(broker: number, resource: Resource): number {
    return this.loads[broker * RESOURCES + resource]!;
  }

  has(replica: number, flag: number): boolean {
    return (this.flags[replica]! & flag) !== 0;
  }

  isLeader(replica: number): boolean {
    return this.leaderOf[this.partitionOf[replica]!] === replica;
  }

  /**
   * Returns the index in `weights` at which the replica's row starts: the leader row or the follower row of its
   * partition.
   */
  rowOf(replica: number): number {
    const partition = this.partitionOf[replica]!;
    return (partition * ROWS + (this.leaderOf[partition] === replica ? Row.LEADER : Row.FOLLOWER)) * RESOURCES;
  }

  sizeOf(replica: number): number {
    return this.weights[this.partitionOf[replica]! * ROWS * RESOURCES + Resource.DISK]!;
  }

  /** Returns the partition's replica on the broker, or `NONE`. */
  replicaOn(partition: number, broker: number): number {
    for (let replica = this.firstReplica[partition]!; replica < this.firstReplica[partition + 1]!; replica++)
      if (this.brokerOf[replica] === broker) return replica;
    return NONE;
  }

  /** Returns whether the broker has a replica of the partition in the real cluster. */
  wasOn(partition: number, broker: number): boolean {
    return this.partitions[partition]!.replicas.includes(this.brokers[broker]!.state.id);
  }

  /** Returns a partition's name, such as `orders-0`. */
  nameOf(partition: number): string {
    return `${this.topics[this.topicOf[partition]!]!.name}-${this.partitions[partition]!.partition}`;
  }

  /** Returns the index of a topic's first replica. The topic's replicas end where those of `topic + 1` begin. */
  firstReplicaOfTopic(topic: number): number {
    return this.firstReplica[this.firstPartition[topic]!]!;
  }

  /** Returns how many replicas of the topic the broker has. */
  topicCount(topic: number, broker: number): number {
    const known = this.#topicCounts[topic];
    if (known !== undefined) return known[broker]!;
    const start = this.firstReplicaOfTopic(topic);
    const end = this.firstReplicaOfTopic(topic + 1);
    if (end - start > Math.max(16, this.brokers.length / 16)) {
      const counts = new Int32Array(this.brokers.length);
      for (let replica = start; replica < end; replica++) counts[this.brokerOf[replica]!]!++;
      this.#topicCounts[topic] = counts;
      return counts[broker]!;
    }
    let count = 0;
    for (let replica = start; replica < end; replica++) if (this.brokerOf[replica] === broker) count++;
    return count;
  }

  /** Returns the replicas of one topic on the broker. */
  topicReplicasOn(topic: number, broker: number): number[] {
    const all = this.replicasOn[broker]!;
    const start = positionIn(all, this.firstReplicaOfTopic(topic));
    return all.slice(start, positionIn(all, this.firstReplicaOfTopic(topic + 1)));
  }

  /** Adds a replica to the loads of its broker and disk if `sign` is 1, and subtracts it if `sign` is -1. */
  count(replica: number, sign: 1 | -1): void {
    const broker = this.brokerOf[replica]!;
    const list = this.replicasOn[broker]!;
    if (sign === -1) list.splice(positionIn(list, replica), 1);
    else if ((list.at(-1) ?? NONE) < replica) list.push(replica);
    else list.splice(positionIn(list, replica), 0, replica);
    this.#addRow(broker, this.rowOf(replica), sign);
    const counts = this.#topicCounts[this.topicOf[this.partitionOf[replica]!]!];
    if (counts !== undefined) counts[broker]! += sign;
    if (this.diskOf[replica] !== NONE) this.disks[this.diskOf[replica]!]!.load += sign * this.sizeOf(replica);
  }

  /**
   * Returns the disk that the replica would use on the broker: the one that already has its log, or else the one with
   * the most free space.
   */
  diskFor(replica: number, broker: number): Disk {
    const target = this.brokers[broker]!;
    if (target.disks.length === 1) return target.disks[0]!;
    const log = logOn(this.partitions[this.partitionOf[replica]!]!, target.state.id);
    return log === undefined ? diskWithMostFreeSpace(target)! : target.disks[log.disk]!;
  }

  /** Moves a replica to another broker. A leader replica stays the leader, and also becomes the preferred leader. */
  moveReplica(replica: number, broker: number, cause: Cause): void {
    const partition = this.partitionOf[replica]!;
    const { replicas, isr } = this.partitions[partition]!;
    const { id } = this.brokers[broker]!.state;
    this.count(replica, -1);
    this.brokerOf[replica] = broker;
    this.diskOf[replica] = this.diskFor(replica, broker).index;
    this.flags[replica] = replicas.includes(id) ? (isr.includes(id) ? 0 : ReplicaFlag.OUT_OF_SYNC) : ReplicaFlag.MOVED;
    this.count(replica, 1);
    if (this.isLeader(replica)) this.preferredOf[partition] = replica;
    this.#record(partition, cause);
  }

  moveToDisk(replica: number, disk: Disk, reason: Reason): void {
    this.disks[this.diskOf[replica]!]!.load -= this.sizeOf(replica);
    this.diskOf[replica] = disk.index;
    disk.load += this.sizeOf(replica);
    this.#record(this.partitionOf[replica]!, { reason, broker: disk.broker, change: 'disk' });
  }

  /**
   * Makes the partition's replica on the broker both its leader and its preferred leader, because Kafka can only be
   * asked to elect the preferred replica.
   */
  moveLeader(partition: number, broker: number, cause: Cause): void {
    const row = (partition * ROWS + Row.LEADERSHIP) * RESOURCES;
    this.#addRow(this.brokerOf[this.leaderOf[partition]!]!, row, -1);
    this.#addRow(broker, row, 1);
    this.leaderOf[partition] = this.replicaOn(partition, broker);
    this.preferredOf[partition] = this.leaderOf[partition]!;
    this.#record(partition, cause);
  }

  #record(partition: number, cause: Cause): void {
    const causes = getOrInsert(this.causes, partition, (): Cause[] => []);
    if (!causes.some(({ broker, change }) => broker === cause.broker && change === cause.change)) causes.push(cause);
  }

  #addRow(broker: number, row: number, sign: number): void {
    for (let resource = 0; resource < RESOURCES; resource++)
      this.loads[broker * RESOURCES + resource]! += sign * this.weights[row + resource]!;
  }
}

/** Returns the index of the first element that is not below `value`. */
function positionIn(sorted: readonly number[], value: number): number {
  let low = 0;
  for (let high = sorted.length; low < high; ) {
    const middle = (low + high) >>> 1;
    if (sorted[middle]! < value) low = middle + 1;
    else high = middle;
  }
  return low;
}
