/** Serves a REST request that computes a proposal and, unless it is a dry run, executes the proposal. */
import { KafkaError, sleep, withDeadline } from '@skarab/base';
import { readSettings } from '@skarab/config/settings';
import { HttpError, type HttpRequest, type HttpResponse, json } from '@skarab/http';
import { type ExecutionStatus, hasEnded } from '../core/execution/status.ts';
import { ADJUSTABLE, executionSettings } from '../core/execution-settings.ts';
import type { Proposal } from '../core/proposal/proposal.ts';
import { proposalLines } from '../core/proposal/proposal-text.ts';
import { hasEffect } from '../core/proposal/remembered-brokers.ts';
import { type Operation, type Priority, type RebalanceRequest, STRATEGIES } from '../core/proposal/request.ts';
import { invalidRequest, RebalanceError } from '../core/rebalance-error.ts';
import { type ExecutionQuery, parseLimits } from './parameters.ts';
import { moveJson, optimizationJson } from './proposal-json.ts';
import { errorBody, linesResponse, listResponse, respond, TASK_HEADER, withHeaders } from './responses.ts';
import { checkAdmin, type RestContext } from './rest-context.ts';
import { messageOf, type UserTask } from './user-tasks.ts';

const LISTED_MOVES = 20;
const STOP_TIMEOUT_MS = 120_000;
const STOP_CHECK_MS = 250;

/**
 * Starts the request's user task, or finds the existing one, and waits a limited time for its result. `operationOf` is
 * called only after the caller has been authorized.
 */
export async function runTask(
  rest: RestContext,
  request: HttpRequest,
  query: ExecutionQuery,
  operationOf: () => Operation | 'undo' | Promise<Operation>,
): Promise<HttpResponse> {
  const { rebalancer, tasks, settings, context } = rest;
  if (query.dryrun === false) checkAdmin(rest, request);
  const operation = await operationOf();
  const priorities = parsePriorities(query);
  const given = request.headers[TASK_HEADER];

  const asked = {
    id: typeof given === 'string' && given !== '' ? given : undefined,
    url: `${request.method} ${request.url}`,
    client: request.caller.principal.name,
    body: JSON.stringify(operation),
    executes: query.dryrun === false,
  };
  const id = rebalancer.newId();

  const work = () => proposeAndExecute(rest, query, operation, priorities, { ...asked, id });

  const known = tasks.find(asked);
  // If the client names an unknown task that executes moves, do not start it again. The task may already have run,
  // before a restart or on another instance. If it is an undo, running it twice would redo the moves.
  if (known === undefined && asked.id !== undefined && asked.executes)
    throw new HttpError(
      400,
      'This instance has no such task. Look for it in user_tasks, or leave out User-Task-ID to start a new one',
    );

  const task = known ?? tasks.start(asked, id, () => work().catch((error: unknown) => logBug(rest, error)));
  await withDeadline(context.clock, settings.maxBlockMs, task.settled, () => {});
  task.isDelivered = task.outcome !== undefined;
  return withHeaders(buildResponse(rest, task, query), { [TASK_HEADER]: task.id });
}

function logBug({ context }: RestContext, error: unknown): never {
  if (!(error instanceof KafkaError)) context.logger.error({ error }, 'A task has failed');
  throw error;
}

async function proposeAndExecute(
  rest: RestContext,
  query: ExecutionQuery,
  operation: Operation | 'undo',
  priorities: readonly Priority[],
  { id, url, client }: Pick<UserTask, 'id' | 'url' | 'client'>,
): Promise<Proposal> {
  const { rebalancer, monitor } = rest;
  const settings = { ...parseLimits(query), checkIntervalMs: query.execution_progress_check_interval_ms };
  if (query.dryrun === false) await untilIdle(rest, query.stop_ongoing_execution === true);
  else if (isStopping(monitor.execution?.status)) await whileStopping(rest).catch(() => {});

  const proposal =
    findReviewed(rest, query.proposal_id, operation) ??
    (operation === 'undo'
      ? await rebalancer.proposeUndo(settings)
      : await rebalancer.propose({ ...buildRequest(query), operation, priorities }, settings));
  if (query.dryrun === false && hasEffect(proposal)) {
    const origin = { client, url: url.slice(0, 2000), reason: query.reason?.slice(0, 1000) ?? 'No reason provided' };
    // A reviewed proposal keeps the limits of its dry run, unless this request sets others.
    const planned = readSettings(executionSettings, new Map(Object.entries(proposal.settings)));
    const limits = Object.fromEntries(ADJUSTABLE.map((name) => [name, settings[name] ?? planned[name]]));
    monitor.follow(await rebalancer.execute(proposal, { id, origin, settings: { ...settings, ...limits } }));
  }

  return proposal;
}

/**
 * Returns the proposal of an earlier dry run, if the request names one.
 *
 * @throws RebalanceError if this instance does not have it, or if it is for another operation.
 */
function findReviewed(
  { tasks }: RestContext,
  id: string | undefined,
  operation: Operation | 'undo',
): Proposal | undefined {
  if (id === undefined) return undefined;
  const task = tasks.all.find((one) => one.id === id && !one.executes);
  if (task?.outcome === undefined || task.outcome instanceof Error)
    throw invalidRequest(`This instance no longer has the proposal ${id}. Ask for a new proposal`);
  if (task.body !== JSON.stringify(operation))
    throw invalidRequest(`The proposal ${id} is for another operation, or for other brokers`);
  return task.outcome;
}

const isStopping = (status: ExecutionStatus | undefined): boolean => status?.state === 'stopping';

/**
 * Waits until no execution is in progress, stopping the current one if `mayStop` is set.
 *
 * @throws RebalanceError BUSY if it is still running or stopping.
 */
async function untilIdle(rest: RestContext, mayStop: boolean): Promise<void> {
  if (mayStop) await rest.monitor.stopExecution();
  const status = await whileStopping(rest);
  if (status !== undefined && !hasEnded(status))
    throw new RebalanceError(
      'BUSY',
      `Cannot start a new execution while the execution ${status.id} is ${status.state}`,
    );
}

/**
 * Waits for a stopping execution to end, because Strimzi sends its next request right after a stop. Resolves with the
 * latest status.
 */
async function whileStopping({ rebalancer, context: { clock } }: RestContext): Promise<ExecutionStatus | undefined> {
  for (const endMs = clock.monotonicMs() + STOP_TIMEOUT_MS; ; await sleep(clock, STOP_CHECK_MS)) {
    const status = (await rebalancer.executions.latest())?.status;
    if (!isStopping(status) || clock.monotonicMs() >= endMs) return status;
  }
}

function buildRequest(query: ExecutionQuery): Omit<RebalanceRequest, 'operation'> {
  return {
    goals: query.goals?.length ? query.goals : undefined,
    skipsHardGoals: query.skip_hard_goal_check,
    excludedTopics: query.excluded_topics,
    excludedBrokers: query.excluded_brokers,
    removedBrokers: query.exclude_recently_removed_brokers === false ? [] : undefined,
    demotedBrokers: query.exclude_recently_demoted_brokers === false ? [] : undefined,
    destinations: query.destination_broker_ids,
  };
}

function parsePriorities({ replica_movement_strategies: names = [] }: ExecutionQuery): Priority[] {
  return names.flatMap((name) => {
    const simple = name.slice(name.lastIndexOf('.') + 1);
    if (Object.hasOwn(STRATEGIES, simple)) return STRATEGIES[simple]!;
    throw new HttpError(
      400,
      `There is no strategy ${simple}; the strategies are ${Object.keys(STRATEGIES).join(', ')}`,
    );
  });
}

function buildResponse({ rebalancer, context }: RestContext, task: UserTask, query: ExecutionQuery): HttpResponse {
  const { outcome, url, startMs } = task;
  if (outcome === undefined) {
    const description = 'Reading the cluster and computing the proposal';
    const step = {
      step: 'OPTIMIZING',
      description,
      'time-in-ms': context.clock.nowMs() - startMs,
      completionPercentage: 0,
    };
    return respond(query, { progress: [{ version: 1, operation: url, operationProgress: [step] }] }, 202);
  }
  if (outcome instanceof Error) return json(500, errorBody(messageOf(outcome)));
  if (!query.json) return linesResponse(proposalLines(outcome, query.verbose ? Infinity : LISTED_MOVES));
  const body = { ...optimizationJson(outcome, rebalancer.settings), proposalId: task.id };
  return query.verbose ? listResponse(body, 'proposals', outcome.moves.values().map(moveJson)) : respond(query, body);
}
