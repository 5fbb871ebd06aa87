/**
 * Derives the options of the raft core from those of the node.
 */
import { addressOf } from '../core/endpoints.ts';
import type { ReplicaOptions } from '../core/quorum.ts';
import { DEFAULT_QUORUM_CONFIG } from '../core/quorum-config.ts';
import type { NodeAddress } from '../core/raft-messages.ts';
import { SUPPORTED_KRAFT_VERSIONS, type VoterSet } from '../core/voter-set.ts';
import type { RaftNodeOptions } from './raft-node-options.ts';

/** The ID of the first bootstrap server. Further bootstrap servers get descending IDs. */
const FIRST_BOOTSTRAP_ID = -2;

export function replicaOptions(options: RaftNodeOptions): ReplicaOptions {
  const { nodeId, directoryId, endpoints, clusterId, staticVoters, canBecomeVoter = true, random } = options;
  const listener = options.listenerName ?? endpoints[0]?.name ?? '';
  return {
    local: { key: { id: nodeId, directoryId }, endpoints, kraftVersions: SUPPORTED_KRAFT_VERSIONS },
    listener,
    clusterId,
    config: { ...DEFAULT_QUORUM_CONFIG, ...options.quorum },
    canBecomeVoter,
    bootstrapServers: bootstrapServers(options.bootstrapServers ?? [], staticVoters, listener, nodeId),
    random,
  };
}

function bootstrapServers(
  servers: readonly { readonly host: string; readonly port: number }[],
  staticVoters: VoterSet,
  listener: string,
  nodeId: number,
): readonly NodeAddress[] {
  if (servers.length > 0) {
    return servers.map(({ host, port }, index) => ({ nodeId: FIRST_BOOTSTRAP_ID - index, host, port }));
  }
  const others = [...staticVoters].filter(({ key }) => key.id !== nodeId);
  return others.flatMap(({ key, endpoints }) => addressOf(key.id, endpoints, listener) ?? []);
}
