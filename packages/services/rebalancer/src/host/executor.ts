/**
 * Runs one execution while holding the lease. In a loop, it reads the cluster, lets `Execution` decide, sets the
 * throttles, and sends the requests.
 *
 * The process can crash at any point, and must not leave throttles or half-done work behind for good. So the proposal
 * and the original throttles are in the state topic before anything changes, and progress is always read from the
 * cluster.
 *
 * For example, a proposal has 300 moves, and the process is killed when 120 are done and 10 are in flight. The brokers
 * complete those 10 under the throttle. When the lease has expired, after 20 seconds by default, another rebalancer
 * loads the proposal. Its first snapshot shows which moves are done, so it starts only the remaining 170, and finally
 * restores the original throttles.
 *
 * Retriable errors are retried for up to `execution.stall.timeout.ms`. After the first non-retriable error, the
 * executor cancels the moves in flight, and the execution ends as `failed`.
 */
import { getOrInsert, KafkaError, sleep } from '@skarab/base';
import { deriveBrokerRates } from '../core/cluster/rates.ts';
import type { ClusterSnapshot } from '../core/cluster/snapshot.ts';
import { Execution, type Progress } from '../core/execution/execution.ts';
import { type ExecutionStatus, timeLeftMs } from '../core/execution/status.ts';
import { ThrottleRate } from '../core/execution/throttle.ts';
import { formatCount } from '../core/format.ts';
import type { Move, Proposal } from '../core/proposal/proposal.ts';
import { finishInSlices, type HostContext } from './context.ts';
import { type ExecutionRecord, isStopRequested, saveEnd } from './execution-records.ts';
import type { Lease } from './lease.ts';
import { readCluster, type Selection } from './read-cluster.ts';
import { sendStep } from './send-step.ts';
import { Throttles } from './throttles.ts';

/**
 * The delay before the next progress check after a move has started or ended. It is short, so that small partitions
 * move quickly. The delay doubles while nothing changes.
 */
const SHORTEST_PAUSE_MS = 50;
/**
 * How many times to check that removed brokers and disks are empty. A broker deletes a replica a moment after the
 * controller has removed it.
 */
const EMPTY_CHECKS = 6;

export class Executor {
  status: ExecutionStatus;
  readonly #context: HostContext;
  readonly #lease: Lease;
  readonly #record: ExecutionRecord;
  readonly #proposal: Proposal;
  readonly #execution: Execution;
  readonly #throttles: Throttles;
  readonly #rate: ThrottleRate;
  /** The messages of the errors that have aborted the execution. */
  readonly #errors: string[] = [];
  #previous: ClusterSnapshot | undefined;
  #start: { readonly progress: Progress; readonly atMs: number } | undefined;

  constructor(context: HostContext, lease: Lease, record: ExecutionRecord, proposal: Proposal) {
    const nowMs = context.clock.monotonicMs();
    this.status = record.status;
    this.#context = context;
    this.#lease = lease;
    this.#record = record;
    this.#proposal = proposal;
    this.#execution = new Execution(proposal.moves, record.limits, nowMs);
    this.#throttles = new Throttles(context, lease);
    this.#rate = new ThrottleRate(record.limits, proposal.brokers, nowMs);
  }

  /**
   * Runs the execution to its end, and resolves with the final status.
   *
   * @throws the signal's abort reason.
   * @throws KafkaError if the lease is lost or the cluster stays unreachable. The execution then stays open for another
   * rebalancer.
   */
  async run(signal: AbortSignal): Promise<ExecutionStatus> {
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
      if (!execution.isOver) await sleep(clock, pauseMs, signal);
    }
    return this.#retrying(() => this.#finish(signal), signal);
  }

  async #step(signal: AbortSignal): Promise<void> {
    const context = this.#context;
    const execution = this.#execution;
    if (isStopRequested(this.#lease.store, this.status.id)) execution.stop();

    const moves = execution.watched();
    const snapshot = await readCluster(context, selectionOf(moves));
    if (this.#previous !== undefined) deriveBrokerRates(this.#previous, snapshot);
    this.#previous = snapshot;
    const nowMs = context.clock.monotonicMs();
    const step = await finishInSlices(execution.step(moves, snapshot, nowMs), context.clock, signal);
    this.#rate.follow(snapshot.brokers, step.copying, nowMs);

    // Skip the throttles after a fatal error. Setting them may be what failed, and the moves must still be cancelled.
    if (this.#errors.length === 0) await this.#throttles.apply(step, this.#rate.value, snapshot.brokers);
    signal.throwIfAborted();
    await sendStep(context, this.#lease, execution, step);
    const { progress, notes } = execution;
    this.#start ??= { progress, atMs: nowMs };

    const leftMs = timeLeftMs(
      progress,
      this.#start.progress,
      nowMs - this.#start.atMs,
      this.#proposal.totals.estimatedMs,
    );
    this.status = { ...this.status, progress, throttle: this.#rate.value, leftMs, notes: [...notes] };
    this.#lease.status = this.status;
  }

  /**
   * Code path: rebalance, step 7 — restores the throttles, checks that removed brokers and disks are empty, and stores
   * the final status.
   */
  async #finish(signal: AbortSignal): Promise<ExecutionStatus> {
    const { progress, notes } = this.#execution;
    const errors = [...this.#errors, ...(await this.#throttles.restore())];
    const isWhole = progress.failed + progress.cancelled === 0;
    if (isWhole) errors.push(...(await this.#findRemainingReplicas(signal)));
    const state = progress.failed + errors.length > 0 ? 'failed' : isWhole ? 'succeeded' : 'stopped';
    const status: ExecutionStatus = {
      ...this.status,
      state,
      progress: { ...progress, inFlight: 0 },
      throttle: 0,
      leftMs: 0,
      notes: [...errors, ...notes],
    };
    await saveEnd(this.#lease, { ...this.#record, status });
    this.status = status;
    return status;
  }

  /**
   * Returns a sentence for each removed broker or disk that still has replicas, as happens if partitions were created
   * on it during the execution.
   */
  async #findRemainingReplicas(signal: AbortSignal): Promise<string[]> {
    const { emptied } = this.#proposal;
    for (let check = 1; emptied.length > 0; check++) {
      const snapshot = await readCluster(this.#context);
      const sentences = emptied.flatMap(({ brokerId, path }) => {
        const count = replicasOn(snapshot, brokerId, path);
        const place = path === undefined ? `Broker ${brokerId}` : `The disk ${path} of broker ${brokerId}`;
        return count === 0
          ? []
          : `${place} still has ${formatCount(count, 'replica')}. Repeat the request to move them too.`;
      });
      if (sentences.length === 0 || check === EMPTY_CHECKS) return sentences;
      await sleep(this.#context.clock, SHORTEST_PAUSE_MS * 2 ** check, signal);
    }
    return [];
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
      }
    }
  }
}

function selectionOf(moves: readonly Move[]): Selection {
  const partitions = new Map<string, number[]>();
  for (const { topic, partition } of moves) getOrInsert(partitions, topic, () => []).push(partition);
  return { partitions, brokers: new Set(moves.flatMap(({ to }) => to)) };
}

function replicasOn({ brokers, topics }: ClusterSnapshot, brokerId: number, path: string | undefined): number {
  const broker = brokers.find(({ id }) => id === brokerId);
  const disk = broker?.disks.findIndex((one) => one.path === path);
  let count = path === undefined ? (broker?.unknownReplicas ?? 0) : 0;
  for (const { partitions } of topics)
    for (const { replicas, logs } of partitions)
      if (
        path === undefined
          ? replicas.includes(brokerId)
          : logs.some((log) => log.broker === brokerId && log.disk === disk)
      )
        count++;
  return count;
}
