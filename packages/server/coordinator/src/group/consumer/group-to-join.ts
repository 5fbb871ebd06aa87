/**
 * Finds the consumer group that a member wants to join or stay in. A classic group is converted if the migration policy
 * allows it (KIP-848).
 *
 * Source: GroupMetadataManager (getOrMaybeCreateConsumerGroup, consumerGroup, throwIfConsumerGroupIsFull).
 */
import { ErrorCode } from '@skarab/protocol';
import { type Rejection, rejected } from '../../runtime/decision.ts';
import { ClassicGroup } from '../classic/classic-group.ts';
import type { GroupRecord } from '../records/group-record.ts';
import { fullGroup, wrongGroup } from '../rejections.ts';
import type { ShardDependencies } from '../shard-dependencies.ts';
import { ConsumerGroup } from './consumer-group.ts';
import { newConsumerGroup } from './new-consumer-group.ts';
import { type UpgradeDependencies, upgradeClassicGroup } from './upgrade.ts';

/**
 * Returns the consumer group. If the group is new or was a classic group, the returned object is only temporary. The
 * shard creates the real group later, when it replays `records`.
 */
export function consumerGroupToJoin(
  deps: UpgradeDependencies & Pick<ShardDependencies, 'registry'>,
  groupId: string,
  isJoining: boolean,
  records: GroupRecord[],
  nowMs: number,
): ConsumerGroup | Rejection {
  const group = deps.registry.get(groupId);
  if (group instanceof ConsumerGroup) return group;
  if (group === undefined)
    return isJoining
      ? newConsumerGroup(groupId)
      : rejected(ErrorCode.GROUP_ID_NOT_FOUND, `Consumer group ${groupId} not found.`);
  if (!isJoining || !(group instanceof ClassicGroup)) return wrongGroup(group, groupId, 'consumer');
  if (!group.isEmpty) return upgradeClassicGroup(deps, group, records, nowMs);
  deps.logger.info({ groupId }, 'converted an empty classic group to a consumer group');
  records.push(...group.tombstones());
  return newConsumerGroup(groupId);
}

export function existingConsumerGroup(
  { registry }: Pick<ShardDependencies, 'registry'>,
  groupId: string,
): ConsumerGroup | Rejection {
  const group = registry.get(groupId);
  return group instanceof ConsumerGroup ? group : wrongGroup(group, groupId, 'consumer');
}

/** Rejects a new member if the group is full. A static member that takes the place of another is not new. */
export function checkGroupSize(
  { config }: Pick<ShardDependencies, 'config'>,
  group: ConsumerGroup,
  memberId: string,
  instanceId: string | null,
): Rejection | null {
  if (group.staticMember(instanceId) !== undefined) return null;
  const { consumerMaxSize } = config;
  if (group.members.size < consumerMaxSize || (memberId !== '' && group.members.has(memberId))) return null;
  return fullGroup('consumer', consumerMaxSize);
}
