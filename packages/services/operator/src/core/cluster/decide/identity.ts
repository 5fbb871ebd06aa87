/**
 * Determines the cluster ID and the nodes of a cluster that has no stored state. They come from one of these sources:
 *
 * - The copy of the state on the cluster's PVCs.
 * - The objects that Strimzi has left.
 * - A newly generated ID.
 */
import { isUuid } from '@skarab/base';
import { InvalidResourceError } from '../../conditions.ts';
import { POD, PVC } from '../../kinds.ts';
import { annotationOf, type KubeObject, labelOf } from '../../objects.ts';
import { isFromStrimzi } from '../../ownership.ts';
import { CLUSTER_STATE_ANNOTATION, type ClusterState, isController, type NodeState } from '../cluster-state.ts';
import { CONTROLLER_PORT } from '../names.ts';
import { type ClusterView, findAll, type ObservedState } from '../observed.ts';
import type { ClusterSpec } from '../spec/cluster-spec.ts';
import type { Pool } from '../spec/pools.ts';

export function clusterStateOnPvc(pvc: KubeObject): ClusterState | undefined {
  const text = annotationOf(pvc, CLUSTER_STATE_ANNOTATION);
  return text === undefined ? undefined : JSON.parse(text);
}

export function newNode(id: number, { name, roles, volumes, metadataVolume }: Pool): NodeState {
  return {
    id,
    pool: name,
    roles,
    volumes: volumes.map((one) => ({ name: one.name, isPersistent: one.isPersistent })),
    metadataVolume,
  };
}

/**
 * Returns the initial state for a cluster that has no state ConfigMap.
 *
 * @throws InvalidResourceError if PVCs or pods exist but their cluster ID is unknown.
 */
export function initialClusterState(spec: ClusterSpec, observed: ObservedState): ClusterState {
  const pvcs = findAll(observed, PVC).filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  const objects = [
    ...pvcs,
    ...findAll(observed, POD).filter((pod) => labelOf(pod, 'strimzi.io/name') === spec.names.component),
  ];
  const [copy] = pvcs.flatMap((pvc) => clusterStateOnPvc(pvc) ?? []).sort((a, b) => b.revision - a.revision);
  if (copy !== undefined) return copy;

  const living = objects.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  if (living.length === 0) return { revision: 0, clusterId: observed.newId(), isNew: true, configKeys: [], nodes: [] };

  const clusterId = annotationOf(spec.resource, 'skarab.io/cluster-id') ?? spec.resource.status?.clusterId;
  if (clusterId === undefined || !isUuid(clusterId)) {
    const { kind, metadata } = living[0]!;
    throw new InvalidResourceError(
      `The ${kind} ${metadata.name} is left from a cluster whose ID is not known. To use it, set the annotation skarab.io/cluster-id to the cluster.id in its meta.properties. To start without its records, delete it.`,
      'UnknownVolume',
    );
  }

  const nodes = [...spec.pools.values()].flatMap((pool) => {
    const inPool = living.filter((object) => labelOf(object, 'strimzi.io/pool-name') === pool.name);
    const found = [...new Set(inPool.map(({ metadata }) => Number(metadata.name.split('-').at(-1))))].sort(
      (a, b) => a - b,
    );
    const { nodeIds = found.slice(0, pool.replicas), roles = pool.roles } = pool.resource.status ?? {};
    return nodeIds.map((id) => newNode(id, { ...pool, roles: roles.toSorted() }));
  });
  const clusterState = { revision: 0, clusterId, configKeys: [], nodes: nodes.sort((a, b) => a.id - b.id) };
  if (!living.some((object) => isFromStrimzi(object, spec.resource))) return clusterState;

  const address = (node: NodeState) =>
    `${node.id}@${spec.names.nodeHost(node)}.${spec.installation.dnsDomain}:${CONTROLLER_PORT}`;
  return { ...clusterState, voters: nodes.filter(isController).map(address).join(), isTakingOver: true };
}

/** Whether the cluster has lost all its data, because all its volumes were ephemeral and all its pods are gone. */
export function hasLostAllData({ spec, clusterState, observed }: ClusterView): boolean {
  const names = new Set(clusterState.nodes.map((node) => spec.names.pod(node)));
  return (
    clusterState.nodes.every(({ volumes }) => volumes.every(({ isPersistent }) => !isPersistent)) &&
    findAll(observed, POD).every(
      ({ metadata }) => !names.has(metadata.name) || metadata.deletionTimestamp !== undefined,
    )
  );
}

/** Returns the argument `--initial-controllers` for a new quorum. */
export function buildInitialVoters({ spec, observed }: ClusterView, nodes: readonly NodeState[]): string {
  return nodes
    .filter(isController)
    .map((node) => `${node.id}@${spec.names.nodeHost(node)}:${CONTROLLER_PORT}:${observed.newId()}`)
    .join();
}
