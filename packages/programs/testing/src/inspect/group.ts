/**
 * The state of a group, whichever protocol its members use.
 */
import { nearest } from '@skarab/base';
import type { LocalClient } from '@skarab/broker';
import { readAssignment } from '@skarab/coordinator';
import {
  consumerGroupDescribeApi,
  describeGroupsApi,
  listGroupsApi,
  newConsumerGroupDescribeRequest,
  newDescribeGroupsRequest,
  newListGroupsRequest,
  newShareGroupDescribeRequest,
  newStreamsGroupDescribeRequest,
  shareGroupDescribeApi,
  streamsGroupDescribeApi,
} from '@skarab/protocol';
import type { LocalBrokers } from './local-brokers.ts';

export interface Group {
  readonly groupId: string;
  /** `classic`, `consumer`, `share` or `streams`. */
  readonly type: string;
  /** As Kafka names it, such as `Stable` or `PreparingRebalance`. */
  readonly state: string;
  readonly members: readonly GroupMember[];
  readonly coordinator: LocalClient;
}

interface GroupMember {
  readonly memberId: string;
  /** `group.instance.id` of a static member. */
  readonly instanceId: string | null;
  readonly clientId: string;
  /** Empty for members of streams groups and for classic members other than consumers. */
  readonly assigned: readonly AssignedPartitions[];
}

interface AssignedPartitions {
  readonly topic: string;
  readonly partitions: readonly number[];
}

/** Returns all groups whose coordinators are available, by ID. */
export async function readGroups({ servers }: LocalBrokers): Promise<Map<string, Group>> {
  const groups = new Map<string, Group>();
  for (const { localClient: coordinator } of servers().values()) {
    const response = await coordinator.call(listGroupsApi, newListGroupsRequest());
    for (const { groupId, groupType: type, groupState: state } of response!.groups)
      groups.set(groupId, { groupId, type, state, members: await membersOf(coordinator, groupId, type), coordinator });
  }
  return groups;
}

/** Returns the error message for a missing group. It lists the existing groups and suggests a similar name. */
export function describeMissingGroup(groups: ReadonlyMap<string, Group>, groupId: string): string {
  const ids = [...groups.keys()].sort();
  const near = nearest(groupId, ids);
  const suggestion = near === undefined ? '' : `; did you mean '${near}'?`;
  return `it does not exist${suggestion} (${ids.length === 0 ? 'there are no groups' : `groups: ${ids.join(', ')}`})`;
}

/** Returns the state and one line for each member. */
export function describeGroup({ state, members }: Group): string {
  const lines = members.map(({ memberId, clientId, assigned }) => {
    const partitions = assigned.flatMap((topic) => topic.partitions.map((partition) => `${topic.topic}-${partition}`));
    return `\n  client '${clientId}', member ${memberId}: ${partitions.length === 0 ? 'no partitions' : partitions.join(', ')}`;
  });
  const count = members.length === 1 ? '1 member' : `${members.length || 'no'} members`;
  return `its state is ${state}, and it has ${count}${lines.join('')}`;
}

async function membersOf(coordinator: LocalClient, groupId: string, type: string): Promise<GroupMember[]> {
  const groupIds = [groupId];

  switch (type) {
    case 'consumer': {
      const described = await coordinator.call(consumerGroupDescribeApi, newConsumerGroupDescribeRequest({ groupIds }));
      return described!.groups[0]!.members.map(withAssignment);
    }
    case 'share': {
      const described = await coordinator.call(shareGroupDescribeApi, newShareGroupDescribeRequest({ groupIds }));
      return described!.groups[0]!.members.map(withAssignment);
    }
    case 'streams': {
      const described = await coordinator.call(streamsGroupDescribeApi, newStreamsGroupDescribeRequest({ groupIds }));
      return described!.groups[0]!.members.map(({ memberId, instanceId, clientId }) => ({
        memberId,
        instanceId,
        clientId,
        assigned: [],
      }));
    }
    default: {
      const described = await coordinator.call(describeGroupsApi, newDescribeGroupsRequest({ groups: groupIds }));
      const { members, protocolType } = described!.groups[0]!;
      return members.map(({ memberId, groupInstanceId: instanceId, clientId, memberAssignment }) => {
        const assignment = protocolType === 'consumer' ? readAssignment(memberAssignment) : null;
        return { memberId, instanceId, clientId, assigned: assignment?.assignedPartitions ?? [] };
      });
    }
  }
}

interface DescribedMember {
  readonly memberId: string;
  /** The instance ID of a static member. Members of share groups have none. */
  readonly instanceId?: string | null;
  readonly clientId: string;
  readonly assignment: {
    readonly topicPartitions: readonly { readonly topicName: string; readonly partitions: readonly number[] }[];
  };
}

function withAssignment({ memberId, instanceId = null, clientId, assignment }: DescribedMember): GroupMember {
  const assigned = assignment.topicPartitions.map(({ topicName: topic, partitions }) => ({ topic, partitions }));
  return { memberId, instanceId, clientId, assigned };
}
