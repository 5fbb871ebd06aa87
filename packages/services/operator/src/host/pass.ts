/** Runs one reconciliation of one resource: the field validation, pausing, error handling and status update that all controllers share. */
import { notReady, PAUSED, Refusal, warning, withTimes } from '../core/conditions.ts';
import type { FateTable } from '../core/fates.ts';
import { isAnnotated, isSame, type Kind, type Resource } from '../core/objects.ts';
import type { Context, Controller, Outcome } from './controller.ts';
import { hasStatus } from './kubernetes-api.ts';

const RESYNC_MS = 120_000;
/** How soon an invalid resource is checked again. It may only lack an object that is not watched, such as a user's Secret. */
const REFUSED_MS = 30_000;
export const PAUSE = 'strimzi.io/pause-reconciliation';

export interface PassResult {
  readonly againMs: number;
  /** Whether the reconciliation has failed. It is then retried with backoff. */
  readonly hasFailed: boolean;
}

/** Reconciles one resource and writes its status. It never rejects. */
export async function runPass(
  controller: Controller,
  fates: FateTable,
  resource: Resource,
  context: Context,
): Promise<PassResult> {
  const { warnings, refusals } = fates.judge(resource);
  const report = async (outcome: Outcome | undefined): Promise<void> => {
    if (outcome?.conditions === undefined) return;
    const conditions = [...outcome.conditions, ...warnings.map(warning)];
    const added = await writeStatus(controller.kind, resource, { ...outcome, conditions }, context);
    for (const { type, reason = type, message } of added)
      if (message !== undefined)
        await context.event({ reason, message }, outcome.isProgress && type !== 'Warning' ? 'Normal' : 'Warning');
  };
  try {
    const outcome = await outcomeOf(controller, resource, refusals, context);
    await report(outcome);
    return { againMs: outcome?.againMs ?? RESYNC_MS, hasFailed: false };
  } catch (error) {
    // A 409 conflict only means that the cache was stale, so it is retried without being reported.
    if (!hasStatus(error, 409) && !context.signal.aborted) {
      const { message } = error as Error;
      context.logger.warn({ kind: resource.kind, name: resource.metadata.name, error: message }, 'A pass has failed');
      await report({ conditions: [notReady({ reason: 'ReconciliationFailed', message })] }).catch(() => {});
    }
    return { againMs: RESYNC_MS, hasFailed: true };
  }
}

async function outcomeOf(
  controller: Controller,
  resource: Resource,
  refusals: readonly string[],
  context: Context,
): Promise<Outcome | undefined> {
  try {
    if (resource.metadata.deletionTimestamp !== undefined) return await controller.finalize?.(resource, context);
    if (isAnnotated(resource, PAUSE)) {
      await controller.maintain?.(resource, context);
      return { conditions: [PAUSED] };
    }
    if (refusals.length > 0) throw new Refusal(refusals.join(' '), 'UnsupportedField');
    return await controller.reconcile(resource, context);
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    if (resource.metadata.deletionTimestamp === undefined) await controller.maintain?.(resource, context);
    return { conditions: [notReady(error)], againMs: REFUSED_MS };
  }
}

/** Writes a resource's status if it has changed. Resolves with the conditions that are new. */
export async function writeStatus(kind: Kind<Resource>, resource: Resource, outcome: Outcome, context: Context) {
  // Read the resource again: the reconciliation may have changed it, or removed its last finalizer and so deleted it.
  const latest = context.objects.get(kind, context.namespace, resource.metadata.name);
  if (latest === undefined || latest.metadata.uid !== resource.metadata.uid) return [];
  const previous = latest.status?.conditions ?? [];
  const conditions = withTimes(outcome.conditions ?? previous, previous, context.clock.nowMs());
  const status = {
    ...(outcome.status ?? latest.status),
    conditions,
    observedGeneration: resource.metadata.generation ?? 0,
  };
  if (isSame(status, latest.status)) return [];
  await context.objects.replace(kind, { ...latest, status }, 'status');
  return conditions.filter((condition) => !previous.some((old) => isSame(old, condition)));
}
