/** What passes between a worker and the code that runs a plugin. Both may be in different threads, so everything here is plain data. */
import type { Properties, SinkOffsetChange, SourceOffsetChange } from '@skarab/connector';
import type { TextRecord } from '../core/config-records.ts';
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
  /** The task's configuration, or again the connector's. */
  readonly properties: Properties;
  readonly secrets: Secrets;
  readonly worker: WorkerProfile;
}

/** What a job may ask of its worker. */
export interface WorkerLink {
  onStarted(): void;
  /** Reports why a task that runs makes no progress, or with undefined that it does again. */
  onStalled(reason: string | undefined): void;
  /** Reports that the task uses a topic. */
  onTopic(topic: string): void;
  /** Resolves when the cluster has these tasks, or the job is stopping. */
  publishTasks(tasks: readonly Properties[]): Promise<void>;
  /** Returns all offsets of the connector that were stored before the call. */
  readOffsets(): Promise<StoredOffsets>;
  writeOffsets(records: readonly TextRecord[]): Promise<void>;
  /** Copies offsets that a transaction has stored to the worker's topic, if the connector has another one. */
  copyOffsets(records: readonly TextRecord[]): void;
  /** Resolves when no task of a former generation can write any more. */
  fenceFormerTasks(): Promise<void>;
  /** Rejects if the task was superseded or revoked. */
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

/** Runs the plugins of one configuration, for one job or one inquiry. */
export interface PluginHost {
  /** Resolves when the job has ended, with its failure unless it was stopped. */
  run(): Promise<Failure | undefined>;
  setPaused(isPaused: boolean): void;
  /** Asks the job to finish its work and end. */
  stop(): void;
  metrics(): Promise<readonly MetricSample[]>;
  /** `stored` is the configuration with its placeholders. */
  validate(stored: Properties): Promise<Validation>;
  /** Resolves with the result of the connector's `alterOffsets`. */
  checkOffsets(changes: OffsetChanges): Promise<boolean>;
  /** Ends whatever still runs, without waiting for the plugin. */
  dispose(): Promise<void>;
}
