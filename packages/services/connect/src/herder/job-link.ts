/**
 * Implements `WorkerLink`, the interface that a running connector or task uses to call its worker. Each run has its own
 * link.
 */
import { backoffMs, ConcurrencyLimit, messageOf, StateError, sleep, withDeadline } from '@skarab/base';
import type { Properties } from '@skarab/connector';
import { type ConnectorState, needsTasks, stringProperties } from '../core/config-state.ts';
import { ConnectError, isRetriable } from '../core/connect-error.ts';
import { keyOf } from '../core/job.ts';
import { restorePlaceholders } from '../core/secrets.ts';
import type { JobSpec, Stall, WorkerLink } from '../job/job-contract.ts';
import type { ConnectorOffsets } from '../store/connector-offsets.ts';
import type { LeaderRequests } from './leader-requests.ts';
import type { WorkerDependencies } from './worker-dependencies.ts';

export interface LinkDependencies extends WorkerDependencies {
  readonly requests: LeaderRequests;
}

export interface LinkedRun {
  readonly spec: JobSpec;
  /** The connector's state when this run started. */
  readonly connector: ConnectorState;
  /** Aborts when the connector or task must stop. */
  readonly signal: AbortSignal;
  onStarted(): void;
  onStalled(stalls: readonly Stall[]): void;
}

export interface JobLink {
  readonly link: WorkerLink;
  /** Call this when a new generation of task configurations has been committed. */
  onTasksChanged(): void;
  close(): Promise<void>;
}

/**
 * How long a connector waits before it overwrites task configurations that it did not generate. Without the delay, the
 * connector and a zombie instance of it could overwrite each other in a tight loop.
 */
const REPAIR_DELAY_MS = 1000;
const BACKOFF = { initialMs: 100, maxMs: 10_000 };

/** Creates the link for one run. After `close`, calls from an abandoned job have no effect. */
export function createJobLink(dependencies: LinkDependencies, run: LinkedRun): JobLink {
  const { stores, requests, settings } = dependencies;
  const { spec, connector } = run;
  const { name } = connector;
  let opened: ConnectorOffsets | undefined;
  let isClosed = false;

  const offsets = (): ConnectorOffsets => {
    if (isClosed) throw new StateError('the task has ended');
    opened ??= stores.offsetsOf(spec);
    return opened;
  };

  const tasks = new PublishedTasks(dependencies, run);
  const latest = () => readLatestState(dependencies, run);
  const persist = <Result>(what: string, work: () => Promise<Result>) =>
    retryWhileRetriable(dependencies, run, what, work);

  const confirmOwnership = async (): Promise<void> => {
    const isCurrent = (await persist('read the config topic', latest))?.tasksRevision === connector.tasksRevision;
    if (!isCurrent || !dependencies.membership.jobs().some((job) => keyOf(job) === keyOf(spec.job)))
      throw new ConnectError(409, 'The task was revoked, or the connector has new tasks', { retriable: true });
  };

  const link: WorkerLink = {
    onStarted: () => void (isClosed || run.onStarted()),
    onStalled: (stalls) => void (isClosed || run.onStalled(stalls)),
    onTopic: (topic) => void (settings.tracksTopics && !isClosed && stores.statuses.addTopic(spec.job, topic)),
    publishTasks: (given) => tasks.publish(given),
    readOffsets: () => persist('read the offsets', () => unlessAborted(offsets().read(), run.signal)),
    writeOffsets: async (records) => offsets().write(records),
    copyOffsets: (records) => void (isClosed || offsets().copy(records)),
    fenceZombieTasks: async () => {
      await persist('fence the zombie tasks', async () => {
        await unlessAborted(offsets().open(), run.signal);
        if ((await latest())?.needsFencing === true) await requests.send('fence', name);
      });
      await confirmOwnership();
    },
    confirmOwnership,
  };

  const close = async (): Promise<void> => {
    isClosed = true;
    tasks.forget();
    if (opened !== undefined) await withDeadline(dependencies.clock, settings.stopTimeoutMs, opened.close(), () => {});
  };
  return { link, close, onTasksChanged: () => void tasks.repair() };
}

/**
 * Keeps the task configurations in the config topic equal to the ones that the connector last generated. The stored
 * configurations can be wrong or missing if a leader dies or stalls in the middle of a write.
 */
class PublishedTasks {
  readonly #dependencies: LinkDependencies;
  readonly #run: LinkedRun;
  readonly #writes = new ConcurrencyLimit(1);
  #wanted: readonly Properties[] | undefined;
  #isRepairDue = false;

  constructor(dependencies: LinkDependencies, run: LinkedRun) {
    this.#dependencies = dependencies;
    this.#run = run;
  }

  publish(given: readonly Properties[]): Promise<void> {
    const { spec, connector } = this.#run;
    const configs = { stored: connector.config, resolved: spec.config };
    this.#wanted = given.map((task) => stringProperties(restorePlaceholders(task, configs, spec.secrets)));
    return this.#write();
  }

  async repair(): Promise<void> {
    const { clock, logger } = this.#dependencies;
    const { signal, spec } = this.#run;
    if (this.#wanted === undefined || this.#isRepairDue) return;
    this.#isRepairDue = true;
    await sleep(clock, REPAIR_DELAY_MS, signal);
    this.#isRepairDue = false;
    await this.#write().catch((error: unknown) => {
      if (!signal.aborted) logger.error({ ...spec.job, error: messageOf(error) }, 'cannot store the tasks again');
    });
  }

  /** Forgets the generated task configurations, so that they are not stored after the connector has stopped. */
  forget(): void {
    this.#wanted = undefined;
  }

  #write(): Promise<void> {
    const { name, revision } = this.#run.connector;
    const attempt = async (): Promise<void> => {
      const current = await readLatestState(this.#dependencies, this.#run);
      // Skip the write if the connector's configuration has changed, because this run is about to be stopped.
      if (this.#wanted !== undefined && current?.revision === revision && needsTasks(current, this.#wanted))
        await this.#dependencies.requests.send('tasks', name, this.#wanted);
    };
    return this.#writes.run(() => retryWhileRetriable(this.#dependencies, this.#run, 'store the tasks', attempt));
  }
}

async function readLatestState(
  { stores }: WorkerDependencies,
  { connector, signal }: LinkedRun,
): Promise<ConnectorState | undefined> {
  await unlessAborted(stores.configLog.readToEnd(), signal);
  return stores.config.get(connector.name);
}

/** Awaits a read, but rejects immediately if the signal aborts. The read itself is not cancelled. */
function unlessAborted<Result>(read: Promise<Result>, signal: AbortSignal): Promise<Result> {
  const { promise, resolve, reject } = Promise.withResolvers<Result>();
  const onAbort = (): void => reject(signal.reason);
  signal.addEventListener('abort', onAbort);
  void read.then(resolve, reject).finally(() => signal.removeEventListener('abort', onAbort));
  return promise;
}

/**
 * Retries `work` with backoff while its errors are retriable.
 *
 * @throws any non-retriable error.
 * @throws AbortError once the job must stop.
 */
async function retryWhileRetriable<Result>(
  { clock, logger }: WorkerDependencies,
  { spec, signal }: LinkedRun,
  what: string,
  work: () => Promise<Result>,
): Promise<Result> {
  for (let failures = 0; ; failures++) {
    try {
      signal.throwIfAborted();
      return await work();
    } catch (error) {
      signal.throwIfAborted();
      if (!isRetriable(error)) throw error;
      logger.warn({ ...spec.job, error: messageOf(error) }, `cannot ${what} yet, retrying`);
      await sleep(clock, backoffMs(BACKOFF, failures), signal);
    }
  }
}
