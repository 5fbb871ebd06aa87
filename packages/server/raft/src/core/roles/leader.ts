/**
 * Leader: tracks the progress of every replica and derives the high watermark from it.
 *
 * Suppose that the three voters have flushed this leader's log up to the offsets 12, 9 and 7. A majority has everything
 * below 9, so 9 would be the high watermark. But if this leader's epoch starts at offset 10, the high watermark does
 * not move yet. The third voter may have different records at offsets 7 and 8, from a later epoch than this leader's
 * records there. It could then win an election and overwrite this leader's records. Once a second voter has the record
 * at offset 10, the third voter can no longer win.
 *
 * The leader's own log counts only up to its flushed offset: a record is committed once a majority of the voters has it
 * on disk. The high watermark doesn't advance until it covers a record of this epoch; otherwise a later leader could
 * lose records that seemed committed. A leader resigns when a majority stops fetching (check-quorum).
 * Source: org.apache.kafka.raft.LeaderState; Raft §5.4.2.
 */
import { assert } from '@skarab/base';
import type { PendingVoterChange } from '../pending-voter-change.ts';
import { isSameReplica, matchesReplica, type ReplicaKey } from '../replica-key.ts';
import type { VoterEndpoint, VoterNode, VoterSet } from '../voter-set.ts';
import { ReplicaState } from './replica-state.ts';
import type { RoleBase } from './role-base.ts';

/** How long an observer is kept after its last fetch. */
const OBSERVER_SESSION_TIMEOUT_MS = 300_000;
/** An observer may become a voter only if it has caught up with the leader, and its last fetch is at most this old. */
const CAUGHT_UP_TIMEOUT_MS = 3_600_000;
/** Maximum number of tracked observers. */
const MAX_OBSERVERS = 10_000;

interface LeaderStart {
  readonly epoch: number;
  /** Log end offset at the start of the epoch. */
  readonly epochStartOffset: number;
  readonly local: VoterNode;
  readonly voters: VoterSet;
  readonly grantingVoterIds: readonly number[];
  readonly fetchTimeoutMs: number;
  readonly nowMs: number;
}

export class LeaderRole implements RoleBase {
  readonly kind = 'leader';
  readonly votedKey = null;
  readonly epoch: number;
  readonly epochStartOffset: number;
  readonly grantingVoterIds: readonly number[];
  readonly leaderId: number;
  readonly leaderEndpoints: readonly VoterEndpoint[];
  /**
   * The voter set, including the updates from UpdateRaftVoter requests in this epoch. It is kept in memory because with
   * `kraft.version` 0 the log cannot contain such updates.
   */
  volatileVoters: VoterSet;
  /** The voter that is being added or removed. */
  pendingChange: PendingVoterChange | null = null;
  isResignRequested = false;
  /** The target `kraft.version` of an upgrade whose record is not committed yet. Null if no upgrade is pending. */
  requestedKraftVersion: number | null = null;
  /** The time at which the leader next sends BeginQuorumEpoch to the voters that are not fetching. */
  beginQuorumAtMs: number;
  readonly #local: ReplicaKey;
  readonly #beginQuorumTimeoutMs: number;
  readonly #checkQuorumTimeoutMs: number;
  #checkQuorumDeadlineMs: number;
  readonly #fetchedVoters = new Set<number>();
  #voters = new Map<number, ReplicaState>();
  readonly #observers = new Map<string, ReplicaState>();
  #highWatermark: number | null = null;
  #leaderEndOffset: number;

  constructor(start: LeaderStart) {
    const { local, voters, fetchTimeoutMs, nowMs } = start;
    this.epoch = start.epoch;
    this.epochStartOffset = start.epochStartOffset;
    this.grantingVoterIds = start.grantingVoterIds;
    this.leaderId = local.key.id;
    this.leaderEndpoints = local.endpoints;
    this.#local = local.key;
    this.#leaderEndOffset = start.epochStartOffset;
    this.#beginQuorumTimeoutMs = Math.floor(fetchTimeoutMs / 2);
    this.#checkQuorumTimeoutMs = Math.floor(fetchTimeoutMs * 1.5);
    this.#checkQuorumDeadlineMs = nowMs + this.#checkQuorumTimeoutMs;
    this.beginQuorumAtMs = nowMs;
    this.volatileVoters = voters.with(local);
    this.#updateVoters(voters);
  }

  /** Offset up to which the log is committed; null until known in this epoch. */
  get highWatermark(): number | null {
    return this.#highWatermark;
  }

  /**
   * The high watermark advances only to offsets above this one, so that it always covers a record of this leader's
   * epoch.
   */
  get commitFloor(): number {
    return this.epochStartOffset;
  }

  get voters(): Iterable<ReplicaState> {
    return this.#voters.values();
  }

  /**
   * The time at which this leader resigns unless a majority of the voters fetches before then. A single voter never
   * resigns for this reason.
   */
  get checkQuorumDeadlineMs(): number {
    return this.#voters.size === 1 ? Number.POSITIVE_INFINITY : this.#checkQuorumDeadlineMs;
  }

  /** Observers with a recent fetch. */
  observers(nowMs: number): Iterable<ReplicaState> {
    for (const [key, state] of this.#observers) {
      const isLocal = isSameReplica(state.key, this.#local);
      if (!isLocal && nowMs - state.lastFetchMs >= OBSERVER_SESSION_TIMEOUT_MS) this.#observers.delete(key);
    }
    return this.#observers.values();
  }

  /** Returns the other voters, ordered from the longest log to the shortest. */
  successors(): readonly ReplicaKey[] {
    return [...this.#voters.values()]
      .filter(({ key }) => key.id !== this.#local.id)
      .sort((a, b) => (b.endOffset ?? -1) - (a.endOffset ?? -1) || a.key.id - b.key.id)
      .map(({ key }) => key);
  }

  /** Returns the voters that have not fetched recently. They may not know about this epoch. */
  unawareVoters(nowMs: number): readonly ReplicaKey[] {
    return [...this.#voters.values()]
      .filter(({ key, lastFetchMs }) => key.id !== this.#local.id && nowMs - lastFetchMs >= this.#beginQuorumTimeoutMs)
      .map(({ key }) => key);
  }

  /** Called when BeginQuorumEpoch has been sent. */
  onEpochAnnounced(nowMs: number): void {
    this.beginQuorumAtMs = nowMs + this.#beginQuorumTimeoutMs;
  }

  /**
   * Records contact with a voter. Once a majority of the voters has been in contact, the check-quorum timeout restarts.
   * The leader counts towards that majority if it is a voter.
   */
  onVoterContact(replica: ReplicaKey, nowMs: number): void {
    const state = this.#voters.get(replica.id);
    if (state !== undefined && matchesReplica(state.key, replica)) this.#fetchedVoters.add(replica.id);
    const majority = Math.floor(this.#voters.size / 2) + 1;
    const others = this.#voters.has(this.#local.id) ? majority - 1 : majority;
    if (this.#fetchedVoters.size < others) return;
    this.#fetchedVoters.clear();
    this.#checkQuorumDeadlineMs = nowMs + this.#checkQuorumTimeoutMs;
  }

  /** Updates this node's flushed and end offsets. Returns whether the high watermark advanced. */
  updateLocal(durableOffset: number, endOffset: number, voters: VoterSet): boolean {
    this.#updateVoters(voters);
    this.#leaderEndOffset = endOffset;
    const state = this.#stateOf(this.#local);
    assert((state.endOffset ?? 0) <= durableOffset, 'the durable end offset must not decrease');
    state.endOffset = durableOffset;
    return this.#updateHighWatermark();
  }

  /** Records a replica's fetch from `fetchOffset`. Returns whether the high watermark advanced. */
  updateReplica(replica: ReplicaKey, nowMs: number, fetchOffset: number): boolean {
    assert(replica.id !== this.#local.id, 'the leader must not fetch from itself');
    this.#stateOf(replica).onFetch(nowMs, fetchOffset, this.#leaderEndOffset);
    this.onVoterContact(replica, nowMs);
    return this.#updateHighWatermark();
  }

  /** Whether an observer has recently reached the end of the log. */
  isCaughtUp(replica: ReplicaKey, nowMs: number): boolean {
    const state = this.#observers.get(observerKey(replica));
    return state !== undefined && state.lastCaughtUpMs > 0 && state.lastFetchMs > nowMs - CAUGHT_UP_TIMEOUT_MS;
  }

  canGrantVote(): boolean {
    return false;
  }

  #stateOf(replica: ReplicaKey): ReplicaState {
    const voter = this.#voters.get(replica.id);
    if (voter !== undefined && matchesReplica(voter.key, replica)) return voter;
    const key = observerKey(replica);
    let observer = this.#observers.get(key);
    if (observer === undefined) {
      if (this.#observers.size >= MAX_OBSERVERS) this.#observers.delete(this.#observers.keys().next().value!);
      observer = new ReplicaState(replica);
      this.#observers.set(key, observer);
    }
    return observer;
  }

  /** Switches to the current voter set. Replicas that were already tracked keep their replication progress. */
  #updateVoters(voterSet: VoterSet): void {
    const before = this.#voters;
    this.#voters = new Map();
    for (const { key, endpoints } of voterSet) {
      const known = before.get(key.id);
      const isKnown = known !== undefined && matchesReplica(known.key, key);
      const state = isKnown ? known : (this.#observers.get(observerKey(key)) ?? new ReplicaState(key));
      state.key = key;
      state.endpoints = endpoints;
      this.#observers.delete(observerKey(key));
      this.#voters.set(key.id, state);
      if (isKnown) before.delete(key.id);
    }
    for (const state of before.values()) this.#observers.set(observerKey(state.key), state);
    for (const id of this.#fetchedVoters) if (!this.#voters.has(id)) this.#fetchedVoters.delete(id);
  }

  #updateHighWatermark(): boolean {
    const ends = [...this.#voters.values()].map(({ endOffset }) => endOffset ?? -1).sort((a, b) => b - a);
    const majorityEnd = ends[Math.floor(ends.length / 2)] ?? -1;
    if (majorityEnd <= this.commitFloor || majorityEnd <= (this.#highWatermark ?? -1)) return false;
    this.#highWatermark = majorityEnd;
    return true;
  }
}

function observerKey({ id, directoryId }: ReplicaKey): string {
  return `${id}:${directoryId ?? ''}`;
}
