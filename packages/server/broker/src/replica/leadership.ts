/**
 * The leader's view of a partition: its followers, its in-sync replicas, and the high watermark.
 *
 * A record is acknowledged to an `acks=all` producer once it is below the high watermark, so every replica that may
 * become the leader must have it by then. Suppose that the leader's log ends at offset 120, and its in-sync followers
 * have fetched up to 120 and 100. The high watermark is 100. If the slow follower stops, the high watermark stays at
 * 100 until the controller has removed that follower from the ISR, and then moves to 120.
 *
 * This class proposes ISR changes, one at a time. The caller sends them to the controller and passes the results back.
 *
 * The high watermark is the lowest log end offset in the maximal ISR and among followers that are about to join it. It
 * does not advance while the ISR is smaller than `min.insync.replicas` (KIP-966).
 *
 * A follower joins the ISR when all of these hold (KIP-841, KIP-903):
 * - It has all records below the high watermark.
 * - It has reached the start of this leader epoch.
 * - It has deleted the records that the leader has deleted.
 * - Its disk has room for the records that it lacks.
 * - Its broker is unfenced and not shutting down.
 * - Its broker has the same broker epoch as in its last fetch.
 *
 * This class does no I/O, and gets the time as an argument. Source: kafka.cluster.Partition.
 */
import { ErrorCode } from '@skarab/protocol';
import { type FollowerFetch, FollowerState } from './follower-state.ts';
import {
  committedIsr,
  type IsrMember,
  type IsrProposal,
  type IsrProposalResult,
  type IsrState,
  pendingExpansion,
  pendingShrink,
} from './isr-state.ts';
import type { ReplicationEnvironment } from './replication-environment.ts';

/** The fields of a partition registration that the partition's leader uses. */
interface LedPartition {
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
}

/**
 * The outcome of applying the controller's response to an ISR proposal. 'superseded' means that the proposal was no
 * longer pending, so nothing changed. 'failed' means that the proposal was dropped.
 */
type ProposalOutcome = 'superseded' | 'committed' | 'failed' | 'retry';

/** Errors that guarantee that the controller has not changed the ISR. */
const NOT_APPLIED: ReadonlySet<number> = new Set([ErrorCode.OPERATION_NOT_ATTEMPTED, ErrorCode.INELIGIBLE_REPLICA]);
/**
 * Errors after which the committed ISR is unknown until newer metadata arrives. The proposal stays pending until then.
 */
const AWAITING_METADATA: ReadonlySet<number> = new Set([
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.FENCED_LEADER_EPOCH,
  ErrorCode.INVALID_UPDATE_VERSION,
  ErrorCode.INVALID_REQUEST,
  ErrorCode.NEW_LEADER_ELECTED,
]);

export class Leadership {
  readonly #topicId: string;
  readonly #partition: number;
  readonly #environment: ReplicationEnvironment;
  readonly #followers = new Map<number, FollowerState>();
  #isr: IsrState = committedIsr([]);
  #leaderEpoch = -1;
  #partitionEpoch = -1;
  #epochStartOffset = 0;

  constructor(topicId: string, partition: number, environment: ReplicationEnvironment) {
    this.#topicId = topicId;
    this.#partition = partition;
    this.#environment = environment;
  }

  /** The ISR committed by the controller. */
  get isr(): readonly number[] {
    return this.#isr.isr;
  }

  get maximalIsr(): readonly number[] {
    return this.#isr.maximalIsr;
  }

  get partitionEpoch(): number {
    return this.#partitionEpoch;
  }

  /** The leader's log end offset when its epoch began. */
  get epochStartOffset(): number {
    return this.#epochStartOffset;
  }

  /** True if the partition has no followers. */
  get isAlone(): boolean {
    return this.#followers.size === 0;
  }

  get followers(): Iterable<FollowerState> {
    return this.#followers.values();
  }

  follower(brokerId: number): FollowerState | undefined {
    return this.#followers.get(brokerId);
  }

  /**
   * Applies a partition registration. `epochStartOffset` is the leader's log end offset, and is used only if a new
   * leader epoch begins. `isNewLeader` is true if another broker was the leader before.
   */
  apply(partition: LedPartition, epochStartOffset: number, isNewLeader: boolean): void {
    const { nodeId } = this.#environment;
    for (const brokerId of partition.replicas) {
      if (brokerId !== nodeId && !this.#followers.has(brokerId))
        this.#followers.set(brokerId, new FollowerState(brokerId));
    }
    for (const brokerId of this.#followers.keys())
      if (!partition.replicas.includes(brokerId)) this.#followers.delete(brokerId);
    this.#isr = committedIsr(partition.isr);
    this.#partitionEpoch = partition.partitionEpoch;
    if (partition.leaderEpoch === this.#leaderEpoch) return;
    this.#leaderEpoch = partition.leaderEpoch;
    this.#epochStartOffset = epochStartOffset;
    const nowMs = this.#environment.monotonicMs();
    for (const follower of this.#followers.values())
      follower.onLeaderEpoch(nowMs, epochStartOffset, isNewLeader, partition.isr.includes(follower.brokerId));
  }

  /** `min.insync.replicas`, limited to the number of replicas. */
  effectiveMinIsr(minInsyncReplicas: number): number {
    return Math.min(minInsyncReplicas, this.#followers.size + 1);
  }

  isUnderMinIsr(minInsyncReplicas: number): boolean {
    return this.#isr.isr.length < this.effectiveMinIsr(minInsyncReplicas);
  }

  /**
   * The offset up to which all records are replicated; undefined while the ISR is smaller than `min.insync.replicas`.
   */
  highWatermark(logEndOffset: number, minInsyncReplicas: number): number | undefined {
    if (this.isUnderMinIsr(minInsyncReplicas)) return undefined;
    let highWatermark = logEndOffset;
    for (const follower of this.#followers.values()) {
      if (follower.logEndOffset >= highWatermark) continue;
      if (this.#isr.maximalIsr.includes(follower.brokerId) || this.#isAboutToJoin(follower, logEndOffset))
        highWatermark = follower.logEndOffset;
    }
    return highWatermark;
  }

  /** Records a fetch of a follower; returns whether its log end offset changed. */
  onFetch(follower: FollowerState, fetch: FollowerFetch): boolean {
    const previousEndOffset = follower.logEndOffset;
    follower.onFetch(fetch);
    return follower.logEndOffset !== previousEndOffset;
  }

  /**
   * Creates a proposal that adds `follower` to the ISR, and marks the proposal as pending. Returns undefined if the
   * follower must not join now.
   */
  proposeExpansion(
    follower: FollowerState,
    { highWatermark, logStartOffset }: { readonly highWatermark: number; readonly logStartOffset: number },
  ): IsrProposal | undefined {
    const { isr, pending } = this.#isr;
    if (pending !== undefined || isr.includes(follower.brokerId)) return undefined;
    if (follower.isStalled) return undefined;
    const isInSync = follower.logEndOffset >= highWatermark && follower.logEndOffset >= this.#epochStartOffset;
    // The follower must first delete the records that the leader has deleted, or those records would reappear if the
    // follower became the leader. The follower reports its new log start offset in its next fetch.
    if (follower.logStartOffset < logStartOffset) return undefined;
    if (!isInSync || !this.#isEligible(follower)) return undefined;
    const proposal = this.#proposal([...isr, follower.brokerId]);
    this.#isr = pendingExpansion(this.#isr, follower.brokerId, proposal);
    return proposal;
  }

  /**
   * Creates a proposal that removes the lagging followers from the ISR, and marks the proposal as pending. Returns
   * undefined if no follower lags.
   */
  proposeShrink(logEndOffset: number): IsrProposal | undefined {
    const { isr, pending } = this.#isr;
    if (pending !== undefined || this.isAlone) return undefined;
    const nowMs = this.#environment.monotonicMs();
    const lagTimeMaxMs = this.#environment.lagTimeMaxMs();
    const { nodeId } = this.#environment;
    const remaining = isr.filter(
      (brokerId) =>
        brokerId === nodeId || this.#followers.get(brokerId)?.isCaughtUp(logEndOffset, nowMs, lagTimeMaxMs) === true,
    );
    if (remaining.length === isr.length) return undefined;
    const proposal = this.#proposal(remaining);
    this.#isr = pendingShrink(this.#isr, proposal);
    return proposal;
  }

  /**
   * Returns a proposal that asks the controller for a leader epoch of at least `minLeaderEpoch`. The new epoch arrives
   * later, in a metadata update.
   */
  proposeEpoch(minLeaderEpoch: number): IsrProposal {
    return { ...this.#proposal(this.#isr.isr), minLeaderEpoch };
  }

  /** Applies the controller's decision on a proposal. */
  onResult(proposal: IsrProposal, result: IsrProposalResult): ProposalOutcome {
    if (this.#isr.pending !== proposal) return 'superseded';
    if ('isr' in result) {
      if (result.leaderEpoch !== this.#leaderEpoch || result.partitionEpoch < this.#partitionEpoch) return 'superseded';
      this.#isr = committedIsr(result.isr);
      this.#partitionEpoch = result.partitionEpoch;
      return 'committed';
    }
    if (NOT_APPLIED.has(result.errorCode)) {
      this.#isr = committedIsr(this.#isr.isr);
      return 'failed';
    }
    return AWAITING_METADATA.has(result.errorCode) ? 'failed' : 'retry';
  }

  /**
   * Unlike in Kafka, having been caught up before a restart does not count. For example, a broker returns after 10 s,
   * and a replication throttle withholds the records that it has missed. Waiting for it would block all writes with
   * acks=all for the remaining 20 s of `replica.lag.time.max.ms`.
   */
  #isAboutToJoin(follower: FollowerState, logEndOffset: number): boolean {
    if (follower.isBehindSinceRestart) return false;
    const { monotonicMs, lagTimeMaxMs } = this.#environment;
    return follower.isCaughtUp(logEndOffset, monotonicMs(), lagTimeMaxMs()) && this.#isEligible(follower);
  }

  #isEligible(follower: FollowerState): boolean {
    const currentEpoch = this.#environment.aliveBrokerEpoch(follower.brokerId);
    const { brokerEpoch } = follower;
    if (currentEpoch === undefined || brokerEpoch === undefined || this.#environment.isShuttingDown(follower.brokerId))
      return false;
    return brokerEpoch === -1 || brokerEpoch === currentEpoch;
  }

  #proposal(isr: readonly number[]): IsrProposal {
    const { nodeId } = this.#environment;
    const members: IsrMember[] = isr.map((brokerId) => ({
      brokerId,
      brokerEpoch:
        brokerId === nodeId ? this.#environment.brokerEpoch() : (this.#followers.get(brokerId)?.brokerEpoch ?? -1),
    }));
    return {
      topicId: this.#topicId,
      partition: this.#partition,
      leaderEpoch: this.#leaderEpoch,
      partitionEpoch: this.#partitionEpoch,
      isr: members,
    };
  }
}
