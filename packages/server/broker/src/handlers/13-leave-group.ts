/**
 * LeaveGroup (13), versions 0-5: removes members from a classic group.
 *
 * v3 KIP-345 several members, including static ones; v4 flexible; v5 KIP-800 reason.
 */
import { leaveGroupApi } from '@skarab/protocol';
import type { GroupRequestsPort } from '../coordinator/group-requests-port.ts';
import { classicMemberHandler } from './classic-member-handler.ts';

export const leaveGroupHandler = (groups: GroupRequestsPort) =>
  classicMemberHandler(leaveGroupApi, 'leaveGroup', groups);
