/**
 * SyncGroup (14), versions 0-5: submits the assignment of a classic group if the member leads it, and returns the
 * member's part.
 *
 * v3 KIP-345 static members; v4 flexible; v5 KIP-559 requires protocol type and name.
 */
import { syncGroupApi } from '@skarab/protocol';
import type { GroupCoordinatorHost } from '../coordinator/group-coordinator-host.ts';
import { classicMemberHandler } from './classic-member-handler.ts';

export const syncGroupHandler = (groups: GroupCoordinatorHost) =>
  classicMemberHandler(syncGroupApi, 'syncGroup', groups);
