/**
 * OffsetFetch (9), versions 1-10: returns the committed offsets of groups.
 *
 * v2 all topics of a group; v5 leader epochs; v6 flexible; v7 KIP-447 requireStable; v8 KIP-709 several groups; v9
 * KIP-848 member epochs; v10 topic IDs.
 */
import { offsetFetchGroups, offsetFetchResponse, planOffsetFetch, type TopicsView } from '@skarab/coordinator';
import {
  ErrorCode,
  type OffsetFetchRequestGroup,
  type OffsetFetchResponseGroup,
  offsetFetchApi,
} from '@skarab/protocol';
import type { GroupCoordinatorHost } from '../coordinator/group-coordinator-host.ts';
import type { HandlerOf } from '../dispatch/api-handler.ts';
import { handleEach } from '../dispatch/handle-each.ts';
import type { RequestContext } from '../dispatch/request-context.ts';

export function offsetFetchHandler(groups: GroupCoordinatorHost, topics: TopicsView): HandlerOf<typeof offsetFetchApi> {
  const reject = (
    context: RequestContext,
    group: OffsetFetchRequestGroup,
    requireStable: boolean,
    errorCode: ErrorCode,
  ) => groups.reject('offsetFetch', { group, requireStable }, errorCode, context.apiVersion);

  const fetchGroup = async (
    context: RequestContext,
    group: OffsetFetchRequestGroup,
    requireStable: boolean,
  ): Promise<OffsetFetchResponseGroup> => {
    if (!context.isAuthorized('DESCRIBE', 'GROUP', group.groupId)) {
      return reject(context, group, requireStable, ErrorCode.GROUP_AUTHORIZATION_FAILED);
    }
    const plan = planOffsetFetch(group, context.apiVersion, topics, (topic) =>
      context.isAuthorized('DESCRIBE', 'TOPIC', topic),
    );
    return plan.finish(await groups.send('offsetFetch', context, { group: plan.forward, requireStable }));
  };

  return {
    api: offsetFetchApi,
    handle: async (context, request) => {
      const requested = offsetFetchGroups(request, context.apiVersion);
      const { requireStable } = request;
      const fetched = await handleEach(
        context,
        requested,
        (group) => fetchGroup(context, group, requireStable),
        (group, errorCode) => reject(context, group, requireStable, errorCode),
      );
      return offsetFetchResponse(fetched, context.apiVersion);
    },
    failure: (request, errorCode, context) =>
      offsetFetchResponse(
        offsetFetchGroups(request, context.apiVersion).map((group) =>
          reject(context, group, request.requireStable, errorCode),
        ),
        context.apiVersion,
      ),
  };
}
