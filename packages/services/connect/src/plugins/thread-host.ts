/**
 * Runs a job in its own thread, together with its converters, transforms and Kafka clients. Records never cross between
 * threads.
 */
import { messageOf, startThread, type Timer } from '@skarab/base';
import type { Properties } from '@skarab/connector';
import { CallableThread, type ThreadCalls } from '@skarab/threads/calls';
import { ConnectError } from '../core/connect-error.ts';
import { captureFailure, type Failure } from '../core/restart-policy.ts';
import { createRedactor } from '../core/secrets.ts';
import type { Validation } from '../core/validation-report.ts';
import type { JobSpec, MetricSample, OffsetChanges, PluginHost, WorkerLink } from '../job/job-contract.ts';
import type { WorkerContext } from '../job/worker-context.ts';
import { pluginErrors, type ThreadSide, type WorkerSide } from './thread-contract.ts';

/**
 * Starts a plugin thread. Pending calls reject when the thread ends, even if it ends through an uncaught error or
 * `process.exit`.
 */
export function startPluginThread(served: Partial<WorkerSide>): { calls: ThreadCalls<ThreadSide>; end(): void } {
  const thread = startThread('plugin-thread', import.meta.url);
  // Register these listeners before any others. Pending calls then fail with the errors below, which name the plugin as
  // the cause.
  thread.on('error', (cause) =>
    calls.close(new Error(`The plugin has not caught an error: ${messageOf(cause)}`, { cause })),
  );
  thread.on('exit', (code) => calls.close(new Error(`The plugin has ended its thread, with the exit code ${code}`)));
  const calls = new CallableThread<ThreadSide>(thread, { methods: served, errors: pluginErrors });
  const end = (): void => {
    // Call `unref`, so that the thread cannot keep the process alive. A thread that is blocked in a system call cannot
    // be terminated until the call returns.
    thread.unref();
    void calls.terminate(new Error('The worker has terminated the plugin thread'));
  };
  return { calls, end };
}

const WATCH_INTERVAL_MS = 30_000;

export class ThreadHost implements PluginHost {
  readonly #thread: ReturnType<typeof startPluginThread>;
  readonly #loaded: Promise<void>;
  readonly #redact: (text: string) => string;
  #sampling: Promise<readonly MetricSample[]> | undefined;

  #watch: Timer | undefined;

  constructor(spec: JobSpec, { plugins, clock, logger }: WorkerContext, modules: readonly string[], link: WorkerLink) {
    const log: WorkerSide['log'] = (level, context, fields, message) => logger.child(context)[level](fields, message);
    const descriptions = plugins.entries.map(({ plugin: _, ...described }) => described);
    this.#redact = createRedactor(spec.secrets);
    this.#thread = startPluginThread({ ...link, log });
    this.#loaded = this.#thread.calls.call('load', spec, descriptions, modules);
    this.#loaded.catch(() => {});
    // Ping the thread periodically, because a blocked thread cannot report that it is blocked.
    const watch = (): void => {
      if (this.#sampling === undefined) this.metrics().catch(() => {});
      else logger.warn({ ...spec.job }, 'the thread of a plugin does not respond; a restart of the task ends it');
      this.#watch = clock.after(WATCH_INTERVAL_MS, watch);
    };
    this.#watch = clock.after(WATCH_INTERVAL_MS, watch);
  }

  async run(): Promise<Failure | undefined> {
    return this.#loaded
      .then(() => this.#thread.calls.call('run'))
      .catch((error: unknown) => captureFailure(error, this.#redact));
  }

  setPaused(isPaused: boolean): void {
    this.#loaded.then(() => this.#thread.calls.send('setPaused', isPaused)).catch(() => {});
  }

  stop(): void {
    this.#loaded.then(() => this.#thread.calls.send('stop')).catch(() => {});
  }

  /**
   * Samples the thread's metrics. Concurrent scrapes share one call, so that calls do not pile up behind a blocked
   * thread.
   */
  metrics(): Promise<readonly MetricSample[]> {
    this.#sampling ??= this.#callThread((calls) => calls.call('metrics')).finally(() => {
      this.#sampling = undefined;
    });
    return this.#sampling;
  }

  validate(stored: Properties): Promise<Validation> {
    return this.#callThread((calls) => calls.call('validate', stored));
  }

  checkOffsets(changes: OffsetChanges): Promise<boolean> {
    return this.#callThread((calls) => calls.call('checkOffsets', changes));
  }

  async dispose(): Promise<void> {
    this.#watch?.cancel();
    this.#thread.end();
  }

  async #callThread<Result>(call: (calls: ThreadCalls<ThreadSide>) => Promise<Result>): Promise<Result> {
    try {
      await this.#loaded;
      return await call(this.#thread.calls);
    } catch (error) {
      throw new ConnectError(error instanceof ConnectError ? error.status : 500, this.#redact(messageOf(error)));
    }
  }
}
