/**
 * Prevents restarts that would destroy the last copy of a partition.
 *
 * Deleting a pod also deletes its records in three cases:
 *
 * - A volume is ephemeral.
 * - The pod has the annotation `strimzi.io/delete-pod-and-pvc`.
 * - A PVC is marked for deletion, which Kubernetes delays only for as long as the pod exists.
 *
 * For example, Argo CD prunes the PVC of broker 1, which has the only replica of orders-0. The next image change would
 * restart broker 1, and the volume would be gone. Nobody has asked the operator for that, so it keeps the pod, and an
 * administrator has time to retain the volume.
 */
import { partitionName } from '@skarab/base';
import { PVC, type Pvc } from '../../kinds.ts';
import { isAnnotated } from '../../objects.ts';
import { isBroker, type NodeState } from '../cluster-state.ts';
import { type ClusterView, find, type PartitionState, type PodView } from '../observed.ts';
import { isReady, podOf } from '../pods.ts';

export const DELETE_POD_AND_PVC = 'strimzi.io/delete-pod-and-pvc';
/** The annotation of a pod or a Kafka that allows a restart to destroy the last copy of a partition. */
const ALLOW_DATA_LOSS = 'skarab.io/allow-data-loss';

export function pvcsOf({ spec, observed }: PodView, node: NodeState): Pvc[] {
  return node.volumes.flatMap(({ name }) => find(observed, PVC, spec.names.pvc(node, name)) ?? []);
}

export const terminatingPvcOf = (view: PodView, node: NodeState): Pvc | undefined =>
  pvcsOf(view, node).find(({ metadata }) => metadata.deletionTimestamp !== undefined);

/** Returns a partition of the node for which no other ready broker has an in-sync replica on a volume that stays. */
export function findLastCopy(view: ClusterView, { id }: NodeState): PartitionState | undefined {
  const others = view.clusterState.nodes
    .filter((other) => other.id !== id && isReady(podOf(view, other)) && terminatingPvcOf(view, other) === undefined)
    .map((other) => other.id);
  return view.observed.kafka?.partitions.find(
    ({ replicas, isr }) => replicas.includes(id) && !isr.some((other) => others.includes(other)),
  );
}

/** Returns why the node's pod must not be deleted, even if it is not ready, as a clause for a status message. */
export function reasonToKeepPod(view: ClusterView, node: NodeState): string | undefined {
  const pod = podOf(view, node);
  const isRequested = isAnnotated(pod, DELETE_POD_AND_PVC);
  const terminating = terminatingPvcOf(view, node);
  if (terminating !== undefined && !isRequested)
    return `its PVC ${terminating.metadata.name} is marked for deletion, and only the pod keeps it`;

  const isErased = isRequested || node.volumes.some(({ isPersistent }) => !isPersistent);
  const isAllowed = [pod, view.spec.resource].some((object) => isAnnotated(object, ALLOW_DATA_LOSS));
  if (!isErased || isAllowed || view.clusterState.isNew) return undefined;
  if (view.observed.kafka === undefined)
    // Without this exception, no change could ever repair a cluster of ephemeral nodes that fail at their start.
    return isRequested || isReady(pod)
      ? `that would erase its volume, and Kafka does not say whether other nodes have its records. See ${ALLOW_DATA_LOSS} in the manual`
      : undefined;

  const last = isBroker(node) ? findLastCopy(view, node) : undefined;
  return (
    last &&
    `that would erase the last in-sync replica of ${partitionName(last)}. Give the partition another one, or see ${ALLOW_DATA_LOSS} in the manual`
  );
}
