/** Prepares the configuration of a job, and decides in which thread its plugins run. */
import { ConcurrencyLimit, StateError, withDeadline } from '@skarab/base';
import type { ConfigProvider } from '@skarab/config';
import type { Properties } from '@skarab/connector';
import { ConnectError } from '../core/connect-error.ts';
import { pluginUses, type WorkerProfile } from '../core/connector-config.ts';
import { connectorJob, type Job } from '../core/job.ts';
import { LiteralSecrets } from '../core/literal-secrets.ts';
import { type CatalogueEntry, CONNECTOR_TYPES, isFileConnector } from '../core/plugin-catalogue.ts';
import { addPasswords, resolvePlaceholders } from '../core/secrets.ts';
import type { JobSpec, PluginHost, WorkerLink } from '../job/job-contract.ts';
import { LocalHost } from '../job/local-host.ts';
import type { WorkerContext } from '../job/worker-context.ts';
import { checkAllowlist } from './allowlist.ts';
import { BUILT_IN } from './built-in-plugins.ts';
import { ThreadHost } from './thread-host.ts';

/**
 * The timeout for validation and similar plugin calls. It is shorter than the time another worker waits for a forwarded
 * request.
 */
const ONE_OFF_CALL_TIMEOUT_MS = 25_000;
const MAX_ONE_OFF_CALLS = 8;
const MAX_WAITING_ONE_OFF_CALLS = 1000;

const throwNotRunning = (): never => {
  throw new StateError('only a running connector or task can do that');
};
const NO_LINK: WorkerLink = {
  onStarted: throwNotRunning,
  onStalled: () => {},
  onTopic: throwNotRunning,
  publishTasks: throwNotRunning,
  readOffsets: throwNotRunning,
  writeOffsets: throwNotRunning,
  copyOffsets: throwNotRunning,
  fenceZombieTasks: throwNotRunning,
  confirmOwnership: throwNotRunning,
};

export class PluginHosts {
  readonly workerContext: WorkerContext;
  readonly secrets: LiteralSecrets;
  readonly #worker: WorkerProfile;
  readonly #providers: ReadonlyMap<string, ConfigProvider>;
  readonly #oneOffCalls = new ConcurrencyLimit(MAX_ONE_OFF_CALLS);

  constructor(workerContext: WorkerContext, worker: WorkerProfile, providers: ReadonlyMap<string, ConfigProvider>) {
    this.workerContext = workerContext;
    this.secrets = new LiteralSecrets(workerContext.plugins, worker, providers.keys());
    this.#worker = worker;
    this.#providers = providers;
  }

  get isStandalone(): boolean {
    return this.#worker.cluster === undefined;
  }

  connectorOf(config: Properties): CatalogueEntry | undefined {
    return this.workerContext.plugins.find(config['connector.class'], CONNECTOR_TYPES);
  }

  /**
   * Builds a job's specification, and resolves its placeholders again, because their values may have changed.
   *
   * @throws ConfigError if a config provider fails, or if a file or URL is not allowed.
   */
  createJobSpec(job: Job, stored: Properties, storedTask?: Properties): JobSpec {
    const secrets = new Map<string, string>();
    const config = resolvePlaceholders(stored, this.#providers, secrets);
    const properties = storedTask === undefined ? config : resolvePlaceholders(storedTask, this.#providers, secrets);
    const readsFiles = isFileConnector(this.connectorOf(config)?.className ?? '');
    for (const all of [config, properties]) checkAllowlist(all, readsFiles, this.#worker.settings);
    const isSecret = this.secrets.secretPredicate(config);
    for (const all of [config, properties, this.#worker.properties]) addPasswords(all, isSecret, secrets);
    return { job, config, properties, secrets, worker: this.#worker };
  }

  /**
   * Creates the host for a job. It runs in its own thread if any of its plugins comes from `plugin.path`, or needs one.
   * The caller must dispose of it.
   */
  open(spec: JobSpec, link: WorkerLink, usesStages: boolean): PluginHost {
    const { plugins } = this.workerContext;
    const stages = usesStages ? pluginUses(spec.config, spec.worker) : [];
    const entries = [
      this.connectorOf(spec.config),
      ...stages.map(({ className, type }) => plugins.find(className, [type])),
    ];
    const modules = [...new Set(entries.flatMap((entry) => entry?.module ?? []))];
    return modules.length === 0 && !(usesStages && this.#needsThread(entries))
      ? new LocalHost(spec, this.workerContext, link)
      : new ThreadHost(spec, this.workerContext, modules, link);
  }

  /** A `Kafka` object or a plugin that an application has passed to an embedded worker cannot move to a thread. */
  #needsThread(entries: readonly (CatalogueEntry | undefined)[]): boolean {
    const plugins = entries.flatMap((entry) => entry?.plugin ?? []);
    const canMove = 'bootstrap.servers' in this.#worker.properties && plugins.every((one) => BUILT_IN.includes(one));
    return canMove && plugins.some((one) => 'needsThread' in one && one.needsThread);
  }

  /**
   * Makes a one-off plugin call, such as validation, in a temporary host.
   *
   * @throws the errors of `ask`.
   * @throws ConnectError if it times out.
   */
  async callOnce<Result>(
    name: string,
    stored: Properties,
    ask: (host: PluginHost) => Promise<Result>,
  ): Promise<Result> {
    if (this.#oneOffCalls.waitingCount >= MAX_WAITING_ONE_OFF_CALLS)
      throw new ConnectError(503, 'Too many validations are pending. Try again later.');

    return this.#oneOffCalls.run(async () => {
      const host = this.open(this.createJobSpec(connectorJob(name), stored), NO_LINK, true);
      try {
        return await withDeadline(this.workerContext.clock, ONE_OFF_CALL_TIMEOUT_MS, ask(host), (): never => {
          throw new ConnectError(
            500,
            `Request timed out. The connector has not responded within ${ONE_OFF_CALL_TIMEOUT_MS} ms.`,
          );
        });
      } finally {
        await host.dispose();
      }
    });
  }
}
