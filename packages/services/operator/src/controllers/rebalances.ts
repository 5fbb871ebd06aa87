/**
 * The KafkaRebalance controller: computes a proposal with the built-in rebalancer, and executes it once it is approved.
 */
import { messageOf } from '@skarab/base';
import type { ExecutionStatus } from '@skarab/rebalancer/engine';
import { KAFKA } from '../core/cluster/resources.ts';
import { InvalidResourceError, type Notice, notReady } from '../core/conditions.ts';
import { CONFIG_MAP } from '../core/kinds.ts';
import { isAnnotated, type StringMap } from '../core/objects.ts';
import { COMMAND, decideRebalance, type State, stateOf } from '../core/rebalance/decide.ts';
import { preconditionsIn, progressReport, proposalReport } from '../core/rebalance/reports.ts';
import { buildRebalanceRequest, limitsOf } from '../core/rebalance/request.ts';
import { REBALANCE, REBALANCE_FIELDS, type RebalanceResource } from '../core/rebalance/resource.ts';
import type { ClusterConnection } from '../host/cluster-connection.ts';
import type { Controller, ReconcileContext, ReconcileResult } from '../host/controller.ts';
import { hasStatus } from '../host/kubernetes-api.ts';
import { Finalizer, parentOf, removeAnnotations, requireCluster } from './child-resources.ts';
import { computeProposal, followExecution, startExecution } from './executions.ts';

/**
 * With this finalizer, deleting the resource stops the moves and removes the throttles. The finalizer is present only
 * while replicas move.
 */
const FINALIZER = new Finalizer(REBALANCE, 'skarab.io/rebalance');
const CHECK_MS = 2000;
const RETRY_MS = 10_000;

const inState = (type: State, notice?: Notice): ReconcileResult => ({
  conditions: [{ type, status: 'True', ...notice }],
  isInProgress: true,
});
/** The rebalancer engine is loaded on first use, because most installations never rebalance. */
const loadEngine = () => import('@skarab/rebalancer/engine');

export const rebalanceController: Controller<RebalanceResource> = {
  kind: REBALANCE,
  fieldSupport: REBALANCE_FIELDS,
  parent: KAFKA,
  owns: [CONFIG_MAP],
  async reconcile(resource, context) {
    if (isAnnotated(resource, 'strimzi.io/rebalance-template') && !FINALIZER.isOn(resource))
      return { conditions: [], status: {} };
    try {
      return await advance(resource, (await requireCluster(resource, context)).connection, context);
    } catch (error) {
      // Keep the current state after a transient error. Reporting NotReady would lose the state, and with it the user's
      // approval.
      const state = stateOf(resource);
      if (state === undefined || state === 'PendingProposal' || error instanceof InvalidResourceError) throw error;
      if (state !== 'Rebalancing' || hasStatus(error, 409)) return { requeueAfterMs: CHECK_MS };
      return { ...inState(state, { reason: 'Retrying', message: messageOf(error) }), requeueAfterMs: RETRY_MS };
    }
  },
  maintain: (resource, context) => FINALIZER.dropIfOrphan(KAFKA, resource, context),
  async finalize(resource, context) {
    if (FINALIZER.isOn(resource) && parentOf(KAFKA, resource, context) !== undefined) {
      const { connection } = await requireCluster(resource, context);
      if ((await followExecution(connection, resource.status?.sessionId ?? ''))?.isOpen) return stop(connection);
    }
    await FINALIZER.set(resource, false, context);
    return undefined;
  },
};

async function advance(
  resource: RebalanceResource,
  connection: ClusterConnection,
  context: ReconcileContext,
): Promise<ReconcileResult> {
  const { sessionId } = resource.status ?? {};
  const mayRun =
    sessionId !== undefined && (FINALIZER.isOn(resource) || ['Rebalancing', undefined].includes(stateOf(resource)));
  const execution = mayRun ? await followExecution(connection, sessionId) : undefined;
  const step = decideRebalance(resource, execution);
  await FINALIZER.set(resource, step.type === 'start' || execution?.isOpen === true, context);
  if (execution !== undefined) await reportProgress(resource, execution, context);

  switch (step.type) {
    case 'enter': {
      const { state, reason } = step;
      if (reason !== undefined)
        return {
          conditions: [
            notReady({ reason, message: `${execution?.notes.join(' ')} Set ${COMMAND}=refresh to try again.` }),
          ],
        };
      return { ...inState(state), status: state === 'PendingProposal' ? {} : undefined, requeueAfterMs: 0 };
    }
    case 'consume':
      await removeAnnotations(REBALANCE, resource, [COMMAND], context);
      return { requeueAfterMs: 0 };
    case 'propose':
      return propose(resource, connection, context);
    case 'start':
      return start(resource, connection, context);
    case 'follow':
      return { ...inState('Rebalancing'), requeueAfterMs: CHECK_MS };
    case 'stop':
      return stop(connection);
    case 'rest':
      return {};
  }
}

async function propose(
  resource: RebalanceResource,
  connection: ClusterConnection,
  context: ReconcileContext,
): Promise<ReconcileResult> {
  const { name, generation } = resource.metadata;
  const [{ optimizationJson, STRATEGIES }, rebalancer] = await Promise.all([loadEngine(), connection.rebalancer()]);
  const proposal = await computeProposal(
    connection,
    buildRebalanceRequest(resource.spec, STRATEGIES),
    limitsOf(resource.spec),
  );
  await writeReport(resource, proposalReport(proposal), context);

  const { summary } = optimizationJson(proposal, rebalancer.settings);
  const status = {
    sessionId: `${generation}.${rebalancer.newId()}`,
    optimizationResult: { ...summary, afterBeforeLoadConfigMap: name },
    progress: { rebalanceProgressConfigMap: name },
  };
  return { ...inState('ProposalReady'), status, requeueAfterMs: 0 };
}

/**
 * Starts an approved rebalance. The moves are computed again from the current load. If brokers or assignments have
 * changed since the proposal, the approval no longer counts, and a new proposal is computed.
 */
async function start(
  resource: RebalanceResource,
  connection: ClusterConnection,
  context: ReconcileContext,
): Promise<ReconcileResult> {
  const { spec, status, metadata } = resource;
  const restart = (message: string) => ({
    ...inState('PendingProposal', { reason: 'StaleProposal', message }),
    status: {},
    requeueAfterMs: 0,
  });
  const approved = preconditionsIn(context.objects.get(CONFIG_MAP, context.namespace, metadata.name)?.data);
  if (approved === undefined) return restart('The ConfigMap of the proposal is missing or has been changed.');

  const request = buildRebalanceRequest(spec, (await loadEngine()).STRATEGIES);
  const started = await startExecution(
    connection,
    resource,
    status!.sessionId!,
    request,
    limitsOf(spec),
    approved,
  ).catch((error: Error & { code?: string }) => {
    if (error.code !== 'STALE') throw error;
    return error;
  });
  if (started instanceof Error) return restart(started.message);
  if (started === 'needless') return { ...inState('Ready'), requeueAfterMs: 0 };
  const notice =
    started === 'busy' ? { reason: 'Waiting', message: 'Waiting for another rebalance to finish.' } : undefined;
  return { ...inState('Rebalancing', notice), requeueAfterMs: CHECK_MS };
}

async function stop(connection: ClusterConnection): Promise<ReconcileResult> {
  await (await connection.rebalancer()).executions.stop();
  return {
    ...inState('Rebalancing', {
      reason: 'Stopping',
      message: 'Waiting for the reassignments in progress to be cancelled.',
    }),
    requeueAfterMs: CHECK_MS,
  };
}

function reportProgress(
  resource: RebalanceResource,
  execution: ExecutionStatus,
  context: ReconcileContext,
): Promise<unknown> {
  const data = context.objects.get(CONFIG_MAP, context.namespace, resource.metadata.name)?.data;
  return writeReport(resource, { ...data, ...progressReport(execution) }, context);
}

function writeReport(resource: RebalanceResource, data: StringMap, { objects }: ReconcileContext): Promise<unknown> {
  return objects.apply(
    CONFIG_MAP,
    { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: resource.metadata.name }, data },
    resource,
  );
}
