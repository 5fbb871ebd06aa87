/**
 * The rebalance routes, which call the Cruise Control REST API. Reading needs the DESCRIBE permission on the cluster,
 * and starting or stopping a rebalance needs ALTER.
 */
import { json, type Route } from '@skarab/http';
import { asIs } from '@skarab/http/api';
import * as v from 'valibot';
import type { Execution, RebalanceProgress, RebalanceProposal } from '../api/services.ts';
import type { ClusterView } from '../host/cluster-view.ts';
import { ConsoleError } from '../host/console-error.ts';
import type { RestService } from '../host/rest-service.ts';
import { type Api, type RequestContext, typed } from './api.ts';

const MIB = 1 << 20;
/** The rebalancer holds each request for ten seconds by default. */
const MAX_POLLS = 5;
const FAULTS: Readonly<Record<string, RebalanceProposal['brokers'][number]['fault']>> = {
  DEAD: 'is down',
  BAD_DISKS: 'has a failed disk',
};

interface Load {
  readonly brokers: readonly {
    readonly Broker: number;
    readonly BrokerState: string;
    readonly DiskMB: number;
    readonly Replicas: number;
    readonly Leaders: number;
  }[];
}
interface Optimization {
  /** Cruise Control has neither this field nor `warnings`. */
  readonly proposalId?: string;
  readonly warnings?: readonly string[];
  readonly summary: Readonly<
    Record<
      'numReplicaMovements' | 'numLeaderMovements' | 'dataToMoveMB' | `onDemandBalancednessScore${'Before' | 'After'}`,
      number
    >
  >;
  readonly proposals?: readonly { readonly topicPartition: { readonly topic: string } }[];
  readonly goalSummary: readonly { readonly goal: string; readonly status: string }[];
  readonly loadBeforeOptimization: Load;
  readonly loadAfterOptimization: Load;
}
interface ExecutorState
  extends Partial<
    Record<`num${'Total' | 'Finished'}PartitionMovements` | 'totalDataToMove' | 'finishedDataMovement', number>
  > {
  readonly state: string;
  readonly triggeredUserTaskId?: string;
  readonly triggeredTaskReason?: string;
  /** Cruise Control has no such field. */
  readonly latestExecution?: Pick<Execution, 'id' | 'state' | 'operation' | 'startedMs' | 'notes'> & {
    readonly origin: { readonly client: string; readonly reason: string };
    readonly progress: Readonly<Record<'moves' | 'done' | 'failed' | 'bytes' | 'copiedBytes', number>>;
  };
}

/**
 * Cruise Control does not report its cluster, and neither does a rebalancer before its first sample.
 *
 * @throws ConsoleError 409.
 */
async function requireSameCluster(view: ClusterView, rebalancer: RestService): Promise<void> {
  const path = '/kafkacruisecontrol/state?substates=monitor&json=true';
  const [{ clusterId }, { content }] = await Promise.all([
    view.description(),
    view.cached('rebalancer', () => rebalancer.call<{ MonitorState?: { clusterId?: string } }>('GET', path)),
  ]);
  const other = content?.MonitorState?.clusterId;
  if (other && other !== clusterId)
    throw new ConsoleError(
      409,
      `The rebalancer belongs to the cluster ${other}, and not to this one, ${clusterId}.`,
      'Correct rebalancer.url of the console.',
    );
}

async function call<Result>({ cluster, view }: RequestContext, method: string, endpoint: string, task?: string) {
  if (cluster.rebalancer === undefined)
    throw new ConsoleError(404, 'This cluster has no rebalancer.', 'Set rebalancer.url of the console.');
  await view.requirePermission(method === 'GET' ? 'DESCRIBE' : 'ALTER');
  await requireSameCluster(view, cluster.rebalancer);
  return cluster.rebalancer.call<Result>(
    method,
    `/kafkacruisecontrol/${endpoint}json=true`,
    undefined,
    task === undefined ? {} : { 'user-task-id': task },
  );
}

async function readProgress(context: RequestContext): Promise<RebalanceProgress> {
  const { content } = await call<{ ExecutorState: ExecutorState }>(context, 'GET', 'state?substates=executor&');
  const { state: phase, latestExecution, ...executor } = content.ExecutorState;
  const isRunning = phase !== 'NO_TASK_IN_PROGRESS';
  if (latestExecution !== undefined) {
    const {
      id,
      state,
      operation,
      startedMs,
      notes,
      origin: { reason, client },
      progress,
    } = latestExecution;
    const { moves, done: finishedMoves, failed: failedMoves, bytes, copiedBytes: movedBytes } = progress;
    const execution = { id, state, operation, origin: `${reason} (Client: ${client})`, startedMs, failedMoves, notes };
    return { isRunning, moves, finishedMoves, bytes, movedBytes, execution };
  }

  const { triggeredUserTaskId: id, triggeredTaskReason: origin } = executor;
  const state = phase === 'STOPPING_EXECUTION' ? 'stopping' : 'running';
  return {
    isRunning,
    moves: executor.numTotalPartitionMovements ?? 0,
    finishedMoves: executor.numFinishedPartitionMovements ?? 0,
    bytes: (executor.totalDataToMove ?? 0) * MIB,
    movedBytes: (executor.finishedDataMovement ?? 0) * MIB,
    execution: isRunning ? { id, state, origin, notes: [] } : undefined,
  };
}

/** The rebalancer sees only the console's credentials, so the reason names the user. */
const reasonOf = ({ user }: RequestContext): string =>
  `reason=${encodeURIComponent(`Requested by ${user} in the console`)}&`;

async function start(context: RequestContext, proposal: string | undefined): Promise<void> {
  const reviewed = proposal === undefined ? '' : `proposal_id=${encodeURIComponent(proposal)}&`;
  const send = (task?: string) =>
    call<Partial<Optimization>>(context, 'POST', `rebalance?dryrun=false&${reviewed}${reasonOf(context)}`, task);
  let summary: Optimization['summary'] | undefined;
  const details = () => ({
    proposal,
    replicaMoves: summary?.numReplicaMovements,
    leaderMoves: summary?.numLeaderMovements,
  });
  await context.change(details, async () => {
    // Wait for the task's result, because the rebalancer may still reject the proposal as stale.
    let response = await send();
    for (let poll = 0; response.status === 202 && poll < MAX_POLLS; poll++)
      response = await send(String(response.headers['user-task-id']));
    summary = response.content?.summary;
  });
}

/** @throws ConsoleError 409 if `seen` is not the ID of the running execution. */
async function stop(context: RequestContext, seen: string | undefined): Promise<void> {
  let running: Execution | undefined;
  const details = () => ({ execution: seen ?? running?.id, operation: running?.operation, origin: running?.origin });
  await context.change(details, async () => {
    const { isRunning, execution } = await readProgress(context);
    if (seen !== undefined && !(isRunning && execution?.id === seen))
      throw new ConsoleError(409, 'That execution has ended, so nothing was stopped.', 'Look at the page again.');
    if (isRunning) running = execution;
    await call(context, 'POST', `stop_proposal_execution?${reasonOf(context)}`);
  });
}

function proposalOf({
  proposalId,
  proposals = [],
  warnings = [],
  summary,
  goalSummary,
  loadBeforeOptimization,
  loadAfterOptimization,
}: Optimization): RebalanceProposal {
  const brokers = loadAfterOptimization.brokers.map((after) => {
    const before = loadBeforeOptimization.brokers.find(({ Broker }) => Broker === after.Broker) ?? after;
    const pair = (field: 'DiskMB' | 'Replicas' | 'Leaders', unit = 1) => ({
      before: before[field] * unit,
      after: after[field] * unit,
    });
    return {
      id: after.Broker,
      fault: FAULTS[before.BrokerState],
      diskBytes: pair('DiskMB', MIB),
      replicas: pair('Replicas'),
      leaders: pair('Leaders'),
    };
  });

  const byTopic = Map.groupBy(proposals, ({ topicPartition }) => topicPartition.topic);
  return {
    id: proposalId,
    replicaMoves: summary.numReplicaMovements,
    leaderMoves: summary.numLeaderMovements,
    bytesToMove: summary.dataToMoveMB * MIB,
    topics: [...byTopic].sort(([, a], [, b]) => b.length - a.length).map(([topic]) => topic),
    warnings,
    balance: { before: summary.onDemandBalancednessScoreBefore, after: summary.onDemandBalancednessScoreAfter },
    goals: goalSummary.map(({ goal, status }) => ({ name: goal, status })),
    brokers,
  };
}

export function rebalanceRoutes({ route }: Api): Route[] {
  /**
   * Maps each cluster to the user task ID of the proposal that is being computed. Without the ID, each poll would start
   * another computation.
   */
  const pending = new Map<string, string>();

  return [
    route('GET /rebalance/proposal', 'Proposes moves', { returns: typed<RebalanceProposal>() }, async (context) => {
      const { name } = context.cluster;
      const { status, headers, content } = await call<Optimization>(
        context,
        'GET',
        'proposals?verbose=true&',
        pending.get(name),
      ).finally(() => pending.delete(name));
      if (status !== 202) return proposalOf(content);
      pending.set(name, String(headers['user-task-id']));
      return asIs(json(202, {}));
    }),
    route('GET /rebalance', 'Shows the progress of the moves', { returns: typed<RebalanceProgress>() }, readProgress),
    route(
      'POST /rebalance',
      'Starts a rebalance',
      { query: { proposal: v.optional(v.string()) } },
      (context, { query }) => start(context, query.proposal),
    ),
    route(
      'DELETE /rebalance',
      'Stops a rebalance',
      { query: { execution: v.optional(v.string()) } },
      (context, { query }) => stop(context, query.execution),
    ),
  ];
}
