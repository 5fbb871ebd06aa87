/**
 * Groups of all types: lists them, deletes them, and removes their members.
 */
import { CoordinatorType } from '@skarab/connections';
import { deleteGroupsApi, leaveGroupApi, listGroupsApi, newLeaveGroupRequest } from '@skarab/protocol';
import type { AdminCluster } from './admin-cluster.ts';
import { describeConsumerGroups } from './consumer-groups.ts';
import { type Outcomes, onlyResult } from './outcomes.ts';
import { checkResponse, errorIn } from './response-errors.ts';
import { requestFromAllBrokers, requestFromCoordinators, sendToGroup } from './routes.ts';

const TYPES = ['Classic', 'Consumer', 'Share', 'Streams'] as const;
/** The type of a group, which is the protocol by which its members coordinate. */
export type GroupType = (typeof TYPES)[number];

/** A group as `Admin.listGroups` lists it. */
export interface GroupListing {
  /** The name under which members join the group. */
  readonly groupId: string;
  /** Undefined if the broker does not report it. */
  readonly type: GroupType | undefined;
  /** `consumer` for consumers; empty for groups that only have offsets. */
  readonly protocolType: string;
  /** The state of the group, such as `Stable` or `Empty`. */
  readonly state: string;
}

/** Selects the groups to list. A field that is omitted matches every group. */
export interface GroupFilter {
  /** Matches the groups in one of these states, such as `Stable` or `Empty`. */
  readonly states?: readonly string[] | undefined;
  /** Matches the groups of one of these types. */
  readonly types?: readonly GroupType[] | undefined;
  /** Matches the groups with one of these protocol types, such as `consumer` or `connect`. */
  readonly protocolTypes?: readonly string[] | undefined;
}

/** The options of `Admin.removeGroupMembers`. */
export interface MemberRemoval {
  /** The static members to remove, by `group.instance.id`. Default: all members. */
  readonly instanceIds?: readonly string[] | undefined;
  /** The reason for the removal, which appears in the coordinator's log. */
  readonly reason?: string | undefined;
}

/** Lists the groups on all brokers, sorted by group ID. */
export async function listGroups(access: AdminCluster, filter: GroupFilter = {}): Promise<GroupListing[]> {
  const { states = [], types = [], protocolTypes } = filter;
  access.checkEndpoint(listGroupsApi);
  const request = { statesFilter: [...states], typesFilter: [...types] };
  const responses = await requestFromAllBrokers(access, async (brokerId) => {
    const response = await access.sendOnce(brokerId, listGroupsApi, request);
    checkResponse(response.errorCode);
    return response;
  });

  return responses
    .flatMap(({ groups }) => groups)
    .filter(({ protocolType }) => protocolTypes?.includes(protocolType) ?? true)
    .map(({ groupId, groupType, protocolType, groupState }) => ({
      groupId,
      protocolType,
      state: groupState,
      // Brokers report the type in lower case.
      type: TYPES.find((type) => type.toLowerCase() === groupType.toLowerCase()),
    }))
    .sort((a, b) => (a.groupId < b.groupId ? -1 : 1));
}

/** Deletes groups together with their offsets. The groups must have no members. */
export function deleteGroups(access: AdminCluster, groupIds: readonly string[]): Promise<Outcomes<true>> {
  return requestFromCoordinators(access, CoordinatorType.GROUP, groupIds, async (nodeId, those) => {
    const request = { groupsNames: [...those] };
    const { results } = await access.sendOnce(nodeId, deleteGroupsApi, request);
    return new Map(results.map((result) => [result.groupId, errorIn(result) ?? true]));
  });
}

/**
 * Removes members from a group. The key of each outcome is the instance ID of a static member, or else the member ID.
 */
export async function removeMembers(
  access: AdminCluster,
  groupId: string,
  { instanceIds, reason }: MemberRemoval = {},
): Promise<Outcomes<true>> {
  const members =
    instanceIds?.map((instanceId) => ({ instanceId, memberId: '' })) ??
    onlyResult(await describeConsumerGroups(access, [groupId])).members;
  if (members.length === 0) return new Map();

  const request = newLeaveGroupRequest({
    groupId,
    members: members.map(({ instanceId, memberId }) => ({
      memberId: instanceId === null ? memberId : '',
      groupInstanceId: instanceId,
      reason: reason || 'member was removed by an admin',
    })),
  });
  const response = await sendToGroup(access, groupId, leaveGroupApi, request);
  return new Map(
    response.members.map((member) => [member.groupInstanceId ?? member.memberId, errorIn(member) ?? true]),
  );
}
