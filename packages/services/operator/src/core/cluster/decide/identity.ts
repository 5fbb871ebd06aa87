/**
 * Determines the cluster ID and the nodes of a cluster that has no stored state. They come from one of these sources:
 *
 * - The copy of the state on the cluster's PVCs.
 * - The files on the volumes (`volume-probes.ts`).
 * - The pods and the status of a running cluster, such as one of Strimzi.
 * - A given or newly generated ID.
 */
import { isUuid } from '@skarab/base';
import { InvalidResourceError } from '../../conditions.ts';
import { POD, PVC } from '../../kinds.ts';
import { annotationOf, type KubeObject, labelOf } from '../../objects.ts';
import { isFromStrimzi } from '../../ownership.ts';
import {
  CLUSTER_STATE_ANNOTATION,
  type ClusterState,
  isController,
  type NodeState,
  parseClusterState,
} from '../cluster-state.ts';
import { EARLIER_NAMES } from '../earlier-names.ts';
import { CONTROLLER_PORT } from '../names.ts';
import { type ClusterView, findAll, type ObservedState } from '../observed.ts';
import type { ClusterSpec } from '../spec/cluster-spec.ts';
import type { Pool } from '../spec/pools.ts';
import { CLUSTER_ID_ANNOTATION, givenClusterId, nodeOfPvc, readVolumeIdentity } from './volume-probes.ts';

export function clusterStateOnPvc(pvc: KubeObject): ClusterState | undefined {
  const text = annotationOf(pvc, CLUSTER_STATE_ANNOTATION) ?? annotationOf(pvc, EARLIER_NAMES.stateAnnotation);
  return text === undefined ? undefined : parseClusterState(text, `the PVC ${pvc.metadata.name}`);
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

const copiesOf = (pvcs: readonly KubeObject[]): ClusterState[] =>
  pvcs.flatMap((pvc) => clusterStateOnPvc(pvc) ?? []).sort((a, b) => b.revision - a.revision);

/**
 * Returns the stored state, or the copy on a PVC if that is newer. That happens if the ConfigMap is restored from a
 * backup, which may lack nodes, or have the initial voters of a quorum that has formed long ago.
 */
export function newestClusterState(stored: ClusterState, observed: ObservedState): ClusterState {
  const copy = copiesOf(findAll(observed, PVC)).find(({ clusterId }) => clusterId === stored.clusterId);
  return copy !== undefined && copy.revision > stored.revision ? copy : stored;
}

/**
 * Returns the initial state for a cluster that has no state ConfigMap.
 *
 * @throws InvalidResourceError if PVCs or pods exist but their cluster ID is unknown.
 */
export function initialClusterState(spec: ClusterSpec, observed: ObservedState): ClusterState {
  const isLiving = ({ metadata }: KubeObject): boolean => metadata.deletionTimestamp === undefined;
  const pods = findAll(observed, POD).filter(
    (pod) => labelOf(pod, 'strimzi.io/name') === spec.names.component && isLiving(pod),
  );
  // A PVC that is marked for deletion still counts while nodes run.
  const pvcs = findAll(observed, PVC).filter((pvc) => pods.length > 0 || isLiving(pvc));
  const [copy] = copiesOf(pvcs);
  if (copy !== undefined) return copy;

  const living = [...pvcs, ...pods];
  const found = readVolumeIdentity(spec, observed);
  const isNew = living.length === 0 || (found !== undefined && found.clusterId === undefined);
  const clusterId = found?.clusterId ?? givenClusterId(spec) ?? (isNew ? observed.newId() : undefined);
  if (clusterId === undefined)
    throw new InvalidResourceError(
      `The ${living[0]!.kind} ${living[0]!.metadata.name} is left from a cluster whose ID is not known. Set the annotation ${CLUSTER_ID_ANNOTATION} to the cluster.id in its meta.properties, or give this Kafka another name.`,
      'UnknownVolume',
    );
  if (!isUuid(clusterId))
    throw new InvalidResourceError(`${clusterId} is not a cluster ID. Use the cluster.id of meta.properties.`);
  if (isNew) return { revision: 0, clusterId, isNew, configKeys: [], nodes: [] };

  const nodes = [...spec.pools.values()].flatMap((pool) => {
    const inPool = living.filter(
      (object) => (labelOf(object, 'strimzi.io/pool-name') ?? nodeOfPvc(spec, object)?.pool) === pool.name,
    );
    const ids = [...new Set(inPool.map(({ metadata }) => Number(metadata.name.split('-').at(-1))))].sort(
      (a, b) => a - b,
    );
    const { nodeIds = ids.slice(0, pool.replicas), roles = pool.roles } = pool.resource.status ?? {};
    return nodeIds.map((id) => newNode(id, { ...pool, roles: roles.toSorted() }));
  });
  const clusterState = { revision: 0, clusterId, configKeys: [], nodes: nodes.sort((a, b) => a.id - b.id) };
  const isTakingOver = living.some((object) => isFromStrimzi(object, spec.resource)) || undefined;
  if (!(found?.hasStaticQuorum ?? isTakingOver)) return clusterState;

  const address = (node: NodeState) =>
    `${node.id}@${spec.names.nodeHost(node)}.${spec.installation.dnsDomain}:${CONTROLLER_PORT}`;
  return { ...clusterState, voters: nodes.filter(isController).map(address).join(), isTakingOver };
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
