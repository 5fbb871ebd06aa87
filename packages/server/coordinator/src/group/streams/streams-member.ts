/**
 * A member of a streams group: its process, and its progress towards its target tasks.
 *
 * Immutable. Source: org.apache.kafka.coordinator.group.streams.StreamsGroupMember.
 */
import type {
  StreamsGroupCurrentMemberAssignmentValueTaskIds as StoredTaskIds,
  StreamsGroupCurrentMemberAssignmentValue,
  StreamsGroupMemberMetadataValue,
} from '@skarab/protocol';
import {
  type EpochTaskSet,
  type EpochTasks,
  isSameEpochTasks,
  NO_EPOCH_TASKS,
  taskSetOf,
} from '@skarab/protocol/streams';
import { epochsByPartition, hasSameFields, type ReconcilingMember } from '../reconciling-member.ts';

/** A member's progress towards its target tasks. The numbers are those stored in records. */
export const StreamsMemberState = {
  /** The member owns exactly the tasks of the target assignment for its member epoch. */
  STABLE: 1,
  /** The member must revoke tasks, and has not confirmed that yet. */
  UNREVOKED_TASKS: 2,
  /** The member waits for tasks that other members have not revoked. */
  UNRELEASED_TASKS: 3,
  /** A state that was written by a later Kafka version. */
  UNKNOWN: 127,
} as const;
export type StreamsMemberState = (typeof StreamsMemberState)[keyof typeof StreamsMemberState];

/** The address at which other members can query the state stores of a process. */
interface UserEndpoint {
  readonly host: string;
  readonly port: number;
}

export interface StreamsMember extends ReconcilingMember {
  readonly state: StreamsMemberState;
  /** Epoch of the topology that the member runs; -1 if unknown. */
  readonly topologyEpoch: number;
  /** The ID of the member's process. Members of the same process share its state stores. */
  readonly processId: string;
  readonly userEndpoint: UserEndpoint | null;
  readonly clientTags: ReadonlyMap<string, string>;
  readonly assigned: EpochTasks;
  readonly pendingRevocation: EpochTasks;
}

/** Creates a member that has only an ID, and default values in all other fields. */
export function newStreamsMember(memberId: string): StreamsMember {
  return {
    memberId,
    memberEpoch: 0,
    previousMemberEpoch: 0,
    state: StreamsMemberState.STABLE,
    instanceId: null,
    rackId: null,
    clientId: '',
    clientHost: '',
    rebalanceTimeoutMs: -1,
    topologyEpoch: -1,
    processId: '',
    userEndpoint: null,
    clientTags: new Map(),
    assigned: NO_EPOCH_TASKS,
    pendingRevocation: NO_EPOCH_TASKS,
  };
}

/** Returns a copy of the member, updated with the fields of a member metadata record. */
export function withStreamsMetadata(member: StreamsMember, value: StreamsGroupMemberMetadataValue): StreamsMember {
  const { userEndpoint } = value;
  return {
    ...member,
    instanceId: value.instanceId,
    rackId: value.rackId,
    clientId: value.clientId,
    clientHost: value.clientHost,
    rebalanceTimeoutMs: value.rebalanceTimeoutMs,
    topologyEpoch: value.topologyEpoch,
    processId: value.processId,
    userEndpoint: userEndpoint && { host: userEndpoint.host, port: userEndpoint.port },
    clientTags: new Map(value.clientTags.map(({ key, value: tag }) => [key, tag])),
  };
}

/** Returns a copy of the member, updated with the fields of a current assignment record. */
export function withCurrentTasks(
  member: StreamsMember,
  value: StreamsGroupCurrentMemberAssignmentValue,
): StreamsMember {
  const { memberEpoch, previousMemberEpoch } = value;

  return {
    ...member,
    memberEpoch,
    previousMemberEpoch,
    state: memberStateOf(value.state),
    assigned: {
      active: epochTaskSetOf(value.activeTasks, memberEpoch),
      standby: taskSetOf(value.standbyTasks),
      warmup: taskSetOf(value.warmupTasks),
    },
    pendingRevocation: {
      active: epochTaskSetOf(value.activeTasksPendingRevocation, memberEpoch),
      standby: taskSetOf(value.standbyTasksPendingRevocation),
      warmup: taskSetOf(value.warmupTasksPendingRevocation),
    },
  };
}

function memberStateOf(value: number): StreamsMemberState {
  const { STABLE, UNREVOKED_TASKS, UNRELEASED_TASKS, UNKNOWN } = StreamsMemberState;
  return [STABLE, UNREVOKED_TASKS, UNRELEASED_TASKS].find((state) => state === value) ?? UNKNOWN;
}

function epochTaskSetOf(taskIds: readonly StoredTaskIds[], memberEpoch: number): EpochTaskSet {
  return new Map(taskIds.map((tasks) => [tasks.subtopologyId, epochsByPartition(tasks, memberEpoch)]));
}

/** Whether the member is stable and has reached `targetEpoch`. */
export function isStreamsReconciledTo(member: StreamsMember, targetEpoch: number): boolean {
  return member.state === StreamsMemberState.STABLE && member.memberEpoch === targetEpoch;
}

/** Whether the members are equal in all that an assignor may use to place tasks. */
export function hasSameAssignorInputs(a: StreamsMember, b: StreamsMember): boolean {
  return (
    a.topologyEpoch === b.topologyEpoch &&
    a.rackId === b.rackId &&
    a.processId === b.processId &&
    a.clientTags.size === b.clientTags.size &&
    [...a.clientTags].every(([key, tag]) => b.clientTags.get(key) === tag)
  );
}

export function hasSameEndpoint({ userEndpoint: a }: StreamsMember, { userEndpoint: b }: StreamsMember): boolean {
  return a?.host === b?.host && a?.port === b?.port;
}

export function isSameStreamsMember(a: StreamsMember, b: StreamsMember): boolean {
  return (
    a === b ||
    (hasSameFields(a, b) &&
      hasSameAssignorInputs(a, b) &&
      hasSameEndpoint(a, b) &&
      isSameEpochTasks(a.assigned, b.assigned) &&
      isSameEpochTasks(a.pendingRevocation, b.pendingRevocation))
  );
}
