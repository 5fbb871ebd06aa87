/**
 * The interface between a worker and the code that runs a plugin. The two sides may be in different threads, so all
 * arguments and results are plain data.
 */
import type { Properties, SinkOffsetChange, SourceOffsetChange } from '@skarab/connector';
import type { StringRecord } from '../core/config-records.ts';
import type { WorkerProfile } from '../core/connector-config.ts';
import type { Job } from '../core/job.ts';
import type { Failure } from '../core/restart-policy.ts';
import type { Secrets } from '../core/secrets.ts';
import type { StoredOffsets } from '../core/stored-offsets.ts';
import type { Validation } from '../core/validation-report.ts';

export interface JobSpec {
  readonly job: Job;
  /** The connector's configuration, with its placeholders replaced. */
  readonly config: Properties;
  /** The task configuration if the job is a task, and otherwise the connector configuration. */
  readonly properties: Properties;
  readonly secrets: Secrets;
  readonly worker: WorkerProfile;
}

/** A reason why some or all of a job's work makes no progress. */
export interface Stall {
  /** A fixed word for the kind of stall, which becomes the label of a metric. */
  readonly cause: string;
  readonly reason: string;
  /** FAILED if the stall cannot end without an operator. */
  readonly state: 'RUNNING' | 'FAILED';
}

/** The calls that a running connector or task can make to its worker. */
export interface WorkerLink {
  onStarted(): void;
  /** Reports all current stalls. An empty list means that the job has recovered. */
  onStalled(stalls: readonly Stall[]): void;
  /** Reports that the task has used a topic, for topic tracking. */
  onTopic(topic: string): void;
  /**
   * Stores the connector's task configurations. Resolves when they are in the config topic, or when the job is
   * stopping.
   */
  publishTasks(tasks: readonly Properties[]): Promise<void>;
  /** Returns all offsets of the connector that were stored before the call. */
  readOffsets(): Promise<StoredOffsets>;
  writeOffsets(records: readonly StringRecord[]): Promise<void>;
  /**
   * Copies committed offsets from the connector's own offsets topic to the worker's offsets topic. It does nothing if
   * these are the same topic.
   */
  copyOffsets(records: readonly StringRecord[]): void;
  /** Resolves when all tasks of the previous generation have been fenced. */
  fenceZombieTasks(): Promise<void>;
  /** Rejects if the task has been revoked from this worker, or if the connector has a newer task generation. */
  confirmOwnership(): Promise<void>;
}

export interface MetricSample {
  readonly name: string;
  readonly help: string;
  readonly type: 'counter' | 'gauge';
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
}

export type OffsetChanges = readonly SourceOffsetChange[] | readonly SinkOffsetChange[];

/**
 * Runs the plugins of one connector configuration, either as a connector or task, or for a one-off call such as
 * validation.
 */
export interface PluginHost {
  /** Runs the job. Resolves with its failure, or with undefined after a normal stop. */
  run(): Promise<Failure | undefined>;
  setPaused(isPaused: boolean): void;
  /** Asks the job to finish its work and end. */
  stop(): void;
  metrics(): Promise<readonly MetricSample[]>;
  /** Validates the configuration. `stored` has the placeholders unresolved. */
  validate(stored: Properties): Promise<Validation>;
  /** Calls the connector's `alterOffsets` hook, and resolves with its result. */
  checkOffsets(changes: OffsetChanges): Promise<boolean>;
  /** Releases all resources immediately, without waiting for the plugin to stop. */
  dispose(): Promise<void>;
}
