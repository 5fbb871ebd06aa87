/**
 * Creates handlers that authorize a cluster operation and pass the request to the controller.
 *
 * Source: kafka.server.ControllerApis (authorizeClusterOperation).
 */
import {
  type AnyControllerCall,
  type ControllerApi,
  type ControllerMethodName,
  type ControllerRequest,
  type ControllerResponse,
  controllerMethods,
} from '@skarab/metadata';
import { type Api, ApiError, ErrorCode } from '@skarab/protocol';
import type { AclOperation } from '@skarab/security';
import type { ApiHandler } from '../dispatch/api-handler.ts';
import type { RequestContext } from '../dispatch/request-context.ts';
import { controllerContext } from './access.ts';

/**
 * Returns a handler that authorizes a request and passes it to the controller. `failure` builds the response if the
 * whole request fails.
 */
export function controllerHandler<M extends ControllerMethodName>(
  controller: Pick<ControllerApi, M>,
  method: M,
  operation: AclOperation,
  failure: NonNullable<ApiHandler<ControllerRequest<M>, ControllerResponse<M>>['failure']>,
): ApiHandler<ControllerRequest<M>, ControllerResponse<M>> {
  const api = controllerMethods[method].api as Api<ControllerRequest<M>, ControllerResponse<M>>;
  return { api, handle: authorizedCall(controller, method, operation), failure };
}

/**
 * Wraps a controller method so that it first checks that the client is authorized for `operation` on the cluster.
 *
 * @throws ApiError CLUSTER_AUTHORIZATION_FAILED if the client is not authorized.
 */
export function authorizedCall<M extends ControllerMethodName>(
  controller: Pick<ControllerApi, M>,
  method: M,
  operation: AclOperation,
): (context: RequestContext, request: ControllerRequest<M>) => Promise<ControllerResponse<M>> {
  return (context, request) => {
    if (!context.isAuthorizedForCluster(operation)) throw new ApiError(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
    return (controller[method] as AnyControllerCall)(controllerContext(context), request) as Promise<
      ControllerResponse<M>
    >;
  };
}
