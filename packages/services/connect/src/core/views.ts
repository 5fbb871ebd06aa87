/** The JSON shapes in which the REST API shows connectors and their states. */
import type { Properties } from '@skarab/connector';
import type { RestartScope } from './config-records.ts';
import { isTask, type Job } from './job.ts';
import type { JobState, Status } from './status-table.ts';

/** Whether a connector is a source or a sink. It is `unknown` if this worker does not have the plugin. */
export type ConnectorType = 'source' | 'sink' | 'unknown';

/** A connector with its configuration and its tasks. */
export interface ConnectorInfo {
  readonly name: string;
  readonly config: Properties;
  readonly tasks: readonly Job[];
  readonly type: ConnectorType;
}

/** The state of a connector or task, and the worker that runs it. */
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

/** Whether a restart request with this scope applies to a connector instance or task in this state. */
export function isInRestartScope(
  job: Job,
  state: JobState | undefined,
  { includeTasks, onlyFailed }: RestartScope,
): boolean {
  return (includeTasks || !isTask(job)) && (!onlyFailed || state === 'FAILED');
}
