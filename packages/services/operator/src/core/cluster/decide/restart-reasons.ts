/** Determines why a node's pod must be restarted. */
import { annotationOf, isAnnotated, type StringMap } from '../../objects.ts';
import type { NodeState } from '../cluster-state.ts';
import type { PodView } from '../observed.ts';
import { IMAGE, imageOf, isReady, podOf, STARTED_WITH } from '../pods.ts';
import { podTemplateOf } from './pod-creation.ts';
import { DELETE_POD_AND_PVC, pvcsOf } from './volume-loss.ts';

export const MANUAL_ROLL = 'strimzi.io/manual-rolling-update';
/**
 * How long a file system resize may be pending before the pod is restarted for it. The kubelet resizes most file
 * systems online.
 */
const RESIZE_MS = 300_000;

/**
 * Returns why the pod needs a restart, as clauses that follow "because" in an event. The list is empty if the pod is up
 * to date.
 */
export function reasonsToRestart(
  view: PodView,
  node: NodeState,
  digests = podTemplateOf(view, node)?.digests,
): string[] {
  const pod = podOf(view, node);
  if (
    pod === undefined ||
    digests === undefined ||
    pod.metadata.deletionTimestamp !== undefined ||
    node.roles.length === 0
  )
    return [];

  const started: StringMap | null = JSON.parse(annotationOf(pod, STARTED_WITH) ?? 'null');
  if (started === null) return ['Strimzi has started it'];

  const changed = Object.keys(digests).filter((part) => digests[part] !== started[part]);
  const reasons = changed
    .filter((part) => part !== 'pod' || !changed.includes('image'))
    .map((part) => `its ${part} has changed`);
  if (imageOf(pod) !== (annotationOf(pod, IMAGE) ?? imageOf(pod))) reasons.push('its image was edited');
  for (const annotation of [MANUAL_ROLL, DELETE_POD_AND_PVC])
    if (isAnnotated(pod, annotation)) reasons.push(`it has the annotation ${annotation}`);

  for (const { metadata, status } of pvcsOf(view, node)) {
    const sinceMs = Date.parse(
      status?.conditions?.find(({ type }) => type === 'FileSystemResizePending')?.lastTransitionTime ?? '',
    );
    if (sinceMs > Date.parse(pod.metadata.creationTimestamp ?? '') && view.observed.nowMs > sinceMs + RESIZE_MS)
      reasons.push(`its PVC ${metadata.name} has grown`);
  }

  return reasons;
}

/** Whether every pod is ready and none needs a restart. */
export const isSettled = (view: PodView): boolean =>
  view.clusterState.nodes.every((node) => isReady(podOf(view, node)) && reasonsToRestart(view, node).length === 0);
