/**
 * A replica of the quorum: its role, the transitions between roles, and the effects that it emits. The rules of each
 * API and role are in the directories `rpc` and `polling`. Those rules change the replica only through the methods of
 * this class.
 *
 * Source: org.apache.kafka.raft.QuorumState, KafkaRaftClient (transitionTo…, onBecome…).
 */
import { assert, type Random } from '@skarab/base';
import { ErrorCode } from '@skarab/protocol';
import { Connections } from './connections.ts';
import type { ControlHistory } from './control-history.ts';
import type { ControlMessage } from './control-message.ts';
import type { ElectionState } from './election-state.ts';
import { addressOf } from './endpoints.ts';
import type { LogView } from './log-view.ts';
import { ParkedFetches } from './parked-fetches.ts';
import type { QuorumConfig } from './quorum-config.ts';
import type { RaftEffect, ResponseBytes } from './raft-effect.ts';
import type { NodeAddress, RaftRequest, RaftResponse } from './raft-messages.ts';
import { matchesReplica, type ReplicaKey } from './replica-key.ts';
import { CandidateRole } from './roles/candidate.ts';
import { FollowerRole } from './roles/follower.ts';
import { LeaderRole } from './roles/leader.ts';
import { ProspectiveRole } from './roles/prospective.ts';
import { ResignedRole } from './roles/resigned.ts';
import { electionOf, type Role } from './roles/role.ts';
import { UnattachedRole } from './roles/unattached.ts';
import type { VoterEndpoint, VoterNode } from './voter-set.ts';

export interface ReplicaOptions {
  readonly local: VoterNode;
  /** The listener that replicas use to reach each other. */
  readonly listener: string;
  /** Null disables the check of cluster IDs. */
  readonly clusterId: string | null;
  readonly config: QuorumConfig;
  /** False for replicas that never vote. Such replicas may fetch before their log is flushed. */
  readonly canBecomeVoter: boolean;
  /** The nodes that are asked for the current leader. */
  readonly bootstrapServers: readonly NodeAddress[];
  readonly random: Random;
}

/**
 * The maximum number of epochs by which a message may be ahead of this replica. Messages further ahead are rejected as
 * invalid.
 */
const MAX_EPOCHS_MISSED = 1_000_000;

export class Quorum {
  readonly options: ReplicaOptions;
  readonly local: VoterNode;
  readonly history: ControlHistory;
  readonly log: LogView;
  readonly connections: Connections;
  readonly parked = new ParkedFetches();
  /** The time at which the current input is being processed. */
  nowMs = 0;
  durableOffset = 0;
  /** Offset up to which the log is known to be committed; null until known. */
  highWatermark: number | null = null;
  /**
   * True if the replica has started without records that it had committed, for example on a new disk. It stays true
   * until the replica has caught up with a leader.
   *
   * Suppose that voters 1 and 2 have committed a record while voter 3 was down, and that voter 1 then loses its disk.
   * If voter 1 voted for voter 3, that record would be rolled back on all nodes. So a replica takes no part in
   * elections until it has caught up.
   */
  hasLostRecords = false;
  /** When a graceful shutdown must be complete; null if none was requested. */
  shutdownDeadlineMs: number | null = null;
  readonly #onLeadershipEnded: (role: LeaderRole) => void;
  #role: Role = new UnattachedRole(0, null, null, Number.POSITIVE_INFINITY);
  #effects: RaftEffect[] = [];
  #nextRequestId = 1;
  #reportedLeader: { readonly leaderId: number | null; readonly epoch: number } = { leaderId: null, epoch: 0 };

  /**
   * `onLeadershipEnded` is called when this replica stops being the leader. It must fail the requests that were waiting
   * on that leadership.
   */
  constructor(
    options: ReplicaOptions,
    history: ControlHistory,
    log: LogView,
    onLeadershipEnded: (role: LeaderRole) => void,
  ) {
    const { config, bootstrapServers, random } = options;
    this.options = options;
    this.local = options.local;
    this.history = history;
    this.log = log;
    this.#onLeadershipEnded = onLeadershipEnded;
    this.connections = new Connections(bootstrapServers, config.retryBackoffMs, config.requestTimeoutMs, random);
  }

  get role(): Role {
    return this.#role;
  }

  get epoch(): number {
    return this.#role.epoch;
  }

  get isVoter(): boolean {
    return this.history.voters.has(this.local.key);
  }

  /**
   * True if this replica may start an election. Voters may, unless they have lost records.
   *
   * A removed voter also may, as long as the record that removed it is not committed, because that record may still be
   * truncated. If only this replica has the record, its log is the longest, so it refuses to vote for the others. If it
   * could not be elected itself either, the quorum might never get a leader.
   */
  get mayStartElection(): boolean {
    if (this.hasLostRecords) return false;
    if (this.isVoter) return true;
    const { votersOffset, previousVoters } = this.history;
    const isCommitted = this.highWatermark !== null && (votersOffset ?? -1) < this.highWatermark;
    return !isCommitted && votersOffset !== null && previousVoters.has(this.local.key);
  }

  get isOnlyVoter(): boolean {
    return this.history.voters.isOnlyVoter(this.local.key);
  }

  /**
   * Whether this replica may fetch from the end of its log. The fetch offset tells the leader what this replica has on
   * disk, so a voter must first flush its log. The end of the flush triggers the next poll. Replicas that never vote
   * may fetch without flushing.
   */
  get mayFetch(): boolean {
    return !this.options.canBecomeVoter || this.durableOffset >= this.log.endOffset;
  }

  /**
   * Returns whether another replica's log is at least as up to date as the local log. The other log is described by its
   * last epoch and its end offset. While `hasLostRecords` is true, this is not enough: the other log must also be known
   * to have the lost records.
   */
  isUpToDate(lastEpoch: number, endOffset: number): boolean {
    const { log } = this;
    // A replica that has lost records cannot tell whether the other log has them. The exception is a quorum of two
    // voters, where both have acknowledged every committed record. The other log is then complete, unless it is empty
    // too.
    if (this.hasLostRecords && (this.history.voters.size !== 2 || endOffset === 0)) return false;
    return lastEpoch > log.lastEpoch || (lastEpoch === log.lastEpoch && endOffset >= log.endOffset);
  }

  isStaleEpoch(epoch: number): boolean {
    return epoch < this.epoch;
  }

  /** Validates the sender and the epoch of a request that only candidates and leaders send. */
  voterRequestError(replicaId: number, epoch: number): ErrorCode {
    if (this.isStaleEpoch(epoch)) return ErrorCode.FENCED_LEADER_EPOCH;
    // Without this check a single message could exhaust the 32-bit epochs and make further elections impossible.
    const isFarAhead = epoch - this.epoch > MAX_EPOCHS_MISSED;
    return replicaId < 0 || isFarAhead ? ErrorCode.INVALID_REQUEST : ErrorCode.NONE;
  }

  /** Validates a request that only the leader serves. */
  leaderRequestError(epoch: number): ErrorCode {
    if (this.isStaleEpoch(epoch)) return ErrorCode.FENCED_LEADER_EPOCH;
    if (epoch > this.epoch) return ErrorCode.UNKNOWN_LEADER_EPOCH;
    if (this.#role.kind !== 'leader') return ErrorCode.NOT_LEADER_OR_FOLLOWER;
    return this.shutdownDeadlineMs === null ? ErrorCode.NONE : ErrorCode.BROKER_NOT_AVAILABLE;
  }

  /** Whether the cluster ID of a request matches; null matches any. */
  isClusterId(clusterId: string | null): boolean {
    return clusterId === null || this.options.clusterId === null || clusterId === this.options.clusterId;
  }

  /** Whether a request that is addressed to `replica` is meant for this replica. A negative ID matches any replica. */
  isAddressee(replica: ReplicaKey): boolean {
    return replica.id < 0 || matchesReplica(replica, this.local.key);
  }

  /** Returns the address of a voter, or null if it is unknown. */
  voterAddress(id: number): NodeAddress | null {
    return addressOf(id, this.history.voters.get(id)?.endpoints ?? [], this.options.listener);
  }

  // Effects.

  emit(effect: RaftEffect): void {
    this.#effects.push(effect);
  }

  /** Returns the effects emitted in this step. If the leader has changed, the `changeLeader` effect comes last. */
  takeEffects(): readonly RaftEffect[] {
    this.#reportLeader();
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }

  /** Sends a request; the node must be ready. */
  send(destination: NodeAddress, request: RaftRequest): void {
    const requestId = this.#nextRequestId++;
    this.connections.onSent(destination, requestId, this.nowMs);
    this.emit({ kind: 'send', requestId, destination, request });
  }

  respond(token: number, response: RaftResponse, bytes: ResponseBytes | null = null): void {
    this.emit({ kind: 'respond', token, response, bytes });
  }

  advanceHighWatermark(offset: number): void {
    if (offset <= (this.highWatermark ?? -1)) return;
    assert(offset <= this.log.endOffset, 'the high watermark must not exceed the log end offset');
    this.highWatermark = offset;
    this.emit({ kind: 'advanceHighWatermark', offset });
  }

  // Role transitions.

  /** Restores the role after a restart; a former leader becomes resigned. */
  begin(election: ElectionState | null): void {
    const { lastEpoch } = this.log;
    this.#role = this.#initialRole(election, lastEpoch);
    this.#storeElection();
  }

  /** Becomes unattached in `epoch`. That is either a newer epoch or, after a failed pre-vote, the current epoch. */
  becomeUnattached(epoch: number, leaderId: number | null = null): void {
    const role = this.#role;
    const isSame = epoch === role.epoch;
    assert(
      epoch > role.epoch || (isSame && role.kind === 'prospective'),
      `cannot become unattached in epoch ${epoch} after epoch ${role.epoch}`,
    );
    this.#enter(new UnattachedRole(epoch, leaderId, isSame ? role.votedKey : null, this.#unattachedDeadlineMs()));
  }

  /** Votes for another replica, and restarts the election timeout so that the candidate has time to win. */
  vote(candidate: ReplicaKey): void {
    const role = this.#role;
    const deadlineMs = this.#electionDeadlineMs();
    if (role.kind === 'unattached') {
      this.#role = new UnattachedRole(role.epoch, role.leaderId, candidate, deadlineMs);
    } else {
      assert(role.kind === 'prospective', `a ${role.kind} replica cannot grant its vote`);
      this.#role = new ProspectiveRole(
        { ...epochStateOf(role), votedKey: candidate },
        this.history.voters,
        this.local.key.id,
        deadlineMs,
      );
    }
    this.#storeElection();
  }

  /** Becomes prospective, which starts a round of pre-votes. */
  becomeProspective(): void {
    assert(this.mayStartElection, 'only voters can start an election');
    this.#enter(
      new ProspectiveRole(epochStateOf(this.#role), this.history.voters, this.local.key.id, this.#electionDeadlineMs()),
      false,
    );
    this.maybeWin();
  }

  /** Starts an election in the next epoch. */
  becomeCandidate(): void {
    assert(this.mayStartElection, 'only voters can start an election');
    const { voters } = this.history;
    this.#enter(new CandidateRole(this.epoch + 1, this.local.key, voters, this.#electionDeadlineMs()));
    this.maybeWin();
  }

  /**
   * Advances the role if a majority has granted its vote: a prospective replica becomes a candidate, and a candidate
   * becomes the leader.
   */
  maybeWin(): void {
    const role = this.#role;
    if (role.kind === 'prospective' && role.election.isGranted) this.becomeCandidate();
    else if (role.kind === 'candidate' && role.election.isGranted) this.#becomeLeader(role);
  }

  becomeFollower(epoch: number, leaderId: number, endpoints: readonly VoterEndpoint[]): void {
    assert(
      epoch >= this.epoch && leaderId !== this.local.key.id && endpoints.length > 0,
      'cannot follow: stale epoch, own ID or no endpoints',
    );
    const { fetchTimeoutMs } = this.options.config;
    const votedKey = epoch === this.epoch ? this.#role.votedKey : null;
    this.#enter(new FollowerRole({ epoch, id: leaderId, endpoints }, votedKey, fetchTimeoutMs, this.nowMs));
  }

  /** Resigns as leader. The next poll notifies the other voters. */
  becomeResigned(preferredSuccessors: readonly ReplicaKey[]): void {
    const { epoch, kind } = this.#role;
    assert(kind === 'leader', 'only a leader can resign');
    const { ids } = this.history.voters;
    const deadlineMs = this.#electionDeadlineMs();
    this.#enter(new ResignedRole(epoch, this.local, ids, preferredSuccessors, deadlineMs), false);
  }

  #initialRole(election: ElectionState | null, lastEpoch: number): Role {
    const { local } = this;
    const { voters } = this.history;
    const epoch = election?.epoch ?? 0;
    const deadlineMs = this.#unattachedDeadlineMs();
    if (election === null || epoch < lastEpoch) return new UnattachedRole(lastEpoch, null, null, deadlineMs);
    const { leaderId, votedKey } = election;
    if (leaderId === local.key.id) return new ResignedRole(epoch, local, voters.ids, [], this.#electionDeadlineMs());
    if (leaderId === null && votedKey !== null && matchesReplica(votedKey, local.key) && this.mayStartElection) {
      return new CandidateRole(epoch, local.key, voters, this.#electionDeadlineMs());
    }
    const endpoints = leaderId === null ? [] : (voters.get(leaderId)?.endpoints ?? []);
    if (leaderId === null || endpoints.length === 0) return new UnattachedRole(epoch, leaderId, votedKey, deadlineMs);
    const { fetchTimeoutMs } = this.options.config;
    return new FollowerRole({ epoch, id: leaderId, endpoints }, votedKey, fetchTimeoutMs, this.nowMs);
  }

  #becomeLeader({ epoch, election: { grantingVoterIds } }: CandidateRole): void {
    const epochStartOffset = this.log.endOffset;
    const { voters } = this.history;
    const { fetchTimeoutMs } = this.options.config;
    const { local, nowMs } = this;
    const role = new LeaderRole({ epoch, epochStartOffset, local, voters, grantingVoterIds, fetchTimeoutMs, nowMs });
    this.#enter(role);
    this.emit({ kind: 'beginEpoch', epoch, startOffset: epochStartOffset });
    this.emit({ kind: 'appendControl', epoch, messages: this.#startOfEpochMessages(role) });
  }

  /**
   * Returns the control messages for the first batch of an epoch. The batch always contains a LeaderChange message. It
   * also contains the voter set if the log has none yet, or if the one in the log is outdated.
   */
  #startOfEpochMessages({ grantingVoterIds }: LeaderRole): ControlMessage[] {
    const { voters, votersOffset, kraftVersion } = this.history;
    const leaderId = this.local.key.id;
    const messages: ControlMessage[] = [{ type: 'LeaderChange', leaderId, voterIds: voters.ids, grantingVoterIds }];
    if (kraftVersion >= 1 && (votersOffset === -1 || voters.needsUpdate(this.local))) {
      messages.push({ type: 'KraftVersion', version: kraftVersion });
      messages.push({ type: 'Voters', voters: voters.with(this.local) });
    }
    return messages;
  }

  /**
   * Changes the role. The election state is stored before any later effect, so no message is sent before that state is
   * durable.
   */
  #enter(role: Role, isRemembered = true): void {
    const before = this.#role;
    this.#role = role;
    if (before.kind === 'follower' && before.fetchingSnapshot !== null) this.emit({ kind: 'abortSnapshot' });
    if (before.kind === 'leader') this.#changeLeader(null, before.epoch, this.log.endOffset);
    if (isRemembered) this.#storeElection();
    if (before.kind === 'leader') this.#onLeadershipEnded(before);
    this.connections.resetAll();
  }

  #unattachedDeadlineMs(): number {
    const role = this.#role;
    if (!this.mayStartElection) return Number.POSITIVE_INFINITY;
    const isElection = role.kind === 'candidate' || (role.kind === 'prospective' && !role.election.isRejected);
    const keepsTime = isElection || role.kind === 'unattached' || role.kind === 'resigned';
    const deadlineMs = keepsTime ? role.electionDeadlineMs : Number.POSITIVE_INFINITY;
    return Number.isFinite(deadlineMs) ? deadlineMs : this.#electionDeadlineMs();
  }

  #electionDeadlineMs(): number {
    const { config, random } = this.options;
    return this.nowMs + config.electionTimeoutMs + random.int(Math.max(1, config.electionTimeoutMs));
  }

  #storeElection(): void {
    // If the previous effect is also a `storeElection`, replace it. Nothing has happened in between, so only the latest
    // state needs to be durable.
    if (this.#effects.at(-1)?.kind === 'storeElection') this.#effects.pop();
    this.emit({ kind: 'storeElection', election: electionOf(this.#role) });
  }

  #reportLeader(): void {
    const role = this.#role;
    const epochStartOffset = role.kind === 'leader' ? role.epochStartOffset : this.log.endOffset;
    // Report no leader for the resigned role, because other nodes cannot follow a resigned leader.
    const leaderId = role.kind === 'resigned' ? null : role.leaderId;
    this.#changeLeader(leaderId, role.epoch, epochStartOffset);
  }

  #changeLeader(leaderId: number | null, epoch: number, epochStartOffset: number): void {
    if (this.#reportedLeader.leaderId === leaderId && this.#reportedLeader.epoch === epoch) return;
    this.#reportedLeader = { leaderId, epoch };
    this.emit({ kind: 'changeLeader', leaderId, epoch, epochStartOffset });
  }
}

function epochStateOf({ epoch, leaderId, leaderEndpoints, votedKey }: Role) {
  return { epoch, leaderId, leaderEndpoints, votedKey };
}
