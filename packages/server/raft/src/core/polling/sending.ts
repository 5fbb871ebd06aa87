/**
 * Sends requests to nodes that are ready for them. Source: KafkaRaftClient (maybeSendRequest,
 * maybeSendFetchToAnyBootstrap).
 */
import type { Quorum } from '../quorum.ts';
import type { NodeAddress, RaftRequest } from '../raft-messages.ts';
import { buildFetchRequest } from '../rpc/01-fetch.ts';

/** Sends the request if the node is ready. Returns the time at which the node will be ready for the next request. */
export function sendWhenReady(quorum: Quorum, destination: NodeAddress, build: () => RaftRequest): number {
  const { connections, nowMs } = quorum;
  if (connections.readyAtMs(destination, nowMs) <= nowMs) quorum.send(destination, build());
  return connections.readyAtMs(destination, nowMs);
}

/**
 * Looks for the leader by fetching from any bootstrap server. That server is either the leader itself, or names the
 * leader in its response. Returns the time at which the next attempt is possible.
 */
export function findLeader(quorum: Quorum): number {
  const { connections, nowMs } = quorum;
  if (!quorum.mayFetch) return Number.POSITIVE_INFINITY;
  const server = connections.readyBootstrapServer(nowMs);
  if (server !== null) quorum.send(server, buildFetchRequest(quorum));
  return connections.bootstrapReadyAtMs(nowMs);
}
