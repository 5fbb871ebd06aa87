/**
 * Defines the node IDs and directories for running several nodes on one host (`--nodes N`), and detects which nodes
 * share a host.
 *
 * Kafka's metadata has no field for a host. Nodes count as sharing a host if they have the same rack, the same
 * advertised host name, and the same last four digits in their IDs.
 */

/**
 * The difference between consecutive node IDs on one host. The ID of a host's first node is below this number, so hosts
 * with different first IDs have no ID in common.
 */
export const NODE_ID_STEP = 10_000;

/**
 * The subdirectory that holds the log directories of a host's additional nodes. It exists in each log directory of the
 * host's first node, and contains one directory per node ID.
 */
export const FURTHER_NODES_DIRECTORY = 'nodes';

export interface BrokerPlace {
  readonly id: number;
  readonly rack: string | null;
  /** The advertised host name. */
  readonly host: string;
}

/**
 * Finds the brokers that share their host with others. The result maps each such broker ID to one broker ID that
 * represents the host.
 */
export function sharedHosts(brokers: Iterable<BrokerPlace>): Map<number, number> {
  const withRack = [...brokers].filter(({ rack }) => rack !== null);
  const hosts = Map.groupBy(withRack, ({ id, rack, host }) => `${id % NODE_ID_STEP} ${host} ${rack}`);
  const shared = [...hosts.values()].filter((nodes) => nodes.length > 1);
  return new Map(shared.flatMap((nodes) => nodes.map(({ id }) => [id, nodes[0]!.id])));
}

/** True if one host has several of the replicas. `hosts` is the result of `sharedHosts`. */
export function sharesHost(replicas: readonly number[], hosts: ReadonlyMap<number, number>): boolean {
  return hosts.size > 0 && new Set(replicas.map((id) => hosts.get(id) ?? id)).size < replicas.length;
}
