/**
 * Reconciles a Kafka and its KafkaNodePools. In a loop, it observes the cluster and takes the step that `decide`
 * returns, until it has to wait.
 */
import { messageOf } from '@skarab/base';
import { type Attempts, type Decision, decide, pickFirstStep } from '../../core/cluster/decide/decide.ts';
import { launchPods } from '../../core/cluster/decide/pod-creation.ts';
import { protectTerminatingPvcs } from '../../core/cluster/decide/rolling-update.ts';
import { KAFKA_FIELDS } from '../../core/cluster/field-support.ts';
import { Names } from '../../core/cluster/names.ts';
import type { ClusterView, LiveState } from '../../core/cluster/observed.ts';
import { KAFKA, type KafkaResource, POOL } from '../../core/cluster/resources.ts';
import { buildClusterSpec, type ClusterSpec } from '../../core/cluster/spec/cluster-spec.ts';
import { buildConditions, kafkaStatus, poolStatus } from '../../core/cluster/status.ts';
import { POD_SET } from '../../core/kinds.ts';
import { isAnnotated, labelOf } from '../../core/objects.ts';
import { CLUSTER_LABEL } from '../../core/ownership.ts';
import type { Controller, ReconcileContext, ReconcileResult } from '../../host/controller.ts';
import { hasStatus } from '../../host/kubernetes-api.ts';
import { PAUSE, writeStatus } from '../../host/reconciliation.ts';
import { readClusterState } from '../../host/stored-state.ts';
import { DEPLOYMENT, OWNED_KINDS, observe, observePods } from './observe.ts';
import { perform } from './perform.ts';

/**
 * How long to wait before the next reconciliation:
 *
 * - `READY_MS`: the cluster is ready. The reconciliation keeps the PodDisruptionBudget current.
 * - `WAITING_MS`: the operator is waiting for a change.
 * - `FAILED_MS`: a step has failed.
 */
const READY_MS = 5000;
const WAITING_MS = 1000;
const FAILED_MS = 10_000;
/** The maximum age of the observed Kafka state. Older state is read again before a decision. */
const LIVE_MS = 1000;
/**
 * How often one reconciliation may take the same step. If `decide` keeps returning a step, the step has had no effect
 * yet, so the operator waits instead of repeating it.
 */
const MAX_REPEATS = 5;
/** The reasons of the steps whose events are warnings. */
const WARNINGS = ['Unavailable', 'SecretOverwritten'];

export const kafkaController: Controller<KafkaResource> = {
  kind: KAFKA,
  fieldSupport: KAFKA_FIELDS,
  owns: OWNED_KINDS,
  watches: [{ kind: POOL, names: (pool) => [labelOf(pool, CLUSTER_LABEL) ?? ''] }],
  permissions: [
    { kind: POOL, verbs: ['patch'] },
    { kind: POOL, subresource: 'status', verbs: ['update'] },
    ...[POD_SET, DEPLOYMENT].map((kind) => ({ kind, verbs: ['get', 'delete'] })),
  ],
  concurrency: 32,
  reconcile,
  async maintain(resource, context) {
    const spec = { resource, names: new Names(context.namespace, resource.metadata.name) };
    await takeSteps(resource, context, async (attempts) => {
      const observed = await observePods(resource, context);
      const clusterState = readClusterState(context.objects, spec.names);
      const view = clusterState && { spec, clusterState, observed };
      return pickFirstStep(view === undefined ? [] : [...protectTerminatingPvcs(view), ...launchPods(view)], attempts);
    });
  },
};

async function reconcile(resource: KafkaResource, context: ReconcileContext): Promise<ReconcileResult> {
  const { objects, namespace, clock } = context;
  const { name } = resource.metadata;
  let live: (LiveState & { readonly atMs: number }) | undefined;
  let view: ClusterView | undefined;
  let spec: ClusterSpec | undefined;

  const decision = await takeSteps(resource, context, async (attempts, isLiveStale) => {
    const latest = objects.get(KAFKA, namespace, name);
    // The resource has changed since this reconciliation began. Stop, so that the next one validates the new version
    // first.
    if (spec !== undefined && !isUnchanged(latest, resource)) return { waits: [CHANGED], warnings: [] };
    const pools = objects
      .list(POOL, namespace)
      .filter((pool) => labelOf(pool, CLUSTER_LABEL) === name && !pool.metadata.deletionTimestamp);
    spec = buildClusterSpec(latest ?? resource, pools, context.installation);
    const before = readClusterState(objects, spec.names);
    if (before !== undefined && (live === undefined || isLiveStale || clock.monotonicMs() - live.atMs > LIVE_MS))
      live = { ...(await context.nodes(name).observe(spec, before)), atMs: clock.monotonicMs() };
    const observed = await observe(spec, live ?? { serials: new Map() }, context);
    const clusterState = readClusterState(objects, spec.names);
    view = clusterState && { spec, clusterState, observed };
    return decide(spec, clusterState, observed, attempts);
  });

  const conditions = buildConditions(decision, spec!, clock.nowMs());
  const [first] = decision.waits;
  const requeueAfterMs = first === undefined ? READY_MS : first.reason === 'StepFailed' ? FAILED_MS : WAITING_MS;
  if (view === undefined) return { conditions, requeueAfterMs, isInProgress: requeueAfterMs === WAITING_MS };

  for (const pool of view.spec.pools.values())
    await writeStatus(POOL, pool.resource, { conditions: [], status: poolStatus(view, pool) }, context);
  return {
    conditions,
    status: kafkaStatus(view, first === undefined),
    requeueAfterMs,
    isInProgress: requeueAfterMs === WAITING_MS,
  };
}

const CHANGED = { reason: 'Changed', message: 'The resource has just changed.', graceMs: 60_000 };

function isUnchanged(latest: KafkaResource | undefined, { metadata }: KafkaResource): boolean {
  const { uid, generation, deletionTimestamp } = latest?.metadata ?? {};
  return (
    uid === metadata.uid &&
    generation === metadata.generation &&
    deletionTimestamp === undefined &&
    !isAnnotated(latest, PAUSE)
  );
}

/** Takes the steps that `next` decides, one after another. Resolves with the first decision that has no step. */
async function takeSteps(
  resource: KafkaResource,
  context: ReconcileContext,
  next: (attempts: Attempts, isLiveStale: boolean) => Promise<Decision>,
): Promise<Decision> {
  const attempts = new Map<string, string>();
  const counts = new Map<string, number>();

  for (let hasChangedKafka = false; ; ) {
    const decision = await next(attempts, hasChangedKafka);
    if (decision.step === undefined) return decision;

    const { text, actions, reason } = decision.step;
    hasChangedKafka = false;
    try {
      for (const action of actions) hasChangedKafka = (await perform(action, resource, context)) || hasChangedKafka;
    } catch (error) {
      if (hasStatus(error, 409) || context.signal.aborted) throw error;
      attempts.set(text, messageOf(error));
      continue;
    }

    counts.set(text, (counts.get(text) ?? 0) + 1);
    // Don't repeat a change to Kafka in this reconciliation: brokers see it a moment after the controller, so it may
    // not be visible yet.
    if (hasChangedKafka || counts.get(text)! >= MAX_REPEATS) attempts.set(text, '');
    if (reason === undefined) context.logger.debug({ cluster: resource.metadata.name }, text);
    else await context.event({ reason, message: `${text}.` }, WARNINGS.includes(reason) ? 'Warning' : 'Normal');
  }
}
