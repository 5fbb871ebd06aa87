/**
 * Rejections that consumer, share and streams groups have in common.
 */
import { ErrorCode } from '@skarab/protocol';
import { type Rejection, rejected } from '../runtime/decision.ts';
import type { Group, GroupType } from './group.ts';

/** Rejects a request for a group that is missing or not of the expected type. */
export function wrongGroup(group: Group | undefined, groupId: string, expected: GroupType): Rejection {
  const problem = group === undefined ? 'not found' : `is not a ${expected} group`;
  return rejected(ErrorCode.GROUP_ID_NOT_FOUND, `Group ${groupId} ${problem}.`);
}

export function unknownMember(groupId: string, memberId: string): Rejection {
  return rejected(ErrorCode.UNKNOWN_MEMBER_ID, `Member ${memberId} is not a member of group ${groupId}.`);
}

export function unknownInstance(instanceId: string): Rejection {
  return rejected(ErrorCode.UNKNOWN_MEMBER_ID, `Instance id ${instanceId} is unknown.`);
}

/** Rejects a member if its instance ID belongs to another member now. */
export function checkNotFenced(
  owner: { readonly memberId: string },
  memberId: string,
  instanceId: string,
): Rejection | null {
  if (owner.memberId === memberId) return null;
  return rejected(
    ErrorCode.FENCED_INSTANCE_ID,
    `Static member ${memberId} with instance id ${instanceId} was fenced by member ${owner.memberId}.`,
  );
}

/** Rejects a joining member whose instance ID belongs to a member that has not left. */
export function unreleasedInstance(ownerId: string, memberId: string, instanceId: string): Rejection {
  return rejected(
    ErrorCode.UNRELEASED_INSTANCE_ID,
    `Static member ${memberId} with instance id ${instanceId} cannot join the group because the instance id is owned by ${ownerId} member.`,
  );
}

export function fullGroup(type: GroupType, maxSize: number): Rejection {
  return rejected(
    ErrorCode.GROUP_MAX_SIZE_REACHED,
    `The ${type} group has reached its maximum capacity of ${maxSize} members.`,
  );
}

/** Rejects a member whose epoch differs from the one that the coordinator knows. */
export function fencedEpoch(type: GroupType, received: number, known: number): Rejection {
  const comparison = received < known ? 'smaller' : 'greater';
  return rejected(
    ErrorCode.FENCED_MEMBER_EPOCH,
    `The ${type} group member has a ${comparison} member epoch (${received}) than the one known by the group coordinator (${known}). The member must abandon all its partitions and rejoin.`,
  );
}
