/** Reads the state of a node from its pod. */
import { parseProperties } from '@skarab/config';
import { POD, type Pod } from '../kinds.ts';
import { annotationOf, labelOf, type StringMap } from '../objects.ts';
import { GRACE_MS } from '../readiness.ts';
import type { NodeName } from './names.ts';
import { find, type PodView } from './observed.ts';
import type { Role } from './resources.ts';

/** A pod annotation with the digests of the image, configuration and pod spec that the pod was created with. */
export const STARTED_WITH = 'skarab.io/started-with';
/**
 * A pod annotation with the properties that depend on the Kubernetes node: the rack and the node port addresses. Kafka
 * does not start until it is set.
 */
export const PLACEMENT = 'skarab.io/placement';
/** A pod annotation that is set once the restarted broker has regained leadership of its preferred partitions. */
export const LEADERSHIP_RESTORED = 'skarab.io/leads';

/** Pod annotations with the roles and the image that the pod was created with. Anyone may edit its labels and image. */
export const ROLES = 'skarab.io/roles';
export const IMAGE = 'skarab.io/image';

export const imageOf = (pod: Pod | undefined): string | undefined =>
  pod?.spec?.containers?.find(({ name }) => name === 'kafka')?.image;

export const podOf = ({ spec, observed }: PodView, node: NodeName): Pod | undefined =>
  find(observed, POD, spec.names.pod(node));

const containerStatusOf = (pod: Pod | undefined, container = 'kafka') =>
  pod?.status?.containerStatuses?.find(({ name }) => name === container);

export const isRunning = (pod: Pod | undefined): boolean => containerStatusOf(pod)?.state?.running !== undefined;

export const isReady = (pod: Pod | undefined): boolean =>
  pod?.metadata.deletionTimestamp === undefined &&
  pod?.status?.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True') === true;

/**
 * Whether the pod still lacks the placement annotation, which the operator sets after creating the pod. Kafka does not
 * start without the annotation.
 */
export const awaitsPlacement = (pod: Pod): boolean =>
  annotationOf(pod, STARTED_WITH) !== undefined && annotationOf(pod, PLACEMENT) === undefined;

export const placementOf = (pod: Pod | undefined): ReadonlyMap<string, string> =>
  parseProperties(annotationOf(pod, PLACEMENT) ?? '');

export const roleLabels = (roles: readonly Role[]): StringMap => ({
  'strimzi.io/broker-role': String(roles.includes('broker')),
  'strimzi.io/controller-role': String(roles.includes('controller')),
});

/** Returns the roles with which the pod was started. */
export const rolesOf = (pod: Pod | undefined): Role[] =>
  (['broker', 'controller'] as const).filter(
    (role) => annotationOf(pod, ROLES)?.includes(role) ?? labelOf(pod, `strimzi.io/${role}-role`) === 'true',
  );

/** Whether a pod that is not ready is merely being replaced or starting, and has not failed. */
export function isStarting(pod: Pod | undefined, nowMs: number, container?: string): boolean {
  if (pod === undefined || pod.metadata.deletionTimestamp !== undefined) return true;
  const { state, lastState } = containerStatusOf(pod, container) ?? {};
  const hasFailed = (state?.terminated ?? lastState?.terminated ?? state?.waiting?.message) !== undefined;
  return !hasFailed && nowMs < Date.parse(pod.metadata.creationTimestamp ?? '') + GRACE_MS;
}

/** Describes why a pod is not ready, as a phrase that follows "The pod NAME". */
export function describeUnreadyPod(pod: Pod | undefined, container?: string): string {
  if (pod === undefined) return 'does not exist yet';
  if (pod.metadata.deletionTimestamp !== undefined) return 'is stopping';
  const unscheduled = pod.status?.conditions?.find(({ type, status }) => type === 'PodScheduled' && status === 'False');
  if (unscheduled !== undefined) return `cannot be scheduled: ${unscheduled.message}`;
  const { state, lastState } = containerStatusOf(pod, container) ?? {};
  const ended = state?.terminated ?? (state?.waiting && lastState?.terminated);
  if (ended !== undefined)
    return `has ended: ${(ended.message?.trim().split('\n').at(-1) ?? ended.reason ?? '').slice(0, 400)}`;
  return state?.waiting?.message === undefined ? 'is not ready' : `cannot start: ${state.waiting.message}`;
}

export function readySinceMs({ metadata, status }: Pod): number {
  return Date.parse(
    status?.conditions?.find(({ type }) => type === 'Ready')?.lastTransitionTime ?? metadata.creationTimestamp ?? '',
  );
}
