/**
 * DeleteAcls (31), versions 1-3: deletes the ACLs that match filters (KIP-140, KIP-290, KIP-801). The controller
 * handles it. Fails with SECURITY_DISABLED unless an ACL authorizer is configured.
 *
 * v2 flexible; v3 USER resources.
 */
import type { ControllerApi } from '@skarab/metadata';
import {
  ApiError,
  decodeDeleteAclsRequest,
  defaultErrorMessage,
  deleteAclsApi,
  ErrorCode,
  newDeleteAclsFilterResult,
  newDeleteAclsResponse,
} from '@skarab/protocol';
import type { Authorizer } from '@skarab/security';
import { controllerContext } from '../controller/access.ts';
import type { HandlerOf } from '../dispatch/api-handler.ts';
import { rejectUnknownElements } from './acl-elements.ts';

export function deleteAclsHandler(
  controller: Pick<ControllerApi, 'deleteAcls'>,
  authorizer: Authorizer,
): HandlerOf<typeof deleteAclsApi> {
  return {
    api: {
      ...deleteAclsApi,
      decodeRequest: (reader, version) => {
        const request = decodeDeleteAclsRequest(reader, version);
        for (const { resourceTypeFilter, patternTypeFilter, operation, permissionType } of request.filters)
          rejectUnknownElements(resourceTypeFilter, patternTypeFilter, operation, permissionType);
        return request;
      },
    },
    handle: (context, request) => {
      if (!context.isAuthorizedForCluster('ALTER')) throw new ApiError(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
      const { reasonAgainstAcls } = authorizer;
      if (reasonAgainstAcls !== undefined) throw new ApiError(ErrorCode.SECURITY_DISABLED, `${reasonAgainstAcls}.`);
      return controller.deleteAcls(controllerContext(context), request);
    },
    failure: ({ filters }, errorCode, _context, text) => {
      const errorMessage = text ?? defaultErrorMessage(errorCode);
      return newDeleteAclsResponse({
        filterResults: filters.map(() => newDeleteAclsFilterResult({ errorCode, errorMessage })),
      });
    },
  };
}
