/**
 * Decides which nodes a cluster has, and rejects storage and quorum changes that would lose data.
 *
 * This file only adds nodes, roles and volumes to the cluster state. `scale-down.ts` removes them, after they have been
 * emptied.
 *
 * For example, a pool has the nodes 0 to 4, and its `replicas` goes from 5 to 3. All five nodes stay in the state, and
 * 3 and 4 are marked `isLeaving`. If `replicas` goes back to 5 before they are drained, the marks are removed and
 * nothing is lost.
 *
 * Other changes cannot be made safe: shrinking a PVC from 100Gi to 50Gi, changing its storage class, moving the
 * metadata log to another volume, or using a PVC that was formatted for another cluster ID. They are rejected before
 * the first step, so the running cluster is left as it is.
 */
import { InvalidResourceError } from '../../conditions.ts';
import { PVC } from '../../kinds.ts';
import { isSame } from '../../objects.ts';
import { parseQuantity } from '../../quantity.ts';
import { type ClusterState, isBroker, isController, type NodeState } from '../cluster-state.ts';
import { type ClusterView, find } from '../observed.ts';
import type { Role } from '../resources.ts';
import type { Pool } from '../spec/pools.ts';
import { buildInitialVoters, clusterStateOnPvc, hasLostAllData, newNode } from './identity.ts';

/** Returns the roles that the node's pool specifies, or an empty list if the node is being removed. */
export const desiredRoles = ({ spec }: ClusterView, node: NodeState): readonly Role[] =>
  node.isLeaving ? [] : (spec.pools.get(node.pool)?.roles ?? []);

/**
 * Returns the cluster state after adding the nodes, roles and volumes that the pools specify.
 *
 * @throws InvalidResourceError
 */
export function desiredClusterState(view: ClusterView): ClusterState {
  const { spec, clusterState } = view;
  const nodes = new Map(clusterState.nodes.map((node): [number, NodeState] => [node.id, { ...node, isLeaving: true }]));
  const fills = !clusterState.isNew && spec.rebalances.includes('add-brokers');

  for (const pool of spec.pools.values()) {
    const kept = keptNodes(clusterState, pool);
    for (const node of kept) nodes.set(node.id, expandNode(node, pool));
    for (let count = kept.length; count < pool.replicas; count++) {
      let id = pool.nextIds.find((one) => !nodes.has(one)) ?? 0;
      while (nodes.has(id)) id++;
      nodes.set(id, { ...newNode(id, pool), needsReplicas: (fills && isBroker(pool)) || undefined });
    }
  }

  const next = { ...clusterState, nodes: [...nodes.values()].sort((a, b) => a.id - b.id) };
  for (const node of next.nodes) checkPvcs(view, node);
  checkStaticQuorum({ ...view, clusterState: next });
  const hasQuorum =
    clusterState.voters !== undefined ||
    clusterState.initialVoters !== undefined ||
    (clusterState.nodes.length > 0 && !hasLostAllData(view));
  return hasQuorum ? next : { ...next, isNew: true, initialVoters: buildInitialVoters(view, next.nodes) };
}

/**
 * Returns the nodes that stay in a pool. Nodes are removed in this order:
 *
 * 1. Nodes that are named in `strimzi.io/remove-node-ids`.
 * 2. Nodes that are already leaving.
 * 3. Nodes with the highest IDs.
 */
function keptNodes(clusterState: ClusterState, { name, replicas, removeIds }: Pool): NodeState[] {
  const rank = ({ id, isLeaving }: NodeState): number => {
    const index = removeIds.indexOf(id);
    return (index < 0 ? 0 : 2 * (removeIds.length - index)) + (isLeaving ? 1 : 0);
  };
  const own = clusterState.nodes.filter(({ pool, roles }) => pool === name && roles.length > 0);
  return own.sort((a, b) => rank(a) - rank(b) || a.id - b.id).slice(0, replicas);
}

function expandNode(node: NodeState, pool: Pool): NodeState {
  const wanted = newNode(node.id, pool);
  if (wanted.metadataVolume !== node.metadataVolume)
    throw dangerousChange(
      `The metadata log of the pool ${pool.name} must stay on the volume ${node.metadataVolume}. Keep that volume, with kraftMetadata: shared, or move to a new pool.`,
    );

  const changed = wanted.volumes.find((volume) =>
    node.volumes.some((old) => old.name === volume.name && !isSame(old, volume)),
  );
  if (changed !== undefined)
    throw dangerousChange(
      `The volume ${changed.name} of the pool ${pool.name} cannot change its type. Move to a new pool.`,
    );

  const volumes = new Map([...node.volumes, ...wanted.volumes].map((volume) => [volume.name, volume]));
  return {
    ...node,
    isLeaving: undefined,
    roles: [...new Set([...node.roles, ...pool.roles])].sort(),
    volumes: [...volumes.values()],
  };
}

const dangerousChange = (message: string): InvalidResourceError => new InvalidResourceError(message, 'DangerousChange');

function checkPvcs({ spec, clusterState, observed }: ClusterView, node: NodeState): void {
  for (const { name: volume, storage } of spec.pools.get(node.pool)?.volumes ?? []) {
    const name = spec.names.pvc(node, volume);
    const pvc = find(observed, PVC, name);
    if (pvc === undefined || storage.type === 'ephemeral') continue;

    const clusterId = clusterStateOnPvc(pvc)?.clusterId ?? clusterState.clusterId;
    if (clusterId !== clusterState.clusterId)
      throw dangerousChange(
        `The PVC ${name} belongs to the cluster ${clusterId}, and not to ${clusterState.clusterId}. Give the node another ID with strimzi.io/next-node-ids.`,
      );

    const size = pvc.spec?.resources?.requests?.['storage'];
    if (parseQuantity(storage.size) < parseQuantity(size))
      throw dangerousChange(
        `The PVC ${name} cannot shrink from ${size} to ${storage.size}. Restore the size, or move to a new pool.`,
      );

    const className = pvc.spec?.storageClassName;
    if (storage.class !== undefined && storage.class !== className && pvc.status?.phase === 'Bound')
      throw dangerousChange(
        `The PVC ${name} cannot change its class from ${className} to ${storage.class}. Restore the class, or move to a new pool.`,
      );
  }
}

function checkStaticQuorum(view: ClusterView): void {
  const voters = view.clusterState.voters?.split(',').map((voter) => Number.parseInt(voter, 10));
  const wanted = view.clusterState.nodes
    .filter((node) => isController({ roles: desiredRoles(view, node) }))
    .map(({ id }) => id);
  if (voters !== undefined && !isSame(voters, wanted))
    throw dangerousChange(
      `This cluster has the static quorum that Strimzi gave it, so its controllers must remain the nodes ${voters.join(', ')}.`,
    );
}
