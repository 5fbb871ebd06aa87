import type { GroupRequest, GroupResponse } from '@skarab/coordinator';
import { type Api, ErrorCode } from '@skarab/protocol';
import type { GroupRequestsPort } from '../coordinator/group-requests-port.ts';
import type { ApiHandler } from '../dispatch/api-handler.ts';

type MemberRequestKind = 'joinGroup' | 'heartbeat' | 'leaveGroup' | 'syncGroup';

/** Returns the handler of a request by a member of a classic group, which needs READ on the group. */
export function classicMemberHandler<K extends MemberRequestKind>(
  api: Api<GroupRequest<K>, GroupResponse<K>>,
  kind: K,
  groups: GroupRequestsPort,
): ApiHandler<GroupRequest<K>, GroupResponse<K>> {
  return {
    api,
    handle: (context, request) =>
      context.isAuthorized('READ', 'GROUP', request.groupId)
        ? groups.send(kind, context, request)
        : groups.refuse(kind, request, ErrorCode.GROUP_AUTHORIZATION_FAILED, context.apiVersion),
    failure: (request, errorCode, context) => groups.refuse(kind, request, errorCode, context.apiVersion),
  };
}
