/**
 * Computes the assignment of a classic group, on its leader.
 *
 * The sticky assignor of streams groups finds a balanced goal. Three rules then decide how far to go in this rebalance.
 * Suppose that A runs the tasks 0_0 and 0_1, which have much state, and B joins with an empty disk:
 *
 * | Rebalance | A | B | Rule |
 * | --- | --- | --- | --- |
 * | 1 | 0_0, 0_1 | warms up 0_1 | A task moves only to a member whose state has caught up (KIP-441). |
 * | 2, when B has caught up | 0_0 | still follows 0_1 | No member gets a task that another one may still commit (KIP-429). |
 * | 3, when A has committed | 0_0 | 0_1 | |
 *
 * The third rule is that only one topology runs at a time, because task IDs of different topologies are not comparable.
 * It is the topology of the most members. So in a rolling upgrade, all tasks change over once, about halfway through.
 */
import { getOrInsert } from '@skarab/base';
import type { EndpointToPartitions } from '@skarab/protocol';
import { assignTasks, NO_TASKS, type TaskSet, taskSetOf } from '@skarab/protocol/streams';
import { parseTaskName, taskName, toTaskIds } from './assignment.ts';
import { partitionsOf, type SizedSubtopology, type TaskAssignment, type TaskSubscription } from './classic-protocol.ts';

export interface Subscriber extends TaskSubscription {
  readonly memberId: string;
}

export interface AssignorSettings {
  readonly standbyReplicas: number;
  readonly acceptableRecoveryLag: number;
}

interface Share {
  readonly active: string[];
  readonly standby: string[];
  readonly warmup: string[];
}

/** A member that has state of a task, and how many offsets that state is behind the best copy. */
interface Copy {
  readonly member: Subscriber;
  readonly lag: number;
}

export function assignClassic(
  subscribers: readonly Subscriber[],
  settings: AssignorSettings,
): Map<Subscriber, TaskAssignment> {
  const sorted = subscribers.toSorted((a, b) => (a.memberId < b.memberId ? -1 : 1));
  const hasActive = (members: readonly Subscriber[]): boolean => members.some(({ active }) => active.length > 0);
  const [running = [], ...outvoted] = [...Map.groupBy(sorted, ({ topology }) => topology).values()].sort(
    (a, b) => b.length - a.length || Number(hasActive(b)) - Number(hasActive(a)),
  );

  const shares = new Cohort(running, settings).shares(hasActive(outvoted.flat()));
  const endpoints = [...shares].flatMap(([member, share]) => endpointOf(member, share));
  for (const members of outvoted) {
    // Warm up only if one more replaced member changes the topology. Earlier, a few members would load all state.
    const isNext = members.length + 1 >= running.length;
    for (const [member, { standby }] of new Cohort(members, settings).shares(true))
      shares.set(member, { active: [], standby: isNext ? standby : [], warmup: [] });
  }

  return new Map(
    [...shares].map(([member, share]) => {
      const { incarnation, topology } = member;
      return [member, { ...share, incarnation, topology, isOutvoted: topology !== running[0]!.topology, endpoints }];
    }),
  );
}

/** The members that have the same topology. */
class Cohort {
  readonly #members: readonly Subscriber[];
  readonly #settings: AssignorSettings;
  readonly #subtopologies: { subtopologyId: string; taskCount: number; isStateful: boolean }[];
  /** Maps each task to whether it has state. */
  readonly #tasks = new Map<string, boolean>();
  /** The members that may still commit each task. There are several only if one has missed its removal. */
  readonly #owners = new Map<string, Subscriber[]>();
  /** The copies of each task's state, best first. */
  readonly #copies = new Map<string, Copy[]>();

  constructor(members: readonly Subscriber[], settings: AssignorSettings) {
    this.#members = members;
    this.#settings = settings;
    const all = members.flatMap(({ subtopologies }) => subtopologies);
    this.#subtopologies = [...Map.groupBy(all, ({ id }) => String(id))]
      .map(([subtopologyId, views]) => ({
        subtopologyId,
        taskCount: taskCountOf(views),
        isStateful: views[0]!.isStateful,
      }))
      .sort((a, b) => (a.subtopologyId < b.subtopologyId ? -1 : 1));
    for (const { subtopologyId, taskCount, isStateful } of this.#subtopologies)
      for (let partition = 0; partition < taskCount; partition++)
        this.#tasks.set(taskName({ subtopology: Number(subtopologyId), partition }), isStateful);

    for (const member of members)
      for (const task of member.active) getOrInsert(this.#owners, task, () => []).push(member);
    const states = members.flatMap((member) => member.states.map((state) => ({ ...state, member })));
    for (const [task, those] of Map.groupBy(states, (state) => state.task)) {
      const best = Math.max(...those.map(({ offset }) => offset));
      const copies = those.map(({ member, offset, isCaughtUp }) => ({ member, lag: isCaughtUp ? 0 : best - offset }));
      // A member without a copy has the whole changelog to read.
      for (const member of members)
        if (!those.some((state) => state.member === member) && best > settings.acceptableRecoveryLag)
          copies.push({ member, lag: Number.POSITIVE_INFINITY });
      this.#copies.set(
        task,
        copies.sort((a, b) => a.lag - b.lag || 0),
      );
    }
  }

  /**
   * Returns the tasks of each member. With `isBlocked`, no task becomes active, and members only follow their state.
   */
  shares(isBlocked: boolean): Map<Subscriber, Share> {
    const goal = this.#goal();
    const shares = new Map(
      this.#members.map((member): [Subscriber, Share] => [member, { active: [], standby: [], warmup: [] }]),
    );
    const follow = (member: Subscriber, task: string): void => {
      const { active, standby } = shares.get(member)!;
      if (this.#tasks.get(task) && !active.includes(task) && !standby.includes(task)) standby.push(task);
    };

    for (const member of this.#members)
      for (const task of namesOf(goal.get(member.memberId)!.active)) {
        const runner = isBlocked ? member : this.#runnerOf(task, member);
        const isFree = !isBlocked && (this.#owners.get(task) ?? []).every((owner) => owner === runner);
        if (isFree) shares.get(runner)!.active.push(task);
        follow(runner, task);
        follow(member, task);
        if (runner !== member) shares.get(member)!.warmup.push(task);
      }

    for (const member of this.#members)
      for (const task of namesOf(goal.get(member.memberId)!.standby)) follow(member, task);
    return shares;
  }

  /** Returns `wanted` if it can run the task without a long restoration, and otherwise a member that can. */
  #runnerOf(task: string, wanted: Subscriber): Subscriber {
    const copies = this.#copies.get(task) ?? [];
    const isBehind = (member: Subscriber): boolean =>
      copies.some((copy) => copy.member === member && copy.lag > this.#settings.acceptableRecoveryLag);
    if (!this.#tasks.get(task) || !isBehind(wanted)) return wanted;
    return this.#owners.get(task)?.find((owner) => !isBehind(owner)) ?? copies[0]!.member;
  }

  /**
   * Runs the sticky assignor. It prefers a task's previous owner, and then its standbys. A task without an owner should
   * go to the best copies of its state, so these count as its standbys.
   */
  #goal(): ReturnType<typeof assignTasks> {
    const claims = this.#claims();
    const members = this.#members.map((member) => {
      const active = [...claims].flatMap(([task, claimant]) => (claimant === member ? [task] : []));
      const standby = [
        ...member.standby.filter((task) => claims.has(task)),
        ...member.states.map(({ task }) => task).filter((task) => !claims.has(task) && this.#hasBestCopy(member, task)),
      ];
      const tasks = { ...NO_TASKS, active: taskSetNamed(active), standby: taskSetNamed(standby) };
      return { memberId: member.memberId, processId: member.memberId, tasks };
    });
    return assignTasks(members, this.#subtopologies, this.#settings.standbyReplicas);
  }

  #hasBestCopy(member: Subscriber, task: string): boolean {
    return this.#copies.get(task)!.some((copy) => copy.member === member && copy.lag === 0);
  }

  /**
   * Returns the member that each owned task should stay with. A member with too many tasks gives up those whose state
   * is on a member with too few; the sticky assignor would choose them by their number.
   */
  #claims(): Map<string, Subscriber> {
    const claims = new Map<string, Subscriber>();
    const loads = new Map(this.#members.map((member) => [member, 0]));
    const add = (member: Subscriber, count: number): unknown => loads.set(member, loads.get(member)! + count);
    for (const task of this.#tasks.keys()) {
      const [owner] = this.#owners.get(task) ?? [];
      if (owner === undefined) continue;
      claims.set(task, owner);
      add(owner, 1);
    }
    // Tasks without an owner fill the least loaded members first.
    for (let count = claims.size; count < this.#tasks.size; count++)
      add(
        this.#members.reduce((a, b) => (loads.get(b)! < loads.get(a)! ? b : a)),
        1,
      );

    const mean = this.#tasks.size / this.#members.length;
    const least = Math.floor(mean);
    const most = Math.ceil(mean);
    const moves = [...claims.keys()]
      .flatMap((task) => (this.#copies.get(task) ?? []).map((copy) => ({ ...copy, task })))
      .filter(({ lag }) => lag !== Number.POSITIVE_INFINITY)
      .map((move) => ({ ...move, isFollowed: move.member.standby.includes(move.task) }))
      .sort((a, b) => Number(b.isFollowed) - Number(a.isFollowed) || a.lag - b.lag);
    for (const { task, member } of moves) {
      const owner = claims.get(task)!;
      const from = loads.get(owner)!;
      const to = loads.get(member)!;
      if (!(from > least && to < least) && !(from > most && to < most)) continue;
      claims.set(task, member);
      add(owner, -1);
      add(member, 1);
    }
    return claims;
  }
}

/** Members learn of new partitions at different times, so the highest count is the latest. */
function taskCountOf(views: readonly SizedSubtopology[]): number {
  return Math.max(...views.flatMap(({ inputs }) => inputs.map(([, count]) => count)));
}

function taskSetNamed(tasks: readonly string[]): TaskSet {
  return taskSetOf(toTaskIds(tasks.map(parseTaskName)));
}

function namesOf(tasks: TaskSet): string[] {
  return [...tasks].flatMap(([id, partitions]) =>
    [...partitions].map((partition) => taskName({ subtopology: Number(id), partition })),
  );
}

function endpointOf({ endpoint, subtopologies }: Subscriber, { active, standby }: Share): EndpointToPartitions[] {
  const listed = (tasks: readonly string[]) =>
    [...Map.groupBy(partitionsOf(subtopologies, tasks), ({ topic }) => topic)].map(([topic, those]) => ({
      topic,
      partitions: those.map(({ partition }) => partition),
    }));
  return endpoint === null
    ? []
    : [{ userEndpoint: endpoint, activePartitions: listed(active), standbyPartitions: listed(standby) }];
}
