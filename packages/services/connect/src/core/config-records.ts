/** The records of the config topic, in the JVM's format. Source: KafkaConfigBackingStore. */
import type { Properties } from '@skarab/connector';

/** A record of one of the worker's internal topics. A null value is a tombstone. */
export type StringRecord = readonly [key: string, value: string | null];

/** The state that the user has requested for a connector. */
export type TargetState = 'STARTED' | 'PAUSED' | 'STOPPED';

/** The key with which workers sign their requests to the leader. */
export interface SessionKey {
  /** The key bytes, in Base64. */
  readonly key: string;
  readonly algorithm: string;
  readonly createdMs: number;
}

/**
 * What a restart request applies to: whether it includes the connector's tasks, and whether it restarts only failed
 * instances.
 */
export interface RestartScope {
  readonly includeTasks: boolean;
  readonly onlyFailed: boolean;
}

const record = (key: string, value: object): StringRecord => [key, JSON.stringify(value)];

export const configRecords = {
  connector: (name: string, properties: Properties) => record(`connector-${name}`, { properties }),
  deletion: (name: string): StringRecord[] => [
    [`connector-${name}`, null],
    [`target-state-${name}`, null],
  ],
  /** Builds a target state record. Older workers read only `state` and do not know STOPPED, so they see PAUSED. */
  target: (name: string, state: TargetState) =>
    record(`target-state-${name}`, { state: state === 'STOPPED' ? 'PAUSED' : state, 'state.v2': state }),
  task: (name: string, task: number, properties: Properties) => record(`task-${name}-${task}`, { properties }),
  commit: (name: string, tasks: number) => record(`commit-${name}`, { tasks }),
  fencing: (name: string, tasks: number) => record(`tasks-fencing-${name}`, { 'task-count': tasks }),
  restart: (name: string, { includeTasks, onlyFailed }: RestartScope) =>
    record(`restart-connector-${name}`, { 'include-tasks': includeTasks, 'only-failed': onlyFailed }),
  logLevel: (namespace: string, level: string) => record(`logger-cluster-${namespace}`, { level }),
  sessionKey: ({ key, algorithm, createdMs }: SessionKey) =>
    record('session-key', { key, algorithm, 'creation-timestamp': createdMs }),
};
