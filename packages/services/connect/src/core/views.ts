/** Connectors and their states in the form of the REST API. */
import type { Properties } from '@skarab/connector';
import type { RestartScope } from './config-records.ts';
import { isTask, type Job } from './job.ts';
import type { JobState, Status } from './status-table.ts';

/** It is `unknown` if this worker lacks the plugin. */
export type ConnectorType = 'source' | 'sink' | 'unknown';

/** A connector with its configuration and its tasks. */
export interface ConnectorInfo {
  readonly name: string;
  readonly config: Properties;
  readonly tasks: readonly Job[];
  readonly type: ConnectorType;
}

/** The state of a connector or a task, and the worker that has it. */
export interface StateView {
  readonly state: JobState;
  readonly worker_id: string;
  readonly trace?: string;
  readonly version?: string;
}

/** The state of a task. */
export interface TaskStateView extends StateView {
  readonly id: number;
}

/** The states of a connector and its tasks. */
export interface ConnectorStatus {
  readonly name: string;
  readonly connector: StateView;
  readonly tasks: readonly TaskStateView[];
  readonly type: ConnectorType;
}

export function stateView({ state, workerId, trace, version }: Status): StateView {
  return {
    state,
    worker_id: workerId,
    ...(trace !== undefined && { trace }),
    ...(version !== undefined && { version }),
  };
}

/** Returns whether a request to restart a connector concerns one of its jobs. */
export function isRestarted(
  job: Job,
  state: JobState | undefined,
  { includeTasks, onlyFailed }: RestartScope,
): boolean {
  return (includeTasks || !isTask(job)) && (!onlyFailed || state === 'FAILED');
}
