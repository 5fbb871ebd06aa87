/** Writes the Kubernetes objects of a cluster, and deletes those that it no longer needs. */
import { CLAIM, CONFIG_MAP, INGRESS, POD, ROUTE, SECRET, SERVICE, SERVICE_ACCOUNT, TLS_ROUTE } from '../../kinds.ts';
import { type KubeObject, labelOf } from '../../objects.ts';
import { isOwnedBy } from '../../ownership.ts';
import { metadataOf } from '../../templates.ts';
import type { LedgerNode } from '../ledger.ts';
import { find, findAll, type View } from '../observed.ts';
import { podOf, roleLabels, rolesOf } from '../pods.ts';
import { renderNetwork } from '../render/network.ts';
import { renderClaims, renderConfigMap } from '../render/node.ts';
import { rendered } from '../render/rendered.ts';
import { certifyNode } from './certificates.ts';
import { blueprintOf } from './launching.ts';
import { isSettled } from './restart-reasons.ts';
import { type Action, applying, deleting, notable, type Phase, renderLedger, saving, step, wait } from './step.ts';

export function* writeObjects(view: View): Phase {
  const { names, kafka, pools } = view.spec;
  const account = rendered(
    SERVICE_ACCOUNT,
    metadataOf(names.component, names.labels(), kafka.template?.serviceAccount),
    {},
  );
  yield* applying(view, [renderLedger(view, view.ledger), account, ...renderNetwork(view)]);
  for (const node of view.ledger.nodes) {
    if (node.roles.length === 0) continue;
    const pool = pools.get(node.pool);
    if (pool === undefined) continue;
    const configMap = renderConfigMap(view, node, pool);
    if (configMap === undefined)
      yield wait('Addresses', `Waiting for Kubernetes to give the listeners of ${names.pod(node)} their addresses.`);
    const claims = renderClaims(view, node, pool);
    // Skip PVCs that are being deleted. They linger while a pod uses them, but can no longer be resized.
    const living = claims.filter(
      ({ object }) => find(view.observed, CLAIM, object.metadata.name)?.metadata.deletionTimestamp === undefined,
    );
    yield* applying(view, [...living, ...(configMap ? [configMap] : [])]);
    yield* relabel(view, node);
  }
  // Certificates come last, because issuing them depends on which nodes need a restart, and so on the ConfigMaps above.
  for (const node of view.ledger.nodes) if (node.roles.length > 0) yield* certifyNode(view, node);
}

/** Updates a pod's labels, annotations and owner, which needs no restart. This is also how a pod that Strimzi created is adopted. */
function* relabel(view: View, node: LedgerNode): Phase {
  const [pod, wanted] = [podOf(view, node), blueprintOf(view, node)?.pod];
  if (pod === undefined || wanted === undefined || pod.metadata.deletionTimestamp !== undefined) return;
  const labels = { ...wanted.metadata.labels, ...roleLabels(rolesOf(pod)) };
  yield* applying(view, [{ kind: POD, object: { ...wanted, metadata: { ...wanted.metadata, labels } } }]);
}

/** Deletes Strimzi's Deployments and StrimziPodSets, once all Kafka pods have been adopted. */
export function* takeOver(view: View): Phase {
  const { spec, ledger, observed } = view;
  if (!ledger.isTakingOver) return;
  const pods = findAll(observed, POD).filter((pod) => labelOf(pod, 'strimzi.io/name') === spec.names.component);
  const stray = pods.find((pod) => !isOwnedBy(pod, spec.resource));
  if (stray !== undefined)
    return yield wait(
      'TakeOver',
      `The pod ${stray.metadata.name} still belongs to Strimzi. It must be a node of one of the pools.`,
    );
  for (const object of observed.leftovers) {
    const kind = { apiVersion: object.apiVersion, kind: object.kind, plural: `${object.kind.toLowerCase()}s` };
    yield notable('TakeOver', `Delete Strimzi's ${object.kind} ${object.metadata.name}`, deleting(kind, object));
  }
  if (observed.leftovers.length === 0)
    yield step('End the take-over', saving(view, { ...ledger, isTakingOver: undefined }));
}

/** Deletes the Services, Ingresses and routes of removed listeners and brokers, and the PVCs of removed volumes. It waits until no restart is pending, because a node uses them until then. */
export function* deleteUnused(view: View): Phase {
  if (!isSettled(view)) return;
  for (const node of view.ledger.nodes) {
    const used = node.volumes.map(({ name }) => view.spec.names.claim(node, name));
    for (const claim of deletableClaims(view, node).filter(({ metadata }) => !used.includes(metadata.name)))
      yield notable('Scale', `Delete the claim ${claim.metadata.name}`, deleting(CLAIM, claim));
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
        yield step(`Delete the ${kind.kind} ${name}`, deleting(kind, object));
    }
  }
}

/** Returns the node's PVCs that may be deleted. Only volumes with `deleteClaim: true` have an owner reference. */
function deletableClaims({ spec, observed }: View, node: LedgerNode): KubeObject[] {
  const pattern = new RegExp(`^data(-\\d+)?-${spec.names.pod(node)}$`);
  return findAll(observed, CLAIM).filter((claim) => {
    const { name, ownerReferences = [], deletionTimestamp } = claim.metadata;
    return (
      pattern.test(name) &&
      isOwnedBy(claim, spec.resource) &&
      ownerReferences.length > 0 &&
      deletionTimestamp === undefined
    );
  });
}

/** Returns the actions that delete a removed node's Secret, ConfigMap and deletable PVCs. */
export function deletingBelongings(view: View, node: LedgerNode): Action[] {
  const own = [SECRET, CONFIG_MAP].flatMap((kind) => {
    const object = find(view.observed, kind, view.spec.names.pod(node));
    return object === undefined ? [] : deleting(kind, object);
  });
  return [...deletableClaims(view, node).map((claim) => deleting(CLAIM, claim)), ...own];
}
