/**
 * The rebalance routes, which call the Cruise Control REST API. Reading needs the DESCRIBE permission on the cluster,
 * and starting or stopping a rebalance needs ALTER.
 */
import { json, type Route } from '@skarab/http';
import { asIs } from '@skarab/http/api';
import * as v from 'valibot';
import type { RebalanceProgress, RebalanceProposal } from '../api/services.ts';
import { ConsoleError } from '../host/console-error.ts';
import { type Api, type RequestContext, typed } from './api.ts';

const MIB = 1 << 20;
/** The rebalancer holds each request for ten seconds by default. */
const MAX_POLLS = 5;

interface Load {
  readonly brokers: readonly {
    readonly Broker: number;
    readonly DiskMB: number;
    readonly Replicas: number;
    readonly Leaders: number;
  }[];
}
interface Optimization {
  /** Cruise Control has no such field. */
  readonly proposalId?: string;
  readonly summary: Readonly<
    Record<
      'numReplicaMovements' | 'numLeaderMovements' | 'dataToMoveMB' | `onDemandBalancednessScore${'Before' | 'After'}`,
      number
    >
  >;
  readonly goalSummary: readonly { readonly goal: string; readonly status: string }[];
  readonly loadBeforeOptimization: Load;
  readonly loadAfterOptimization: Load;
}
interface ExecutorState
  extends Partial<
    Record<`num${'Total' | 'Finished'}PartitionMovements` | 'totalDataToMove' | 'finishedDataMovement', number>
  > {
  readonly state: string;
}

async function call<Result>({ cluster, view }: RequestContext, method: string, endpoint: string, task?: string) {
  if (cluster.rebalancer === undefined)
    throw new ConsoleError(404, 'This cluster has no rebalancer.', 'Set rebalancer.url of the console.');
  await view.requirePermission(method === 'GET' ? 'DESCRIBE' : 'ALTER');
  return cluster.rebalancer.call<Result>(
    method,
    `/kafkacruisecontrol/${endpoint}json=true`,
    undefined,
    task === undefined ? {} : { 'user-task-id': task },
  );
}

function proposalOf({
  proposalId,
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
    return { id: after.Broker, diskBytes: pair('DiskMB', MIB), replicas: pair('Replicas'), leaders: pair('Leaders') };
  });

  return {
    id: proposalId,
    replicaMoves: summary.numReplicaMovements,
    leaderMoves: summary.numLeaderMovements,
    bytesToMove: summary.dataToMoveMB * MIB,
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
    route(
      'GET /rebalance',
      'Shows the progress of the moves',
      { returns: typed<RebalanceProgress>() },
      async (context) => {
        const state = (await call<{ ExecutorState: ExecutorState }>(context, 'GET', 'state?substates=executor&'))
          .content.ExecutorState;
        return {
          isRunning: state.state !== 'NO_TASK_IN_PROGRESS',
          moves: state.numTotalPartitionMovements ?? 0,
          finishedMoves: state.numFinishedPartitionMovements ?? 0,
          bytes: (state.totalDataToMove ?? 0) * MIB,
          movedBytes: (state.finishedDataMovement ?? 0) * MIB,
        };
      },
    ),
    route(
      'POST /rebalance',
      'Starts a rebalance',
      { query: { proposal: v.optional(v.string()) } },
      async (context, { query }) => {
        const reviewed = query.proposal === undefined ? '' : `proposal_id=${encodeURIComponent(query.proposal)}&`;
        await context.change(undefined, async () => {
          // Wait for the task's result, because the rebalancer may still reject the proposal as stale.
          const start = (task?: string) => call(context, 'POST', `rebalance?dryrun=false&${reviewed}`, task);
          let response = await start();
          for (let poll = 0; response.status === 202 && poll < MAX_POLLS; poll++)
            response = await start(String(response.headers['user-task-id']));
        });
      },
    ),
    route('DELETE /rebalance', 'Stops a rebalance', {}, async (context) => {
      await context.change(undefined, () => call(context, 'POST', 'stop_proposal_execution?'));
    }),
  ];
}
