/**
 * Decides whether a resource with pods is Ready. As in Strimzi, one that is Ready stays so during a normal change, such
 * as a rolling restart. It becomes NotReady if anything fails, or a step of the change takes too long.
 */
import { type Notice, notReady, READY } from './conditions.ts';
import { type Condition, formatTimestamp } from './objects.ts';

export interface Wait extends Notice {
  /**
   * Set if waiting is a normal part of a change, such as for a restarted pod. A resource that was Ready stays so for
   * this long.
   */
  readonly graceMs?: number | undefined;
}

/**
 * The type of the condition that says what a Ready resource is waiting for. The name is that of Kubernetes' kstatus.
 */
export const RECONCILING = 'Reconciling';
/** The usual grace. A pod that is older than this and not ready has a problem, and is not just starting. */
export const GRACE_MS = 300_000;
/** A condition lists at most this many of the reasons to wait. */
const MAX_WAITS = 3;

/** Returns Ready, Ready and Reconciling, or NotReady. `previous` are the resource's current conditions. */
export function readinessConditions(
  waits: readonly Wait[],
  previous: readonly Condition[],
  nowMs: number,
): Condition[] {
  const ordered = waits.toSorted((a, b) => Number(a.graceMs !== undefined) - Number(b.graceMs !== undefined));
  if (ordered[0] === undefined) return [READY];

  const { reason, graceMs = 0 } = ordered[0];
  const message = [...new Set(ordered.map((wait) => wait.message))].slice(0, MAX_WAITS).join(' ');
  // Only a message about pods shows progress by changing. The others can also change while nothing advances.
  const same = previous.find(
    (one) =>
      one.type === RECONCILING &&
      one.reason === reason &&
      (reason !== 'Pods' || one.message?.startsWith(ordered[0]!.message)),
  );
  const lastTransitionTime = same?.lastTransitionTime ?? formatTimestamp(nowMs);
  const wasReady = previous.some(({ type, status }) => type === READY.type && status === READY.status);
  if (!wasReady || graceMs === 0 || nowMs >= Date.parse(lastTransitionTime) + graceMs)
    return [notReady({ reason, message })];
  return [READY, { type: RECONCILING, status: 'True', reason, message, lastTransitionTime }];
}
