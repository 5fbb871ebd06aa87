/**
 * DescribeClientQuotas (48), versions 0-1: returns the quotas of users, client IDs and IP addresses that match a filter
 * (KIP-546, KIP-612).
 *
 * v1 flexible.
 */
import { describeClientQuotas } from '@skarab/metadata';
import {
  ApiError,
  defaultErrorMessage,
  describeClientQuotasApi,
  ErrorCode,
  newDescribeClientQuotasResponse,
} from '@skarab/protocol';
import type { HandlerOf } from '../dispatch/api-handler.ts';
import type { MetadataCache } from '../metadata/metadata-cache.ts';

export function describeClientQuotasHandler(
  metadata: Pick<MetadataCache, 'image'>,
): HandlerOf<typeof describeClientQuotasApi> {
  return {
    api: describeClientQuotasApi,
    handle: (context, request) => {
      if (!context.isAuthorizedForCluster('DESCRIBE_CONFIGS'))
        throw new ApiError(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
      return describeClientQuotas(metadata.image.clientQuotas, request);
    },
    failure: (_request, errorCode) =>
      newDescribeClientQuotasResponse({ errorCode, errorMessage: defaultErrorMessage(errorCode), entries: null }),
  };
}
