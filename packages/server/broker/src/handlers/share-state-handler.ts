import {
  type ShareStateRequest,
  type ShareStateRequestKind,
  type ShareStateResponse,
  shareStateErrorResponse,
} from '@skarab/coordinator';
import { type Api, ErrorCode } from '@skarab/protocol';
import type { ShareCoordinatorHost } from '../coordinator/share-coordinator-host.ts';
import type { ApiHandler } from '../dispatch/api-handler.ts';

/**
 * Returns the handler for a request that brokers send to the share coordinator. The handler requires CLUSTER_ACTION on
 * the cluster.
 */
export function shareStateHandler<K extends ShareStateRequestKind>(
  api: Api<ShareStateRequest<K>, ShareStateResponse<K>>,
  kind: K,
  shares: ShareCoordinatorHost,
): ApiHandler<ShareStateRequest<K>, ShareStateResponse<K>> {
  return {
    api,
    handle: (context, request) =>
      context.isAuthorizedForCluster('CLUSTER_ACTION')
        ? shares.send(kind, request)
        : shareStateErrorResponse(kind, request, ErrorCode.CLUSTER_AUTHORIZATION_FAILED),
    failure: (request, errorCode) => shareStateErrorResponse(kind, request, errorCode),
  };
}
