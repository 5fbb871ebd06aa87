import type { GroupRequest, GroupResponse } from '@skarab/coordinator';
import { type Api, ErrorCode } from '@skarab/protocol';
import type { GroupCoordinatorHost } from '../coordinator/group-coordinator-host.ts';
import type { ApiHandler } from '../dispatch/api-handler.ts';
import { groupHandler } from './group-handler.ts';

type MemberRequestKind = 'joinGroup' | 'heartbeat' | 'leaveGroup' | 'syncGroup';

/** Returns the handler for a request that members of a classic group send. The handler requires READ on the group. */
export function classicMemberHandler<K extends MemberRequestKind>(
  api: Api<GroupRequest<K>, GroupResponse<K>>,
  kind: K,
  groups: GroupCoordinatorHost,
): ApiHandler<GroupRequest<K>, GroupResponse<K>> {
  return groupHandler(api, kind, groups, (context, request, reject) =>
    context.isAuthorized('READ', 'GROUP', request.groupId)
      ? groups.send(kind, context, request)
      : reject(ErrorCode.GROUP_AUTHORIZATION_FAILED),
  );
}
