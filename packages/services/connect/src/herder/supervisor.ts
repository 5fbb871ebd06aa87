/**
 * Reconciles the connectors and tasks that run on this worker with its assignment. It compares actual and desired state
 * after every change, so it cannot miss an event.
 */
import type { RestartScope } from '../core/config-records.ts';
import type { ConnectorState } from '../core/config-state.ts';
import { isTask, type Job, keyOf } from '../core/job.ts';
import { isInRestartScope } from '../core/views.ts';
import type { LinkDependencies } from './job-link.ts';
import { revisionOf, SupervisedJob } from './supervised-job.ts';

export class Supervisor {
  readonly #dependencies: LinkDependencies;
  readonly #running = new Map<string, SupervisedJob>();
  readonly #stopping = new Map<SupervisedJob, Promise<void>>();
  #isClosed = false;

  constructor(dependencies: LinkDependencies) {
    this.#dependencies = dependencies;
  }

  jobs(): SupervisedJob[] {
    return [...this.#running.values()];
  }

  has(job: Job): boolean {
    return this.#running.has(keyOf(job));
  }

  reconcile(): void {
    const wanted = this.#wanted();
    for (const [key, running] of this.#running) {
      const connector = wanted.get(key)?.connector;
      if (connector !== undefined && revisionOf(running.job, connector) === running.revision) running.update(connector);
      else void this.#stopJob(running);
    }
    for (const [key, { job, connector }] of wanted) {
      if (this.#running.has(key)) continue;
      if (!isTask(job)) this.#dependencies.stores.cipher?.warnIfReadable(connector, this.#dependencies.logger);
      const isPredecessor = (previous: Job): boolean =>
        previous.connector === job.connector && isTask(previous) === isTask(job);
      const predecessors = [...this.#stopping].flatMap(([previous, stopped]) =>
        isPredecessor(previous.job) ? [stopped] : [],
      );
      this.#running.set(key, new SupervisedJob(this.#dependencies, job, connector, Promise.all(predecessors)));
    }
  }

  /** Reconciles, and resolves when all revoked jobs have stopped and their statuses are stored. */
  async settle(): Promise<void> {
    this.reconcile();
    if (this.#stopping.size === 0) return;
    await Promise.all(this.#stopping.values());
    await this.#dependencies.stores.statuses.flush();
  }

  /** Restarts a job. Resolves when the old run has stopped and the new one is starting. */
  async restart(job: Job): Promise<void> {
    const running = this.#running.get(keyOf(job));
    if (running === undefined) return;
    running.report('RESTARTING');
    const stopped = this.#stopJob(running);
    this.reconcile();
    await stopped;
  }

  restartAll(connector: string, scope: RestartScope): void {
    for (const { job, state } of this.jobs())
      if (job.connector === connector && isInRestartScope(job, state, scope)) void this.restart(job);
  }

  /**
   * Rewrites a job's status if a previous owner has overwritten it. Otherwise, compaction would keep the previous
   * owner's stale record.
   */
  repairStatus(job: Job): void {
    const { stores, workerId, membership } = this.#dependencies;
    const last = stores.statuses.table.lastOf(job);
    if (last?.workerId !== workerId && (last?.generation ?? -1) <= membership.generation && stores.config.has(job))
      this.#running.get(keyOf(job))?.report();
  }

  close(): Promise<void> {
    this.#isClosed = true;
    return this.settle();
  }

  /**
   * Returns the jobs that should run on this worker. Tasks with new configurations are left out until the next
   * rebalance, in which all workers stop the previous tasks.
   */
  #wanted(): Map<string, { job: Job; connector: ConnectorState }> {
    const { membership, stores } = this.#dependencies;
    const wanted = new Map<string, { job: Job; connector: ConnectorState }>();
    for (const job of this.#isClosed ? [] : membership.jobs()) {
      const connector = stores.config.get(job.connector);
      if (connector === undefined || !stores.config.has(job)) continue;
      if (!isTask(job) || connector.tasksRevision <= membership.offset) wanted.set(keyOf(job), { job, connector });
    }
    return wanted;
  }

  #stopJob(running: SupervisedJob): Promise<void> {
    const { stores } = this.#dependencies;
    const { job } = running;
    this.#running.delete(keyOf(job));
    running.stop();
    const stopped = running.ended.then(() => {
      this.#stopping.delete(running);
      if (this.has(job)) return;
      if (stores.config.has(job)) return running.report('UNASSIGNED');
      stores.statuses.put(job, undefined);
      if (stores.config.get(job.connector) === undefined) stores.statuses.clearTopics(job.connector);
    });
    this.#stopping.set(running, stopped);
    return stopped;
  }
}
