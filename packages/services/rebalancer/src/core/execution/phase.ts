/**
 * Determines a move's phase from the cluster's state alone. That is why an execution can resume after a restart without
 * storing the progress of each move.
 */
import { type BrokerLocation, racksOf, withKnownRacks } from '../cluster/racks.ts';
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
import { type Demand, demandsOf } from './bandwidth.ts';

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
  /** The partition has its old replicas, in the order that a cancellation of the move leaves. */
  | 'reordered'
  | 'deleted'
  /** The partition is being reassigned to other replicas than the move's target. */
  | 'taken-over'
  /** The partition's replicas are neither the move's source nor its target. */
  | 'changed';

/** Rates that were measured for a shorter time are too uncertain, so the proposal's rates are used instead. */
const MIN_OBSERVED_MS = 5000;

/** A cluster snapshot with lookups by broker ID and topic ID. */
export class ClusterView {
  readonly racks: ReadonlyMap<number, string>;
  readonly #brokers: ReadonlyMap<number, BrokerState>;
  readonly #topics: ReadonlyMap<string, ClusterSnapshot['topics'][number]>;
  readonly #hasRates: boolean;

  /** `earlier` provides the racks of brokers that are down and no longer listed. */
  constructor({ brokers, topics, observedMs }: ClusterSnapshot, earlier: readonly BrokerLocation[] = []) {
    this.#brokers = new Map(brokers.map((broker) => [broker.id, broker]));
    this.#topics = new Map(topics.map((topic) => [topic.id, topic]));
    this.#hasRates = observedMs >= MIN_OBSERVED_MS;
    this.racks = racksOf([...withKnownRacks(brokers, earlier), ...earlier.filter(({ id }) => !this.#brokers.has(id))]);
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
    if (!isSameList(replicas, move.to))
      return isSameList(replicas, move.from)
        ? 'pending'
        : isLeftByCancellation(replicas, move)
          ? 'reordered'
          : 'changed';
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
    // If the leader has not reported its log, the partition's size is unknown, and not zero.
    const size = Math.max(sizeOf(state), logOn(state, state.leader) === undefined ? move.size : 0);
    return size - (isThere ? logOn(state, copy.brokerId, isFuture)!.size : 0);
  }

  /** Returns what the move's newly produced records need of the throttles. */
  demandsOf(move: Move): Demand[] {
    const { leader, rates } = this.partitionOf(move)!;
    return demandsOf(move, leader, this.#hasRates ? (rates?.bytesIn ?? 0) : move.bytesIn);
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
    const { from, to, topicId } = move;
    const hasEnough = to.length >= Math.min(from.length, this.#topics.get(topicId)!.minInSyncReplicas);
    return hasEnough && this.staysInSync(move, to, addedBy(move).length);
  }

  mayCancel(move: Move): boolean {
    return this.staysInSync(move, move.from, 0);
  }
}

/** After a cancellation, the replicas that the move would have kept come first, in the order of its target. */
function isLeftByCancellation(replicas: readonly number[], { from, to }: Move): boolean {
  const kept = to.filter((id) => from.includes(id));
  const isSameSet = replicas.length === from.length && replicas.every((id) => from.includes(id));
  return isSameSet && isSameList(replicas.slice(0, kept.length), kept);
}
