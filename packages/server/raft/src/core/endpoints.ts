/**
 * Finds, among a replica's endpoints, the listener that replicas use to reach each other.
 * Source: org.apache.kafka.raft.Endpoints.
 */
import type { NodeAddress, RequestContext } from './raft-messages.ts';
import type { VoterEndpoint } from './voter-set.ts';

/** Returns the address of a listener, or null if it is missing. Listener names are case-insensitive. */
export function addressOf(nodeId: number, endpoints: readonly VoterEndpoint[], listener: string): NodeAddress | null {
  const name = listener.toUpperCase();
  const endpoint = endpoints.find((candidate) => candidate.name.toUpperCase() === name);
  return endpoint === undefined ? null : { nodeId, host: endpoint.host, port: endpoint.port };
}

/**
 * Returns a list with the leader's address, to put in a response. The list is empty if the address is unknown, or if
 * the API version is below `sinceVersion`.
 */
export function leaderAddresses(
  leaderId: number | null,
  endpoints: readonly VoterEndpoint[],
  context: RequestContext,
  sinceVersion: number,
): NodeAddress[] {
  if (leaderId === null || context.apiVersion < sinceVersion) return [];
  const address = addressOf(leaderId, endpoints, context.listener);
  return address === null ? [] : [address];
}

/**
 * Returns a list with the leader's endpoint, taken from the addresses in a response. The list is empty if the response
 * does not include the leader.
 */
export function endpointsOf(addresses: readonly NodeAddress[], leaderId: number, listener: string): VoterEndpoint[] {
  const address = addresses.find(({ nodeId }) => nodeId === leaderId);
  return address === undefined ? [] : [{ name: listener, host: address.host, port: address.port }];
}
