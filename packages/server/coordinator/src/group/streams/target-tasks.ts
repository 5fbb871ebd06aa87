/**
 * Computes the target assignment of a new group epoch. The computation is postponed during the initial rebalance delay,
 * or if the previous target assignment was computed too recently.
 *
 * Source: GroupMetadataManager (maybeUpdateStreamsTargetAssignment, computeDelayedTargetAssignment),
 * org.apache.kafka.coordinator.group.streams.TargetAssignmentBuilder.
 */

import { JavaHashMap, javaHashCode } from '@skarab/base/java';
import {
  assignTasks,
  type ConfiguredTopology,
  isSameTasks,
  NO_TASKS,
  StreamsStatus,
  type Tasks,
  type TopologyStatus,
  withoutEpochs,
} from '@skarab/protocol/streams';
import { type Decision, decided, nothing } from '../../runtime/decision.ts';
import type { GroupRecord } from '../records/group-record.ts';
import { streamsTargetEpochRecord, streamsTargetRecord } from '../records/streams-group-records.ts';
import type { ShardDependencies } from '../shard-dependencies.ts';
import { isNextTargetDue } from '../target-metadata.ts';
import type { StreamsSessionDependencies } from './sessions.ts';
import { StreamsGroup } from './streams-group.ts';
import type { StreamsMember } from './streams-member.ts';

/** A member's target tasks, and the epoch of the target assignment. */
export interface TasksTarget {
  readonly epoch: number;
  readonly tasks: Tasks;
}

/** A new group epoch, and the inputs of its target assignment. */
interface StreamsChange {
  readonly group: StreamsGroup;
  readonly groupEpoch: number;
  /** The member whose heartbeat caused the change; null if a timer caused it. */
  readonly member: StreamsMember | null;
  readonly topology: ConfiguredTopology;
  readonly standbyCount: number;
}

/** The name of the assignment configuration that holds the number of standby tasks. */
export const STANDBY_COUNT = 'num.standby.replicas';

function initialRebalanceKey(groupId: string): string {
  return `initial-rebalance-timeout-${groupId}`;
}

/**
 * Returns the member's target tasks. If a new target assignment is computed, adds its records to `records`. If the
 * computation is postponed, adds the reason to `status`.
 */
export function maybeUpdateTargetTasks(
  deps: StreamsSessionDependencies,
  change: StreamsChange,
  records: GroupRecord[],
  status: TopologyStatus[],
  nowMs: number,
): TasksTarget {
  const { group, groupEpoch, member } = change;
  const { groupId } = group;
  const last = group.target.get();

  const delayed = (reason: string): void =>
    void status.push({
      code: StreamsStatus.ASSIGNMENT_DELAYED,
      detail: `Assignment delayed due to the configured ${reason}.`,
    });

  const { epoch } = last;
  if (deps.timers.isScheduled(initialRebalanceKey(groupId))) {
    delayed('initial rebalance delay');
    return { epoch, tasks: NO_TASKS };
  }

  // A static member has the target of its predecessor, whose replacement has not been replayed yet.
  const formerId = member && (group.staticMember(member.instanceId) ?? member).memberId;
  const current = { epoch, tasks: formerId === null ? NO_TASKS : group.targetOf(formerId) };
  if (epoch >= groupEpoch) return current;
  if (!isNextTargetDue(last, deps.groupConfigs.streams(groupId).assignmentIntervalMs, nowMs)) {
    delayed('assignment interval');
    return current;
  }

  const targets = newTargets(change);
  for (const [memberId, tasks] of targets) {
    const old = group.targets.get(memberId === member?.memberId ? formerId! : memberId);
    if (old === undefined || !isSameTasks(old, tasks)) records.push(streamsTargetRecord(groupId, memberId, tasks));
  }

  records.push(streamsTargetEpochRecord(groupId, groupEpoch, nowMs));
  deps.logger.info({ groupId, groupEpoch }, 'computed a new target assignment');
  return { epoch: groupEpoch, tasks: (member === null ? undefined : targets.get(member.memberId)) ?? NO_TASKS };
}

function newTargets({ group, member, topology, standbyCount }: StreamsChange): Map<string, Tasks> {
  const members = new JavaHashMap<string, StreamsMember>(javaHashCode);
  for (const one of group.membersWith(member)) members.put(one.memberId, one);
  const memberIds = members.keys();
  if (topology.problem !== null || topology.subtopologies === null)
    return new Map(memberIds.map((memberId) => [memberId, NO_TASKS]));

  return assignTasks(
    memberIds.map((memberId) => {
      const { processId, assigned } = members.get(memberId)!;
      const tasks = { ...assigned, active: withoutEpochs(assigned.active) };
      return { memberId, processId, tasks, offsets: group.reportedOffsets.get(memberId)?.offsets ?? [] };
    }),
    [...topology.subtopologies].map(([subtopologyId, { taskCount, stateChangelogTopics }]) => ({
      subtopologyId,
      taskCount,
      isStateful: stateChangelogTopics.length > 0,
    })),
    standbyCount,
  );
}

/** Starts the initial rebalance delay, during which more members can join a new group before tasks are assigned. */
export function awaitInitialMembers(deps: StreamsSessionDependencies, group: StreamsGroup, nowMs: number): void {
  const { groupId } = group;
  const key = initialRebalanceKey(groupId);
  const { initialRebalanceDelayMs: delayMs } = deps.groupConfigs.streams(groupId);
  if (!group.isEmpty || delayMs <= 0 || deps.timers.isScheduled(key)) return;
  deps.timers.schedule(key, nowMs + delayMs, null, (dueMs) => firstTarget(deps, groupId, dueMs));
}

/** Cancels the timer of the initial rebalance delay. Call this when the group is deleted or replaced. */
export function endInitialWait({ timers }: Pick<ShardDependencies, 'timers'>, groupId: string): void {
  timers.cancel(initialRebalanceKey(groupId));
}

/** Computes the first target assignment of a group after the initial rebalance delay. */
function firstTarget(deps: StreamsSessionDependencies, groupId: string, nowMs: number): Decision<null, GroupRecord> {
  const group = deps.registry.get(groupId);
  if (!(group instanceof StreamsGroup) || group.isEmpty || group.configured === null) return nothing;
  const { epoch: groupEpoch, assignmentConfigs } = group.epoch.get();
  if (groupEpoch <= group.target.get().epoch) return nothing;
  const standbyCount = Number(assignmentConfigs.get(STANDBY_COUNT) ?? 0);
  const change = { group, groupEpoch, member: null, topology: group.configured, standbyCount };
  const records: GroupRecord[] = [];
  maybeUpdateTargetTasks(deps, change, records, [], nowMs);
  return decided(records, null);
}
