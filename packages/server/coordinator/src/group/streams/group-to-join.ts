/**
 * Finds the streams group and the member that a heartbeat belongs to.
 *
 * Source: GroupMetadataManager (getOrCreateStreamsGroup, getStreamsGroupOrThrow, throwIfStreamsGroupIsFull,
 * getOrMaybeCreateDynamicStreamsGroupMember, throwIfStreamsGroupMemberEpochIsInvalid).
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
import type { GroupRecord } from '../records/group-record.ts';
import { fencedEpoch, fullGroup, unknownMember, wrongGroup } from '../rejections.ts';
import type { ShardDependencies } from '../shard-dependencies.ts';
import { StreamsGroup } from './streams-group.ts';
import { newStreamsMember, type StreamsMember } from './streams-member.ts';

/**
 * Returns the streams group. If the group is new or was a classic group, the returned object is only temporary. The
 * shard creates the real group later, when it replays `records`.
 */
export function streamsGroupToJoin(
  { registry, config, logger }: Pick<ShardDependencies, 'registry' | 'config' | 'logger'>,
  groupId: string,
  isJoining: boolean,
  records: GroupRecord[],
): StreamsGroup | Rejection {
  const group = registry.get(groupId);
  if (group instanceof StreamsGroup) {
    // As in JVM Kafka, a full group also rejects an existing member that joins again.
    const isFull = isJoining && group.members.size >= config.streamsMaxSize;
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
 * epoch.
 */
export function findStreamsMember(
  group: StreamsGroup,
  request: StreamsGroupHeartbeatRequest,
): StreamsMember | Rejection {
  const { memberId, memberEpoch } = request;
  const member = group.members.get(memberId);
  if (memberEpoch === 0) return member ?? newStreamsMember(memberId);
  if (member === undefined) return unknownMember(group.groupId, memberId);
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

function containsAll(assigned: TaskSet, owned: readonly OwnedTaskIds[] | null): boolean {
  if (owned === null) return false;
  return owned.every(({ subtopologyId, partitions }) => {
    const own = assigned.get(subtopologyId);
    return own !== undefined && partitions.every((partition) => own.has(partition));
  });
}
