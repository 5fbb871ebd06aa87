/**
 * Starts, stops and restarts the runs of a consumer. The states are `idle`, `running`, `restarting` (after a crash) and
 * `stopping` (while a run waits for its handlers).
 */
import type { Timer } from '@skarab/base';
import type { LocalMembers } from '../local-members.ts';
import { resolvedRetry } from '../retry.ts';
import { translatedError } from '../translated-error.ts';
import type { ConsumerRunConfig } from './consumer-config.ts';
import { GroupRun, type GroupRunDependencies } from './group-run.ts';

/** Represents one call of `run`. The same object is used for all automatic restarts after that call. */
interface Order {
  readonly config: ConsumerRunConfig;
}

export class RunSupervisor {
  readonly #deps: Omit<GroupRunDependencies, 'config' | 'onCrash'>;
  readonly #members: LocalMembers;
  /** The active call of `run`. It is cleared by `stop`, and by a crash that is not followed by a restart. */
  #order: Order | undefined;
  /** The current run. It stays set while it is ending, so that its handlers can commit. */
  #run: GroupRun | undefined;
  #ending: Promise<void> | undefined;
  /** Whether `run` was called while the last run was still ending. */
  #isQueued = false;
  #restart: Timer | undefined;

  constructor(deps: Omit<GroupRunDependencies, 'config' | 'onCrash'>, members: LocalMembers) {
    this.#deps = deps;
    this.#members = members;
  }

  get isStarted(): boolean {
    return this.#order !== undefined;
  }

  /**
   * The current run, or undefined between runs. If a new run is queued while the old run is still ending, this returns
   * the old run to its own handlers, and undefined to all other callers.
   */
  get current(): GroupRun | undefined {
    return this.#isQueued && this.#run?.isCaller !== true ? undefined : this.#run;
  }

  /**
   * Starts a run. The run is created synchronously, unless the previous run is still ending. Resolves when the consumer
   * has joined its group, or has stopped.
   */
  async run(config: ConsumerRunConfig): Promise<void> {
    const order = { config };
    const isCaller = this.#run?.isCaller === true;
    this.#order = order;
    if (this.#ending === undefined) return await this.#start(order);
    this.#isQueued = true;
    const started = this.#ending.then(() => this.#start(order));
    if (!isCaller) await started;
  }

  /**
   * Stops the run, and resolves when it has ended. If a handler calls this, the call resolves at once, because the run
   * ends only after that handler has returned.
   */
  async stop(): Promise<void> {
    const isCaller = this.#run?.isCaller === true;
    this.#order = undefined;
    this.#isQueued = false;
    this.#restart?.cancel();
    const ended = this.#end();
    if (!isCaller) await ended;
  }

  /** A promise that resolves when the run that is currently stopping has ended. Undefined if no run is stopping. */
  get ending(): Promise<void> | undefined {
    return this.#ending;
  }

  async #start(order: Order): Promise<void> {
    const { logger, emit, consumer } = this.#deps;
    if (this.#order !== order) return;
    this.#isQueued = false;
    logger.info('Starting', { groupId: consumer.groupId });
    try {
      const run: GroupRun = new GroupRun({
        ...this.#deps,
        config: order.config,
        onCrash: (error) => void this.#crash(error, order),
      });
      this.#run = run;
      this.#members.add(run);
      emit('CONNECT');
      await run.joined;
    } catch (error) {
      await this.#crash(translatedError(error), order);
    }
  }

  /** Ends the current run, if there is one. Never rejects. */
  #end(): Promise<void> | undefined {
    const run = this.#run;
    if (run === undefined) return undefined;
    const { logger, emit, consumer } = this.#deps;
    this.#ending ??= run
      .end()
      .catch(({ message }: Error) => logger.error(`Caught error when stopping the consumer: ${message}`))
      .then(() => {
        this.#members.delete(run);
        this.#run = undefined;
        this.#ending = undefined;
        emit('STOP');
        logger.info('Stopped', { groupId: consumer.groupId });
      });
    return this.#ending;
  }

  async #crash(error: Error, order: Order): Promise<void> {
    const { logger, emit, consumer, cluster } = this.#deps;
    const { groupId, retry } = consumer;
    const { retryCount, retryTime = resolvedRetry(retry).initialRetryTime } = error as {
      readonly retryCount?: number;
      readonly retryTime?: number;
    };
    logger.error(`Crash: ${error.name}: ${error.message}`, { groupId, retryCount, stack: error.stack });
    await this.#end();
    emit('DISCONNECT');

    const mayRestart = this.#order === order && (error.name === 'KafkaJSNumberOfRetriesExceeded' || isRetriable(error));
    const restart = mayRestart && (await this.#wantsRestart(error)) && this.#order === order;
    if (restart) {
      logger.error(`Restarting the consumer in ${retryTime}ms`, { retryCount, retryTime, groupId });
      this.#restart = cluster.clock.after(retryTime, () => void this.#start(order));
    } else if (this.#order === order) {
      // Clear `#order` before emitting the event, because the event's listeners may call `run` again.
      this.#order = undefined;
      logger.error('The consumer has stopped: listen to consumer.events.CRASH to run it again', { groupId });
    }

    emit('CRASH', { error, groupId, restart });
  }

  async #wantsRestart(error: Error): Promise<boolean> {
    const { logger, consumer } = this.#deps;
    try {
      return consumer.retry?.restartOnFailure === undefined || Boolean(await consumer.retry.restartOnFailure(error));
    } catch (cause) {
      logger.error('restartOnFailure has failed, so the consumer restarts', { error: String(cause) });
      return true;
    }
  }
}

function isRetriable(error: Error): boolean {
  if (error.cause instanceof Error) return isRetriable(error.cause);
  return (error as { readonly retriable?: boolean }).retriable === true;
}
