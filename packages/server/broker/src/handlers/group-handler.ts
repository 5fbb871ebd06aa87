import type { GroupRequest, GroupRequestKind, GroupResponse } from '@skarab/coordinator';
import type { Api, ErrorCode } from '@skarab/protocol';
import type { GroupCoordinatorHost } from '../coordinator/group-coordinator-host.ts';
import type { ApiHandler } from '../dispatch/api-handler.ts';
import type { RequestContext } from '../dispatch/request-context.ts';

/**
 * Returns a handler for a group request. `reject` builds an error response in the format that the group coordinator
 * uses.
 */
export function groupHandler<K extends GroupRequestKind>(
  api: Api<GroupRequest<K>, GroupResponse<K>>,
  kind: K,
  groups: GroupCoordinatorHost,
  handle: (
    context: RequestContext,
    request: GroupRequest<K>,
    reject: (errorCode: ErrorCode) => GroupResponse<K>,
  ) => GroupResponse<K> | Promise<GroupResponse<K>>,
): ApiHandler<GroupRequest<K>, GroupResponse<K>> {
  const failure = (request: GroupRequest<K>, errorCode: ErrorCode, context: RequestContext): GroupResponse<K> =>
    groups.reject(kind, request, errorCode, context.apiVersion);
  return {
    api,
    failure,
    handle: (context, request) => handle(context, request, (errorCode) => failure(request, errorCode, context)),
  };
}
