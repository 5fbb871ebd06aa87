/**
 * Runs one reconciliation of one resource, with the steps that all controllers share. It validates the fields and
 * honors the pause annotation. Afterwards, it handles errors and updates the status.
 */
import { InvalidResourceError, notReady, PAUSED, warning, withTimes } from '../core/conditions.ts';
import type { FieldValidator } from '../core/field-support.ts';
import { isAnnotated, isSame, type Kind, type Resource } from '../core/objects.ts';
import { RECONCILING } from '../core/readiness.ts';
import type { Controller, ReconcileContext, ReconcileResult } from './controller.ts';
import { hasStatus } from './kubernetes-api.ts';

const RESYNC_MS = 120_000;
/**
 * How soon an invalid resource is checked again. The resource may be invalid only because it refers to an object that
 * does not exist yet and is not watched, such as a user's Secret.
 */
const INVALID_REQUEUE_MS = 30_000;
export const PAUSE = 'strimzi.io/pause-reconciliation';

export interface ReconciliationSummary {
  readonly requeueAfterMs: number | undefined;
  /** Whether the reconciliation has failed. It is then retried with backoff. */
  readonly hasFailed: boolean;
}

/**
 * Reconciles one resource and writes its status. It never rejects. `legacy` is the kind's version `v1beta2`, if the API
 * server serves it.
 */
export async function runReconciliation(
  controller: Controller,
  fieldSupport: FieldValidator,
  resource: Resource,
  context: ReconcileContext,
  legacy: Kind<Resource> | undefined,
): Promise<ReconciliationSummary> {
  const { warnings, errors } = fieldSupport.validate(resource);
  const report = async (result: ReconcileResult | undefined): Promise<void> => {
    if (result?.conditions === undefined) return;
    const conditions = [...result.conditions, ...warnings.map(warning)];
    const added = await writeStatus(controller.kind, resource, { ...result, conditions }, context);
    for (const { type, reason = type, message } of added)
      if (message !== undefined)
        await context.event({ reason, message }, result.isInProgress && type !== 'Warning' ? 'Normal' : 'Warning');
  };

  try {
    if (legacy !== undefined && (await rejectsHiddenFields(legacy, fieldSupport, resource, context))) {
      // Any write of the resource through `v1` would drop those fields, so only the upkeep of its pods goes on.
      if (controller.parent === undefined) await controller.maintain?.(resource, context);
      return { requeueAfterMs: INVALID_REQUEUE_MS, hasFailed: false };
    }
    const result = await callController(controller, resource, errors, context);
    await report(result);
    return { requeueAfterMs: result?.requeueAfterMs ?? RESYNC_MS, hasFailed: false };
  } catch (error) {
    // A 409 conflict only means that the cache was stale, so it is retried without being reported.
    if (!hasStatus(error, 409) && !context.signal.aborted) {
      const { message } = error as Error;
      context.logger.warn(
        { kind: resource.kind, name: resource.metadata.name, error: message },
        'Reconciliation failed',
      );
      await report({ conditions: [notReady({ reason: 'ReconciliationFailed', message })] }).catch(() => {});
    }
    return { requeueAfterMs: RESYNC_MS, hasFailed: true };
  }
}

/**
 * Rejects a resource that was written as `v1beta2` with fields that `v1` lacks, such as `pause: true` of a connector.
 * The API server converts between the versions by dropping such fields. So the resource is read, and its status is
 * written, as `v1beta2`.
 */
async function rejectsHiddenFields(
  legacy: Kind<Resource>,
  fieldSupport: FieldValidator,
  { metadata, spec }: Resource,
  { objects, namespace, clock }: ReconcileContext,
): Promise<boolean> {
  const stored = metadata.deletionTimestamp ? undefined : await objects.read(legacy, namespace, metadata.name);
  const errors = stored === undefined || isSame(stored.spec, spec) ? [] : fieldSupport.validate(stored).errors;
  if (stored === undefined || errors.length === 0) return false;

  const message = `The resource has fields of v1beta2; skarab operator convert rewrites it. ${errors.join(' ')}`;
  const conditions = withTimes(
    [notReady({ reason: 'UnsupportedField', message })],
    stored.status?.conditions ?? [],
    clock.nowMs(),
  );
  const status = { ...stored.status, conditions, observedGeneration: stored.metadata.generation ?? 0 };
  if (!isSame(status, stored.status)) await objects.replace(legacy, { ...stored, status }, 'status');
  return true;
}

async function callController(
  controller: Controller,
  resource: Resource,
  errors: readonly string[],
  context: ReconcileContext,
): Promise<ReconcileResult | undefined> {
  try {
    if (resource.metadata.deletionTimestamp !== undefined) return await controller.finalize?.(resource, context);
    if (isAnnotated(resource, PAUSE)) {
      await controller.maintain?.(resource, context);
      return { conditions: [PAUSED] };
    }
    if (errors.length > 0) throw new InvalidResourceError(errors.join(' '), 'UnsupportedField');
    return await controller.reconcile(resource, context);
  } catch (error) {
    if (!(error instanceof InvalidResourceError)) throw error;
    if (resource.metadata.deletionTimestamp === undefined) await controller.maintain?.(resource, context);
    return { conditions: [notReady(error)], requeueAfterMs: INVALID_REQUEUE_MS };
  }
}

/** Writes a resource's status if it has changed. Resolves with the conditions that are new. */
export async function writeStatus(
  kind: Kind<Resource>,
  resource: Resource,
  result: ReconcileResult,
  context: ReconcileContext,
) {
  // Read the resource again: the reconciliation may have changed it, or removed its last finalizer and so deleted it.
  const latest = context.objects.get(kind, context.namespace, resource.metadata.name);
  if (latest === undefined || latest.metadata.uid !== resource.metadata.uid) return [];

  const previous = latest.status?.conditions ?? [];
  const conditions = withTimes(result.conditions ?? previous, previous, context.clock.nowMs());
  // Tools take Ready with the latest generation to mean that a change is complete.
  const isPending = conditions.some(({ type }) => type === RECONCILING);
  const status = {
    ...(result.status ?? latest.status),
    conditions,
    observedGeneration: (isPending ? latest.status?.observedGeneration : resource.metadata.generation) ?? 0,
  };
  if (isSame(status, latest.status)) return [];
  await context.objects.replace(kind, { ...latest, status }, 'status');
  return conditions.filter((condition) => !previous.some((old) => isSame(old, condition)));
}
