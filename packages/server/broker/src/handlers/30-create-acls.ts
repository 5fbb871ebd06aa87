/**
 * CreateAcls (30), versions 1-3: adds ACLs (KIP-140, KIP-290, KIP-801). The controller handles it. Fails with
 * SECURITY_DISABLED unless an ACL authorizer is configured.
 *
 * v2 flexible; v3 USER resources.
 */
import type { ControllerApi } from '@skarab/metadata';
import {
  ApiError,
  createAclsApi,
  decodeCreateAclsRequest,
  defaultErrorMessage,
  ErrorCode,
  newCreateAclsResponse,
} from '@skarab/protocol';
import type { Authorizer } from '@skarab/security';
import { controllerContext } from '../controller/access.ts';
import type { HandlerOf } from '../dispatch/api-handler.ts';
import { rejectUnknownElements } from './acl-elements.ts';

export function createAclsHandler(
  controller: Pick<ControllerApi, 'createAcls'>,
  authorizer: Authorizer,
): HandlerOf<typeof createAclsApi> {
  return {
    api: {
      ...createAclsApi,
      decodeRequest: (reader, version) => {
        const request = decodeCreateAclsRequest(reader, version);
        for (const { resourceType, resourcePatternType, operation, permissionType } of request.creations)
          rejectUnknownElements(resourceType, resourcePatternType, operation, permissionType);
        return request;
      },
    },
    handle: (context, request) => {
      if (!context.isAuthorizedForCluster('ALTER')) throw new ApiError(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
      const { reasonAgainstAcls } = authorizer;
      if (reasonAgainstAcls !== undefined) throw new ApiError(ErrorCode.SECURITY_DISABLED, `${reasonAgainstAcls}.`);
      return controller.createAcls(controllerContext(context), request);
    },
    failure: ({ creations }, errorCode, _context, text) =>
      newCreateAclsResponse({
        results: creations.map(() => ({ errorCode, errorMessage: text ?? defaultErrorMessage(errorCode) })),
      }),
  };
}
