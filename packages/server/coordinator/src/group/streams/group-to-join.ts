/**
 * Finds the streams group and the member that a heartbeat belongs to.
 *
 * Source: GroupMetadataManager (getOrCreateStreamsGroup, getStreamsGroupOrThrow, throwIfStreamsGroupIsFull,
 * getOrMaybeCreateDynamicStreamsGroupMember, getOrMaybeCreateStaticStreamsGroupMember,
 * throwIfStreamsGroupMemberEpochIsInvalid).
 */
import {
  ErrorCode,
  type StreamsGroupHeartbeatRequestTaskIds as OwnedTaskIds,
  type StreamsGroupHeartbeatRequest,
} from '@skarab/protocol';
import { type TaskSet, withoutEpochs } from '@skarab/protocol/streams';
import { type Rejection, rejected } from '../../runtime/decision.ts';
import { Timeline } from '../../runtime/timeline.ts';
import { ClassicGroup } from '../classic/classic-group.ts';
import { STATIC_LEAVE_EPOCH } from '../member-epoch.ts';
import type { GroupRecord } from '../records/group-record.ts';
import {
  streamsCurrentRecord,
  streamsMemberRecord,
  streamsMemberTombstones,
  streamsTargetRecord,
} from '../records/streams-group-records.ts';
import {
  checkNotFenced,
  fencedEpoch,
  fullGroup,
  unknownInstance,
  unknownMember,
  unreleasedInstance,
  wrongGroup,
} from '../rejections.ts';
import type { ShardDependencies } from '../shard-dependencies.ts';
import { StreamsGroup } from './streams-group.ts';
import { newStreamsMember, type StreamsMember } from './streams-member.ts';

/**
 * Returns the streams group. If the group is new or was a classic group, the returned object is only temporary. The
 * shard creates the real group later, when it replays `records`.
 */
export function streamsGroupToJoin(
  { registry, config, logger }: Pick<ShardDependencies, 'registry' | 'config' | 'logger'>,
  { groupId, memberId, memberEpoch, instanceId }: StreamsGroupHeartbeatRequest,
  records: GroupRecord[],
): StreamsGroup | Rejection {
  const isJoining = memberEpoch === 0;
  const group = registry.get(groupId);
  if (group instanceof StreamsGroup) {
    const isNew = isJoining && !group.members.has(memberId) && group.staticMember(instanceId) === undefined;
    const isFull = isNew && group.members.size >= config.streamsMaxSize;
    return isFull ? fullGroup('streams', config.streamsMaxSize) : group;
  }

  if (group === undefined && !isJoining)
    return rejected(ErrorCode.GROUP_ID_NOT_FOUND, `Streams group ${groupId} not found.`);
  if (group !== undefined) {
    if (!isJoining || !(group instanceof ClassicGroup) || !group.isEmpty) return wrongGroup(group, groupId, 'streams');
    logger.info({ groupId }, 'converted an empty classic group to a streams group');
    records.push(...group.tombstones());
  }

  // This group is only used to decide the heartbeat, so it has its own timeline. The shard creates the real group when
  // it replays the records.
  return new StreamsGroup(groupId, new Timeline());
}

/**
 * Returns the existing member, or creates a member if the client is joining. Rejects an unknown member ID or a wrong
 * epoch. Adds to `records` if a static member takes the place of its predecessor.
 */
export function findStreamsMember(
  group: StreamsGroup,
  request: StreamsGroupHeartbeatRequest,
  records: GroupRecord[],
): StreamsMember | Rejection {
  const { memberEpoch } = request;
  if (memberEpoch === 0) return joiningMember(group, request, records);
  const member = existingStreamsMember(group, request);
  if ('kind' in member) return member;
  if (memberEpoch > member.memberEpoch) return fencedEpoch('streams', memberEpoch, member.memberEpoch);
  if (memberEpoch === member.memberEpoch) return member;
  // Accept the member's previous epoch too, because the response with the current epoch may have been lost.
  const { active, standby, warmup } = member.assigned;
  const isRepeated =
    memberEpoch === member.previousMemberEpoch &&
    containsAll(withoutEpochs(active), request.activeTasks) &&
    containsAll(standby, request.standbyTasks) &&
    containsAll(warmup, request.warmupTasks);
  return isRepeated ? member : fencedEpoch('streams', memberEpoch, member.memberEpoch);
}

/** Returns the member that sent the heartbeat. Rejects it if another member has taken its instance ID. */
export function existingStreamsMember(
  group: StreamsGroup,
  { memberId, instanceId }: StreamsGroupHeartbeatRequest,
): StreamsMember | Rejection {
  if (instanceId === null) return group.members.get(memberId) ?? unknownMember(group.groupId, memberId);
  const owner = group.staticMember(instanceId);
  return owner === undefined ? unknownInstance(instanceId) : (checkNotFenced(owner, memberId, instanceId) ?? owner);
}

/** A static member inherits the tasks of its predecessor, which must have left temporarily. */
function joiningMember(
  group: StreamsGroup,
  { groupId, memberId, instanceId }: StreamsGroupHeartbeatRequest,
  records: GroupRecord[],
): StreamsMember | Rejection {
  const owner = group.staticMember(instanceId);
  if (instanceId === null || owner === undefined) return group.members.get(memberId) ?? newStreamsMember(memberId);
  if (owner.memberEpoch !== STATIC_LEAVE_EPOCH) return unreleasedInstance(owner.memberId, memberId, instanceId);
  const successor = { ...owner, memberId, memberEpoch: 0, previousMemberEpoch: 0 };
  records.push(
    ...streamsMemberTombstones(groupId, owner.memberId),
    streamsMemberRecord(groupId, successor),
    streamsTargetRecord(groupId, memberId, group.targetOf(owner.memberId)),
    streamsCurrentRecord(groupId, successor),
  );
  return successor;
}

function containsAll(assigned: TaskSet, owned: readonly OwnedTaskIds[] | null): boolean {
  if (owned === null) return false;
  return owned.every(({ subtopologyId, partitions }) => {
    const own = assigned.get(subtopologyId);
    return own !== undefined && partitions.every((partition) => own.has(partition));
  });
}
