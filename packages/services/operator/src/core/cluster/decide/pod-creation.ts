/**
 * Creates missing pods, and sets the placement annotation that their nodes need to start. It uses the pod templates
 * stored in the nodes' ConfigMaps, so it also works while the resources are paused or invalid.
 */
import { CONFIG_MAP, type KubernetesNode, POD, type Pod, PVC, SECRET, SERVICE_ACCOUNT } from '../../kinds.ts';
import { canonicalJson, labelOf } from '../../objects.ts';
import { isOwnedBy, withOwnership } from '../../ownership.ts';
import type { NodeState } from '../cluster-state.ts';
import { find, type PodView } from '../observed.ts';
import {
  awaitsPlacement,
  IMAGE,
  imageOf,
  LEADERSHIP_RESTORED,
  PLACEMENT,
  podOf,
  ROLES,
  rolesOf,
  STARTED_WITH,
} from '../pods.ts';
import { type NodePodTemplate, parsePodTemplate } from '../render/node.ts';
import { deleteAction, type Phase, step, stepWithEvent, wait } from './step.ts';
import { terminatingPvcOf } from './volume-loss.ts';

/** How long the pods of a new cluster wait for each other to get IP addresses. */
const INITIAL_PODS_WAIT_MS = 20_000;
const ADDRESS_TYPES = ['ExternalDNS', 'ExternalIP', 'InternalDNS', 'InternalIP', 'Hostname'];

export const podTemplateOf = ({ spec, observed }: PodView, node: NodeState): NodePodTemplate | undefined =>
  parsePodTemplate(find(observed, CONFIG_MAP, spec.names.pod(node)));

const needsKubernetesNode = ({ rackLabel, addressTypes }: NodePodTemplate): boolean =>
  rackLabel !== undefined || Object.keys(addressTypes).length > 0;

export function* launchPods(view: PodView): Phase {
  const nodes = view.clusterState.nodes.filter(({ roles }) => roles.length > 0);
  for (const node of nodes) {
    const pod = podOf(view, node);
    const podTemplate = podTemplateOf(view, node);
    if (podTemplate === undefined || pod?.metadata.deletionTimestamp !== undefined) continue;
    if (pod === undefined) yield* create(view, node, podTemplate);
    else if (/^(Failed|Succeeded)$/.test(pod.status?.phase ?? '') && terminatingPvcOf(view, node) === undefined)
      yield stepWithEvent(
        'Restart',
        `Replace ${pod.metadata.name}, which Kubernetes has ended`,
        deleteAction(POD, pod),
      );
    else if (awaitsPlacement(pod) && !awaitsInitialPods(view, pod, nodes)) yield* setPlacement(view, pod, podTemplate);
  }
}

function* create(view: PodView, node: NodeState, podTemplate: NodePodTemplate): Phase {
  const { names, resource } = view.spec;
  const name = names.pod(node);
  const pvcs = node.volumes
    .filter(({ isPersistent }) => isPersistent)
    .map((volume) => find(view.observed, PVC, names.pvc(node, volume.name)));
  const needed = [find(view.observed, SECRET, name), find(view.observed, SERVICE_ACCOUNT, names.component), ...pvcs];

  // Create the pod only if its Secret, service account and PVCs exist and belong to this cluster. An object of the same
  // name may belong to someone else.
  if (
    needed.some(
      (object) =>
        object === undefined || !isOwnedBy(object, resource) || object.metadata.deletionTimestamp !== undefined,
    )
  )
    return;

  const { metadata, ...pod } = withOwnership(podTemplate.pod, resource);
  const annotations = {
    ...metadata.annotations,
    [STARTED_WITH]: canonicalJson(podTemplate.digests),
    [ROLES]: rolesOf(podTemplate.pod).join(),
    [IMAGE]: imageOf(podTemplate.pod) ?? '',
    ...(view.clusterState.isNew
      ? { [LEADERSHIP_RESTORED]: 'true' }
      : !needsKubernetesNode(podTemplate) && { [PLACEMENT]: placementText({}) }),
  };

  yield step(`Create the pod ${name}`, {
    type: 'create',
    kind: POD,
    object: { ...pod, metadata: { ...metadata, annotations } },
  });
}

/**
 * Whether a pod of a new cluster must still wait for the other pods to get IP addresses. If the pod looked up their
 * names too early, DNS would cache the names as missing for half a minute.
 */
function awaitsInitialPods(view: PodView, pod: Pod, nodes: readonly NodeState[]): boolean {
  if (view.clusterState.initialVoters === undefined) return false;
  const pods = nodes.map((node) => podOf(view, node));
  if (pods.some((one) => one?.metadata.deletionTimestamp !== undefined)) return true;
  return (
    pods.some((one) => one?.status?.podIP === undefined) &&
    view.observed.nowMs < Date.parse(pod.metadata.creationTimestamp ?? '') + INITIAL_PODS_WAIT_MS
  );
}

function* setPlacement({ observed }: PodView, pod: Pod, podTemplate: NodePodTemplate): Phase {
  const { rackLabel, addressTypes } = podTemplate;
  const kubernetesNode = observed.kubernetesNodes.get(pod.spec?.nodeName ?? '');
  if (kubernetesNode === undefined && needsKubernetesNode(podTemplate)) return;
  const rack = rackLabel && labelOf(kubernetesNode, rackLabel);
  if (rackLabel !== undefined && rack === undefined)
    return yield wait(
      'MissingRack',
      `${pod.metadata.name} runs on ${pod.spec?.nodeName}, which has no label ${rackLabel}. Add the label.`,
    );
  const addresses = Object.entries(addressTypes).map(([key, type]) => [key, addressOf(kubernetesNode!, type)]);
  const annotations = { [PLACEMENT]: placementText({ ...Object.fromEntries(addresses), ...(rack && { rack }) }) };
  yield step(`Start the node of ${pod.metadata.name}`, { type: 'annotate', kind: POD, object: pod, annotations });
}

function addressOf({ status, metadata }: KubernetesNode, preferred: string): string {
  const found = [preferred, ...ADDRESS_TYPES].flatMap(
    (wanted) => status?.addresses?.find(({ type }) => type === wanted)?.address ?? [],
  );
  const address = found[0] ?? metadata.name;
  return address.includes(':') ? `[${address}]` : address;
}

const placementText = (values: object): string =>
  Object.entries({ placed: true, ...values })
    .map(([key, value]) => `${key}=${value}\n`)
    .join('');
