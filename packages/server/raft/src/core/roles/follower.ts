/**
 * Follower: fetches records from the leader of its epoch. If the leader has already deleted the records that the
 * follower needs, it fetches a snapshot instead.
 *
 * A voter starts an election if none of its fetches has succeeded for a while. An observer keeps looking for the
 * leader.
 * Source: org.apache.kafka.raft.FollowerState.
 */
import type { OffsetAndEpoch } from '../offset-and-epoch.ts';
import type { ReplicaKey } from '../replica-key.ts';
import type { VoterEndpoint } from '../voter-set.ts';
import type { RoleBase } from './role-base.ts';

/** A snapshot that is being fetched. */
export interface FetchingSnapshot {
  readonly id: OffsetAndEpoch;
  /** Bytes received so far. */
  readonly position: number;
}

/**
 * After this many consecutive refused connections, the leader's process counts as ended. A single refused connection
 * may come from a restarting proxy.
 */
const REFUSALS_UNTIL_GONE = 2;

export class FollowerRole implements RoleBase {
  readonly kind = 'follower';
  readonly epoch: number;
  readonly leaderId: number;
  readonly leaderEndpoints: readonly VoterEndpoint[];
  readonly votedKey: ReplicaKey | null;
  fetchDeadlineMs: number;
  /** The time at which this replica next checks whether its entry in the voter set is up to date. */
  updateVotersAtMs: number;
  /**
   * Whether the leader has received this voter's endpoints and supported versions. Used only with `kraft.version` 0.
   */
  hasUpdatedLeader = false;
  fetchingSnapshot: FetchingSnapshot | null = null;
  /** The leader's high watermark, limited to the part of the local log that is known to match the leader's log. */
  leaderHighWatermark: number | null = null;
  /** The number of connections in a row that the leader has refused. */
  #refusals = 0;
  /**
   * The time at which this replica starts an early election because the leader's process has ended. Infinity while the
   * leader seems alive.
   */
  #leaderGoneAtMs = Number.POSITIVE_INFINITY;
  #hasFetched = false;
  readonly #fetchTimeoutMs: number;

  constructor(
    leader: { readonly epoch: number; readonly id: number; readonly endpoints: readonly VoterEndpoint[] },
    votedKey: ReplicaKey | null,
    fetchTimeoutMs: number,
    nowMs: number,
  ) {
    this.epoch = leader.epoch;
    this.leaderId = leader.id;
    this.leaderEndpoints = leader.endpoints;
    this.votedKey = votedKey;
    this.#fetchTimeoutMs = fetchTimeoutMs;
    this.fetchDeadlineMs = nowMs + fetchTimeoutMs;
    this.updateVotersAtMs = nowMs + fetchTimeoutMs;
  }

  /** Called when the leader has responded to a fetch. */
  onFetched(nowMs: number): void {
    this.fetchDeadlineMs = nowMs + this.#fetchTimeoutMs;
    this.#hasFetched = true;
    this.onLeaderReachable();
  }

  /** The time at which this replica starts an election, if it is a voter. */
  get startsElectionAtMs(): number {
    return Math.min(this.fetchDeadlineMs, this.#leaderGoneAtMs);
  }

  /** Called when the leader has refused a connection, or is shutting down. `delayMs` postpones the election. */
  onLeaderRefused(nowMs: number, delayMs: number): void {
    this.#refusals++;
    if (this.#refusals === REFUSALS_UNTIL_GONE) this.#leaderGoneAtMs = nowMs + delayMs;
  }

  /**
   * Called when a connection to the leader has succeeded. Also called when it has failed in a way that does not prove
   * that the leader's process has ended.
   */
  onLeaderReachable(): void {
    this.#refusals = 0;
    this.#leaderGoneAtMs = Number.POSITIVE_INFINITY;
  }

  /**
   * True after the leader has refused a connection. Fetches then ask the leader to respond without waiting, so that the
   * follower notices immediately when the leader is back.
   */
  get isLeaderSuspect(): boolean {
    return this.#refusals > 0;
  }

  /** Called after this replica's entry in the voter set has been checked. Schedules the next check. */
  onVotersUpdated(nowMs: number): void {
    this.updateVotersAtMs = nowMs + this.#fetchTimeoutMs;
  }

  /**
   * A follower denies pre-votes while its leader is reachable. It can grant a pre-vote in two cases: none of its
   * fetches has succeeded yet, or the leader's process has ended.
   */
  canGrantVote(_replica: ReplicaKey, isUpToDate: boolean, isPreVote: boolean): boolean {
    return isPreVote && (!this.#hasFetched || this.#refusals >= REFUSALS_UNTIL_GONE) && isUpToDate;
  }
}
