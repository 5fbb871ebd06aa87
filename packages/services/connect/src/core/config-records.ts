/** The records of the config topic, in the JVM's format. Source: KafkaConfigBackingStore. */
import type { Properties } from '@skarab/connector';

/** A key and a value of one of the worker's topics. A null value deletes the key. */
export type TextRecord = readonly [key: string, value: string | null];

/** What a user wants a connector to do. */
export type TargetState = 'STARTED' | 'PAUSED' | 'STOPPED';

/** The key with which workers sign their requests to the leader. */
export interface SessionKey {
  /** In base64. */
  readonly key: string;
  readonly algorithm: string;
  readonly createdMs: number;
}

/** Which parts of a connector a restart concerns. */
export interface RestartScope {
  readonly includeTasks: boolean;
  readonly onlyFailed: boolean;
}

const record = (key: string, value: object): TextRecord => [key, JSON.stringify(value)];

export const configRecords = {
  connector: (name: string, properties: Properties) => record(`connector-${name}`, { properties }),
  deletion: (name: string): TextRecord[] => [
    [`connector-${name}`, null],
    [`target-state-${name}`, null],
  ],
  /** Old workers read only `state`, and do not know STOPPED. */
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
