/** Creates missing pods and lets their nodes start. It uses the pod templates stored in the nodes' ConfigMaps, so it also works while the resources are paused or invalid. */
import { CLAIM, CONFIG_MAP, type Machine, POD, type Pod, SECRET, SERVICE_ACCOUNT } from '../../kinds.ts';
import { canonicalJson, labelOf } from '../../objects.ts';
import { isOwnedBy, owned } from '../../ownership.ts';
import type { LedgerNode } from '../ledger.ts';
import { find, type Site } from '../observed.ts';
import { isHeld, LEADS, PLACEMENT, podOf, STARTED_WITH } from '../pods.ts';
import { type Blueprint, blueprintIn } from '../render/node.ts';
import { deleting, notable, type Phase, step, wait } from './step.ts';

/** How long the pods of a new cluster wait for each other to get IP addresses. */
const FOUNDING_MS = 20_000;
const ADDRESS_TYPES = ['ExternalDNS', 'ExternalIP', 'InternalDNS', 'InternalIP', 'Hostname'];

export const blueprintOf = ({ spec, observed }: Site, node: LedgerNode): Blueprint | undefined =>
  blueprintIn(find(observed, CONFIG_MAP, spec.names.pod(node)));

const needsMachine = ({ rackLabel, addressTypes }: Blueprint): boolean =>
  rackLabel !== undefined || Object.keys(addressTypes).length > 0;

export function* launchPods(site: Site): Phase {
  const nodes = site.ledger.nodes.filter(({ roles }) => roles.length > 0);
  for (const node of nodes) {
    const [pod, blueprint] = [podOf(site, node), blueprintOf(site, node)];
    if (blueprint === undefined || pod?.metadata.deletionTimestamp !== undefined) continue;
    if (pod === undefined) yield* create(site, node, blueprint);
    else if (pod.status?.phase === 'Failed' || pod.status?.phase === 'Succeeded')
      yield notable('Restart', `Replace ${pod.metadata.name}, which Kubernetes has ended`, deleting(POD, pod));
    else if (isHeld(pod) && !awaitsFounders(site, pod, nodes)) yield* place(site, pod, blueprint);
  }
}

function* create(site: Site, node: LedgerNode, blueprint: Blueprint): Phase {
  const { names, resource } = site.spec;
  const name = names.pod(node);
  const claims = node.volumes
    .filter(({ isPersistent }) => isPersistent)
    .map((volume) => find(site.observed, CLAIM, names.claim(node, volume.name)));
  const needed = [find(site.observed, SECRET, name), find(site.observed, SERVICE_ACCOUNT, names.component), ...claims];
  // Create the pod only if its Secret, service account and PVCs exist and belong to this cluster. An object of the same name may belong to someone else.
  if (
    needed.some(
      (object) =>
        object === undefined || !isOwnedBy(object, resource) || object.metadata.deletionTimestamp !== undefined,
    )
  )
    return;
  const { metadata, ...pod } = owned(blueprint.pod, resource);
  const annotations = {
    ...metadata.annotations,
    [STARTED_WITH]: canonicalJson(blueprint.digests),
    ...(site.ledger.isNew ? { [LEADS]: 'true' } : !needsMachine(blueprint) && { [PLACEMENT]: placementText({}) }),
  };
  yield step(`Create the pod ${name}`, {
    type: 'create',
    kind: POD,
    object: { ...pod, metadata: { ...metadata, annotations } },
  });
}

/** Whether a pod of a new cluster must still wait for the other pods to get IP addresses. A lookup that comes too early is cached by DNS as a missing name for half a minute. */
function awaitsFounders(site: Site, pod: Pod, nodes: readonly LedgerNode[]): boolean {
  if (site.ledger.founders === undefined) return false;
  const pods = nodes.map((node) => podOf(site, node));
  if (pods.some((one) => one?.metadata.deletionTimestamp !== undefined)) return true;
  return (
    pods.some((one) => one?.status?.podIP === undefined) &&
    site.observed.nowMs < Date.parse(pod.metadata.creationTimestamp ?? '') + FOUNDING_MS
  );
}

function* place({ observed }: Site, pod: Pod, blueprint: Blueprint): Phase {
  const { rackLabel, addressTypes } = blueprint;
  const machine = observed.machines.get(pod.spec?.nodeName ?? '');
  if (machine === undefined && needsMachine(blueprint)) return;
  const rack = rackLabel && labelOf(machine, rackLabel);
  if (rackLabel !== undefined && rack === undefined)
    return yield wait(
      'MissingRack',
      `${pod.metadata.name} runs on ${pod.spec?.nodeName}, which has no label ${rackLabel}. Add the label.`,
    );
  const addresses = Object.entries(addressTypes).map(([key, type]) => [key, addressOf(machine!, type)]);
  const annotations = { [PLACEMENT]: placementText({ ...Object.fromEntries(addresses), ...(rack && { rack }) }) };
  yield step(`Start the node of ${pod.metadata.name}`, { type: 'annotate', kind: POD, object: pod, annotations });
}

function addressOf({ status, metadata }: Machine, preferred: string): string {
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
