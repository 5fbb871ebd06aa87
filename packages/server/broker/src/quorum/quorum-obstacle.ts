/** Explains why a node does not get metadata from the quorum, from the outcome of its Raft requests. */
import { KafkaError } from '@skarab/base';
import { ErrorCode, errorName } from '@skarab/protocol';
import type { PeerStatus } from './raft-channels.ts';
import { REJECTION_ADVICE } from './rejection-log.ts';

/** The errors of a connection to a port that speaks another protocol. */
const MISMATCHES: ReadonlySet<string> = new Set(['DISCONNECTED', 'BAD_RESPONSE', 'UNSUPPORTED_VERSION', 'TIMEOUT']);

/** Returns undefined if the leader responds, or if this node has sent nothing yet because it is loading its log. */
export function findQuorumObstacle(
  ownId: number,
  leaderId: number | null,
  peers: ReadonlyMap<number, Readonly<PeerStatus>>,
): string | undefined {
  const leader = leaderId === null ? undefined : peers.get(leaderId);
  if (peers.size === 0 || leader?.outcome === ErrorCode.NONE) return undefined;

  // A voter may also be a bootstrap server, which has a negative placeholder for its ID.
  const lines = new Map<string, string>();
  for (const [nodeId, { address, outcome, namedLeaderId }] of [...peers].sort(([a], [b]) => a - b)) {
    const at = `${address.host}:${address.port}`;
    const isDuplicate = outcome === ErrorCode.NONE && namedLeaderId === ownId;
    const status = isDuplicate
      ? `has a leader with the ID of this node (check for a duplicate node.id ${ownId})`
      : describeOutcome(outcome, at);
    lines.set(at, `${nodeId < 0 ? 'the controller' : `node ${nodeId}`} at ${at} ${status}`);
  }
  return [...lines.values()].join('; ');
}

function describeOutcome(outcome: PeerStatus['outcome'], address: string): string {
  if (outcome === undefined) return 'has not responded';
  if (outcome === ErrorCode.NONE) return 'responds, but is not known as the leader';
  if (typeof outcome === 'number') return `rejects this node (${REJECTION_ADVICE.get(outcome) ?? errorName(outcome)})`;
  const isMismatch = outcome instanceof KafkaError && MISMATCHES.has(outcome.code);
  const advice = isMismatch ? '; check that it is a controller listener with the same security protocol' : '';
  return `is unreachable (${outcome.message.replace(`${address}: `, '')}${advice})`;
}
