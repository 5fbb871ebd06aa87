/**
 * Determines a move's phase from the cluster's state alone. That is why an execution can resume after a restart without
 * storing the progress of each move.
 */
import {
  type BrokerState,
  type ClusterSnapshot,
  type DiskState,
  isSameList,
  logOn,
  NO_BROKER,
  type PartitionState,
  sizeOf,
  targetReplicasOf,
} from '../cluster/snapshot.ts';
import { addedBy, type Move, type ReplicaDisk } from '../proposal/proposal.ts';

/**
 * The phases of a move. The normal phases come first, in order, from `pending` to `done`. The last three phases mean
 * that something other than the move has changed the partition.
 */
export type MovePhase =
  | 'pending'
  | 'reassigning'
  | 'disks-pending'
  | 'moving-disks'
  | 'electing'
  | 'done'
  | 'deleted'
  /** The partition is being reassigned to other replicas than the move's target. */
  | 'taken-over'
  /** The partition's replicas are neither the move's source nor its target. */
  | 'changed';

/** A cluster snapshot with lookups by broker ID and topic ID. */
export class ClusterView {
  readonly #brokers: ReadonlyMap<number, BrokerState>;
  readonly #topics: ReadonlyMap<string, ClusterSnapshot['topics'][number]>;

  constructor({ brokers, topics }: ClusterSnapshot) {
    this.#brokers = new Map(brokers.map((broker) => [broker.id, broker]));
    this.#topics = new Map(topics.map((topic) => [topic.id, topic]));
  }

  /**
   * Returns the move's partition, or undefined if its topic has been deleted, even if a new topic has the same name.
   */
  partitionOf({ topicId, partition }: Move): PartitionState | undefined {
    return this.#topics.get(topicId)?.partitions[partition];
  }

  diskOf({ brokerId, path }: ReplicaDisk): DiskState | undefined {
    return this.#brokers.get(brokerId)?.disks.find((disk) => disk.path === path);
  }

  hasSeveralDisks(brokerId: number): boolean {
    return (this.#brokers.get(brokerId)?.disks.length ?? 0) > 1;
  }

  /**
   * Returns the log directory that holds the partition's replica on a broker, or its future replica if `isFuture` is
   * set.
   */
  pathOf(state: PartitionState, brokerId: number, isFuture = false): string | undefined {
    const log = logOn(state, brokerId, isFuture);
    return log && this.#brokers.get(brokerId)!.disks[log.disk]!.path;
  }

  phaseOf(move: Move): MovePhase {
    const state = this.partitionOf(move);
    if (state === undefined) return 'deleted';
    const { replicas, reassignment, leader } = state;
    if (reassignment !== undefined) return isSameList(targetReplicasOf(state), move.to) ? 'reassigning' : 'taken-over';
    if (!isSameList(replicas, move.to)) {
      // Ignore the order of the replicas, because a cancelled reassignment may reorder the old replicas.
      const isAsBefore = replicas.length === move.from.length && replicas.every((id) => move.from.includes(id));
      return isAsBefore ? 'pending' : 'changed';
    }
    const misplaced = this.misplaced(move);
    if (misplaced.some(({ brokerId }) => logOn(state, brokerId, true) !== undefined)) return 'moving-disks';
    if (misplaced.length > 0) return 'disks-pending';
    return move.leader === move.oldLeader || leader === move.leader ? 'done' : 'electing';
  }

  /** Returns the move's copies that are not yet in their target log directories. */
  misplaced(move: Move): ReplicaDisk[] {
    const state = this.partitionOf(move)!;
    return move.copies.filter(({ brokerId, path }) => this.pathOf(state, brokerId) !== path);
  }

  /** Returns how many bytes a disk still has to receive for a move. */
  missingOn(move: Move, copy: ReplicaDisk): number {
    const state = this.partitionOf(move)!;
    const isFuture = this.pathOf(state, copy.brokerId) !== copy.path;
    const isThere = this.pathOf(state, copy.brokerId, isFuture) === copy.path;
    return sizeOf(state) - (isThere ? logOn(state, copy.brokerId, isFuture)!.size : 0);
  }

  /**
   * Describes a leader, broker or disk that the move needs but that is unavailable. Returns undefined if there is none.
   */
  outage(move: Move): string | undefined {
    if (move.copies.length > 0 && this.partitionOf(move)!.leader === NO_BROKER) return 'it has no leader';
    const needed = [
      ...move.copies.map(({ brokerId }) => brokerId),
      ...(move.leader === move.oldLeader ? [] : [move.leader]),
    ];
    const dead = needed.find((id) => this.#brokers.get(id)?.isAlive !== true);
    if (dead !== undefined) return `broker ${dead} is dead`;
    const failed = move.copies.find((copy) => this.diskOf(copy)?.isOnline !== true);
    return failed && `the disk ${failed.path} of broker ${failed.brokerId} is not available`;
  }

  /**
   * Whether the partition would keep enough in-sync replicas. The check assumes that only the replicas `kept` remain,
   * and that `joining` new replicas have caught up.
   *
   * "Enough" means min.insync.replicas. If the current ISR is smaller, its size is enough.
   */
  staysInSync(move: Move, kept: readonly number[], joining: number): boolean {
    const { isr } = this.partitionOf(move)!;
    const left = isr.filter((id) => kept.includes(id)).length + joining;
    return left >= Math.min(isr.length, this.#topics.get(move.topicId)!.minInSyncReplicas);
  }

  mayStart(move: Move): boolean {
    return this.staysInSync(move, move.to, addedBy(move).length);
  }

  mayCancel(move: Move): boolean {
    return this.staysInSync(move, move.from, 0);
  }
}
