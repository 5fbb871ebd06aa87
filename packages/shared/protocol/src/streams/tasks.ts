/**
 * Tasks of a streams group, each identified by a subtopology and a partition. Active tasks process records, standby
 * tasks keep a copy of the state, and warm-up tasks build such a copy.
 *
 * Immutable. Source: org.apache.kafka.coordinator.group.streams.TasksTuple, TasksTupleWithEpochs.
 */
import { inHashOrder } from '@skarab/base/java';

/** Maps each subtopology ID to its partitions. Subtopologies without partitions are left out. */
export type TaskSet = ReadonlyMap<string, ReadonlySet<number>>;

/** Like `TaskSet`, with the epoch in which each partition was assigned. */
export type EpochTaskSet = ReadonlyMap<string, ReadonlyMap<number, number>>;

/** The tasks that a member should own, or that it says it owns. */
export interface Tasks {
  readonly active: TaskSet;
  readonly standby: TaskSet;
  readonly warmup: TaskSet;
}

/** The tasks that a member has. */
export interface EpochTasks {
  readonly active: EpochTaskSet;
  readonly standby: TaskSet;
  readonly warmup: TaskSet;
}

/** The partitions of one subtopology, as messages list them. */
export interface TaskIds {
  readonly subtopologyId: string;
  readonly partitions: readonly number[];
}

/** The sum of the changelog offsets of a task's stores. */
export interface TaskOffset {
  readonly subtopologyId: string;
  readonly partition: number;
  readonly offset: bigint;
}

const none = new Map<never, never>();
export const NO_TASKS: Tasks = { active: none, standby: none, warmup: none };
export const NO_EPOCH_TASKS: EpochTasks = NO_TASKS as unknown as EpochTasks;

/** Converts the task list of a request or record to a `TaskSet`. */
export function taskSetOf(taskIds: readonly TaskIds[]): TaskSet {
  return new Map(taskIds.map(({ subtopologyId, partitions }) => [subtopologyId, new Set(partitions)]));
}

/** Returns the tasks without their epochs. */
export function withoutEpochs(tasks: EpochTaskSet): TaskSet {
  return new Map([...tasks].map(([subtopologyId, epochs]) => [subtopologyId, new Set(epochs.keys())]));
}

/** Lists tasks for a message, sorted by subtopology and partition. */
export function sortedTaskIds(tasks: TaskSet): { subtopologyId: string; partitions: number[] }[] {
  return [...tasks.keys()].sort().map((subtopologyId) => taskIdsOf(tasks, subtopologyId));
}

/** Lists tasks for a message, with the subtopologies in the order of a `HashMap`. */
export function hashOrderedTaskIds(tasks: TaskSet): { subtopologyId: string; partitions: number[] }[] {
  return inHashOrder([...tasks.keys()]).map((subtopologyId) => taskIdsOf(tasks, subtopologyId));
}

function taskIdsOf(tasks: TaskSet, subtopologyId: string): { subtopologyId: string; partitions: number[] } {
  return { subtopologyId, partitions: [...tasks.get(subtopologyId)!].sort((a, b) => a - b) };
}

export function isSameTasks(a: Tasks, b: Tasks): boolean {
  return isSameTaskSet(a.active, b.active) && isSameTaskSet(a.standby, b.standby) && isSameTaskSet(a.warmup, b.warmup);
}

export function isSameEpochTasks(a: EpochTasks, b: EpochTasks): boolean {
  return (
    isSameEpochTaskSet(a.active, b.active) && isSameTaskSet(a.standby, b.standby) && isSameTaskSet(a.warmup, b.warmup)
  );
}

function isSameTaskSet(a: TaskSet, b: TaskSet): boolean {
  if (a === b) return true;
  if (a.size !== b.size) return false;
  return [...a].every(([subtopologyId, partitions]) => {
    const others = b.get(subtopologyId);
    return others?.size === partitions.size && partitions.isSubsetOf(others);
  });
}

function isSameEpochTaskSet(a: EpochTaskSet, b: EpochTaskSet): boolean {
  if (a === b) return true;
  if (a.size !== b.size) return false;
  return [...a].every(([subtopologyId, epochs]) => {
    const others = b.get(subtopologyId);
    return others?.size === epochs.size && [...epochs].every(([partition, epoch]) => others.get(partition) === epoch);
  });
}

export function hasNoTasks({ active, standby, warmup }: Tasks | EpochTasks): boolean {
  return active.size === 0 && standby.size === 0 && warmup.size === 0;
}

/** Whether `owned` contains at least one of the tasks in `others`. */
export function ownsAnyOf(owned: Tasks, others: EpochTasks): boolean {
  return (
    overlaps(owned.active, withoutEpochs(others.active)) ||
    overlaps(owned.standby, others.standby) ||
    overlaps(owned.warmup, others.warmup)
  );
}

function overlaps(a: TaskSet, b: TaskSet): boolean {
  return [...a].some(([subtopologyId, partitions]) => !partitions.isDisjointFrom(b.get(subtopologyId) ?? new Set()));
}

/** Returns the union of two sets of tasks. A task that is in both sets gets its epoch from `b`. */
export function mergedEpochTasks(a: EpochTasks, b: EpochTasks): EpochTasks {
  const active = new Map(a.active);
  for (const [subtopologyId, epochs] of b.active)
    active.set(subtopologyId, new Map([...(active.get(subtopologyId) ?? []), ...epochs]));
  return { active, standby: mergedTaskSets(a.standby, b.standby), warmup: mergedTaskSets(a.warmup, b.warmup) };
}

export function mergedTaskSets(a: TaskSet, b: TaskSet): TaskSet {
  const all = new Map(a);
  for (const [subtopologyId, partitions] of b)
    all.set(subtopologyId, new Set([...(all.get(subtopologyId) ?? []), ...partitions]));
  return all;
}
