/**
 * Converts a classic group to a consumer group when a member of the consumer protocol joins. The existing members keep
 * using the classic protocol, and keep the partitions that their leader has assigned. The group's generation ID becomes
 * their member epoch.
 *
 * Source: GroupMetadataManager (validateOnlineUpgrade, convertToConsumerGroup), ConsumerGroup.fromClassicGroup,
 * createConsumerGroupRecords.
 */

import { inHashOrder, stringSetOrder } from '@skarab/base/java';
import { ErrorCode, newJoinGroupResponse, newSyncGroupResponse } from '@skarab/protocol';
import { type Rejection, rejected } from '../../runtime/decision.ts';
import type { ClassicGroup } from '../classic/classic-group.ts';
import type { ClassicMember } from '../classic/classic-member.ts';
import type { ClusterImage } from '../metadata/cluster-image.ts';
import {
  currentAssignmentRecord,
  groupEpochRecord,
  memberRecord,
  targetEpochRecord,
  targetRecord,
} from '../records/consumer-group-records.ts';
import type { GroupRecord } from '../records/group-record.ts';
import type { ShardDependencies } from '../shard-dependencies.ts';
import { type Assignment, NO_PARTITIONS, withEpoch } from './assignment.ts';
import type { ConsumerGroup } from './consumer-group.ts';
import { type ConsumerMember, newConsumerMember } from './consumer-member.ts';
import { assignmentByIds, readAssignment, readSubscription } from './embedded-protocol.ts';
import { isUpgradeEnabled } from './migration-policy.ts';
import { newConsumerGroup } from './new-consumer-group.ts';
import { endTimers, type MemberTimerDependencies, renewConsumerSession } from './sessions.ts';

/** The shard dependencies that the conversion of a classic group needs. */
export type UpgradeDependencies = MemberTimerDependencies & Pick<ShardDependencies, 'config' | 'topics' | 'logger'>;

/**
 * Returns the converted group. The returned object is only temporary: the shard creates the real group later, when it
 * replays `records`. Pending JoinGroup and SyncGroup requests fail, so their clients must retry.
 */
export function upgradeClassicGroup(
  deps: UpgradeDependencies,
  classic: ClassicGroup,
  records: GroupRecord[],
  nowMs: number,
): ConsumerGroup | Rejection {
  const { groupId } = classic;
  const obstacle = obstacleToUpgrade(deps, classic);
  if (obstacle !== null) return cannotUpgrade(groupId, obstacle);

  const errorCode = ErrorCode.REBALANCE_IN_PROGRESS;
  for (const member of classic.members.values()) {
    classic.completeJoin(member, newJoinGroupResponse({ memberId: member.memberId, errorCode }));
    classic.completeSync(member, newSyncGroupResponse({ errorCode }));
  }

  const group = convert(deps, classic);
  if ('kind' in group) return group;
  records.push(...classic.tombstones(), ...recordsOf(group));
  for (const { memberId, classic: metadata } of group.orderedMembers()) {
    // Cancel the member's timers, which may still run if this group was a consumer group before. A downgrade does not
    // cancel them, because they are needed again if its write fails.
    endTimers(deps, groupId, memberId);
    renewConsumerSession(deps, groupId, memberId, metadata!.sessionTimeoutMs, nowMs);
  }

  deps.logger.info({ groupId }, 'converted the classic group to a consumer group');
  return group;
}

function obstacleToUpgrade({ config }: Pick<ShardDependencies, 'config'>, classic: ClassicGroup): string | null {
  if (!isUpgradeEnabled(config.consumerMigrationPolicy)) return 'online upgrade is disabled.';
  if (!classic.usesConsumerProtocol) return 'the group does not use the consumer embedded protocol.';
  if (classic.members.size > config.consumerMaxSize) return 'the group size exceeds the consumer group maximum size.';
  return null;
}

function cannotUpgrade(groupId: string, why: string): Rejection {
  return rejected(
    ErrorCode.GROUP_ID_NOT_FOUND,
    `Cannot upgrade classic group ${groupId} to consumer group because ${why}`,
  );
}

function convert({ topics }: Pick<ShardDependencies, 'topics'>, classic: ClassicGroup): ConsumerGroup | Rejection {
  const { groupId, generationId, protocolName } = classic;
  const group = newConsumerGroup(groupId);
  group.setTarget({ epoch: generationId, timestampMs: 0 });
  for (const memberId of inHashOrder([...classic.members.keys()])) {
    const converted = convertMember(topics.image, classic.member(memberId), protocolName, generationId);
    if (typeof converted === 'string') return cannotUpgrade(groupId, converted);
    if ('kind' in converted) return converted;
    // The group cannot be converted if the classic leader has assigned a partition to two members.
    if (group.partitionEpochs.isAnyOwned(converted.member.assignedPartitions))
      return rejected(ErrorCode.UNKNOWN_SERVER_ERROR);
    group.targets.set(memberId, converted.target);
    group.putMember(converted.member);
  }
  group.setEpoch(generationId, topics.hashOf(group.subscriptions.topics()));
  return group;
}

interface ConvertedMember {
  readonly member: ConsumerMember;
  readonly target: Assignment;
}

/** Converts a classic member to a member of the new consumer group. Returns a rejection if that is not possible. */
function convertMember(
  image: ClusterImage,
  member: ClassicMember,
  protocolName: string | null,
  generationId: number,
): ConvertedMember | string | Rejection {
  // The member may have no metadata for the group's protocol. That happens during a group's first rebalance, and after
  // the member has changed its protocols.
  const protocol = member.protocols.find(({ name }) => name === protocolName);
  if (protocol === undefined) return rejected(ErrorCode.UNKNOWN_SERVER_ERROR);

  const assigned = member.assignment.length === 0 ? undefined : readAssignment(member.assignment);
  const subscription = readSubscription(protocol.metadata);
  if (assigned === null || subscription === null) return 'the embedded consumer protocol is malformed.';
  if ((assigned?.userData?.length ?? 0) > 0)
    return 'an unsupported custom assignor is in use. Please refer to the documentation or switch to a default assignor before re-attempting the upgrade.';
  const target = assigned === undefined ? NO_PARTITIONS : assignmentByIds(assigned, image);

  return {
    target,
    member: {
      ...newConsumerMember(member.memberId),
      memberEpoch: generationId,
      previousMemberEpoch: generationId,
      instanceId: member.groupInstanceId,
      rackId: (subscription.rackId ?? '') === '' ? null : subscription.rackId,
      rebalanceTimeoutMs: member.rebalanceTimeoutMs,
      clientId: member.clientId,
      clientHost: member.clientHost,
      subscribedTopicNames: stringSetOrder(subscription.topics),
      assignedPartitions: withEpoch(target, generationId),
      classic: { sessionTimeoutMs: member.sessionTimeoutMs, supportedProtocols: member.protocols },
    },
  };
}

function recordsOf(group: ConsumerGroup): GroupRecord[] {
  const { groupId, groupEpoch, metadataHash, target } = group;
  const members = group.orderedMembers();
  return [
    ...members.map((member) => memberRecord(groupId, member)),
    groupEpochRecord(groupId, groupEpoch, metadataHash),
    ...members.map(({ memberId }) => targetRecord(groupId, memberId, group.targets.get(memberId) ?? NO_PARTITIONS)),
    targetEpochRecord(groupId, target.epoch, target.timestampMs),
    ...members.map((member) => currentAssignmentRecord(groupId, member)),
  ];
}
