/**
 * Moves a member from its current tasks to its target tasks, step by step. The member first revokes tasks. It then gets
 * the target tasks that no other process runs. A task that only changes its role on the member is never taken away in
 * between, so that its stores stay open.
 *
 * Source: org.apache.kafka.coordinator.group.streams.CurrentAssignmentBuilder.
 */
import { ErrorCode } from '@skarab/protocol';
import {
  type EpochTaskSet,
  type EpochTasks,
  hasNoTasks,
  isSameTasks,
  mergedEpochTasks,
  mergedTaskSets,
  NO_EPOCH_TASKS,
  ownsAnyOf,
  type TaskSet,
  type Tasks,
  withoutEpochs,
} from '@skarab/protocol/streams';
import { type Rejection, rejected } from '../../runtime/decision.ts';
import { type StreamsMember, StreamsMemberState } from './streams-member.ts';
import type { TaskProcesses } from './task-processes.ts';

/** The inputs for computing a member's next reconciliation step. */
interface TaskStep {
  readonly member: StreamsMember;
  readonly targetEpoch: number;
  readonly target: Tasks;
  /** The tasks that the member says it owns; null if its request does not list them. */
  readonly owned: Tasks | null;
  readonly processes: TaskProcesses;
}

/**
 * Returns the member after its next reconciliation step, or the same member if no step is possible. Returns a
 * `Rejection` if the member must rejoin.
 */
export function nextTasks(step: TaskStep): StreamsMember | Rejection {
  const { member, targetEpoch, owned } = step;
  switch (member.state) {
    case StreamsMemberState.STABLE:
      return member.memberEpoch === targetEpoch ? member : advance(step, member.memberEpoch);
    case StreamsMemberState.UNREVOKED_TASKS:
      if (owned === null || ownsAnyOf(owned, member.pendingRevocation)) return member;
      return advance(step, member.memberEpoch + 1);
    case StreamsMemberState.UNRELEASED_TASKS:
      return advance(step, member.memberEpoch);
    case StreamsMemberState.UNKNOWN:
      if (owned === null || !hasNoTasks(owned))
        return rejected(
          ErrorCode.FENCED_MEMBER_EPOCH,
          'The streams group member is in a unknown state. The member must abandon all its tasks and rejoin.',
        );
      return advance(step, targetEpoch);
  }
}

function advance(step: TaskStep, memberEpoch: number): StreamsMember {
  const { member, targetEpoch, owned } = step;
  const { kept, revoked, added, promoted, hasUnreleased } = differenceOf(step);
  const moved = { ...member, previousMemberEpoch: member.memberEpoch };
  if (!hasNoTasks(revoked) && (owned === null || ownsAnyOf(owned, revoked)))
    return {
      ...moved,
      state: StreamsMemberState.UNREVOKED_TASKS,
      memberEpoch,
      assigned: withCopies(kept, promoted, () => true),
      pendingRevocation: revoked,
    };

  return {
    ...moved,
    state: hasUnreleased ? StreamsMemberState.UNRELEASED_TASKS : StreamsMemberState.STABLE,
    memberEpoch: targetEpoch,
    assigned: withCopies(mergedEpochTasks(kept, added), promoted, (id, partition) => !has(added.active, id, partition)),
    pendingRevocation: NO_EPOCH_TASKS,
  };
}

interface Difference {
  readonly kept: EpochTasks;
  readonly revoked: EpochTasks;
  readonly added: EpochTasks;
  /** The member's copies that are to become active tasks. It keeps each until it gets the active task. */
  readonly promoted: Pick<Tasks, 'standby' | 'warmup'>;
  /** Whether another process still runs one of the member's target tasks. */
  readonly hasUnreleased: boolean;
}

type TaskTest = (subtopologyId: string, partition: number) => boolean;

function differenceOf({ member, targetEpoch, target, processes }: TaskStep): Difference {
  const { processId, assigned } = member;
  const active = withoutEpochs(assigned.active);
  const { standby, warmup } = assigned;
  const isIn =
    (tasks: TaskSet): TaskTest =>
    (id, partition) =>
      has(tasks, id, partition);
  const isNotIn =
    (...sets: TaskSet[]): TaskTest =>
    (id, partition) =>
      !sets.some((tasks) => has(tasks, id, partition));
  // The member's own copies never stand in its way; those of other members in its process do.
  const isCopiedHere: TaskTest = (id, partition) =>
    (processes.standby(id, partition).has(processId) && !has(standby, id, partition)) ||
    (processes.warmup(id, partition).has(processId) && !has(warmup, id, partition));
  const isActiveHere: TaskTest = (id, partition) => processes.active(id, partition) === processId;

  const missing = {
    active: only(target.active, isNotIn(active)),
    standby: only(target.standby, isNotIn(standby)),
    warmup: only(target.warmup, isNotIn(warmup)),
  };
  const free = {
    active: only(missing.active, (...task) => processes.active(...task) === undefined && !isCopiedHere(...task)),
    standby: only(
      missing.standby,
      (...task) => (!isActiveHere(...task) || has(active, ...task)) && !isCopiedHere(...task),
    ),
    warmup: only(missing.warmup, (...task) => !isActiveHere(...task) && !isCopiedHere(...task)),
  };
  // These tasks take their new role at once, even if the member must first revoke others.
  const toStandby = only(free.standby, isIn(mergedTaskSets(active, warmup)));
  const toWarmup = only(free.warmup, isIn(standby));
  const epochOf = (id: string, partition: number): number => assigned.active.get(id)!.get(partition)!;

  return {
    kept: {
      active: withEpochs(only(active, isIn(target.active)), epochOf),
      standby: mergedTaskSets(only(standby, isIn(target.standby)), toStandby),
      warmup: mergedTaskSets(only(warmup, isIn(target.warmup)), toWarmup),
    },
    revoked: {
      active: withEpochs(only(active, isNotIn(target.active)), epochOf),
      standby: only(standby, isNotIn(target.standby, target.active, toWarmup)),
      warmup: only(warmup, isNotIn(target.warmup, target.active, toStandby)),
    },
    added: { ...free, active: withEpochs(free.active, () => targetEpoch) },
    promoted: { standby: only(standby, isIn(target.active)), warmup: only(warmup, isIn(target.active)) },
    hasUnreleased: !isSameTasks(missing, free),
  };
}

function withCopies(tasks: EpochTasks, { standby, warmup }: Difference['promoted'], isKept: TaskTest): EpochTasks {
  return mergedEpochTasks(tasks, { ...NO_EPOCH_TASKS, standby: only(standby, isKept), warmup: only(warmup, isKept) });
}

function has(tasks: TaskSet | EpochTaskSet, subtopologyId: string, partition: number): boolean {
  return tasks.get(subtopologyId)?.has(partition) ?? false;
}

function only(tasks: TaskSet, isWanted: TaskTest): TaskSet {
  const wanted = new Map<string, ReadonlySet<number>>();
  for (const [subtopologyId, partitions] of tasks) {
    const some = new Set([...partitions].filter((partition) => isWanted(subtopologyId, partition)));
    if (some.size > 0) wanted.set(subtopologyId, some);
  }
  return wanted;
}

function withEpochs(tasks: TaskSet, epochOf: (subtopologyId: string, partition: number) => number): EpochTaskSet {
  return new Map(
    [...tasks].map(([subtopologyId, partitions]) => [
      subtopologyId,
      new Map([...partitions].map((partition) => [partition, epochOf(subtopologyId, partition)])),
    ]),
  );
}
