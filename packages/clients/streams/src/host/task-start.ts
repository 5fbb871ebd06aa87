import type { TaskId, TaskOffset } from '../core/task/task-ports.ts';
import type { InputStart } from './input-reader.ts';
import type { TaskState } from './task-state.ts';

/** The result of restoring a task: its state, its committed offsets, and where each input starts. */
export interface TaskStart {
  readonly id: TaskId;
  readonly state: TaskState | undefined;
  readonly committed: readonly TaskOffset[];
  readonly inputs: readonly InputStart[];
}
