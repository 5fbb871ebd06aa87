/**
 * Handles DescribeGroups, which describes only classic groups. The response reflects only committed records.
 *
 * Source: GroupMetadataManager.describeGroups.
 */
import {
  type DescribeGroupsResponseDescribedGroup as DescribedGroup,
  newDescribeGroupsResponseDescribedGroup as newDescribedGroup,
} from '@skarab/protocol';
import { wrongGroup } from '../rejections.ts';
import type { ShardDependencies } from '../shard-dependencies.ts';
import { ClassicGroup } from './classic-group.ts';

/**
 * From this DescribeGroups version on, an unknown group is an error. Earlier versions report an unknown group in the
 * state Dead.
 */
const GROUP_ID_NOT_FOUND_MIN_VERSION = 6;

export function describeGroup(
  { registry }: Pick<ShardDependencies, 'registry'>,
  groupId: string,
  apiVersion: number,
): DescribedGroup {
  const group = registry.getCommitted(groupId);
  if (!(group instanceof ClassicGroup)) {
    if (apiVersion < GROUP_ID_NOT_FOUND_MIN_VERSION) return newDescribedGroup({ groupId, groupState: 'Dead' });
    const { error: errorCode, message: errorMessage } = wrongGroup(group, groupId, 'classic');
    return newDescribedGroup({ groupId, groupState: 'Dead', errorCode, errorMessage });
  }

  const protocolName = group.isIn('Stable') ? group.protocolName : null;
  return newDescribedGroup({
    groupId,
    groupState: group.stateName,
    protocolType: group.protocolType ?? '',
    protocolData: protocolName ?? '',
    members: [...group.members.values()].map((member) => member.describe(protocolName)),
  });
}
