/**
 * AlterConfigs (33), versions 0-2: replaces the configurations of resources. This broker validates changes of its own
 * configuration, and the controller handles the rest.
 *
 * v2 flexible.
 */
import type { ControllerApi } from '@skarab/metadata';
import {
  type AlterConfigsRequest,
  alterConfigsApi,
  newAlterConfigsResponse,
  newAlterConfigsResponseAlterConfigsResourceResponse,
} from '@skarab/protocol';
import { alterResources } from '../config/alter-resources.ts';
import { type AlterationCheckDependencies, checkAlterations, setAlterations } from '../config/alteration-check.ts';
import { alterConfigsAccess, controllerContext } from '../controller/access.ts';
import type { HandlerOf } from '../dispatch/api-handler.ts';

export function alterConfigsHandler(
  deps: AlterationCheckDependencies,
  controller: ControllerApi,
): HandlerOf<typeof alterConfigsApi> {
  return {
    api: alterConfigsApi,
    handle: async (context, request) => {
      const access = alterConfigsAccess(context, request.resources);
      const mayAlterCluster = () => context.isAuthorizedForCluster('ALTER_CONFIGS');
      const outcomes = checkAlterations(
        { ...deps, mayAlterCluster, stored: () => new Map() },
        request.resources.map(setAlterations),
      );
      const alter = async (resources: AlterConfigsRequest['resources']) =>
        (await controller.alterConfigs(controllerContext(context), { ...request, resources }, access)).responses;
      const newResponse = newAlterConfigsResponseAlterConfigsResourceResponse;
      return newAlterConfigsResponse({
        responses: await alterResources(request.resources, outcomes, alter, newResponse),
      });
    },
    failure: (request, errorCode) =>
      newAlterConfigsResponse({
        responses: request.resources.map(({ resourceType, resourceName }) =>
          newAlterConfigsResponseAlterConfigsResourceResponse({ resourceType, resourceName, errorCode }),
        ),
      }),
  };
}
