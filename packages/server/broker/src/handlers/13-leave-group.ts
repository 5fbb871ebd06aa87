/**
 * LeaveGroup (13), versions 0-5: removes members from a classic group.
 *
 * v3 KIP-345 several members, including static ones; v4 flexible; v5 KIP-800 reason.
 */
import { leaveGroupApi } from '@skarab/protocol';
import type { GroupCoordinatorHost } from '../coordinator/group-coordinator-host.ts';
import { classicMemberHandler } from './classic-member-handler.ts';

export const leaveGroupHandler = (groups: GroupCoordinatorHost) =>
  classicMemberHandler(leaveGroupApi, 'leaveGroup', groups);
