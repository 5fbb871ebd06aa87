/**
 * ListConfigResources (74), versions 0-1: lists the resources that have configurations (KIP-714, KIP-1142).
 *
 * v0 client metrics subscriptions only; v1 also topics, brokers, broker loggers and groups, and all of them if no type
 * is requested.
 */
import { ConfigResourceType } from '@skarab/config';
import { ErrorCode, listConfigResourcesApi, newListConfigResourcesResponse } from '@skarab/protocol';
import type { HandlerOf } from '../dispatch/api-handler.ts';
import type { MetadataCache } from '../metadata/metadata-cache.ts';

const { TOPIC, BROKER, BROKER_LOGGER, CLIENT_METRICS, GROUP } = ConfigResourceType;

/** The resource types that each API version lists, in the order in which they appear in the response. */
const LISTED: readonly (readonly number[])[] = [
  [CLIENT_METRICS],
  [GROUP, CLIENT_METRICS, BROKER_LOGGER, BROKER, TOPIC],
];

export function listConfigResourcesHandler(metadata: MetadataCache): HandlerOf<typeof listConfigResourcesApi> {
  return {
    api: listConfigResourcesApi,
    handle: (context, { resourceTypes }) => {
      const failed = (errorCode: ErrorCode) => newListConfigResourcesResponse({ errorCode });
      if (!context.isAuthorizedForCluster('DESCRIBE_CONFIGS')) return failed(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
      const listed = LISTED[context.apiVersion] ?? [];
      if (resourceTypes.some((type) => !listed.includes(type))) return failed(ErrorCode.UNSUPPORTED_VERSION);
      return newListConfigResourcesResponse({
        configResources: listed
          .filter((type) => resourceTypes.length === 0 || resourceTypes.includes(type))
          .flatMap((resourceType) =>
            namesOf(metadata, resourceType, context.listenerName).map((resourceName) => ({
              resourceName,
              resourceType,
            })),
          ),
      });
    },
    failure: (_request, errorCode) => newListConfigResourcesResponse({ errorCode }),
  };
}

function namesOf(metadata: MetadataCache, type: number, listenerName: string): string[] {
  if (type === TOPIC) return [...metadata.image.topics.byName.keys()];
  if (type === BROKER || type === BROKER_LOGGER)
    return metadata.endpoints(listenerName).map(({ nodeId }) => String(nodeId));
  return [...metadata.image.configs]
    .filter(({ resource }) => resource.type === type)
    .map(({ resource }) => resource.name);
}
