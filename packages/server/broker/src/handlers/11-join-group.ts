/**
 * JoinGroup (11), versions 0-9: joins a classic group, or starts its next rebalance.
 *
 * v1 rebalance timeout; v4 KIP-394 MEMBER_ID_REQUIRED; v5 KIP-345 static members; v6 flexible; v7 protocol type; v8
 * KIP-800 reason; v9 KIP-814 skipAssignment.
 */
import { joinGroupApi } from '@skarab/protocol';
import type { GroupCoordinatorHost } from '../coordinator/group-coordinator-host.ts';
import { classicMemberHandler } from './classic-member-handler.ts';

export const joinGroupHandler = (groups: GroupCoordinatorHost) =>
  classicMemberHandler(joinGroupApi, 'joinGroup', groups);
