/**
 * Runs a connector or task on this worker for one revision of its configuration, and reports its status. It restarts
 * the job after failures, and enforces the shutdown timeout.
 */
import { type Timer, withDeadline } from '@skarab/base';
import type { TargetState } from '../core/config-records.ts';
import type { ConnectorState } from '../core/config-state.ts';
import { isTask, type Job } from '../core/job.ts';
import { captureFailure, type Failure, RestartPolicy } from '../core/restart-policy.ts';
import type { JobState } from '../core/status-table.ts';
import type { MetricSample, PluginHost, Stall } from '../job/job-contract.ts';
import { createJobLink, type LinkDependencies } from './job-link.ts';

export class SupervisedJob {
  readonly job: Job;
  readonly revision: number;
  /** Resolves when the job has stopped. */
  readonly ended: Promise<void>;
  /** The last reported state, or undefined until the job has started or failed. */
  state: JobState | undefined;
  /**
   * The most recent group generation in which this worker owned the job. This number is included in each status record.
   */
  generation: number;
  failures = 0;
  /** The monotonic time at which each current stall began, by cause. */
  stalledSinceMs = new Map<string, number>();
  readonly #dependencies: LinkDependencies;
  readonly #stop = new AbortController();
  #connector: ConnectorState;
  #trace: string | undefined;
  #stalls: readonly Stall[] = [];
  #host: PluginHost | undefined;
  #hasStarted = false;
  #onTasksChanged: (() => void) | undefined;
  #onTargetChanged: (() => void) | undefined;

  /**
   * The job starts only after `predecessors` resolves, which is when the connector's previous instances or tasks on
   * this worker have stopped.
   */
  constructor(dependencies: LinkDependencies, job: Job, connector: ConnectorState, predecessors: Promise<unknown>) {
    this.#dependencies = dependencies;
    this.job = job;
    this.#connector = connector;
    this.revision = revisionOf(job, connector);
    this.generation = dependencies.membership.generation;
    this.ended = predecessors.then(() => this.#supervise());
  }

  get #target(): TargetState {
    return this.#connector.target;
  }

  /** Applies a new target state or group generation. Call it only if the job's revision is unchanged. */
  update(connector: ConnectorState): void {
    const isChanged = connector.target !== this.#target;
    if (connector.tasksRevision !== this.#connector.tasksRevision) this.#onTasksChanged?.();
    this.#connector = connector;
    this.generation = this.#dependencies.membership.generation;
    if (!isChanged) return;
    this.#host?.setPaused(this.#target !== 'STARTED');
    this.#onTargetChanged?.();
    if (this.#hasStarted) this.#showTarget();
  }

  stop(): void {
    this.#stop.abort();
    this.#onTargetChanged?.();
  }

  async metrics(): Promise<readonly MetricSample[]> {
    return (await this.#host?.metrics()) ?? [];
  }

  /** Writes a status to the status topic. Without arguments, it writes the current status again. */
  report(state = this.state, trace = state === this.state ? this.#trace : undefined): void {
    const { stores, workerId, hosts } = this.#dependencies;
    [this.state, this.#trace] = [state, trace];
    const version = hosts.connectorOf(this.#connector.config)?.version;
    if (state !== undefined)
      stores.statuses.put(this.job, { state, trace, workerId, generation: this.generation, version });
  }

  #showTarget(): void {
    if (this.#stop.signal.aborted) return;
    const idle = isTask(this.job) ? 'PAUSED' : (this.#target as JobState);
    const stalls = this.#target === 'STARTED' ? this.#stalls : [];
    const failures = stalls.filter(({ state }) => state === 'FAILED');
    const reasons = [...new Set([...failures, ...stalls])].map(({ reason }) => reason);
    const active = failures.length > 0 ? 'FAILED' : 'RUNNING';
    this.#setCauses(stalls.map(({ cause }) => cause));
    this.#trace = undefined;
    this.report(this.#target === 'STARTED' ? active : idle, reasons.length > 0 ? reasons.join('\n') : undefined);
  }

  #setCauses(causes: readonly string[]): void {
    const nowMs = this.#dependencies.clock.monotonicMs();
    this.stalledSinceMs = new Map(causes.map((cause) => [cause, this.stalledSinceMs.get(cause) ?? nowMs]));
  }

  async #supervise(): Promise<void> {
    const { clock, logger, settings } = this.#dependencies;
    const { signal } = this.#stop;
    const own = this.#connector.config['task.restart.enable']?.trim().toLowerCase();
    const backoff = { initialMs: settings.restartBackoffMs, maxMs: settings.restartBackoffMaxMs };
    const policy = new RestartPolicy(backoff, own === undefined ? settings.restartsFailed : own === 'true');

    while (!signal.aborted) {
      if (this.#target !== 'STARTED') {
        this.#showTarget();
        await this.#nextTarget();
        continue;
      }

      const startMs = clock.monotonicMs();
      const failure = await this.#runOnce().catch((error: unknown) => captureFailure(error, (text) => text));
      if (failure === undefined || signal.aborted) return;

      const { state, delayMs } = policy.onFailure(failure, clock.monotonicMs() - startMs);
      const where = isTask(this.job) ? this.job : { connector: this.job.connector };
      const fields = { ...where, error: failure.trace, ...(delayMs !== undefined && { restartsInMs: delayMs }) };
      logger[state === 'FAILED' ? 'error' : 'warn'](
        fields,
        `the ${isTask(this.job) ? 'task' : 'connector'} has failed`,
      );

      this.failures++;
      this.#setCauses([state === 'FAILED' ? 'failure' : 'restart']);
      this.report(state, failure.trace);
      if (delayMs === undefined) return;
      await withDeadline(clock, delayMs, this.#nextTarget(), () => {});
    }
  }

  /** Resolves when the target state changes, or when the job must stop. */
  #nextTarget(): Promise<void> {
    return new Promise((resolve) => {
      this.#onTargetChanged = resolve;
    });
  }

  async #runOnce(): Promise<Failure | undefined> {
    const { hosts, clock, logger, settings } = this.#dependencies;
    const { job } = this;
    const { signal } = this.#stop;
    const connector = this.#connector;
    const spec = hosts.createJobSpec(job, connector.config, connector.tasks[job.task]);

    const onStarted = (): void => {
      this.#hasStarted = true;
      this.#showTarget();
    };

    // While a job restarts, the error of its last run says more than a slow start does.
    const isRestart = this.#trace !== undefined;
    const onStalled = (stalls: readonly Stall[]): void => {
      this.#stalls = stalls;
      if (this.#target === 'STARTED' && (this.#hasStarted || !isRestart)) this.#showTarget();
    };

    const { link, close, onTasksChanged } = createJobLink(this.#dependencies, {
      spec,
      connector,
      signal,
      onStarted,
      onStalled,
    });
    this.#onTasksChanged = onTasksChanged;

    const host = hosts.open(spec, link, isTask(job));
    const late = Promise.withResolvers<undefined>();
    let timer: Timer | undefined;

    const stop = (): void => {
      host.stop();
      timer = clock.after(settings.stopTimeoutMs, () => {
        logger.error(
          { ...job },
          'a connector or task has not stopped within task.shutdown.graceful.timeout.ms, and is terminated',
        );
        late.resolve(undefined);
      });
    };

    signal.addEventListener('abort', stop);
    this.#host = host;
    try {
      return await Promise.race([host.run(), late.promise]);
    } finally {
      signal.removeEventListener('abort', stop);
      timer?.cancel();
      [this.#host, this.#hasStarted, this.#stalls] = [undefined, false, []];
      await Promise.all([host.dispose(), close()]);
    }
  }
}

/**
 * Returns the config topic offset that identifies a job's current configuration. The job restarts when this offset
 * changes.
 */
export const revisionOf = (job: Job, connector: ConnectorState): number =>
  isTask(job) ? connector.tasksRevision : connector.revision;
