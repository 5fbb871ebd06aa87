/** Determines why a node's pod must be restarted. */
import { CLAIM, type Claim } from '../../kinds.ts';
import { annotationOf, isAnnotated, type Texts } from '../../objects.ts';
import type { LedgerNode } from '../ledger.ts';
import { find, type Site } from '../observed.ts';
import { isReady, podOf, STARTED_WITH } from '../pods.ts';
import { blueprintOf } from './launching.ts';

export const MANUAL_ROLL = 'strimzi.io/manual-rolling-update';
export const DELETE_CLAIMS = 'strimzi.io/delete-pod-and-pvc';
/** How long a file system resize may be pending before the pod is restarted for it. The kubelet resizes most file systems online. */
const RESIZE_MS = 300_000;

export function claimsOf({ spec, observed }: Site, node: LedgerNode): Claim[] {
  return node.volumes.flatMap(({ name }) => find(observed, CLAIM, spec.names.claim(node, name)) ?? []);
}

/** Returns why the pod needs a restart, as clauses that follow "because" in an event. The list is empty if the pod is up to date. */
export function reasonsToRestart(site: Site, node: LedgerNode, digests = blueprintOf(site, node)?.digests): string[] {
  const pod = podOf(site, node);
  if (
    pod === undefined ||
    digests === undefined ||
    pod.metadata.deletionTimestamp !== undefined ||
    node.roles.length === 0
  )
    return [];
  const started: Texts | null = JSON.parse(annotationOf(pod, STARTED_WITH) ?? 'null');
  if (started === null) return ['Strimzi has started it'];
  const changed = Object.keys(digests).filter((part) => digests[part] !== started[part]);
  const reasons = changed
    .filter((part) => part !== 'pod' || !changed.includes('image'))
    .map((part) => `its ${part} has changed`);
  for (const annotation of [MANUAL_ROLL, DELETE_CLAIMS])
    if (isAnnotated(pod, annotation)) reasons.push(`it has the annotation ${annotation}`);
  for (const { metadata, status } of claimsOf(site, node)) {
    if (metadata.deletionTimestamp !== undefined) reasons.push(`its claim ${metadata.name} is being deleted`);
    const sinceMs = Date.parse(
      status?.conditions?.find(({ type }) => type === 'FileSystemResizePending')?.lastTransitionTime ?? '',
    );
    if (sinceMs > Date.parse(pod.metadata.creationTimestamp ?? '') && site.observed.nowMs > sinceMs + RESIZE_MS)
      reasons.push(`its claim ${metadata.name} has grown`);
  }
  return reasons;
}

/** Whether every pod is ready and none needs a restart. */
export const isSettled = (site: Site): boolean =>
  site.ledger.nodes.every((node) => isReady(podOf(site, node)) && reasonsToRestart(site, node).length === 0);
