/**
 * The state of one run of a connector or task: its stop signal, first failure, metrics, and the resources to release.
 */
import { setMaxListeners } from 'node:events';
import { type Clock, type Logger, StateError, type Timer } from '@skarab/base';
import type { Kafka } from '@skarab/client';
import {
  type ConnectorContext,
  type PluginContext,
  type PluginIdentity,
  type PluginSettings,
  type Properties,
  readSettings,
  type Sample,
} from '@skarab/connector';
import { type ClientKind, checkCredentials, clientProperties } from '../core/client-properties.ts';
import { isTask } from '../core/job.ts';
import { CONNECTOR_TYPES, isFileConnector, type PluginCatalogue } from '../core/plugin-catalogue.ts';
import { captureFailure, type Failure } from '../core/restart-policy.ts';
import { createRedactor } from '../core/secrets.ts';
import { checkUrl, resolveFile } from '../plugins/allowlist.ts';
import type { JobSpec, MetricSample, WorkerLink } from './job-contract.ts';
import { redactingLogger } from './redacting-logger.ts';
import { Stalls } from './stalls.ts';
import { createKafka, type WorkerContext } from './worker-context.ts';

type ReadMetric = () => number | Iterable<Sample>;

interface Client {
  close(options: { timeoutMs: number }): Promise<void>;
}

/** A stopping sink may use this fraction of the graceful shutdown timeout to flush. */
const FLUSH_FRACTION = 0.8;
const METRIC_NAME = /^[a-zA-Z_]\w*$/;

export class JobScope {
  readonly spec: JobSpec;
  readonly link: WorkerLink;
  readonly plugins: PluginCatalogue;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly redact: (text: string) => string;
  readonly stalls: Stalls;
  /** Resolves when `signal` is aborted. */
  readonly stopping: Promise<void>;
  /** The error that caused the job to stop, if any. */
  failure: Failure | undefined;
  isPaused = false;
  onPauseChanged: (() => void) | undefined;
  /**
   * Whether a stop aborts the plugin's signal only after a delay, so that the plugin can flush first. It is set for
   * sink tasks.
   */
  flushesOnStop = false;
  readonly #workerContext: WorkerContext;
  readonly #stop = new AbortController();
  readonly #pluginStop = new AbortController();
  readonly #metrics = new Map<string, Pick<MetricSample, 'help' | 'type'> & { read: ReadMetric }>();
  readonly #releases: (() => unknown)[] = [];
  readonly #clients: Client[] = [];
  #resumed = Promise.withResolvers<void>();
  #finishing: Timer | undefined;
  #isDisposed = false;

  constructor(spec: JobSpec, workerContext: WorkerContext, link: WorkerLink) {
    const { job, config, secrets } = spec;
    const className = config['connector.class'];
    const fields = {
      component: workerContext.plugins.find(className, CONNECTOR_TYPES) && className,
      connector: job.connector,
      ...(isTask(job) && { task: job.task }),
    };
    this.spec = spec;
    this.link = link;
    this.plugins = workerContext.plugins;
    this.clock = workerContext.clock;
    this.redact = createRedactor(secrets);
    this.stalls = new Stalls(this.clock, this.redact, (stalls) => link.onStalled(stalls));
    this.logger = redactingLogger(workerContext.logger.child(fields), this.redact);
    this.#workerContext = { ...workerContext, logger: this.logger };
    this.stopping = new Promise((resolve) => this.signal.addEventListener('abort', () => resolve()));
    setMaxListeners(0, this.#pluginStop.signal);
  }

  /** Aborts when the job must stop or has failed. */
  get signal(): AbortSignal {
    return this.#stop.signal;
  }

  /**
   * Whether the plugin's signal has been aborted. After that, a call into the plugin may return without having finished
   * its work, so its result must not be trusted.
   */
  get isInterrupted(): boolean {
    return this.#pluginStop.signal.aborted;
  }

  stop(): void {
    if (this.signal.aborted) return;
    this.#stop.abort();
    this.stalls.close();
    this.#resumed.resolve();
    if (!this.flushesOnStop) this.#pluginStop.abort();
    else
      this.#finishing = this.clock.after(this.spec.worker.settings.stopTimeoutMs * FLUSH_FRACTION, () =>
        this.interrupt(),
      );
  }

  interrupt(): void {
    this.#finishing?.cancel();
    this.#pluginStop.abort();
  }

  readonly fail = (error: unknown): void => {
    if (!this.signal.aborted) this.failure = captureFailure(error, this.redact);
    else if ((error as Error | null)?.name !== 'AbortError') this.logger.warn({ error }, 'an error while stopping');
    this.stop();
  };

  setPaused(isPaused: boolean): void {
    if (isPaused === this.isPaused || this.signal.aborted) return;
    this.isPaused = isPaused;
    if (isPaused) this.#resumed = Promise.withResolvers();
    else this.#resumed.resolve();
    this.onPauseChanged?.();
  }

  /** Waits while the job is paused. Resolves with false if it must stop. */
  async mayContinue(): Promise<boolean> {
    while (this.isPaused && !this.signal.aborted) await this.#resumed.promise;
    return !this.signal.aborted;
  }

  /**
   * Creates the context for a converter, transform or predicate.
   *
   * @throws ConfigError
   */
  pluginContext<Table extends PluginSettings>(
    plugin: PluginIdentity<Table>,
    properties: Properties,
  ): PluginContext<Table> {
    return { settings: readSettings(plugin.settings, properties), properties, logger: this.logger, clock: this.clock };
  }

  /**
   * Creates the context for a connector or task.
   *
   * @throws ConfigError
   */
  connectorContext<Table extends PluginSettings>(plugin: PluginIdentity<Table>): ConnectorContext<Table> {
    return {
      ...this.pluginContext(plugin, this.spec.properties),
      name: this.spec.job.connector,
      signal: this.#pluginStop.signal,
      random: this.#workerContext.random,
      metrics: {
        gauge: (name, help, read) => this.addMetric('gauge', name, help, read),
        counter: (name, help, read) => this.addMetric('counter', name, help, read),
      },
      reportStall: this.stalls.report,
      resolveFile: (path) => resolveFile(path, isFileConnector(plugin.className), this.spec.worker.settings),
      dataDirectory: this.spec.worker.settings.dataDirectory || undefined,
      checkUrl: (...args) => checkUrl(this.spec.worker.settings, ...args),
      kafka: (properties) => createKafka(this.#workerContext, checkCredentials(properties, this.spec.worker)),
    };
  }

  /**
   * Returns a `Kafka` for one kind of client, configured from the worker's properties and the connector's overrides.
   *
   * @throws ConfigError
   */
  kafkaFor(kind: ClientKind, defaults: Properties): Kafka {
    return createKafka(this.#workerContext, clientProperties(kind, this.spec.config, this.spec.worker, defaults));
  }

  /** Runs the plugin's `start`, and reports a stall while that takes too long. */
  start<Task>(work: () => Task | Promise<Task>): Promise<Task> {
    return this.stalls.watch(
      'start',
      () => "The task is still starting. The worker's log says what it waits for.",
    )(work);
  }

  /** Returns the `client.id` property for one of the job's clients, such as `connector-producer-orders-0`. */
  clientId(role: string): Properties {
    return { 'client.id': `connector-${role}-${this.spec.job.connector}-${this.spec.job.task}` };
  }

  addMetric(type: MetricSample['type'], name: string, help: string, read: ReadMetric): void {
    if (!METRIC_NAME.test(name)) throw new StateError(`${name} is not a valid name of a metric`);
    this.#metrics.set(name, { help, type, read });
  }

  samples(): MetricSample[] {
    return [...this.#metrics].flatMap(([name, { help, type, read }]) => {
      try {
        const found = read();
        const samples: Sample[] = typeof found === 'number' ? [[{}, found]] : [...found];
        return samples.map(([labels, value]) => ({ name, help, type, labels, value }));
      } catch (error) {
        this.logger.warn({ name, error }, 'cannot read a metric');
        return [];
      }
    });
  }

  /** Registers a cleanup function for the end of the job. Cleanup functions run in reverse order of registration. */
  defer(release: () => unknown): void {
    this.#releases.push(release);
  }

  /** Registers a Kafka client to be closed at the end of the job, even if the plugin hangs. */
  own<Owned extends Client>(client: Owned): Owned {
    this.#clients.push(client);
    if (this.#isDisposed) void this.dispose();
    return client;
  }

  async release(): Promise<void> {
    this.stop();
    this.interrupt();
    for (const release of this.#releases.splice(0).reverse()) await (async () => release())().catch(this.fail);
    await this.dispose();
  }

  async dispose(): Promise<void> {
    this.#isDisposed = true;
    this.stop();
    this.interrupt();
    await Promise.allSettled(this.#clients.splice(0).map((client) => client.close({ timeoutMs: 0 })));
  }
}
