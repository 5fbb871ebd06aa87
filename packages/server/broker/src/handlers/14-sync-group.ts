/**
 * SyncGroup (14), versions 0-5: the leader of a classic group submits the group's assignment, and each member receives
 * its own part of it.
 *
 * v3 KIP-345 static members; v4 flexible; v5 KIP-559 requires protocol type and name.
 */
import { syncGroupApi } from '@skarab/protocol';
import type { GroupCoordinatorHost } from '../coordinator/group-coordinator-host.ts';
import { classicMemberHandler } from './classic-member-handler.ts';

export const syncGroupHandler = (groups: GroupCoordinatorHost) =>
  classicMemberHandler(syncGroupApi, 'syncGroup', groups);
