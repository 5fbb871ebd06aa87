/**
 * IncrementalAlterConfigs (44), versions 0-1: sets, deletes, appends to or subtracts from single configurations
 * (KIP-339). This broker validates changes of its own configuration and changes the levels of its loggers (KIP-412).
 * The controller handles the rest.
 *
 * v1 flexible.
 */
import type { LogLevels } from '@skarab/base';
import type { ControllerApi } from '@skarab/metadata';
import {
  type IncrementalAlterConfigsRequest,
  incrementalAlterConfigsApi,
  newIncrementalAlterConfigsResponse,
  newIncrementalAlterConfigsResponseAlterConfigsResourceResponse,
} from '@skarab/protocol';
import { alterResources } from '../config/alter-resources.ts';
import { type AlterationCheckDependencies, checkAlterations } from '../config/alteration-check.ts';
import { alterLoggerLevels } from '../config/logger-levels.ts';
import { alterConfigsAccess, controllerContext } from '../controller/access.ts';
import type { HandlerOf } from '../dispatch/api-handler.ts';

export function incrementalAlterConfigsHandler(
  deps: AlterationCheckDependencies & { readonly logLevels: LogLevels },
  controller: ControllerApi,
): HandlerOf<typeof incrementalAlterConfigsApi> {
  return {
    api: incrementalAlterConfigsApi,
    handle: async (context, request) => {
      const access = alterConfigsAccess(context, request.resources);
      const mayAlterCluster = () => context.isAuthorizedForCluster('ALTER_CONFIGS');
      const loggers = {
        nodeId: deps.nodeId,
        levels: deps.logLevels,
        mayAlter: mayAlterCluster,
        validateOnly: request.validateOnly,
      };
      const outcomes = checkAlterations(
        { ...deps, mayAlterCluster, alterLoggers: (resource) => alterLoggerLevels(loggers, resource) },
        request.resources,
      );

      const alter = async (resources: IncrementalAlterConfigsRequest['resources']) => {
        const forwarded = { ...request, resources };
        return (await controller.incrementalAlterConfigs(controllerContext(context), forwarded, access)).responses;
      };

      const newResponse = newIncrementalAlterConfigsResponseAlterConfigsResourceResponse;
      return newIncrementalAlterConfigsResponse({
        responses: await alterResources(request.resources, outcomes, alter, newResponse),
      });
    },
    failure: (request, errorCode) =>
      newIncrementalAlterConfigsResponse({
        responses: request.resources.map(({ resourceType, resourceName }) =>
          newIncrementalAlterConfigsResponseAlterConfigsResourceResponse({ resourceType, resourceName, errorCode }),
        ),
      }),
  };
}
