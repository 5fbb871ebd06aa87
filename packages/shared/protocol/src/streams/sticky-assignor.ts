/**
 * The assignor of streams groups: tasks stay with members that had them as active or standby tasks, as far as the load
 * stays even.
 *
 * Active tasks are assigned first. Each goes to its previous owner if possible, otherwise to a member that had it as a
 * standby task or has its state on disk, and otherwise to the least loaded member. Standby tasks follow the same order,
 * but never go to a process that already has the task. Ties are broken by the order of Java's hash tables and heaps.
 * Source: org.apache.kafka.coordinator.group.streams.assignor.StickyTaskAssignor.
 */
import { getOrInsert, PriorityQueue } from '@skarab/base';
import { JavaHashMap, javaHashCode, tableSizeFor } from '@skarab/base/java';
import { ProcessLoad, type Task } from './process-load.ts';
import { NO_TASKS, type TaskOffset, type TaskSet, type Tasks } from './tasks.ts';

/** A member with its current tasks. */
export interface AssignedMember {
  readonly memberId: string;
  readonly processId: string;
  readonly tasks: Tasks;
  /** The state that the member has reported. */
  readonly offsets?: readonly TaskOffset[];
}

/** A member that has a copy of a task's state. */
interface Copy {
  readonly member: AssignedMember;
  readonly isStandby: boolean;
  readonly offset: bigint;
}

interface SubtopologyTasks {
  readonly subtopologyId: string;
  readonly taskCount: number;
  readonly isStateful: boolean;
}

/**
 * Returns the tasks of each member. `members` must be in the iteration order of a JVM coordinator. `subtopologies` must
 * be sorted by ID.
 */
export function assignTasks(
  members: readonly AssignedMember[],
  subtopologies: readonly SubtopologyTasks[],
  standbyCount: number,
): Map<string, Tasks> {
  return new StickyAssignment(members, subtopologies, standbyCount).run();
}

/**
 * The maximum number of tasks per member. Each time a member reaches the quota, the quota is computed again from the
 * remaining tasks and the remaining members.
 */
class Quota {
  #tasks: number;
  #members: number;
  perMember: number;

  constructor(tasks: number, members: number) {
    this.#tasks = tasks;
    this.#members = members;
    this.perMember = this.#share();
  }

  #share(): number {
    return this.#members === 0 ? 0 : Math.ceil(this.#tasks / this.#members);
  }

  onCount(count: number): void {
    if (count !== this.perMember) return;
    this.#members--;
    this.#tasks -= count;
    this.perMember = this.#share();
  }
}

class StickyAssignment {
  readonly #members: readonly AssignedMember[];
  readonly #subtopologies: readonly SubtopologyTasks[];
  readonly #standbyCount: number;
  readonly #activeQuota: Quota;
  readonly #totalQuota: Quota;
  readonly #processes: JavaHashMap<string, ProcessLoad>;
  readonly #hadActive = new Map<string, AssignedMember>();
  /** The copies of each task: standby tasks first, and then by descending offset. */
  readonly #copies = new Map<string, Copy[]>();

  constructor(members: readonly AssignedMember[], subtopologies: readonly SubtopologyTasks[], standbyCount: number) {
    this.#members = members;
    this.#subtopologies = subtopologies;
    this.#standbyCount = standbyCount;
    const sum = (counts: number[]): number => counts.reduce((total, count) => total + count, 0);
    const activeCount = sum(subtopologies.map(({ taskCount }) => taskCount));
    const copies = sum(subtopologies.map(({ taskCount, isStateful }) => (isStateful ? taskCount * standbyCount : 0)));
    this.#activeQuota = new Quota(activeCount, members.length);
    this.#totalQuota = new Quota(activeCount + copies, members.length);
    this.#processes = new JavaHashMap(javaHashCode, tableSizeFor(members.length));
    for (const member of members) this.#remember(member);
    for (const copies of this.#copies.values())
      copies.sort((a, b) => Number(b.isStandby) - Number(a.isStandby) || Number(b.offset - a.offset));
  }

  #remember(member: AssignedMember): void {
    const { processId, memberId, tasks, offsets = [] } = member;
    this.#processes.compute(processId, this.#processes.get(processId) ?? new ProcessLoad());
    this.#processOf(member).addMember(memberId);
    for (const { key } of tasksOf(tasks.active)) this.#hadActive.set(key, member);
    const standby = new Set(tasksOf(tasks.standby).map(({ key }) => key));
    const reported = new Map(offsets.map((one) => [taskOf(one.subtopologyId, one.partition).key, one.offset]));
    for (const key of standby.union(reported)) {
      const copy = { member, isStandby: standby.has(key), offset: reported.get(key) ?? 0n };
      getOrInsert(this.#copies, key, () => []).push(copy);
    }
  }

  #processOf({ processId }: AssignedMember): ProcessLoad {
    return this.#processes.get(processId)!;
  }

  run(): Map<string, Tasks> {
    this.#assignActive();
    if (this.#standbyCount > 0) this.#assignStandby();
    return new Map(
      this.#members.map((member) => {
        const { active, standby } = this.#processOf(member);
        const { memberId } = member;
        return [
          memberId,
          { ...NO_TASKS, active: compact(active.get(memberId)), standby: compact(standby.get(memberId)) },
        ];
      }),
    );
  }

  #assignActive(): void {
    const all = this.#subtopologies.flatMap(({ subtopologyId, taskCount }) => tasksUpTo(subtopologyId, taskCount));
    let rest = all.sort((a, b) => a.partition - b.partition || compareIds(a, b));
    rest = rest.filter((task) => !this.#giveActive(this.#hadActive.get(task.key), task));
    rest = rest.filter((task) => !this.#giveActive(this.#leastLoadedCopy(task), task));
    rest.sort((a, b) => compareIds(a, b) || a.partition - b.partition);
    const byLoad = this.#processesByLoad();
    for (const task of rest) {
      const process = byLoad.poll()!;
      this.#count(process.addToLeastLoaded(task, true));
      byLoad.add(process);
    }
  }

  #giveActive(member: AssignedMember | undefined, task: Task): boolean {
    if (member === undefined) return false;
    const process = this.#processOf(member);
    if (process.countOf(member.memberId) >= this.#activeQuota.perMember) return false;
    this.#count(process.add(member.memberId, task, true));
    return true;
  }

  #count(count: number): void {
    this.#activeQuota.onCount(count);
    this.#totalQuota.onCount(count);
  }

  #processesByLoad(): PriorityQueue<ProcessLoad> {
    const queue = new PriorityQueue<ProcessLoad>(({ load }) => load);
    for (const processId of this.#processes.keys()) queue.add(this.#processes.get(processId)!);
    return queue;
  }

  #assignStandby(): void {
    const stateful = this.#subtopologies.filter(({ isStateful }) => isStateful);
    const all = stateful.flatMap(({ subtopologyId, taskCount }) => tasksUpTo(subtopologyId, taskCount));
    all.sort((a, b) => b.partition - a.partition || compareIds(b, a));
    const rest: { task: Task; missing: number }[] = [];
    for (const task of all) {
      let given = 0;
      while (given < this.#standbyCount && this.#assignStandbyToPreviousOwner(task)) given++;
      if (given < this.#standbyCount) rest.push({ task, missing: this.#standbyCount - given });
    }
    rest.sort((a, b) => compareIds(b.task, a.task) || b.task.partition - a.task.partition);
    const byLoad = this.#processesByLoad();
    for (const { task, missing } of rest)
      for (let copy = 0; copy < missing; copy++) if (!this.#giveToLeastLoaded(byLoad, task)) break;
  }

  /** Assigns a standby task to a member that previously had it as an active or standby task. */
  #assignStandbyToPreviousOwner(task: Task): boolean {
    return (
      this.#giveStandby(this.#hadActive.get(task.key), task) || this.#giveStandby(this.#leastLoadedCopy(task), task)
    );
  }

  #giveStandby(member: AssignedMember | undefined, task: Task): boolean {
    if (member === undefined) return false;
    const process = this.#processOf(member);
    if (process.has(task) || process.countOf(member.memberId) >= this.#totalQuota.perMember) return false;
    this.#totalQuota.onCount(process.add(member.memberId, task, false));
    return true;
  }

  #giveToLeastLoaded(byLoad: PriorityQueue<ProcessLoad>, task: Task): boolean {
    const tried: ProcessLoad[] = [];
    let isGiven = false;
    while (!isGiven && byLoad.size > 0) {
      const process = byLoad.poll()!;
      tried.push(process);
      if (process.has(task)) continue;
      this.#totalQuota.onCount(process.addToLeastLoaded(task, false));
      isGiven = true;
    }
    // Put the processes back into the heap in reverse order, as JVM Kafka does. The order matters, because it decides
    // between processes that have the same load.
    for (const process of tried.reverse()) byLoad.add(process);
    return isGiven;
  }

  /** Returns the least loaded member that has a copy of the task, and whose process has not been given the task. */
  #leastLoadedCopy(task: Task): AssignedMember | undefined {
    let best: { member: AssignedMember; load: number; count: number } | undefined;
    for (const { member } of this.#copies.get(task.key) ?? []) {
      const process = this.#processOf(member);
      if (process.has(task)) continue;
      const { load } = process;
      const count = process.countOf(member.memberId);
      if (best === undefined || (load < best.load && count < best.count)) best = { member, load, count };
    }
    return best?.member;
  }
}

function compareIds(a: Task, b: Task): number {
  return a.subtopologyId < b.subtopologyId ? -1 : Number(a.subtopologyId > b.subtopologyId);
}

function taskOf(subtopologyId: string, partition: number): Task {
  return { subtopologyId, partition, key: `${partition}:${subtopologyId}` };
}

function tasksUpTo(subtopologyId: string, count: number): Task[] {
  return Array.from({ length: count }, (_none, partition) => taskOf(subtopologyId, partition));
}

function tasksOf(tasks: TaskSet): Task[] {
  return [...tasks].flatMap(([subtopologyId, partitions]) =>
    [...partitions].map((partition) => taskOf(subtopologyId, partition)),
  );
}

function compact(tasks: readonly Task[] = []): TaskSet {
  const bySubtopology = Map.groupBy(tasks, ({ subtopologyId }) => subtopologyId);
  return new Map([...bySubtopology].map(([id, group]) => [id, new Set(group.map(({ partition }) => partition))]));
}
