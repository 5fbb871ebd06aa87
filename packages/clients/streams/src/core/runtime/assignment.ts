/** Defines the tasks assigned to a member, and converts them to and from the task lists in StreamsGroupHeartbeat. */
import type { TaskId } from '../task/task-ports.ts';

/** An active task processes records. A standby only keeps a copy of its state, so that it can take over quickly. */
export type TaskRole = 'active' | 'standby';

export interface AssignedTask extends TaskId {
  readonly role: TaskRole;
}

export const NO_ASSIGNMENT: readonly AssignedTask[] = [];

interface TaskIds {
  readonly subtopologyId: string;
  readonly partitions: number[];
}

interface TaskLists {
  readonly activeTasks: TaskIds[];
  readonly standbyTasks: TaskIds[];
  readonly warmupTasks: TaskIds[];
}

/** Formats a task ID as Kafka Streams does: subtopology and partition, such as `1_0`. */
export function taskName({ subtopology, partition }: TaskId): string {
  return `${subtopology}_${partition}`;
}

export function parseTaskName(name: string): TaskId {
  const [subtopology, partition] = name.split('_');
  return { subtopology: Number(subtopology), partition: Number(partition) };
}

export function keyOf(task: AssignedTask): string {
  return `${taskName(task)} ${task.role}`;
}

export function fromTaskLists({ activeTasks, standbyTasks }: Omit<TaskLists, 'warmupTasks'>): AssignedTask[] {
  const listed = (lists: readonly TaskIds[], role: TaskRole): AssignedTask[] =>
    lists.flatMap(({ subtopologyId, partitions }) =>
      partitions.map((partition) => ({ subtopology: Number(subtopologyId), partition, role })),
    );
  return [...listed(activeTasks, 'active'), ...listed(standbyTasks, 'standby')];
}

/** Groups tasks by their subtopology, and removes duplicates. */
export function toTaskIds(tasks: readonly TaskId[]): TaskIds[] {
  return [...Map.groupBy(tasks, ({ subtopology }) => String(subtopology))].map(([subtopologyId, those]) => ({
    subtopologyId,
    partitions: [...new Set(those.map(({ partition }) => partition))],
  }));
}

/** Groups tasks into the lists of a heartbeat request. */
export function toTaskLists(tasks: readonly AssignedTask[]): TaskLists {
  const listed = (role: TaskRole): TaskIds[] => toTaskIds(tasks.filter((task) => task.role === role));
  return { activeTasks: listed('active'), standbyTasks: listed('standby'), warmupTasks: [] };
}
