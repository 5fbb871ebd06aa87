/** Writes the Kubernetes objects of a cluster, and deletes those that it no longer needs. */
import { CONFIG_MAP, INGRESS, POD, PVC, ROUTE, SECRET, SERVICE, SERVICE_ACCOUNT, TLS_ROUTE } from '../../kinds.ts';
import { type KubeObject, labelOf } from '../../objects.ts';
import { isOwnedBy } from '../../ownership.ts';
import { buildMetadata } from '../../templates.ts';
import type { NodeState } from '../cluster-state.ts';
import { type ClusterView, find, findAll } from '../observed.ts';
import { podOf, roleLabels, rolesOf } from '../pods.ts';
import { renderNetwork } from '../render/network.ts';
import { renderConfigMap, renderPvcs } from '../render/node.ts';
import { rendered } from '../render/rendered.ts';
import { reconcileNodeSecret } from './certificates.ts';
import { podTemplateOf } from './pod-creation.ts';
import { isSettled } from './restart-reasons.ts';
import {
  type Action,
  applySteps,
  deleteAction,
  type Phase,
  progress,
  renderClusterState,
  saveAction,
  step,
  stepWithEvent,
  wait,
} from './step.ts';
import { findLastCopy } from './volume-loss.ts';

export function* writeObjects(view: ClusterView): Phase {
  const { names, kafka, pools } = view.spec;
  const account = rendered(
    SERVICE_ACCOUNT,
    buildMetadata(names.component, names.labels(), kafka.template?.serviceAccount),
    {},
  );
  yield* applySteps(view, [renderClusterState(view, view.clusterState), account, ...renderNetwork(view)]);
  const earlier = find(view.observed, CONFIG_MAP, names.earlierClusterState);
  if (earlier !== undefined && find(view.observed, CONFIG_MAP, names.clusterState) !== undefined)
    yield step(`Delete the ConfigMap ${names.earlierClusterState}`, deleteAction(CONFIG_MAP, earlier));

  for (const node of view.clusterState.nodes) {
    if (node.roles.length === 0) continue;
    const pool = pools.get(node.pool);
    if (pool === undefined) continue;

    const configMap = renderConfigMap(view, node, pool);
    if (configMap === undefined)
      yield progress(
        'Addresses',
        `Waiting for Kubernetes to give the listeners of ${names.pod(node)} their addresses.`,
      );
    const pvcs = renderPvcs(view, node, pool);

    // Skip PVCs that are being deleted. They linger while a pod uses them, but can no longer be resized.
    const living = pvcs.filter(
      ({ object }) => find(view.observed, PVC, object.metadata.name)?.metadata.deletionTimestamp === undefined,
    );
    yield* applySteps(view, [...living, ...(configMap ? [configMap] : [])]);
    yield* relabel(view, node);
  }

  // Certificates come last. Issuing them depends on which nodes need a restart, and that depends on the ConfigMaps
  // above.
  for (const node of view.clusterState.nodes) if (node.roles.length > 0) yield* reconcileNodeSecret(view, node);
}

/**
 * Updates a pod's labels, annotations and owner, which needs no restart. This is also how a pod that Strimzi created is
 * adopted.
 */
function* relabel(view: ClusterView, node: NodeState): Phase {
  const pod = podOf(view, node);
  const wanted = podTemplateOf(view, node)?.pod;
  if (pod === undefined || wanted === undefined || pod.metadata.deletionTimestamp !== undefined) return;
  const labels = { ...wanted.metadata.labels, ...roleLabels(rolesOf(pod)) };
  yield* applySteps(view, [{ kind: POD, object: { ...wanted, metadata: { ...wanted.metadata, labels } } }]);
}

/** Deletes Strimzi's Deployments and StrimziPodSets, once all Kafka pods have been adopted. */
export function* takeOver(view: ClusterView): Phase {
  const { spec, clusterState, observed } = view;
  if (!clusterState.isTakingOver) return;

  const pods = findAll(observed, POD).filter((pod) => labelOf(pod, 'strimzi.io/name') === spec.names.component);
  const stray = pods.find((pod) => !isOwnedBy(pod, spec.resource));
  if (stray !== undefined)
    return yield wait(
      'TakeOver',
      `The pod ${stray.metadata.name} still belongs to Strimzi. It must be a node of one of the pools.`,
    );

  for (const object of observed.strimziObjects) {
    const kind = { apiVersion: object.apiVersion, kind: object.kind, plural: `${object.kind.toLowerCase()}s` };
    yield stepWithEvent(
      'TakeOver',
      `Delete Strimzi's ${object.kind} ${object.metadata.name}`,
      deleteAction(kind, object),
    );
  }

  if (observed.strimziObjects.length === 0)
    yield step('End the take-over', saveAction(view, { ...clusterState, isTakingOver: undefined }));
}

/**
 * Deletes the Services, Ingresses and routes of removed listeners and brokers, and the PVCs of removed volumes. It
 * waits until no restart is pending, because a node uses these objects until it restarts.
 */
export function* deleteUnused(view: ClusterView): Phase {
  if (!isSettled(view)) return;
  for (const node of view.clusterState.nodes) {
    const used = node.volumes.map(({ name }) => view.spec.names.pvc(node, name));
    for (const pvc of deletablePvcs(view, node).filter(({ metadata }) => !used.includes(metadata.name)))
      yield stepWithEvent('Scale', `Delete the PVC ${pvc.metadata.name}`, deleteAction(PVC, pvc));
  }

  const wanted = new Set(renderNetwork(view).map(({ object }) => `${object.kind}/${object.metadata.name}`));
  for (const kind of [INGRESS, ROUTE, TLS_ROUTE, SERVICE]) {
    for (const object of findAll<KubeObject>(view.observed, kind)) {
      const { name, deletionTimestamp } = object.metadata;
      if (
        isOwnedBy(object, view.spec.resource) &&
        deletionTimestamp === undefined &&
        !wanted.has(`${kind.kind}/${name}`)
      )
        yield step(`Delete the ${kind.kind} ${name}`, deleteAction(kind, object));
    }
  }
}

/** Returns the node's PVCs that may be deleted. Only volumes with `deleteClaim: true` have an owner reference. */
function deletablePvcs({ spec, observed }: ClusterView, node: NodeState): KubeObject[] {
  const pattern = new RegExp(`^data(-\\d+)?-${spec.names.pod(node)}$`);
  return findAll(observed, PVC).filter((pvc) => {
    const { name, ownerReferences = [], deletionTimestamp } = pvc.metadata;
    return (
      pattern.test(name) &&
      isOwnedBy(pvc, spec.resource) &&
      ownerReferences.length > 0 &&
      deletionTimestamp === undefined
    );
  });
}

/** Returns the actions that delete a removed node's Secret, ConfigMap and deletable PVCs. */
export function deleteNodeObjectActions(view: ClusterView, node: NodeState): Action[] {
  const own = [SECRET, CONFIG_MAP].flatMap((kind) => {
    const object = find(view.observed, kind, view.spec.names.pod(node));
    return object === undefined ? [] : deleteAction(kind, object);
  });
  // A broker can leave with replicas if the scale-down check is off. Its PVCs then stay if no other broker has them.
  const pvcs = findLastCopy(view, node) === undefined ? deletablePvcs(view, node) : [];
  return [...pvcs.map((pvc) => deleteAction(PVC, pvc)), ...own];
}
