/**
 * The statuses of connectors and tasks, and their active topics, as replayed from the status topic.
 * Source: KafkaStatusBackingStore.
 */
import { CorruptDataError, getOrInsert } from '@skarab/base';
import type { StringRecord } from './config-records.ts';
import { parseFields } from './config-state.ts';
import { connectorJob, isTask, type Job, keyOf, parseTask } from './job.ts';

export type JobState = 'UNASSIGNED' | 'RUNNING' | 'PAUSED' | 'FAILED' | 'RESTARTING' | 'STOPPED';

export interface Status {
  readonly state: JobState;
  readonly trace: string | undefined;
  /** The ID of the worker that wrote the status, as HOST:PORT. */
  readonly workerId: string;
  /** The group generation in which that worker owned the connector or task. */
  readonly generation: number;
  /** The version of the connector's plugin. */
  readonly version: string | undefined;
}

interface Entry {
  readonly job: Job;
  status: Status;
  /** The status in the most recent record. It differs from `status` if that record was stale and so was ignored. */
  last: Status;
}

const KEY = /^status-(connector|task|topic)-(.+)$/s;
const TOPIC_KEY = /^([^:]+):connector-(.+)$/s;

export function statusRecord(job: Job, status: Status | undefined): StringRecord {
  const key = isTask(job) ? `status-task-${job.connector}-${job.task}` : `status-connector-${job.connector}`;
  if (status === undefined) return [key, null];
  const { state, trace = null, workerId, generation, version = null } = status;
  return [key, JSON.stringify({ state, trace, worker_id: workerId, generation, version })];
}

/**
 * Builds a topic tracking record. Without `use`, it builds a tombstone, which means that the connector no longer uses
 * the topic.
 */
export function topicRecord(connector: string, topic: string, use?: { task: number; nowMs: number }): StringRecord {
  const value = use && { topic: { name: topic, connector, task: use.task, discoverTimestamp: use.nowMs } };
  return [`status-topic-${topic}:connector-${connector}`, value === undefined ? null : JSON.stringify(value)];
}

export class StatusTable {
  readonly #entries = new Map<string, Entry>();
  readonly #topics = new Map<string, Set<string>>();
  #isInGroup = false;

  get(job: Job): Status | undefined {
    return this.#entries.get(keyOf(job))?.status;
  }

  /**
   * Returns the status in the job's most recent record, even if that status is stale. Compaction keeps only this
   * record.
   */
  lastOf(job: Job): Status | undefined {
    return this.#entries.get(keyOf(job))?.last;
  }

  jobs(): Job[] {
    return [...this.#entries.values()].map(({ job }) => job);
  }

  topicsOf(connector: string): ReadonlySet<string> {
    return this.#topics.get(connector) ?? new Set();
  }

  connectorsWithTopics(): string[] {
    return [...this.#topics.keys()];
  }

  /**
   * Call this after each rebalance. When a group expires, its generations start again at 1. This method therefore
   * lowers the generation of old statuses, so that they do not override new statuses.
   */
  onGeneration(generation: number): void {
    this.#isInGroup = true;
    for (const entry of this.#entries.values())
      if (entry.status.generation > generation) entry.status = { ...entry.last, generation: -1 };
  }

  /**
   * Applies a status topic record, and returns the connector or task that it describes, if any.
   *
   * @throws CorruptDataError
   */
  apply(key: string, value: string | null): Job | undefined {
    const [, kind, name = ''] = KEY.exec(key) ?? [];
    if (kind === 'topic') this.#applyTopic(name, value !== null);
    const job = kind === 'connector' ? connectorJob(name) : kind === 'task' ? parseTask(name) : undefined;
    if (job === undefined) return undefined;
    if (value === null) this.#entries.delete(keyOf(job));
    else {
      const last = parseStatus(value);
      const known = this.get(job);
      const status = known !== undefined && this.#isStale(last, known) ? known : last;
      this.#entries.set(keyOf(job), { job, status, last });
    }
    return job;
  }

  /**
   * Whether a status was written by a previous owner of the job.
   *
   * Before this worker has joined the group, only UNASSIGNED can count as stale. Other statuses cannot be compared yet,
   * because the generations may have been reset between two old records.
   */
  #isStale(status: Status, known: Status): boolean {
    if (status.workerId === known.workerId) return false;
    if (status.state === 'UNASSIGNED') return status.generation <= known.generation;
    return this.#isInGroup && status.generation < known.generation;
  }

  #applyTopic(name: string, isUsed: boolean): void {
    const [, topic, connector] = TOPIC_KEY.exec(name) ?? [];
    if (topic === undefined || connector === undefined) return;
    const topics = getOrInsert(this.#topics, connector, () => new Set());
    if (isUsed) topics.add(topic);
    else topics.delete(topic);
    if (topics.size === 0) this.#topics.delete(connector);
  }
}

function parseStatus(value: string): Status {
  const { state, trace, worker_id: workerId, generation, version } = parseFields(value);
  if (typeof state !== 'string' || typeof workerId !== 'string' || typeof generation !== 'number')
    throw new CorruptDataError('the status lacks its state, worker or generation');
  const optional = (text: unknown): string | undefined => (typeof text === 'string' && text !== '' ? text : undefined);
  return { state: state as JobState, trace: optional(trace), workerId, generation, version: optional(version) };
}
