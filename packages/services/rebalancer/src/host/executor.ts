/**
 * Runs one execution while holding the lease. In a loop, it reads the cluster, lets `Execution` decide, sets the
 * throttles, and sends the requests.
 *
 * The process can crash at any point, and must not leave throttles or half-done work behind for good. So the proposal
 * and the execution's own throttles are in the state topic before anything changes, and progress is always read from
 * the cluster.
 *
 * For example, a proposal has 300 moves, and the process is killed when 120 are done and 10 are in flight. The brokers
 * complete those 10 under the throttle. When the lease has expired, after 20 seconds by default, another rebalancer
 * loads the proposal. Its first snapshot shows which moves are done, so it starts only the remaining 170, and finally
 * takes back the throttles.
 *
 * Retriable errors are retried for up to `execution.stall.timeout.ms`. After the first non-retriable error, the
 * executor cancels the moves in flight, and the execution ends as `failed`.
 *
 * People stop an execution when the cluster suffers. So a stop cancels the moves without writing to the state topic.
 */
import { getOrInsert, KafkaError, partitionName, sleep } from '@skarab/base';
import { deriveRates } from '../core/cluster/rates.ts';
import { type ClusterSnapshot, isSameList } from '../core/cluster/snapshot.ts';
import { type ForeignRates, NO_FOREIGN_RATES } from '../core/execution/bandwidth.ts';
import { Execution, type Progress } from '../core/execution/execution.ts';
import { findUnmet, warnOfRemains } from '../core/execution/outcome.ts';
import { type ExecutionStatus, hasEnded, timeLeftMs } from '../core/execution/status.ts';
import { describeForeignRate, ThrottleRate } from '../core/execution/throttle.ts';
import type { Move, Proposal } from '../core/proposal/proposal.ts';
import { finishInSlices } from './context.ts';
import type { ExecutionContext } from './execution-cluster.ts';
import { currentLimits, type ExecutionRecord, isStopRequested, requestStop, saveEnd } from './execution-records.ts';
import type { Lease } from './lease.ts';
import type { Selection } from './read-cluster.ts';
import { sendStep } from './send-step.ts';
import { Throttles } from './throttles.ts';

/**
 * The delay before the next progress check after a move has started or ended. It is short, so that small partitions
 * move quickly. The delay doubles while nothing changes.
 */
const SHORTEST_PAUSE_MS = 50;
/** How many times to check the outcome. Brokers follow the controller a moment later. */
const OUTCOME_CHECKS = 6;
/** The producers' rates are averaged over about this much time. */
const RATE_WINDOW_MS = 20_000;
const CANCEL_TIMEOUT_MS = 10_000;

export class Executor {
  status: ExecutionStatus;
  readonly #context: ExecutionContext;
  readonly #lease: Lease;
  readonly #record: ExecutionRecord;
  readonly #proposal: Proposal;
  readonly #execution: Execution;
  readonly #throttles: Throttles;
  readonly #rate: ThrottleRate;
  /** The messages of the errors that have aborted the execution. */
  readonly #errors: string[] = [];
  readonly #stopped = new AbortController();
  #previous: ClusterSnapshot | undefined;
  #start: { readonly progress: Progress; readonly atMs: number } | undefined;

  constructor(context: ExecutionContext, lease: Lease, record: ExecutionRecord, proposal: Proposal) {
    const nowMs = context.clock.monotonicMs();
    this.status = lease.status?.id === record.status.id ? { ...lease.status, state: 'running' } : record.status;
    this.#context = context;
    this.#lease = lease;
    this.#record = record;
    this.#proposal = proposal;
    this.#execution = new Execution(proposal.moves, record.limits, nowMs, proposal.brokers);
    this.#throttles = new Throttles(context.cluster, lease);
    this.#rate = new ThrottleRate(record.limits, proposal.brokers, nowMs);
  }

  /** Stops the execution at once. The caller should also store the request, for a rebalancer that takes over. */
  stop(): void {
    this.#execution.stop();
    this.#stopped.abort();
    if (!hasEnded(this.status)) this.status = { ...this.status, state: 'stopping' };
  }

  /**
   * Runs the execution to its end, and resolves with the final status.
   *
   * @throws the signal's abort reason.
   * @throws KafkaError if the lease is lost or the cluster stays unreachable. The execution then stays open for another
   * rebalancer.
   */
  async run(signal: AbortSignal): Promise<ExecutionStatus> {
    try {
      await this.#move(signal);
      await this.#storeStop(signal);
      return await this.#retrying(() => this.#finish(signal), signal);
    } catch (error) {
      await this.#storeStop(signal).catch(() => {});
      throw error;
    }
  }

  /** Makes sure that a rebalancer that takes over does not start the moves again. */
  async #storeStop(signal: AbortSignal): Promise<void> {
    const { store } = this.#lease;
    const { id } = this.status;
    if (this.#stopped.signal.aborted && !isStopRequested(store, id))
      await this.#retrying(() => requestStop(store, id), signal);
  }

  async #move(signal: AbortSignal): Promise<void> {
    const { clock } = this.#context;
    const execution = this.#execution;
    for (let pauseMs = SHORTEST_PAUSE_MS; !execution.isOver; ) {
      const before = JSON.stringify({ ...execution.progress, copiedBytes: 0 });
      await this.#retrying(() => this.#step(signal), signal).catch((error: unknown) => {
        if (!(error instanceof KafkaError) || error.retriable || this.#lease.isLost || this.#errors.length > 0)
          throw error;
        this.#errors.push(`The execution was aborted: ${error.message}`);
        execution.stop();
      });
      const isQuiet = before === JSON.stringify({ ...execution.progress, copiedBytes: 0 });
      pauseMs = Math.min(isQuiet ? pauseMs * 2 : SHORTEST_PAUSE_MS, this.#record.limits.checkIntervalMs);
      const wake = execution.isStopping ? signal : AbortSignal.any([signal, this.#stopped.signal]);
      if (!execution.isOver) await sleep(clock, pauseMs, wake);
    }
  }

  async #step(signal: AbortSignal): Promise<void> {
    const { cluster, clock } = this.#context;
    const execution = this.#execution;
    const lease = this.#lease;
    const throttles = this.#throttles;
    const confirm = async () => (execution.isStopping ? lease.confirmWithoutRenewal() : lease.confirm());
    if (isStopRequested(lease.store, this.status.id)) this.stop();
    await confirm();
    execution.limits = currentLimits(lease.store, this.#record);

    const moves = execution.watched();
    const snapshot = await cluster.read(selectionOf(moves, throttles.selection));
    if (this.#previous !== undefined)
      await finishInSlices(deriveRates(this.#previous, snapshot, RATE_WINDOW_MS), clock, signal);
    this.#previous = snapshot;

    // Skip the throttles while stopping. They need the state topic, and setting them may be what has failed.
    const isThrottling = !execution.isStopping && (!throttles.isEmpty || moves.some(({ copies }) => copies.length > 0));
    const foreign = isThrottling ? await this.#readForeignRates(snapshot, moves) : NO_FOREIGN_RATES;
    const nowMs = clock.monotonicMs();
    const step = await finishInSlices(execution.step(moves, snapshot, nowMs, foreign), clock, signal);
    this.#rate.follow(execution.limits, snapshot.brokers, step.producerRate, nowMs);

    if (isThrottling && (step.copying.length > 0 || step.hasDiskMoves || !throttles.isEmpty))
      await throttles.apply(snapshot, step.copying, this.#rate.value);
    signal.throwIfAborted();
    await sendStep(cluster, confirm, execution, step);

    const { progress, notes } = execution;
    this.#start ??= { progress, atMs: nowMs };

    const leftMs = timeLeftMs(
      progress,
      this.#start.progress,
      nowMs - this.#start.atMs,
      this.#proposal.totals.estimatedMs,
    );
    const current = [execution.blocked, describeForeignRate(step.copying, foreign, execution.limits.maxThrottle)];
    const allNotes = [...current.filter((note) => note !== undefined), ...notes];
    this.status = { ...this.status, progress, throttle: this.#rate.value, leftMs, notes: allNotes };
    lease.status = this.status;
  }

  async #readForeignRates(snapshot: ClusterSnapshot, moves: readonly Move[]): Promise<ForeignRates> {
    const ongoing = await this.#context.cluster.listReassignments();
    for (const move of moves)
      if (isSameList(ongoing.get(partitionName(move)) ?? [], move.to)) ongoing.delete(partitionName(move));
    return this.#throttles.readRates(snapshot, new Set(ongoing.keys()));
  }

  /**
   * Code path: rebalance, step 7 — takes back the throttles, checks that what was asked for is true, and stores
   * the final status.
   */
  async #finish(signal: AbortSignal): Promise<ExecutionStatus> {
    const { progress, notes } = this.#execution;
    const errors = [...this.#errors, ...(await this.#throttles.restore().catch(describeRestoreFailure))];
    const isWhole = progress.failed + progress.cancelled === 0;
    if (isWhole) errors.push(...(await this.#findUnmet(signal)));
    const state = progress.failed + errors.length > 0 ? 'failed' : isWhole ? 'succeeded' : 'stopped';
    const status: ExecutionStatus = {
      ...this.status,
      state,
      progress: { ...progress, inFlight: 0 },
      throttle: 0,
      leftMs: 0,
      notes: [...errors, ...notes, ...(isWhole ? [] : warnOfRemains(this.#proposal))],
    };
    await saveEnd(this.#lease, { ...this.#record, status });
    this.status = status;
    return status;
  }

  async #findUnmet(signal: AbortSignal): Promise<string[]> {
    const { cluster, clock } = this.#context;
    for (let check = 1; ; check++) {
      const sentences = await finishInSlices(findUnmet(this.#proposal, await cluster.read()), clock, signal);
      if (sentences.length === 0 || check === OUTCOME_CHECKS) return sentences;
      await sleep(clock, SHORTEST_PAUSE_MS * 2 ** check, signal);
    }
  }

  /** Retries `work` after retriable errors, for at most the stall timeout. */
  async #retrying<Result>(work: () => Promise<Result>, signal: AbortSignal): Promise<Result> {
    const { clock, logger } = this.#context;
    const { stallMs, checkIntervalMs } = this.#record.limits;
    for (const startMs = clock.monotonicMs(); ; await sleep(clock, checkIntervalMs, signal)) {
      signal.throwIfAborted();
      try {
        return await work();
      } catch (error) {
        signal.throwIfAborted();
        if (!(error instanceof KafkaError && error.retriable) || clock.monotonicMs() - startMs >= stallMs) throw error;
        logger.warn({ error: error.message }, 'A step of the execution has failed, retrying');
        this.status = {
          ...this.status,
          notes: [`Retrying after an error: ${error.message}`, ...this.#execution.notes],
        };
      }
    }
  }
}

/**
 * Cancels the moves of an execution that runs elsewhere and cannot be told to stop. Its rebalancer starts no new ones,
 * because it cannot renew its lease either.
 *
 * @throws KafkaError
 */
export async function cancelMoves(
  { cluster, clock }: ExecutionContext,
  { moves }: Proposal,
  { limits }: ExecutionRecord,
): Promise<void> {
  const nowMs = clock.monotonicMs();
  const execution = new Execution(moves, limits, nowMs);
  execution.stop();
  const step = await finishInSlices(execution.step(moves, await cluster.read(selectionOf(moves)), nowMs), clock);
  await sendStep(cluster, async () => CANCEL_TIMEOUT_MS, execution, step);
}

/** Turns an error that no retry would fix into a note, so that the execution can end. */
function describeRestoreFailure(error: unknown): string[] {
  if (!(error instanceof KafkaError) || error.retriable || error.code === 'LEASE_LOST') throw error;
  const reason = error.message.replace(/\.$/, '');
  return [`The throttles have not been taken back: ${reason}. Run skarab rebalance resume to try again.`];
}

function selectionOf(moves: readonly Move[], also?: Selection): Selection {
  const partitions = new Map<string, number[]>(also?.partitions.keys().map((topic) => [topic, []]));
  for (const { topic, partition } of moves) getOrInsert(partitions, topic, () => []).push(partition);
  return { partitions, brokers: new Set([...moves.flatMap(({ to }) => to), ...(also?.brokers ?? [])]) };
}
