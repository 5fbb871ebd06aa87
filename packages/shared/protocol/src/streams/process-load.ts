/**
 * The members of one process of a streams application, and the tasks that they have been assigned so far.
 *
 * Source: org.apache.kafka.coordinator.group.streams.assignor.ProcessState.
 */
import { getOrInsert, PriorityQueue } from '@skarab/base';
import { JavaHashMap, javaHashCode } from '@skarab/base/java';

/** A task; `key` identifies it. */
export interface Task {
  readonly subtopologyId: string;
  readonly partition: number;
  readonly key: string;
}

/** A member and its number of tasks. */
interface MemberLoad {
  readonly memberId: string;
  count: number;
}

export class ProcessLoad {
  readonly active = new Map<string, Task[]>();
  readonly standby = new Map<string, Task[]>();
  readonly #counts = new JavaHashMap<string, number>(javaHashCode);
  readonly #tasks = new Set<string>();
  #taskCount = 0;
  #membersByLoad: PriorityQueue<MemberLoad> | null = null;

  addMember(memberId: string): void {
    this.#counts.put(memberId, 0);
  }

  /** The average number of tasks per member of this process. */
  get load(): number {
    return this.#taskCount / this.#counts.size;
  }

  countOf(memberId: string): number {
    return this.#counts.get(memberId) ?? 0;
  }

  has(task: Task): boolean {
    return this.#tasks.has(task.key);
  }

  /** Assigns a task to a member; returns the member's new number of tasks. */
  add(memberId: string, task: Task, isActive: boolean): number {
    const count = this.#give(memberId, task, isActive);
    this.#membersByLoad = null;
    return count;
  }

  /** Assigns a task to the member with the fewest tasks; returns that member's new number of tasks. */
  addToLeastLoaded(task: Task, isActive: boolean): number {
    this.#membersByLoad ??= this.#queue();
    const queue = this.#membersByLoad;
    const member = queue.poll()!;
    member.count = this.#give(member.memberId, task, isActive);
    queue.add(member);
    return member.count;
  }

  #queue(): PriorityQueue<MemberLoad> {
    const queue = new PriorityQueue<MemberLoad>(({ count }) => count);
    for (const memberId of this.#counts.keys()) queue.add({ memberId, count: this.countOf(memberId) });
    return queue;
  }

  #give(memberId: string, task: Task, isActive: boolean): number {
    this.#taskCount++;
    this.#tasks.add(task.key);
    const given = isActive ? this.active : this.standby;
    getOrInsert(given, memberId, () => []).push(task);
    const count = this.countOf(memberId) + 1;
    this.#counts.put(memberId, count);
    return count;
  }
}
