/** The connectors and tasks of a cluster, as replayed from the config topic. Source: KafkaConfigBackingStore. */
import { CorruptDataError, getOrInsert } from '@skarab/base';
import type { Properties } from '@skarab/connector';
import type { RestartScope, SessionKey, TargetState } from './config-records.ts';
import { connectorJob, isTask, type Job, parseTask } from './job.ts';

export interface ConnectorState {
  readonly name: string;
  /** The configuration, with its placeholders unresolved. */
  readonly config: Properties;
  readonly target: TargetState;
  /** The config topic offset after the last change to the configuration or target state. */
  readonly revision: number;
  /** The committed task configurations, with their placeholders unresolved. */
  readonly tasks: readonly Properties[];
  /** The config topic offset after the tasks' commit record. It identifies this generation of tasks. */
  readonly tasksRevision: number;
  /**
   * The connector configuration from which the current tasks were generated, or undefined if they must be generated
   * again.
   */
  readonly appliedConfig: Properties | undefined;
  /** Whether the previous generation's task producers still have to be fenced (zombie fencing). */
  readonly needsFencing: boolean;
}

/** A config topic record that triggers a one-time action on running workers: a restart or a log level change. */
export type ConfigCommand =
  | ({ readonly kind: 'restart'; readonly connector: string } & RestartScope)
  | { readonly kind: 'logLevel'; readonly namespace: string; readonly level: string };

type Fields = Readonly<Record<string, unknown>>;

const KEY = /^(target-state|connector|tasks-fencing|task|commit|restart-connector|logger-cluster)-(.*)$/s;
const TARGETS: readonly unknown[] = ['STARTED', 'PAUSED', 'STOPPED'];
const WITHOUT_TASKS = { tasks: [], tasksRevision: -1, appliedConfig: undefined, needsFencing: false };

export class ConfigState {
  /**
   * The offset after the last applied record, or -1. During a rebalance, workers compare these offsets to find out who
   * is behind.
   */
  offset = -1;
  /** The offset after the last record that requires a rebalance. */
  jobsOffset = -1;
  sessionKey: SessionKey | undefined;
  readonly #connectors = new Map<string, ConnectorState>();
  /**
   * Target states by connector name. They are kept separately, because a target state record may precede its
   * connector's record.
   */
  readonly #targets = new Map<string, TargetState>();
  /** Task configurations that have been read, and are waiting for their commit record. */
  readonly #uncommitted = new Map<string, Map<number, Properties>>();
  /**
   * The task count from each connector's last fencing record. The count is kept after the connector is deleted, because
   * zombie tasks may still be running.
   */
  readonly #fencedCounts = new Map<string, number>();

  get(name: string): ConnectorState | undefined {
    return this.#connectors.get(name);
  }

  names(): string[] {
    return [...this.#connectors.keys()];
  }

  jobs(): Job[] {
    return [...this.#connectors.values()].flatMap(({ name, tasks }) => [
      connectorJob(name),
      ...tasks.map((_, task) => ({ connector: name, task })),
    ]);
  }

  has(job: Job): boolean {
    const connector = this.get(job.connector);
    return connector !== undefined && (!isTask(job) || job.task < connector.tasks.length);
  }

  /**
   * Returns how many producers must be fenced. This is the task count of the last generation that was allowed to use
   * transactions.
   */
  transactionalTasksOf(name: string): number {
    return this.#fencedCounts.get(name) ?? 0;
  }

  /**
   * Applies the record at `offset`.
   *
   * @throws CorruptDataError, whose message does not quote the record.
   */
  apply(key: string, value: string | null, offset: number): ConfigCommand | undefined {
    const fields = value === null ? undefined : parseFields(value);
    this.offset = offset + 1;
    const [, kind = key, name = ''] = KEY.exec(key) ?? [];
    if (kind === 'connector') this.#setConfig(name, fields && requireProperties(fields));
    else if (kind === 'target-state') this.#setTarget(name, fields && parseTargetState(fields));
    else if (fields !== undefined) return this.#applyFields(kind, name, fields);
    return undefined;
  }

  #applyFields(kind: string, name: string, fields: Fields): ConfigCommand | undefined {
    if (kind === 'restart-connector') {
      const includeTasks = fields['include-tasks'] === true;
      const onlyFailed = fields['only-failed'] === true;
      return { kind: 'restart', connector: name, includeTasks, onlyFailed };
    }
    if (kind === 'logger-cluster') return { kind: 'logLevel', namespace: name, level: requireString(fields, 'level') };
    if (kind === 'task') this.#addTask(parseTask(name), requireProperties(fields));
    else if (kind === 'commit') this.#commit(name, requireCount(fields, 'tasks'));
    else if (kind === 'tasks-fencing') {
      this.#fencedCounts.set(name, requireCount(fields, 'task-count'));
      this.#change(name, { needsFencing: false });
    } else if (kind === 'session-key') {
      const createdMs = requireCount(fields, 'creation-timestamp');
      this.sessionKey = { key: requireString(fields, 'key'), algorithm: requireString(fields, 'algorithm'), createdMs };
    }
    return undefined;
  }

  #setConfig(name: string, config: Properties | undefined): void {
    const known = this.get(name);
    if ((known === undefined) !== (config === undefined)) this.jobsOffset = this.offset;
    if (config === undefined) {
      this.#connectors.delete(name);
      this.#uncommitted.delete(name);
    } else {
      const target = this.#targets.get(name) ?? 'STARTED';
      this.#connectors.set(name, { ...WITHOUT_TASKS, ...known, name, config, target, revision: this.offset });
    }
  }

  #setTarget(name: string, given: TargetState | undefined): void {
    if (given === undefined) this.#targets.delete(name);
    else this.#targets.set(name, given);
    const target = given ?? 'STARTED';
    if (this.get(name)?.target !== target) this.#change(name, { target, revision: this.offset });
  }

  #addTask(job: Job | undefined, properties: Properties): void {
    if (job === undefined) throw new CorruptDataError('the key names no task');
    getOrInsert(this.#uncommitted, job.connector, () => new Map()).set(job.task, properties);
  }

  /**
   * Applies a commit record. If compaction has removed some of its task configurations, the connector has no tasks
   * until it generates them again.
   */
  #commit(name: string, count: number): void {
    const written = this.#uncommitted.get(name) ?? new Map<number, Properties>();
    this.#uncommitted.delete(name);
    const connector = this.get(name);
    if (connector === undefined) return;
    const tasks: Properties[] = [];
    while (tasks.length < count && written.has(tasks.length)) tasks.push(written.get(tasks.length)!);
    const committed = tasks.length === count ? { tasks, appliedConfig: connector.config } : WITHOUT_TASKS;
    this.#change(name, { ...committed, tasksRevision: this.offset, needsFencing: true });
    this.jobsOffset = this.offset;
  }

  #change(name: string, change: Partial<ConnectorState>): void {
    const known = this.get(name);
    if (known !== undefined) this.#connectors.set(name, { ...known, ...change });
  }
}

/**
 * Whether the task configurations must be rewritten. Any change to the connector configuration counts, because tasks
 * also take their converters from it.
 */
export function needsTasks({ config, appliedConfig, tasks }: ConnectorState, wanted: readonly Properties[]): boolean {
  if (appliedConfig === undefined || !areEqual(config, appliedConfig)) return true;
  return tasks.length !== wanted.length || tasks.some((task, i) => !areEqual(task, wanted[i]!));
}

function areEqual(a: Properties, b: Properties): boolean {
  const names = Object.keys(a);
  return names.length === Object.keys(b).length && names.every((name) => a[name] === b[name]);
}

/**
 * Parses a record value as a JSON object.
 *
 * @throws CorruptDataError. The parser's own error is not used, because it could quote a password.
 */
export function parseFields(text: string): Fields {
  try {
    const fields: unknown = JSON.parse(text);
    if (typeof fields === 'object' && fields !== null) return fields as Fields;
  } catch {}
  throw new CorruptDataError('the value is not a JSON object');
}

/**
 * Returns the `properties` of a connector or task record.
 *
 * @throws CorruptDataError
 */
export function requireProperties({ properties }: Fields): Properties {
  if (typeof properties !== 'object' || properties === null) throw new CorruptDataError('the value has no properties');
  return stringProperties(properties);
}

/** Keeps only the properties with string values, because the config topic stores only strings. */
export const stringProperties = (properties: object): Properties =>
  Object.fromEntries(Object.entries(properties).filter(([, value]) => typeof value === 'string'));

function parseTargetState(fields: Fields): TargetState {
  const target = fields['state.v2'] ?? fields['state'];
  if (!TARGETS.includes(target)) throw new CorruptDataError('the target state is unknown');
  return target as TargetState;
}

function requireCount(fields: Fields, name: string): number {
  const value = fields[name];
  if (!Number.isInteger(value) || Number(value) < 0) throw new CorruptDataError(`${name} is not a count`);
  return value as number;
}

function requireString(fields: Fields, name: string): string {
  const value = fields[name];
  if (typeof value !== 'string') throw new CorruptDataError(`${name} is not a string`);
  return value;
}
