/**
 * Changes the voters one at a time by writing the new voter set to the log.
 *
 * The new set applies as soon as it is in the leader's log. The request gets its response when a majority of the new
 * set has replicated the voters record.
 * Source: org.apache.kafka.raft.internals.AddVoterHandler, RemoveVoterHandler, LeaderState; KIP-853.
 */
import {
  ApiKey,
  defaultErrorMessage,
  ErrorCode,
  newAddRaftVoterResponse,
  newRemoveRaftVoterResponse,
} from '@skarab/protocol';
import type { PendingVoterChange } from './pending-voter-change.ts';
import type { Quorum } from './quorum.ts';
import type { RaftResponse } from './raft-messages.ts';
import type { LeaderRole } from './roles/leader.ts';
import type { VoterSet } from './voter-set.ts';

/** Why voters cannot be changed at the moment. */
interface VoterChangeRejection {
  readonly errorCode: ErrorCode;
  readonly message: string;
}

/** Checks the preconditions that adding and removing a voter have in common; returns null if they hold. */
export function voterChangeRejection(
  { history }: Quorum,
  { pendingChange, highWatermark }: LeaderRole,
  what: 'adding' | 'removing',
): VoterChangeRejection | null {
  const timedOut = (waitingFor: string): VoterChangeRejection => ({
    errorCode: ErrorCode.REQUEST_TIMED_OUT,
    message: `Request timed out waiting for ${waitingFor}`,
  });
  if (pendingChange !== null) return timedOut('leader to handle previous voter change request');
  if (highWatermark === null) return timedOut('leader to establish HWM and fence previous voter changes');

  const { kraftVersion, votersOffset } = history;
  if (kraftVersion < 1) {
    const message = `Cluster doesn't support ${what} voter because the kraft.version feature is ${kraftVersion}`;
    return { errorCode: ErrorCode.UNSUPPORTED_VERSION, message };
  }

  if (votersOffset !== null && votersOffset < highWatermark) return null;
  const at = votersOffset === null ? 'Optional.empty' : `Optional[${votersOffset}]`;
  return timedOut(`voters to commit the latest voter change at ${at} with HWM ${highWatermark}`);
}

/** Writes the voter set of a pending change. */
export function writeVoters(quorum: Quorum, change: PendingVoterChange, voters: VoterSet): void {
  change.isWritten = true;
  quorum.emit({ kind: 'appendControl', epoch: quorum.epoch, messages: [{ type: 'Voters', voters }] });
}

/**
 * Called after an append. If the append wrote the voters record of the pending change, remembers that record's offset.
 */
export function onVotersAppended({ history }: Quorum, { pendingChange }: LeaderRole): void {
  if (pendingChange?.isWritten !== true || pendingChange.lastOffset !== null) return;
  pendingChange.lastOffset = history.votersOffset;
}

/** Completes a pending change once the high watermark has passed its voters record. */
export function onVotersCommitted(quorum: Quorum, role: LeaderRole): void {
  const { pendingChange } = role;
  const highWatermark = role.highWatermark ?? -1;
  const lastOffset = pendingChange?.lastOffset ?? null;
  if (lastOffset !== null && lastOffset < highWatermark) completeVoterChange(quorum, role, ErrorCode.NONE, null);
  // A leader that is no longer a voter resigns.
  if (!quorum.isVoter && (quorum.history.votersOffset ?? -1) < highWatermark) role.isResignRequested = true;
}

/**
 * Fails the pending voter change with a timeout if its deadline has passed. The change may still take effect, because
 * its voters record may be committed later. Returns the deadline if the change is still pending, and Infinity
 * otherwise.
 */
export function expireVoterChange(quorum: Quorum, role: LeaderRole): number {
  if (role.pendingChange !== null && role.pendingChange.deadlineMs <= quorum.nowMs) {
    completeVoterChange(quorum, role, ErrorCode.REQUEST_TIMED_OUT, null);
  }
  return role.pendingChange?.deadlineMs ?? Number.POSITIVE_INFINITY;
}

/** Responds to a pending change with an error. */
export function failVoterChange(quorum: Quorum, role: LeaderRole, errorCode: ErrorCode): void {
  if (role.pendingChange !== null) completeVoterChange(quorum, role, errorCode, null);
}

/** Ends a pending change and responds to its request. */
export function completeVoterChange(
  quorum: Quorum,
  role: LeaderRole,
  errorCode: ErrorCode,
  message: string | null,
): void {
  const change = role.pendingChange;
  role.pendingChange = null;
  if (change !== null) respondToVoterChange(quorum, change, errorCode, message);
}

/**
 * Responds to the request of a voter change, unless the request already has its response. The change itself may
 * continue.
 */
export function respondToVoterChange(
  quorum: Quorum,
  change: PendingVoterChange,
  errorCode: ErrorCode,
  message: string | null,
): void {
  if (change.token === null) return;
  quorum.respond(change.token, voterChangeResponse(change.kind, errorCode, message));
  change.token = null;
}

/** Builds the response to AddRaftVoter or RemoveRaftVoter; `message` defaults to Kafka's message for the error. */
export function voterChangeResponse(
  kind: PendingVoterChange['kind'],
  errorCode: ErrorCode,
  message: string | null,
): RaftResponse {
  const errorMessage = message ?? defaultErrorMessage(errorCode);
  return kind === 'add'
    ? { apiKey: ApiKey.ADD_RAFT_VOTER, message: newAddRaftVoterResponse({ errorCode, errorMessage }) }
    : { apiKey: ApiKey.REMOVE_RAFT_VOTER, message: newRemoveRaftVoterResponse({ errorCode, errorMessage }) };
}
