/**
 * Decides ShareGroupHeartbeat, with which members join a group, stay in it and leave it (KIP-932).
 *
 * A heartbeat has these steps:
 * 1. Update the member, and the group epoch if necessary.
 * 2. If the group epoch is new, compute its target assignment.
 * 3. Give the member its partitions.
 * 4. Find the partitions that cannot be assigned yet, because the share coordinator must first initialize their state.
 *
 * Source: GroupMetadataManager.shareGroupHeartbeat.
 */
import type { Uuid } from '@skarab/base';
import {
  ErrorCode,
  newShareGroupHeartbeatResponse,
  type ShareGroupHeartbeatRequest,
  type ShareGroupHeartbeatResponse,
} from '@skarab/protocol';
import { decided, type Rejection, rejected, type Verdict } from '../../runtime/decision.ts';
import { type Assignment, isSameAssignment } from '../consumer/assignment.ts';
import type { GroupRequestContext } from '../group-requests.ts';
import { LEAVE_EPOCH } from '../member-epoch.ts';
import type { GroupRecord } from '../records/group-record.ts';
import {
  shareCurrentAssignmentRecord,
  shareGroupEpochRecord,
  shareMemberRecord,
  shareStatePartitionsRecord,
} from '../records/share-group-records.ts';
import { fencedEpoch, fullGroup, unknownMember, wrongGroup } from '../rejections.ts';
import type { ShardDependencies } from '../shard-dependencies.ts';
import { fenceShareMember } from './leave.ts';
import { renewShareSession, type ShareSessionDependencies } from './sessions.ts';
import { ShareGroup } from './share-group.ts';
import { areSameNames, hasSameAssignment, hasSameMetadata, newShareMember, type ShareMember } from './share-member.ts';
import { missingStates, withInitializing } from './state-partitions.ts';
import { maybeUpdateShareTarget } from './target-assignment.ts';

/** The shard dependencies that are needed to decide share group heartbeats. */
type ShareHeartbeatDependencies = ShareSessionDependencies &
  Pick<ShardDependencies, 'timeline' | 'config' | 'initializationsSinceMs'>;

/** The share states that the share coordinator has initialized, or has failed to initialize. */
export interface ShareStates {
  readonly groupId: string;
  readonly topics: readonly { readonly topicId: Uuid; readonly partitions: readonly number[] }[];
}

/** States that the share coordinator must initialize. */
export interface StatesToInitialize extends ShareStates {
  readonly stateEpoch: number;
  readonly topics: readonly {
    readonly topicId: Uuid;
    readonly partitions: readonly number[];
    /** The start offset of the new states. With -1, the group's `share.auto.offset.reset` decides. */
    readonly startOffset: number;
  }[];
}

/**
 * The start offset for partitions that are added to a topic that the group already reads. Starting at 0 ensures that
 * the group misses no records of the new partitions (KAFKA-20742).
 */
const START_OF_ADDED_PARTITIONS = 0;
const START_BY_CONFIGURATION = -1;

/** The heartbeat response, and the share states that must be initialized (null if there are no such states). */
interface ShareHeartbeatOutcome {
  readonly response: ShareGroupHeartbeatResponse;
  readonly toInitialize: StatesToInitialize | null;
}

/** Decides a heartbeat whose fields have already been validated. */
export function shareGroupHeartbeat(
  deps: ShareHeartbeatDependencies,
  context: GroupRequestContext,
  request: ShareGroupHeartbeatRequest,
  nowMs: number,
): Verdict<ShareHeartbeatOutcome, GroupRecord> {
  return request.memberEpoch === LEAVE_EPOCH ? leave(deps, request) : stay(deps, context, request, nowMs);
}

function leave(
  deps: ShareSessionDependencies,
  { groupId, memberId, memberEpoch }: ShareGroupHeartbeatRequest,
): Verdict<ShareHeartbeatOutcome, GroupRecord> {
  const group = deps.registry.get(groupId);
  if (!(group instanceof ShareGroup)) return wrongGroup(group, groupId, 'share');
  const member = group.members.get(memberId);
  if (member === undefined) return unknownMember(groupId, memberId);
  const response = newShareGroupHeartbeatResponse({ memberId, memberEpoch });
  return fenceShareMember(deps, group, member, { response, toInitialize: null });
}

function stay(
  deps: ShareHeartbeatDependencies,
  context: GroupRequestContext,
  request: ShareGroupHeartbeatRequest,
  nowMs: number,
): Verdict<ShareHeartbeatOutcome, GroupRecord> {
  const { groupId, memberId, memberEpoch } = request;
  const isJoining = memberEpoch === 0;
  const existing = deps.registry.get(groupId);
  if (existing === undefined && !isJoining)
    return rejected(ErrorCode.GROUP_ID_NOT_FOUND, `Share group ${groupId} not found.`);

  const group = existing ?? new ShareGroup(groupId, deps.timeline);
  if (!(group instanceof ShareGroup)) return wrongGroup(group, groupId, 'share');
  const before = memberBefore(deps, group, request);
  if ('kind' in before) return before;

  const records: GroupRecord[] = [];
  const after = memberAfter(before, context, request);
  if (!hasSameMetadata(before, after)) records.push(shareMemberRecord(groupId, after));
  const haveNamesChanged = !areSameNames(before.subscribedTopicNames, after.subscribedTopicNames);
  const isPending = group.target.get().epoch >= group.groupEpoch && hasUnassignedStates(group);
  const subscriptions = group.subscriptions.copy();
  subscriptions.removeNames(before.subscribedTopicNames);
  subscriptions.addNames(after.subscribedTopicNames);

  const { groupEpoch, isBumped } = groupEpochAfter(deps, group, haveNamesChanged || isPending, subscriptions, records);
  const target = maybeUpdateShareTarget(deps, group, groupEpoch, after, records, nowMs);
  const next = reconciled(deps, after, target, isBumped);
  if (!hasSameAssignment(after, next)) records.push(shareCurrentAssignmentRecord(groupId, next));
  renewShareSession(deps, groupId, memberId, nowMs);
  const toInitialize = statesToInitialize(deps, group, groupEpoch, subscriptions.topics(), records, nowMs);
  return decided(records, { response: responseOf(deps, request, before, next), toInitialize });
}

/**
 * Returns the existing member, or creates a member if the client is joining. Rejects an unknown member ID or a wrong
 * epoch.
 */
function memberBefore(
  { config }: Pick<ShardDependencies, 'config'>,
  group: ShareGroup,
  { groupId, memberId, memberEpoch }: ShareGroupHeartbeatRequest,
): ShareMember | Rejection {
  const member = group.members.get(memberId);
  const { shareMaxSize } = config;
  if (member === undefined && group.members.size >= shareMaxSize) return fullGroup('share', shareMaxSize);
  if (memberEpoch === 0) return member ?? newShareMember(memberId);
  if (member === undefined) return unknownMember(groupId, memberId);
  if (memberEpoch > member.memberEpoch) return fencedEpoch('share', memberEpoch, member.memberEpoch);
  if (memberEpoch < member.memberEpoch && memberEpoch !== member.previousMemberEpoch)
    return rejected(
      ErrorCode.FENCED_MEMBER_EPOCH,
      `The share group member has a smaller member epoch (${memberEpoch}) than the one known by the group coordinator (${member.memberEpoch}), ` +
        `and it does not match the previous member epoch (${member.previousMemberEpoch}). The member must abandon all its partitions and rejoin.`,
    );
  return member;
}

/**
 * Returns the member with the request's fields applied. A null field in the request means that the field is unchanged.
 */
function memberAfter(
  before: ShareMember,
  { clientId, clientHost }: GroupRequestContext,
  { rackId, subscribedTopicNames }: ShareGroupHeartbeatRequest,
): ShareMember {
  const names = subscribedTopicNames === null ? before.subscribedTopicNames : [...new Set(subscribedTopicNames)].sort();
  return { ...before, rackId: rackId ?? before.rackId, clientId, clientHost, subscribedTopicNames: names };
}

/** Whether some partitions now have an initialized share state, but are in no member's target assignment. */
function hasUnassignedStates(group: ShareGroup): boolean {
  if (group.isEmpty) return false;
  const assigned = new Map<Uuid, Set<number>>();
  for (const [, target] of group.targets)
    for (const [topicId, partitions] of target) {
      const known = assigned.get(topicId);
      if (known === undefined) assigned.set(topicId, new Set(partitions));
      else for (const partition of partitions) known.add(partition);
    }
  for (const [topicId, { name, partitions }] of group.statePartitions.initialized) {
    if (!group.subscriptions.has(name)) continue;
    const known = assigned.get(topicId);
    if (known?.size !== partitions.size || ![...partitions].every((partition) => known.has(partition))) return true;
  }
  return false;
}

/** Returns the group epoch after a change. If the epoch has been bumped, adds a record to `records`. */
function groupEpochAfter(
  { topics }: Pick<ShardDependencies, 'topics'>,
  group: ShareGroup,
  hasChanged: boolean,
  subscriptions: { topics(): Iterable<string> },
  records: GroupRecord[],
): { groupEpoch: number; isBumped: boolean } {
  const before = group.epoch.get();
  if (!hasChanged && !group.needsMetadataRefresh) return { groupEpoch: before.groupEpoch, isBumped: false };
  const metadataHash = topics.hashOf(subscriptions.topics());
  const isBumped = hasChanged || metadataHash !== before.metadataHash;
  const groupEpoch = before.groupEpoch + Number(isBumped);
  if (isBumped) records.push(shareGroupEpochRecord(group.groupId, groupEpoch, metadataHash));
  group.onMetadataRefreshed(groupEpoch);
  return { groupEpoch, isBumped };
}

/** Gives the member its target assignment, leaving out topics that the member no longer subscribes to. */
function reconciled(
  { topics }: Pick<ShardDependencies, 'topics'>,
  member: ShareMember,
  { epoch, assignment }: { epoch: number; assignment: Assignment },
  hasSubscriptionChanged: boolean,
): ShareMember {
  if (!hasSubscriptionChanged && member.memberEpoch === epoch) return member;
  const names = new Set(member.subscribedTopicNames);
  const kept = new Map([...assignment].filter(([topicId]) => names.has(topics.image.topicById(topicId)?.name ?? '')));
  const assignedPartitions = isSameAssignment(kept, member.assignedPartitions) ? member.assignedPartitions : kept;
  if (epoch === member.memberEpoch) return { ...member, assignedPartitions };
  return { ...member, memberEpoch: epoch, previousMemberEpoch: member.memberEpoch, assignedPartitions };
}

/**
 * Returns the missing states that the share coordinator must initialize, or null. Adds a record to `records` that marks
 * them as initializing.
 */
function statesToInitialize(
  { topics, config, initializationsSinceMs }: ShareHeartbeatDependencies,
  group: ShareGroup,
  stateEpoch: number,
  names: Iterable<string>,
  records: GroupRecord[],
  nowMs: number,
): StatesToInitialize | null {
  const { groupId, statePartitions } = group;
  const sinceMs = initializationsSinceMs.get(groupId) ?? 0;
  const isTakingTooLong = nowMs - sinceMs >= config.shareInitializeRetryIntervalMs;
  const missing = missingStates(statePartitions, names, topics.image, isTakingTooLong);
  if (missing.size === 0) return null;

  initializationsSinceMs.set(groupId, nowMs);
  records.push(shareStatePartitionsRecord(groupId, withInitializing(statePartitions, missing), topics.image));
  const isKnown = (topicId: Uuid): boolean =>
    statePartitions.initialized.has(topicId) || (!isTakingTooLong && statePartitions.initializing.has(topicId));
  const wanted = [...missing].map(([topicId, { partitions }]) => ({
    topicId,
    partitions: [...partitions],
    startOffset: isKnown(topicId) ? START_OF_ADDED_PARTITIONS : START_BY_CONFIGURATION,
  }));
  return { groupId, stateEpoch, topics: wanted };
}

function responseOf(
  { groupConfigs }: Pick<ShardDependencies, 'groupConfigs'>,
  { groupId, memberEpoch, subscribedTopicNames }: ShareGroupHeartbeatRequest,
  before: ShareMember,
  after: ShareMember,
): ShareGroupHeartbeatResponse {
  const hasNews =
    memberEpoch === 0 ||
    subscribedTopicNames !== null ||
    !isSameAssignment(before.assignedPartitions, after.assignedPartitions);

  return newShareGroupHeartbeatResponse({
    memberId: after.memberId,
    memberEpoch: after.memberEpoch,
    heartbeatIntervalMs: groupConfigs.share(groupId).heartbeatIntervalMs,
    assignment: hasNews
      ? {
          topicPartitions: [...after.assignedPartitions].map(([topicId, partitions]) => ({
            topicId,
            partitions: [...partitions],
          })),
        }
      : null,
  });
}
