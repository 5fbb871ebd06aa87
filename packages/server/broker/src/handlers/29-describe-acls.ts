/**
 * DescribeAcls (29), versions 1-3: returns the ACLs that match a filter, grouped by resource (KIP-140, KIP-290). Fails
 * with SECURITY_DISABLED unless an ACL authorizer is configured.
 *
 * v2 flexible; v3 USER resources.
 */
import { describeAcls, type MetadataImage } from '@skarab/metadata';
import {
  ApiError,
  decodeDescribeAclsRequest,
  defaultErrorMessage,
  describeAclsApi,
  ErrorCode,
  newDescribeAclsResponse,
} from '@skarab/protocol';
import type { Authorizer } from '@skarab/security';
import type { HandlerOf } from '../dispatch/api-handler.ts';
import { rejectUnknownElements } from './acl-elements.ts';

export function describeAclsHandler(
  metadata: { readonly image: Pick<MetadataImage, 'acls'> },
  authorizer: Authorizer,
): HandlerOf<typeof describeAclsApi> {
  return {
    api: {
      ...describeAclsApi,
      decodeRequest: (reader, version) => {
        const request = decodeDescribeAclsRequest(reader, version);
        const { resourceTypeFilter, patternTypeFilter, operation, permissionType } = request;
        rejectUnknownElements(resourceTypeFilter, patternTypeFilter, operation, permissionType);
        return request;
      },
    },
    handle: (context, request) => {
      if (!context.isAuthorizedForCluster('DESCRIBE')) throw new ApiError(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
      const { reasonAgainstAcls } = authorizer;
      if (reasonAgainstAcls !== undefined)
        throw new ApiError(ErrorCode.SECURITY_DISABLED, `${reasonAgainstAcls} on the broker`);
      return newDescribeAclsResponse({ errorMessage: '', resources: describeAcls(metadata.image.acls, request) });
    },
    failure: (_request, errorCode, _context, text) =>
      newDescribeAclsResponse({ errorCode, errorMessage: text ?? defaultErrorMessage(errorCode) }),
  };
}
