/**
 * Starts, resumes and stops executions. A cluster has at most one execution at a time, no matter how many rebalancers
 * run.
 */
import { ConcurrencyLimit, KafkaError, StateError, sleep } from '@skarab/base';
import { OnDemand } from '@skarab/service';
import { Execution } from '../core/execution/execution.ts';
import type { ExecutionLimits } from '../core/execution/move-admission.ts';
import { type ExecutionStatus, hasEnded, type Origin } from '../core/execution/status.ts';
import { initialThrottle } from '../core/execution/throttle.ts';
import type { Adjustment } from '../core/execution-settings.ts';
import { findStaleness } from '../core/proposal/preconditions.ts';
import type { Proposal, RememberedBrokers } from '../core/proposal/proposal.ts';
import { NONE_REMEMBERED } from '../core/proposal/remembered-brokers.ts';
import { invalidRequest, RebalanceError, stale } from '../core/rebalance-error.ts';
import { checkAcls, explainMissingAcls } from './acls.ts';
import { finishInSlices, type HostContext } from './context.ts';
import { hasEarlierThrottles, restoreEarlierThrottles } from './earlier-throttles.ts';
import { connectCluster, type ExecutionContext } from './execution-cluster.ts';
import {
  currentLimits,
  type ExecutionRecord,
  forgetBrokers,
  latestExecution,
  latestStatus,
  loadProposal,
  requestAdjustment,
  requestStop,
  saveStart,
} from './execution-records.ts';
import { cancelMoves, Executor } from './executor.ts';
import { busy, Lease, seemsAbandoned } from './lease.ts';
import { readTopics } from './read-topics.ts';
import { StateStore } from './state-store.ts';
import { createStateTopic } from './state-topic.ts';
import { hasThrottlesToRestore, Throttles } from './throttles.ts';

/** An execution that runs in this process. */
export interface RunningExecution {
  /** Returns the latest status. */
  status(): ExecutionStatus;
  /**
   * Resolves with the final status. It rejects if this process cannot continue; the execution then stays open, and
   * `resume` can pick it up.
   */
  readonly ended: Promise<ExecutionStatus>;
}

const ABANDONED =
  'No rebalancer is working on it, and its throttles stay. Run skarab rebalance resume, or skarab rebalance stop.';

/** How long a stop tries to reach an execution in another process. */
const STOP_TIMEOUT_MS = 60_000;

export class Executions {
  readonly #context: HostContext & ExecutionContext;
  readonly #limits: ExecutionLimits;
  readonly #signal: AbortSignal;
  readonly #store: OnDemand<StateStore>;
  #executor: Executor | undefined;
  readonly #starting = new ConcurrencyLimit(1);
  /** Resolves when the latest executor has released its lease. */
  #released: Promise<unknown> = Promise.resolve();

  /** When `signal` is aborted, a running execution is left open for another rebalancer to resume. */
  constructor(context: HostContext, limits: ExecutionLimits, signal: AbortSignal) {
    this.#context = { ...context, cluster: connectCluster(context) };
    this.#limits = limits;
    this.#signal = signal;
    this.#store = new OnDemand(() => StateStore.open(context, limits.stateTopic));
  }

  /**
   * Starts executing a proposal. Resolves once the execution has been stored in the state topic.
   * Code path: rebalance, step 3 — checks the rebalancer's ACLs, acquires the lease, checks the proposal's
   * preconditions, and stores the proposal in the state topic.
   *
   * @throws RebalanceError BUSY or STALE.
   * @throws KafkaError
   */
  start(proposal: Proposal, id: string, origin: Origin, limits: ExecutionLimits): Promise<RunningExecution> {
    let mayBeStored = false;
    const explainOutcome = (error: unknown): never => {
      if (!(error instanceof KafkaError) || error.code !== 'STATE_UNAVAILABLE') throw error;
      // A write that was not acknowledged can still succeed, and a running service then resumes the execution.
      const outcome = mayBeStored ? 'The execution may have been stored; see its status' : 'Nothing was moved';
      throw new KafkaError(error.code, `${error.message}. ${outcome}`, { retriable: true, cause: error });
    };

    return this.#run(async () => {
      await this.#checkClusterId(proposal);
      await checkAcls(this.#context, proposal.moves);
      const store = (await this.#open()) ?? (await this.#create(proposal));
      const throwIfRunning = (): void => {
        if (latestExecution(store)?.status.state === 'running')
          throw new RebalanceError('BUSY', 'Another execution has not ended. Wait for its end, resume it, or stop it');
      };
      throwIfRunning();

      return this.#underLease(store, async (lease) => {
        throwIfRunning();
        await this.checkPreconditions(proposal);
        const { progress } = new Execution(proposal.moves, limits, 0);
        const { operation, totals } = proposal;
        const startedMs = this.#context.clock.nowMs();
        const status = {
          id,
          operation,
          origin,
          startedMs,
          progress,
          throttle: initialThrottle(limits),
          leftMs: totals.estimatedMs,
          notes: [],
        };
        mayBeStored = true;
        const record = await saveStart(lease, proposal, { ...status, state: 'running' }, limits);
        return new Executor(this.#context, lease, record, proposal);
      });
    })
      .catch(explainOutcome)
      .catch(explainMissingAcls(this.#limits.stateTopic)) as Promise<RunningExecution>;
  }

  /**
   * Checks that the cluster is still as the proposal assumes. `start` does this too.
   *
   * @throws RebalanceError STALE.
   * @throws KafkaError
   */
  async checkPreconditions(proposal: Proposal): Promise<void> {
    const { cluster, clock } = this.#context;
    await this.#checkClusterId(proposal);
    const remembered = (await this.latest()) ?? NONE_REMEMBERED;
    const steps = findStaleness(proposal, await cluster.read(), remembered, this.#limits.diskCapacityThreshold);
    const change = await finishInSlices(steps, clock, this.#signal);
    if (change !== undefined) throw stale(change);
  }

  /**
   * Resumes the execution that another rebalancer has left open, or restores throttles that it could not restore.
   * Resolves with undefined if no execution is open.
   *
   * @throws RebalanceError BUSY if that rebalancer is still running.
   * @throws KafkaError
   */
  resume(): Promise<RunningExecution | undefined> {
    return this.#run(async () => {
      const store = await this.#open();
      if (store === undefined) return undefined;
      const isOpen = latestExecution(store)?.status.state === 'running';
      if (!isOpen && !hasEarlierThrottles(store) && !(await hasThrottlesToRestore(this.#context.cluster, store)))
        return undefined;
      return this.#underLease(store, async (lease) => {
        await restoreEarlierThrottles(this.#context.cluster, lease);
        const record = latestExecution(store);
        if (record?.status.state === 'running')
          return new Executor(this.#context, lease, record, await loadProposal(store, record, this.#context.clock));
        await new Throttles(this.#context.cluster, lease).restore();
        return undefined;
      });
    });
  }

  /**
   * Requests that the open execution stop, whichever rebalancer runs it. Resolves with false if no execution is open.
   *
   * @throws KafkaError
   */
  async stop(): Promise<boolean> {
    const own = this.#executor;
    if (own !== undefined && !hasEnded(own.status)) {
      own.stop();
      // If this write fails, the executor repeats it.
      await requestStop(await this.#store.get(), own.status.id).catch(() => {});
      return true;
    }

    const store = await this.#open();
    const record = store && latestExecution(store);
    if (record === undefined || hasEnded(record.status)) return false;

    const { clock } = this.#context;
    for (const endMs = clock.monotonicMs() + STOP_TIMEOUT_MS; ; await sleep(clock, 1000, this.#signal)) {
      try {
        await requestStop(store!, record.status.id);
        return true;
      } catch (error) {
        if (!(error instanceof KafkaError && error.retriable) || this.#signal.aborted) throw error;
        await cancelMoves(this.#context, await this.loadProposal(record), record);
        if (clock.monotonicMs() < endMs) continue;
        const advice =
          'The moves in flight are cancelled. Stop again when that topic is writable, or others will start.';
        throw new StateError(`The stop cannot be stored in ${this.#limits.stateTopic}: ${error.message}. ${advice}`);
      }
    }
  }

  /**
   * Changes the throttle or the concurrency of the open execution, whichever rebalancer runs it. Resolves with the new
   * limits. `Rebalancer.adjust` validates the changes first.
   *
   * @throws RebalanceError if no execution is open.
   * @throws KafkaError
   */
  async adjust(changes: Adjustment): Promise<ExecutionLimits> {
    const store = await this.#open();
    const record = store && latestExecution(store);
    if (record === undefined || hasEnded(record.status)) throw invalidRequest('No execution is running');
    await requestAdjustment(store!, record.status.id, changes);
    return currentLimits(store!, record);
  }

  /**
   * Lets later proposals use brokers again that were removed or demoted.
   *
   * @throws KafkaError
   */
  async forget(brokers: RememberedBrokers): Promise<void> {
    const store = await this.#open();
    const record = store && latestExecution(store);
    if (record !== undefined) await forgetBrokers(store!, record.status.id, brokers);
  }

  /**
   * Resolves with the latest execution, or undefined if there has been none.
   *
   * @throws KafkaError
   */
  async latest(): Promise<ExecutionRecord | undefined> {
    const store = await this.#open().catch((error: unknown) => {
      if (error instanceof KafkaError && error.code === 'CLUSTER_AUTHORIZATION_FAILED') explainMissingAcls()(error);
      throw error;
    });
    const stored = store && latestExecution(store);
    if (stored === undefined) return undefined;
    const record = { ...stored, limits: currentLimits(store!, stored) };
    const status = latestStatus(store!)!;
    const own = this.#executor?.status;
    if (hasEnded(status)) return { ...record, status };
    if (own?.id === status.id)
      return { ...record, status: { ...own, state: own.state === 'stopping' ? own.state : status.state } };
    const notes = seemsAbandoned(store!, this.#context.clock.nowMs()) ? [ABANDONED, ...status.notes] : status.notes;
    return { ...record, status: { ...status, notes } };
  }

  /**
   * Loads an execution's proposal from the state topic, without its moves if `hasMoves` is false.
   *
   * @throws StateError if a later execution has replaced it.
   */
  async loadProposal(record: ExecutionRecord, hasMoves = true): Promise<Proposal> {
    return loadProposal(await this.#store.get(), record, this.#context.clock, hasMoves);
  }

  /** Waits for the executor to release its lease, and closes the state store. Abort the constructor's signal first. */
  async close(): Promise<void> {
    await this.#starting.run(() => this.#released);
    await this.#store.close();
  }

  async #checkClusterId({ preconditions }: Proposal): Promise<void> {
    const { clusterId } = await this.#context.call().describeCluster();
    if (clusterId !== preconditions.clusterId)
      throw stale(`it is for the cluster ${preconditions.clusterId}, and this is ${clusterId}`);
  }

  /** Runs the executor that `prepare` returns, unless this process is already running an executor. */
  #run(prepare: () => Promise<[Executor, Lease] | undefined>): Promise<RunningExecution | undefined> {
    return this.#starting.run(async () => {
      if (this.#executor !== undefined) {
        const record = latestExecution(await this.#store.get());
        if (record?.status.state === 'running') throw busy();
      }
      await this.#released;
      const [executor, lease] = (await prepare()) ?? [];
      if (executor === undefined) return undefined;
      this.#executor = executor;
      const ended = executor.run(this.#signal).finally(async () => {
        await lease!.release();
        this.#executor = undefined;
      });
      this.#released = ended.catch(() => {});
      return { status: () => executor.status, ended };
    }, this.#signal);
  }

  /** Acquires the lease and calls `prepare`. The lease is released again unless `prepare` returns an executor. */
  async #underLease(
    store: StateStore,
    prepare: (lease: Lease) => Promise<Executor | undefined>,
  ): Promise<[Executor, Lease] | undefined> {
    const lease = await Lease.acquire(this.#context, store, this.#limits.leaseMs, this.#signal);
    let executor: Executor | undefined;
    try {
      executor = await prepare(lease);
      return executor && [executor, lease];
    } finally {
      if (executor === undefined) await lease.release();
    }
  }

  /**
   * Resolves with the state store, read to the end of its topic, or with undefined if no execution has created the
   * topic yet.
   */
  async #open(): Promise<StateStore | undefined> {
    const { stateTopic } = this.#limits;
    const [topic] = await readTopics(this.#context, [stateTopic]);
    if (topic === undefined) return undefined;
    if (topic.partitions[0]!.leader < 0)
      throw new StateError(`The topic ${stateTopic} is offline, so no execution can run. Start one of its brokers`);
    const store = await this.#store.get();
    await store.refresh();
    return store;
  }

  async #create(proposal: Proposal): Promise<StateStore> {
    await createStateTopic(this.#context, this.#limits.stateTopic, proposal);
    return this.#store.get();
  }
}
