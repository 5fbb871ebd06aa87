/**
 * Heartbeat (12), versions 0-4: keeps a member of a classic group alive.
 *
 * v3 KIP-345 static members; v4 flexible.
 */
import { heartbeatApi } from '@skarab/protocol';
import type { GroupCoordinatorHost } from '../coordinator/group-coordinator-host.ts';
import { classicMemberHandler } from './classic-member-handler.ts';

export const heartbeatHandler = (groups: GroupCoordinatorHost) =>
  classicMemberHandler(heartbeatApi, 'heartbeat', groups);
