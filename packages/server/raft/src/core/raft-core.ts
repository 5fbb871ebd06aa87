/**
 * The Raft state machine of one replica. It does no I/O and reads no clock. It turns inputs into effects, which its
 * host executes.
 *
 * Inputs are processed one at a time. The host must execute an input's effects, in order, before it passes the next
 * input. Record bytes stay with the host. The core sees only the offsets and epochs of the log, through `LogView`.
 * Source: org.apache.kafka.raft.KafkaRaftClient; KIP-595, KIP-630, KIP-853, KIP-996, KIP-1186.
 */
import { ApiKey, ErrorCode } from '@skarab/protocol';
import type { ControlHistory } from './control-history.ts';
import type { ControlMessage } from './control-message.ts';
import type { ElectionState } from './election-state.ts';
import type { LogView } from './log-view.ts';
import { poll } from './polling/poll.ts';
import { Quorum, type ReplicaOptions } from './quorum.ts';
import type { RaftEffect } from './raft-effect.ts';
import type { RaftInput } from './raft-input.ts';
import { errorResponse, type RaftRequest, type RaftResponse, type RequestContext } from './raft-messages.ts';
import type { Role } from './roles/role.ts';
import { handleFetchRequest, onLeaderHighWatermark, rejectParkedFetches } from './rpc/01-fetch.ts';
import { handleVoteRequest } from './rpc/52-vote.ts';
import { handleBeginQuorumEpochRequest } from './rpc/53-begin-quorum-epoch.ts';
import { handleEndQuorumEpochRequest } from './rpc/54-end-quorum-epoch.ts';
import { handleFetchSnapshotRequest } from './rpc/59-fetch-snapshot.ts';
import { handleAddRaftVoterRequest } from './rpc/80-add-raft-voter.ts';
import { handleRemoveRaftVoterRequest } from './rpc/81-remove-raft-voter.ts';
import { handleUpdateRaftVoterRequest } from './rpc/82-update-raft-voter.ts';
import { handleResponse } from './rpc/response.ts';
import { failVoterChange, onVotersAppended } from './voter-change.ts';

export class RaftCore {
  readonly #quorum: Quorum;
  #deadlineMs = Number.POSITIVE_INFINITY;

  /** The core only reads `history` and `log`; the host updates them. */
  constructor(options: ReplicaOptions, history: ControlHistory, log: LogView) {
    this.#quorum = new Quorum(options, history, log, (role) => {
      failVoterChange(this.#quorum, role, ErrorCode.NOT_LEADER_OR_FOLLOWER);
      rejectParkedFetches(this.#quorum);
    });
  }

  get role(): Role {
    return this.#quorum.role;
  }

  get epoch(): number {
    return this.#quorum.epoch;
  }

  get isLeader(): boolean {
    return this.#quorum.role.kind === 'leader';
  }

  /** Offset up to which the log is known to be committed; null until known. */
  get highWatermark(): number | null {
    return this.#quorum.highWatermark;
  }

  /**
   * The finalized `kraft.version`. During an upgrade whose record is not committed yet, the requested version instead.
   */
  get kraftVersion(): number {
    const { role, history } = this.#quorum;
    return (role.kind === 'leader' ? role.requestedKraftVersion : null) ?? history.kraftVersion;
  }

  /**
   * Returns when the next `tick` is due. If that time has already passed, the tick is due as soon as the pending
   * effects have been executed.
   */
  nextDeadlineMs(): number {
    return this.#deadlineMs;
  }

  /** Processes one input and returns its effects. */
  step(input: RaftInput, nowMs: number): readonly RaftEffect[] {
    const quorum = this.#quorum;
    quorum.nowMs = nowMs;
    this.#deadlineMs = nowMs;

    switch (input.kind) {
      case 'start':
        quorum.hasLostRecords = input.hasLostRecords ?? false;
        this.#start(input.election);
        break;
      case 'appended':
        this.#onLogChanged();
        break;
      case 'flushed':
        quorum.durableOffset = Math.max(quorum.durableOffset, Math.min(input.endOffset, quorum.log.endOffset));
        this.#onLogChanged();
        break;
      case 'snapshotLoaded':
        quorum.durableOffset = input.id.offset;
        quorum.advanceHighWatermark(input.id.offset);
        break;
      case 'request':
        this.#onRequest(input.token, input.context, input.request);
        break;
      case 'response':
        handleResponse(quorum, input);
        break;
      case 'resign':
        this.#onResign(input.epoch);
        break;
      case 'shutdown':
        quorum.shutdownDeadlineMs = input.deadlineMs;
        break;
      case 'tick':
        this.#deadlineMs = poll(quorum);
        break;
    }

    this.#maybeCompleteShutdown();
    return quorum.takeEffects();
  }

  /**
   * Upgrades `kraft.version`, which turns a static quorum into a dynamic one. Returns the effects, or the reason for a
   * rejection.
   */
  upgradeKraftVersion(version: number, validateOnly: boolean): readonly RaftEffect[] | { readonly reason: string } {
    const { role, history } = this.#quorum;
    const current = this.kraftVersion;
    if (version === current) return [];

    const from = `Invalid upgrade of kraft.version from version ${current} to ${version}`;
    if (version < current) return { reason: `${from} because the new version is a downgrade` };
    if (role.kind !== 'leader') return { reason: `${from} because this node does not lead the quorum` };

    const voters = history.kraftVersion === 0 ? role.volatileVoters : history.voters;
    const isUnsupported = [...voters].some(
      ({ kraftVersions, key }) => kraftVersions.max < version || key.directoryId === null,
    );
    if (isUnsupported)
      return { reason: `Invalid upgrade of kraft.version to ${version} because not all of the voters support it` };
    if (validateOnly) return [];

    role.requestedKraftVersion = version;
    const messages: ControlMessage[] = [
      { type: 'KraftVersion', version },
      { type: 'Voters', voters },
    ];
    return [{ kind: 'appendControl', epoch: role.epoch, messages }];
  }

  #start(election: ElectionState | null): void {
    const quorum = this.#quorum;
    quorum.durableOffset = quorum.log.endOffset;
    quorum.begin(election);
    if (!quorum.isOnlyVoter) return;
    // The only voter needs no other votes. If it restarts as a candidate, it may win the same epoch, because it has
    // already voted for itself in that epoch.
    if (quorum.role.kind === 'candidate') quorum.maybeWin();
    else quorum.becomeProspective();
  }

  #onLogChanged(): void {
    const quorum = this.#quorum;
    const { role, history } = quorum;
    if (role.kind !== 'leader') return;
    onVotersAppended(quorum, role);
    if (role.updateLocal(quorum.durableOffset, quorum.log.endOffset, history.voters)) {
      onLeaderHighWatermark(quorum, role);
    }
    if (history.kraftVersion === role.requestedKraftVersion) role.requestedKraftVersion = null;
  }

  #onResign(epoch: number): void {
    const quorum = this.#quorum;
    const { role } = quorum;
    if (role.kind !== 'leader' || role.epoch !== epoch) return;
    quorum.becomeResigned(role.successors());
    this.#deadlineMs = poll(quorum);
  }

  #onRequest(token: number, context: RequestContext, request: RaftRequest): void {
    const quorum = this.#quorum;
    const { apiKey, message } = request;
    if (apiKey === ApiKey.FETCH) {
      handleFetchRequest(quorum, message, context, token);
    } else if (apiKey === ApiKey.FETCH_SNAPSHOT) {
      const result = handleFetchSnapshotRequest(quorum, message, context);
      quorum.respond(token, { apiKey, message: result.message }, result.bytes);
    } else {
      const response = this.#handle(token, context, request);
      if (response !== null) quorum.respond(token, response);
    }
  }

  /** Handles a request; returns null if the response follows later. */
  #handle(token: number, context: RequestContext, { apiKey, message }: RaftRequest): RaftResponse | null {
    const quorum = this.#quorum;

    switch (apiKey) {
      case ApiKey.VOTE:
        return { apiKey, message: handleVoteRequest(quorum, message, context) };
      case ApiKey.BEGIN_QUORUM_EPOCH:
        return { apiKey, message: handleBeginQuorumEpochRequest(quorum, message, context) };
      case ApiKey.END_QUORUM_EPOCH:
        return { apiKey, message: handleEndQuorumEpochRequest(quorum, message, context) };
      case ApiKey.ADD_RAFT_VOTER:
        return handleAddRaftVoterRequest(quorum, message, token);
      case ApiKey.REMOVE_RAFT_VOTER:
        return handleRemoveRaftVoterRequest(quorum, message, token);
      case ApiKey.UPDATE_RAFT_VOTER:
        return { apiKey, message: handleUpdateRaftVoterRequest(quorum, message, context) };
      // Replicas do send ApiVersions, but the receiving node answers it before it reaches the Raft core.
      default:
        return errorResponse(apiKey, ErrorCode.UNSUPPORTED_VERSION);
    }
  }

  /**
   * Completes a shutdown. A leader first hands over: it waits until the other voters have acknowledged its resignation,
   * or for the deadline.
   */
  #maybeCompleteShutdown(): void {
    const quorum = this.#quorum;
    const { shutdownDeadlineMs, nowMs, role, isVoter, isOnlyVoter } = quorum;
    if (shutdownDeadlineMs === null) return;
    const isHandingOver =
      role.kind === 'leader' || (role.kind === 'resigned' && role.unacknowledgedVoterIds.length > 0);
    if (isHandingOver && isVoter && !isOnlyVoter && nowMs < shutdownDeadlineMs) return;
    this.#deadlineMs = Number.POSITIVE_INFINITY;
    quorum.emit({ kind: 'completeShutdown' });
  }
}
