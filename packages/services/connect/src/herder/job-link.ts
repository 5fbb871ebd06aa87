/** Serves what one run of a job asks of its worker. */
import { backoffMs, StateError, sleep, withDeadline } from '@skarab/base';
import { type ConnectorState, needsTasks } from '../core/config-state.ts';
import { ConnectError, isRetriable, messageOf } from '../core/connect-error.ts';
import { keyOf } from '../core/job.ts';
import { restorePlaceholders } from '../core/secrets.ts';
import type { JobSpec, WorkerLink } from '../job/job-contract.ts';
import type { ConnectorOffsets } from '../store/connector-offsets.ts';
import type { LeaderRequests } from './leader-requests.ts';
import type { WorkerParts } from './worker-parts.ts';

export interface LinkParts extends WorkerParts {
  readonly requests: LeaderRequests;
}

export interface LinkedRun {
  readonly spec: JobSpec;
  /** The connector as it was when the run began. */
  readonly connector: ConnectorState;
  /** Is aborted when the job must stop. */
  readonly signal: AbortSignal;
  onStarted(): void;
}

const BACKOFF = { initialMs: 100, maxMs: 10_000 };

/** After `close`, a job that was abandoned can change nothing any more. */
export function linkOf(parts: LinkParts, run: LinkedRun): { link: WorkerLink; close(): Promise<void> } {
  const { stores, requests, settings } = parts;
  const { spec, connector } = run;
  const { name } = connector;
  let opened: ConnectorOffsets | undefined;
  let isClosed = false;
  const offsets = (): ConnectorOffsets => {
    if (isClosed) throw new StateError('the task has ended');
    opened ??= stores.offsetsOf(spec);
    return opened;
  };
  const latest = async (): Promise<ConnectorState | undefined> => {
    await unlessAborted(stores.configLog.readToEnd(), run.signal);
    return stores.config.get(name);
  };
  const persist = <Result>(what: string, work: () => Promise<Result>) => persistently(parts, run, what, work);
  const confirmOwnership = async (): Promise<void> => {
    const isCurrent = (await persist('read the config topic', latest))?.tasksRevision === connector.tasksRevision;
    if (!isCurrent || !parts.membership.jobs().some((job) => keyOf(job) === keyOf(spec.job)))
      throw new ConnectError(409, 'The task was revoked, or the connector has new tasks', { retriable: true });
  };
  const link: WorkerLink = {
    onStarted: () => void (isClosed || run.onStarted()),
    onTopic: (topic) => void (settings.tracksTopics && !isClosed && stores.statuses.addTopic(spec.job, topic)),
    publishTasks: (given) => {
      const tasks = given.map((task) =>
        restorePlaceholders(task, { stored: connector.config, resolved: spec.config }, spec.secrets),
      );
      return persist('store the tasks', async () => {
        const current = await latest();
        // If the connector has changed, this run is about to be stopped.
        if (current?.revision === connector.revision && needsTasks(current, tasks))
          await requests.send('tasks', name, tasks);
      });
    },
    readOffsets: () => persist('read the offsets', () => unlessAborted(offsets().read(), run.signal)),
    writeOffsets: async (records) => offsets().write(records),
    copyOffsets: (records) => void (isClosed || offsets().copy(records)),
    fenceFormerTasks: async () => {
      await persist('fence the former tasks', async () => {
        await unlessAborted(offsets().open(), run.signal);
        if ((await latest())?.needsFencing === true) await requests.send('fence', name);
      });
      await confirmOwnership();
    },
    confirmOwnership,
  };
  const close = async (): Promise<void> => {
    isClosed = true;
    if (opened !== undefined) await withDeadline(parts.clock, settings.stopTimeoutMs, opened.close(), () => {});
  };
  return { link, close };
}

/** Ends the wait for a read at once when the job must stop. The read itself goes on. */
function unlessAborted<Result>(read: Promise<Result>, signal: AbortSignal): Promise<Result> {
  const { promise, resolve, reject } = Promise.withResolvers<Result>();
  const onAbort = (): void => reject(signal.reason);
  signal.addEventListener('abort', onAbort);
  void read.then(resolve, reject).finally(() => signal.removeEventListener('abort', onAbort));
  return promise;
}

/** Repeats `work` while its errors are retriable. Errors: any other one; AbortError once the job must stop. */
async function persistently<Result>(
  { clock, logger }: WorkerParts,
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
