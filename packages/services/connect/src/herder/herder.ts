/** The herder, which implements all operations on a cluster's connectors. The REST API is a thin layer over it. */
import { ConfigError } from '@skarab/base';
import { HIDDEN } from '@skarab/config';
import type { Properties } from '@skarab/connector';
import { configRecords, type RestartScope, type TargetState } from '../core/config-records.ts';
import { ConnectError, WrongWorkerError } from '../core/connect-error.ts';
import { connectorJob, isTask, type Job } from '../core/job.ts';
import { CONNECTOR_TYPES, type PluginCatalogue } from '../core/plugin-catalogue.ts';
import type { Validation } from '../core/validation-report.ts';
import {
  type ConnectorInfo,
  type ConnectorStatus,
  type ConnectorType,
  isInRestartScope,
  stateView,
  type TaskStateView,
} from '../core/views.ts';
import type { LinkDependencies } from './job-link.ts';
import type { Leader } from './leader.ts';
import { type ConnectorOffset, OffsetAdmin } from './offset-admin.ts';
import type { Supervisor } from './supervisor.ts';
import type { WorkerRequest } from './worker-request.ts';

/** The options of `Herder.put`. */
export interface PutOptions {
  /** Whether an existing connector with the same name may be replaced. Default: true. */
  readonly mayReplace?: boolean;
  /** The connector's target state. By default, a new connector runs, and an existing one keeps its state. */
  readonly target?: TargetState | undefined;
}

/**
 * The maximum length of a connector name. A limit is needed because the group protocol encodes names as strings of
 * limited length.
 */
const MAX_NAME_LENGTH = 1000;

/**
 * Manages the connectors of a cluster through one worker. Errors are `ConnectError`s with the REST API's status. An
 * operation that needs the leader, or the owner of a task, fails on other workers with `WrongWorkerError`.
 */
export class Herder {
  readonly #dependencies: LinkDependencies;
  readonly #leader: Leader;
  readonly #supervisor: Supervisor;
  readonly #offsets: OffsetAdmin;

  /** @internal Use `ConnectWorker.start` instead. */
  constructor(dependencies: LinkDependencies, leader: Leader, supervisor: Supervisor) {
    this.#dependencies = dependencies;
    this.#leader = leader;
    this.#supervisor = supervisor;
    this.#offsets = new OffsetAdmin(dependencies, leader, supervisor);
  }

  /** Whether this worker leads its group. */
  get isLeader(): boolean {
    return this.#dependencies.membership.isLeader;
  }

  /** The plugins that this worker has. */
  get plugins(): PluginCatalogue {
    return this.#dependencies.hosts.workerContext.plugins;
  }

  /** Resolves when this worker has read the config topic to its end, and so sees all earlier changes. */
  refresh(): Promise<void> {
    return this.#dependencies.stores.configLog.readToEnd();
  }

  /** Returns the names of all connectors. */
  connectors(): string[] {
    return this.#dependencies.stores.config.names();
  }

  /**
   * Returns a connector's configuration and task IDs. Placeholders are unresolved, and literal secrets are masked as
   * `[hidden]`.
   */
  info(name: string): ConnectorInfo {
    const { config, tasks } = this.#leader.existing(name);
    const jobs = tasks.map((_, task) => ({ connector: name, task }));
    return { name, config: this.redactSecrets(config), tasks: jobs, type: this.#typeOf(config) };
  }

  /** Returns the configurations of a connector's tasks. */
  tasks(name: string): { readonly id: Job; readonly config: Properties }[] {
    const { config, tasks } = this.#leader.existing(name);
    const { secrets } = this.#dependencies.hosts;
    return tasks.map((own, task) => ({ id: { connector: name, task }, config: secrets.redactSecrets(config, own) }));
  }

  /** Masks the literal secrets of a configuration. @internal */
  redactSecrets(config: Properties): Properties {
    return this.#dependencies.hosts.secrets.redactSecrets(config);
  }

  /** Replaces each `[hidden]` with the connector's stored value for that setting. @internal */
  async restoreSecrets(name: string, given: Properties): Promise<Properties> {
    const { hosts, stores } = this.#dependencies;
    if (Object.values(given).includes(HIDDEN)) await this.refresh();
    return hosts.secrets.restoreSecrets(given, stores.config.get(name)?.config);
  }

  /**
   * Returns the states of a connector and its tasks. It fails with 404 until the connector's worker has reported a
   * state.
   */
  status(name: string): ConnectorStatus {
    const { table } = this.#dependencies.stores.statuses;
    const missing = `No status found for connector ${name}`;
    const { config, tasks } = this.#leader.existing(name, missing);
    const status = table.get(connectorJob(name));
    if (status === undefined) throw new ConnectError(404, missing);
    const reported = tasks.map((_, task) => ({ connector: name, task })).filter((job) => table.get(job) !== undefined);
    return {
      name,
      connector: stateView(status),
      tasks: reported.map((job) => this.taskStatus(job)),
      type: this.#typeOf(config),
    };
  }

  /** Returns the state of a task. */
  taskStatus(job: Job): TaskStateView {
    const { statuses, config } = this.#dependencies.stores;
    const status = isTask(job) && config.has(job) ? statuses.table.get(job) : undefined;
    if (status === undefined) throw new ConnectError(404, `No status found for task ${job.connector}-${job.task}`);
    return { id: job.task, ...stateView(status) };
  }

  /** Returns the topics that a connector has used since its creation, or since `resetTopics`. */
  topics(name: string): string[] {
    this.#checkTracking();
    return [...this.#dependencies.stores.statuses.table.topicsOf(name)];
  }

  /** Resets the set of active topics that is tracked for a connector. */
  async resetTopics(name: string): Promise<void> {
    this.#checkTracking();
    if (!this.#dependencies.settings.allowsTopicReset) throw new ConnectError(403, 'Topic tracking reset is disabled.');
    this.#dependencies.stores.statuses.clearTopics(name);
    await this.#dependencies.stores.statuses.flush();
  }

  /**
   * Validates a configuration, and returns the errors per setting. It throws 400 only in these cases:
   *
   * - The connector class is missing or unknown.
   * - A config provider fails.
   * - A value is `[hidden]`, but there is no stored secret for it.
   */
  async validate(given: Properties): Promise<Validation> {
    const { hosts } = this.#dependencies;
    const config = await this.restoreSecrets(given['name'] ?? '', given);
    const secrets = hosts.secrets.namesIn(config);
    const className = config['connector.class'];
    if (className === undefined)
      throw new ConnectError(400, 'Connector config contains no connector type: set connector.class');
    try {
      this.plugins.require('connector.class', className, CONNECTOR_TYPES);
      const result = await hosts.callOnce(config['name'] ?? '', config, (host) => host.validate(config));
      for (const { value } of result.configs) if (secrets.includes(value.name)) value.value = HIDDEN;
      return result;
    } catch (error) {
      throw error instanceof ConfigError ? new ConnectError(400, error.message) : error;
    }
  }

  /**
   * Validates a configuration, and creates or replaces its connector. The value `[hidden]` keeps a stored secret. Only
   * the leader can serve this call.
   */
  put(name: string, given: Properties, options: PutOptions = {}): Promise<{ isNew: boolean; info: ConnectorInfo }> {
    return this.#put(name, given, options);
  }

  /** Implements `put`. If `revision` is given, it fails with 409 when the connector has changed during validation. */
  async #put(name: string, given: Properties, options: PutOptions & { readonly revision?: number }) {
    const { mayReplace = true, target, revision } = options;
    if ((given['name'] ?? name) !== name)
      throw new ConnectError(
        400,
        `Connector name configuration (${given['name']}) doesn't match connector name in the URL (${name})`,
      );

    if (name.length > MAX_NAME_LENGTH)
      throw new ConnectError(400, `The name of a connector has at most ${MAX_NAME_LENGTH} characters`);
    this.#leader.check();
    const config = { ...(await this.restoreSecrets(name, given)), name };
    throwIfInvalid((await this.validate(config)).configs.flatMap(({ value }) => value.errors));

    return this.#leader.change(async (append) => {
      const known = this.#dependencies.stores.config.get(name);
      if (known !== undefined && !mayReplace) throw new ConnectError(409, `Connector ${name} already exists`);
      if (revision !== undefined && this.#leader.existing(name).revision !== revision)
        throw new ConnectError(409, `Connector ${name} was changed during the validation. Repeat the request.`);
      const tasks = known === undefined ? [] : this.info(name).tasks;
      await append(
        ...(target === undefined ? [] : [configRecords.target(name, target)]),
        this.#leader.encrypted(configRecords.connector(name, config), config),
      );
      return {
        isNew: known === undefined,
        info: { name, config: this.redactSecrets(config), tasks, type: this.#typeOf(config) },
      };
    });
  }

  /** Changes some settings of a connector, and removes those whose value is null. Only the leader can do that. */
  patch(name: string, changes: Readonly<Record<string, string | null>>): Promise<ConnectorInfo> {
    return this.#leader.forConnector(name, async () => {
      const { config, revision } = await this.#leader.change(async () => this.#leader.existing(name));
      const patched = Object.entries({ ...this.redactSecrets(config), ...changes }).filter(
        (entry): entry is [string, string] => entry[1] !== null,
      );
      return (await this.#put(name, Object.fromEntries(patched), { revision })).info;
    });
  }

  /** Deletes a connector, but not its offsets. Only the leader can do that. */
  delete(name: string): Promise<void> {
    return this.#leader.change(async (append) => {
      this.#leader.existing(name);
      await append(...configRecords.deletion(name));
    });
  }

  /** Resumes, pauses or stops a connector. Stopping also removes its tasks, and must be done on the leader. */
  async setTarget(name: string, target: TargetState): Promise<void> {
    const unknown = `Unknown connector ${name}`;
    if (target === 'STOPPED')
      return this.#leader.change(async (append) => {
        this.#leader.existing(name, unknown);
        await append(configRecords.commit(name, 0), configRecords.target(name, target));
      });
    await this.refresh();
    this.#leader.existing(name, unknown);
    await this.#dependencies.stores.configLog.append([configRecords.target(name, target)]);
    await this.refresh();
  }

  /** Restarts one task, or only the connector instance if `task` is -1. Call it on the worker that runs the job. */
  async restartJob(job: Job): Promise<void> {
    const { membership, stores } = this.#dependencies;
    this.#leader.existing(job.connector, `Unknown connector: ${job.connector}`);
    if (!stores.config.has(job)) throw new ConnectError(404, `Unknown task: ${job.connector}-${job.task}`);
    if (this.#supervisor.has(job)) return this.#supervisor.restart(job);
    throw new WrongWorkerError(membership.isLeader ? membership.ownerUrl(job) : membership.leaderUrl);
  }

  /**
   * Restarts a connector, and optionally its tasks, on all workers. Returns their statuses, with RESTARTING for the
   * affected ones. Only the leader can serve this call.
   */
  restart(name: string, scope: RestartScope): Promise<ConnectorStatus> {
    return this.#leader.change(async (append) => {
      this.#leader.existing(name, `Unknown connector: ${name}`);
      const status = this.status(name);
      const planned = <View extends ConnectorStatus['connector']>(view: View, job: Job): View =>
        isInRestartScope(job, view.state, scope) ? { ...view, state: 'RESTARTING' } : view;
      await append(configRecords.restart(name, scope));
      const tasks = status.tasks.map((task) => planned(task, { connector: name, task: task.id }));
      return { ...status, connector: planned(status.connector, connectorJob(name)), tasks };
    });
  }

  /** Returns the stored offsets of a connector. */
  offsets(name: string): Promise<ConnectorOffset[]> {
    return this.#offsets.read(name);
  }

  /**
   * Alters the offsets of a stopped connector, or resets them all if `changes` is omitted. Returns the message for the
   * user. Only the leader can serve this call.
   */
  changeOffsets(name: string, changes?: readonly ConnectorOffset[]): Promise<string> {
    return this.#offsets.change(name, changes);
  }

  /** Sets a logger's level on all workers. */
  setClusterLogLevel(namespace: string, level: string): Promise<void> {
    return this.#dependencies.stores.configLog.append([configRecords.logLevel(namespace, level)]);
  }

  /**
   * Handles an internal request from another worker. `mustBeSigned` requires a signature even if the group does not use
   * the `sessioned` protocol.
   */
  onWorkerRequest(request: WorkerRequest, mustBeSigned = false): Promise<void> {
    return this.#dependencies.requests.receive(request, mustBeSigned);
  }

  #typeOf(config: Properties): ConnectorType {
    return (this.#dependencies.hosts.connectorOf(config)?.types[0] as ConnectorType | undefined) ?? 'unknown';
  }

  #checkTracking(): void {
    if (!this.#dependencies.settings.tracksTopics) throw new ConnectError(403, 'Topic tracking is disabled.');
  }
}

/**
 * Throws if validation found any errors.
 *
 * @throws ConnectError 400.
 */
export function throwIfInvalid(errors: readonly string[]): void {
  if (errors.length === 0) return;
  const lines = [
    `Connector configuration is invalid and contains the following ${errors.length} error(s):`,
    ...errors,
    'You can also find the above list of errors at the endpoint `/connector-plugins/{connectorType}/config/validate`',
  ];
  throw new ConnectError(400, lines.join('\n'));
}
