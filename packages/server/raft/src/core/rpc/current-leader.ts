/**
 * Every Raft request and response names the sender's current leader and epoch. These functions update this replica's
 * role from that information.
 *
 * Source: KafkaRaftClient (maybeHandleCommonResponse, maybeTransition, handleTopLevelError).
 */

import { type BeginQuorumEpochResponse, ErrorCode } from '@skarab/protocol';
import { CLUSTER_METADATA_TOPIC } from '../describe-quorum.ts';
import { leaderAddresses } from '../endpoints.ts';
import type { Quorum } from '../quorum.ts';
import type { RequestContext } from '../raft-messages.ts';
import type { VoterEndpoint } from '../voter-set.ts';

/**
 * The result of handling a response. `retry` allows the next request to the same node immediately, and `backOff` allows
 * it only after `retry.backoff.ms`.
 */
export type Outcome = 'retry' | 'backOff';

/** The leader as named by a message. */
export interface CurrentLeader {
  /** -1 if the epoch has no known leader. */
  readonly leaderId: number;
  readonly epoch: number;
  /** The leader's endpoints; empty if the message doesn't contain them. */
  readonly endpoints: readonly VoterEndpoint[];
}

/**
 * Handles the error code, leader and epoch that all responses have in common. Returns null if the caller must go on to
 * handle the API-specific fields.
 */
export function handleCommonResponse(quorum: Quorum, errorCode: ErrorCode, leader: CurrentLeader): Outcome | null {
  const { epoch } = quorum;
  if (quorum.isStaleEpoch(leader.epoch) || errorCode === ErrorCode.UNKNOWN_LEADER_EPOCH) return 'backOff';
  const isStale = errorCode === ErrorCode.FENCED_LEADER_EPOCH || errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER;
  if (leader.epoch > epoch || isStale) return followIfNewer(quorum, leader) ? 'retry' : 'backOff';

  const { leaderId, leaderEndpoints } = quorum.role;
  const isUnknown = leaderId === null || (leaderEndpoints.length === 0 && leaderId !== quorum.local.key.id);
  if (leader.leaderId >= 0 && isUnknown) {
    if (!followIfNewer(quorum, leader)) return 'backOff';
    // Return null for a successful response, so that its API handler still processes it. An observer may discover the
    // leader and receive records in the same response.
    return errorCode === ErrorCode.NONE ? null : 'retry';
  }

  switch (errorCode) {
    case ErrorCode.BROKER_NOT_AVAILABLE:
    case ErrorCode.INVALID_REQUEST:
      return 'backOff';
    // The request named a directory ID that the receiving node no longer has.
    case ErrorCode.INVALID_VOTER_KEY:
      return 'backOff';
    default:
      return null;
  }
}

/**
 * Updates this replica from the epoch and the leader that a message names:
 * - If the epoch is higher than this replica's, the replica joins it.
 * - If the replica knew no leader, it follows the named leader.
 * - If the message contradicts what the replica knows, nothing changes (see `contradicts`).
 *
 * Returns whether the role changed.
 */
export function followIfNewer(quorum: Quorum, leader: CurrentLeader): boolean {
  if (contradicts(quorum, leader)) return false;
  const { role, history } = quorum;
  const { leaderId, epoch } = leader;
  const endpoints =
    leader.endpoints.length > 0 || leaderId < 0 ? leader.endpoints : (history.voters.get(leaderId)?.endpoints ?? []);
  const canFollow = leaderId >= 0 && endpoints.length > 0;
  if (epoch > role.epoch) {
    if (canFollow) quorum.becomeFollower(epoch, leaderId, endpoints);
    else quorum.becomeUnattached(epoch, leaderId < 0 ? null : leaderId);
    return true;
  }
  const hasMoreInformation = role.leaderId === null || endpoints.length > role.leaderEndpoints.length;
  if (!canFollow || !hasMoreInformation || epoch < role.epoch || leaderId === quorum.local.key.id) return false;
  quorum.becomeFollower(epoch, leaderId, endpoints);
  return true;
}

/**
 * Returns whether a message names an impossible leader. There are two cases:
 * - It names a second leader for the current epoch.
 * - It names this replica, although this replica does not lead that epoch.
 */
export function contradicts({ role, local }: Quorum, { leaderId, epoch }: CurrentLeader): boolean {
  if (leaderId < 0) return false;
  if (leaderId === local.key.id) return role.kind !== 'leader' || epoch !== role.epoch;
  return epoch === role.epoch && role.leaderId !== null && role.leaderId !== leaderId;
}

/** Builds the response to BeginQuorumEpoch or EndQuorumEpoch, which have the same fields. */
export function epochResponse(
  { role }: Quorum,
  context: RequestContext,
  errorCode: ErrorCode,
): BeginQuorumEpochResponse {
  const { leaderId, epoch, leaderEndpoints } = role;
  const partition = { partitionIndex: 0, errorCode, leaderId: leaderId ?? -1, leaderEpoch: epoch };
  return {
    errorCode: ErrorCode.NONE,
    topics: [{ topicName: CLUSTER_METADATA_TOPIC, partitions: [partition] }],
    nodeEndpoints: leaderAddresses(leaderId, leaderEndpoints, context, 1),
  };
}
