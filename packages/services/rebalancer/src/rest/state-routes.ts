/** The endpoints that describe the rebalancer itself: its state and its tasks. */
import { HttpError } from '@skarab/http';
import { ANY_OBJECT, asIs, type DeclaredRoute } from '@skarab/http/api';
import { type ExecutionStatus, formatStatus, hasEnded } from '../core/execution/status.ts';
import { GOALS } from '../core/goals/catalogue.ts';
import type { ExecutionRecord } from '../host/execution-records.ts';
import { detectorState } from './detector-state.ts';
import { COMMON, count, flag, words } from './parameters.ts';
import { coveragePercent, MIB, optimizationJson } from './proposal-json.ts';
import { errorBody, respond } from './responses.ts';
import type { RestContext } from './rest-context.ts';
import { messageOf, type UserTask } from './user-tasks.ts';

const STATE = {
  ...COMMON,
  substates: words('Some of executor, monitor, analyzer and anomaly_detector. Default: all.'),
  verbose: flag('The state is complete with either value.'),
  super_verbose: flag('The state is complete with either value.'),
};
const TASKS = {
  ...COMMON,
  user_task_ids: words('The IDs of the tasks.'),
  client_ids: words('The users who have started them.'),
  endpoints: words('Their endpoints, such as rebalance.'),
  types: words('Some of Active, InExecution, Completed and CompletedWithError.'),
  entries: count('The maximum number of tasks to list.'),
  fetch_completed_task: flag('Whether each task has its response. Default: false.'),
};

export function stateRoutes(rest: RestContext): DeclaredRoute[] {
  const substates: Readonly<Record<string, () => object | Promise<object>>> = {
    executor: async () => ({ ExecutorState: await executorState(rest) }),
    monitor: () => ({ MonitorState: monitorState(rest) }),
    analyzer: () => ({
      AnalyzerState: { isProposalReady: isReadable(rest), readyGoals: Object.keys(GOALS) },
    }),
    anomaly_detector: () => ({ AnomalyDetectorState: detectorState(rest) }),
  };

  return [
    rest.route(
      'GET /state',
      'Describes the execution, the samples and the anomalies',
      { query: STATE, returns: ANY_OBJECT },
      async (_, { query }) => {
        const names = new Set(query.substates?.map((name) => name.toLowerCase()) ?? Object.keys(substates));
        if (!names.isSubsetOf(new Set(Object.keys(substates))))
          throw new HttpError(400, `substates must be some of ${Object.keys(substates).join(', ')}`);
        return asIs(
          respond(query, Object.assign({}, ...(await Promise.all([...names].map((name) => substates[name]!()))))),
        );
      },
    ),
    rest.route('GET /user_tasks', 'Lists recent tasks', { query: TASKS, returns: ANY_OBJECT }, async (_, { query }) => {
      const has = (wanted: readonly string[] | undefined, value: string): boolean =>
        wanted?.some((word) => word.toLowerCase() === value.toLowerCase()) ?? true;
      const selected = (await listTasks(rest, query.user_task_ids))
        .filter(
          ({ UserTaskId, ClientIdentity }) =>
            has(query.user_task_ids, UserTaskId) && has(query.client_ids, ClientIdentity),
        )
        .filter(
          ({ Status, RequestURL }) =>
            has(query.types, Status) && has(query.endpoints, /\/(\w+)(\?|$)/.exec(RequestURL)?.[1] ?? ''),
        )
        .sort((a, b) => Number(a.StartMs) - Number(b.StartMs))
        .slice(-(query.entries ?? Infinity));

      const userTasks = [];
      for (const { response, ...task } of selected) {
        const body = query.fetch_completed_task ? await response() : undefined;
        userTasks.push({ ...task, originalResponse: body && JSON.stringify(body) });
      }

      return asIs(respond(query, { userTasks }));
    }),
  ];
}

/** @throws HttpError 503 if the state is unknown. Scripts stop a broker once they see NO_TASK_IN_PROGRESS. */
async function executorState({ rebalancer }: RestContext): Promise<object> {
  const record = await rebalancer.executions.latest().catch((error: Error) => {
    throw new HttpError(503, `It is unknown whether an execution is in progress: ${messageOf(error)}`);
  });

  const common = {
    recentlyRemovedBrokers: record?.removedBrokers ?? [],
    recentlyDemotedBrokers: record?.demotedBrokers ?? [],
    latestExecution: record?.status,
  };
  if (record === undefined || hasEnded(record.status)) return { state: 'NO_TASK_IN_PROGRESS', ...common };

  const { id, state, operation, origin, startedMs, progress } = record.status;
  const { moves, done, inFlight, failed, cancelled, obsolete, bytes, copiedBytes } = progress;
  const kind = operation.endsWith('-disks')
    ? 'INTRA_BROKER_REPLICA'
    : operation === 'demote-brokers'
      ? 'LEADER'
      : 'INTER_BROKER_REPLICA';
  // Strimzi parses the start time from the first date in `triggeredTaskReason`, and fails if that date has
  // milliseconds.
  const date = new Date(startedMs).toISOString().replace(/\.\d+/, '');

  return {
    state: state === 'stopping' ? 'STOPPING_EXECUTION' : `${kind}_MOVEMENT_TASK_IN_PROGRESS`,
    triggeredUserTaskId: id,
    triggeredTaskReason: `${origin.reason} (Client: ${origin.client}, Date: ${date})`,
    numTotalPartitionMovements: moves,
    numPendingPartitionMovements: Math.max(0, moves - done - inFlight - failed - cancelled - obsolete),
    numInProgressPartitionMovements: inFlight,
    numFinishedPartitionMovements: done,
    numCancelledPartitionMovements: failed + cancelled + obsolete,
    finishedDataMovement: Math.round(copiedBytes / MIB),
    totalDataToMove: Math.round(bytes / MIB),
    maximumConcurrentPartitionMovementsPerBroker: record.limits.movesPerBroker,
    ...common,
  };
}

const isReadable = ({ monitor }: RestContext): boolean => monitor.reasonNotReady === undefined;

function monitorState(rest: RestContext): object {
  const { latest } = rest.rebalancer;
  const partitions = latest?.topics.reduce((sum, topic) => sum + topic.partitions.length, 0) ?? 0;
  let visible = 0;
  for (const topic of latest?.topics ?? []) for (const { replicas } of topic.partitions) visible += replicas.length;
  const unknown = latest?.brokers.reduce((sum, { unknownReplicas = 0 }) => sum + unknownReplicas, 0) ?? 0;
  return {
    state: latest === undefined ? 'LOADING' : 'RUNNING',
    clusterId: latest?.clusterId,
    trained: false,
    trainingPct: 0,
    numMonitoredWindows: latest === undefined ? 0 : 1,
    numValidPartitions: partitions,
    numTotalPartitions: partitions,
    monitoringCoveragePct: isReadable(rest) ? coveragePercent(visible, unknown) : 0,
    numFlawedPartitions: 0,
    error: rest.monitor.reasonNotReady,
  };
}

interface ListedTask {
  readonly UserTaskId: string;
  readonly RequestURL: string;
  readonly ClientIdentity: string;
  readonly StartMs: string;
  readonly Status: 'Active' | 'InExecution' | 'Completed' | 'CompletedWithError';
  readonly response: () => object | undefined | Promise<object>;
}

/**
 * Lists this instance's user tasks and the stored executions. Executions come from the state topic, so every instance
 * knows them, even after a restart.
 */
async function listTasks(rest: RestContext, ids: readonly string[] | undefined): Promise<ListedTask[]> {
  // Capture the local tasks before reading the state topic. Otherwise a task that starts its execution in between would
  // be listed as completed.
  const own = rest.tasks.all.map((task) => listedTask(rest, task));
  // Skip the state topic if the client asks only for dry runs. The client then gets its proposal even while the state
  // topic is offline.
  if (ids?.every((id) => rest.tasks.all.some((task) => task.id === id && !task.executes))) return own;
  const record = await rest.rebalancer.executions.latest();
  const executions = record === undefined ? [] : [record.status, ...record.earlier];
  const others = own.filter(({ UserTaskId }) => !executions.some(({ id }) => id === UserTaskId));
  return [...others, ...executions.map((status) => listedExecution(rest, status, record!))];
}

function listedTask({ rebalancer }: RestContext, { id, url, client, startMs, outcome }: UserTask): ListedTask {
  return {
    UserTaskId: id,
    RequestURL: url,
    ClientIdentity: client,
    StartMs: String(startMs),
    Status: outcome === undefined ? 'Active' : outcome instanceof Error ? 'CompletedWithError' : 'Completed',
    response: () =>
      outcome instanceof Error
        ? errorBody(messageOf(outcome))
        : outcome && optimizationJson(outcome, rebalancer.settings),
  };
}

/**
 * Describes an execution as a user task. A stopped execution is `CompletedWithError`, because it has not completed its
 * moves.
 */
function listedExecution(
  { rebalancer, tasks }: RestContext,
  status: ExecutionStatus,
  latest: ExecutionRecord,
): ListedTask {
  const { id, origin, startedMs, state, notes } = status;
  const hasFailed = state === 'failed' || state === 'stopped';
  const response = async (): Promise<object> => {
    if (hasFailed) return errorBody([formatStatus(status), ...notes].join(' '));
    const known = tasks.all.find((task) => task.id === id)?.outcome;
    if (known !== undefined && !(known instanceof Error)) return optimizationJson(known, rebalancer.settings);
    if (id !== latest.status.id) return { summary: {}, loadAfterOptimization: { hosts: [], brokers: [] } };
    return optimizationJson(await rebalancer.executions.loadProposal(latest, false), rebalancer.settings);
  };

  return {
    UserTaskId: id,
    RequestURL: origin.url ?? origin.reason,
    ClientIdentity: origin.client,
    StartMs: String(startedMs),
    Status: hasFailed ? 'CompletedWithError' : hasEnded(status) ? 'Completed' : 'InExecution',
    response,
  };
}
