/**
 * DescribeConfigs (32), versions 1-4: returns configurations with their sources and synonyms.
 *
 * v3 types and documentation; v4 flexible. Resources: topics, this broker, the defaults of all brokers, client metrics
 * subscriptions, groups, and the loggers of this broker (KIP-412). A request can name at most 20,000 resources.
 */
import {
  type Clock,
  ConfigError,
  finishInTurns,
  type LogLevels,
  reasonInvalidTopicName,
  type Steps,
} from '@skarab/base';
import {
  ConfigResourceType,
  type DescribedConfig,
  type DescribeOptions,
  type DynamicBrokerConfig,
  describeBroker,
  describeClientMetrics,
  describeClusterDefaults,
  describeGroup,
  describeTopic,
} from '@skarab/config';
import {
  ApiError,
  type DescribeConfigsResource,
  type DescribeConfigsResult,
  defaultErrorMessage,
  describeConfigsApi,
  ErrorCode,
  newDescribeConfigsResponse,
  newDescribeConfigsResult,
} from '@skarab/protocol';
import { describeLoggers } from '../config/logger-levels.ts';
import type { HandlerOf } from '../dispatch/api-handler.ts';
import type { RequestContext } from '../dispatch/request-context.ts';
import type { MetadataCache } from '../metadata/metadata-cache.ts';

/** The dependencies of the DescribeConfigs handler, which runs on both brokers and controllers (KIP-919). */
export interface DescribeConfigsDependencies {
  readonly nodeId: number;
  readonly metadata: Pick<MetadataCache, 'image'>;
  readonly broker: DynamicBrokerConfig;
  readonly logLevels: LogLevels;
  readonly clock: Pick<Clock, 'monotonicMs' | 'soon'>;
}

/** Limits the resources per request, because a few bytes of request become kilobytes of response. */
const MAX_RESOURCES = 20_000;
const SLICE_MS = 4;

const AUTHORIZED_BY_NAME = [
  ['TOPIC', ConfigResourceType.TOPIC],
  ['GROUP', ConfigResourceType.GROUP],
] as const;

/** The resource types that have configurations. */
const DESCRIBED: ReadonlySet<number> = new Set(
  Object.values(ConfigResourceType).filter((type) => type !== ConfigResourceType.UNKNOWN),
);

export function describeConfigsHandler(deps: DescribeConfigsDependencies): HandlerOf<typeof describeConfigsApi> {
  return {
    api: describeConfigsApi,
    handle: async (context, request) => {
      for (const { resourceType } of request.resources) {
        if (!DESCRIBED.has(resourceType)) throw new ApiError(ErrorCode.INVALID_REQUEST);
      }

      if (request.resources.length > MAX_RESOURCES)
        throw new ApiError(ErrorCode.INVALID_REQUEST, `More than ${MAX_RESOURCES} resources in a request`);
      for (const [type, resourceType] of AUTHORIZED_BY_NAME)
        context.needDecisions('DESCRIBE_CONFIGS', type, () =>
          request.resources.flatMap((one) => (one.resourceType === resourceType ? one.resourceName : [])),
        );

      const documentationOf = request.includeDocumentation ? await loadDocumentation() : undefined;
      const describe = (resource: DescribeConfigsResource): DescribeConfigsResult =>
        describeResource(deps, context, resource, {
          names: resource.configurationKeys,
          includeSynonyms: request.includeSynonyms,
          documentation: documentationOf?.(resource.resourceType),
        });
      const results = await finishInTurns(describeAll(request.resources, describe, deps.clock), deps.clock);
      return newDescribeConfigsResponse({ results });
    },
    failure: ({ resources }, errorCode) => {
      // Oversized requests get no error messages, because encoding hundreds of thousands of them would block the event
      // loop.
      const errorMessage = resources.length > MAX_RESOURCES ? null : defaultErrorMessage(errorCode);
      return newDescribeConfigsResponse({
        results: resources.map(({ resourceType, resourceName }) =>
          newDescribeConfigsResult({ resourceType, resourceName, errorCode, errorMessage }),
        ),
      });
    },
  };
}

/** Loads the configuration documentation on first use: it takes memory, and few clients request it. */
const loadDocumentation = async () => (await import('@skarab/config/documentation')).documentationOf;

/** Describes resources in time slices, because describing thousands of topics at once would block the event loop. */
function* describeAll(
  resources: readonly DescribeConfigsResource[],
  describe: (resource: DescribeConfigsResource) => DescribeConfigsResult,
  clock: Pick<Clock, 'monotonicMs'>,
): Steps<DescribeConfigsResult[]> {
  const results: DescribeConfigsResult[] = [];
  let startMs = clock.monotonicMs();
  for (const resource of resources) {
    if (clock.monotonicMs() - startMs >= SLICE_MS) {
      yield;
      startMs = clock.monotonicMs();
    }
    results.push(describe(resource));
  }
  return results;
}

function describeResource(
  deps: DescribeConfigsDependencies,
  context: RequestContext,
  { resourceType, resourceName }: DescribeConfigsResource,
  options: DescribeOptions,
): DescribeConfigsResult {
  const result = newDescribeConfigsResult({ resourceType, resourceName });
  const denial = authorizationError(context, resourceType, resourceName);
  if (denial !== ErrorCode.NONE) return { ...result, errorCode: denial };

  try {
    const entries = describe(deps, resourceType, resourceName, options);
    result.configs = entries.map((entry) => ({
      ...entry,
      synonyms: entry.synonyms.map((synonym) => ({ ...synonym })),
    }));
    return result;
  } catch (error) {
    if (error instanceof ApiError) {
      const isUnknown = error.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
      return { ...result, errorCode: error.errorCode, ...(!isUnknown && { errorMessage: error.message }) };
    }
    if (error instanceof ConfigError)
      return { ...result, errorCode: ErrorCode.INVALID_CONFIG, errorMessage: error.message };
    throw error;
  }
}

function authorizationError(context: RequestContext, type: number, name: string): ErrorCode {
  if (type === ConfigResourceType.TOPIC)
    return context.isAuthorized('DESCRIBE_CONFIGS', 'TOPIC', name)
      ? ErrorCode.NONE
      : ErrorCode.TOPIC_AUTHORIZATION_FAILED;
  if (type === ConfigResourceType.GROUP)
    return context.isAuthorized('DESCRIBE_CONFIGS', 'GROUP', name)
      ? ErrorCode.NONE
      : ErrorCode.GROUP_AUTHORIZATION_FAILED;
  return context.isAuthorizedForCluster('DESCRIBE_CONFIGS') ? ErrorCode.NONE : ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
}

function describe(
  deps: DescribeConfigsDependencies,
  type: number,
  name: string,
  options: DescribeOptions,
): DescribedConfig[] {
  const { metadata, broker, nodeId } = deps;
  const overrides = metadata.image.configs.get(type as ConfigResourceType, name);

  switch (type) {
    case ConfigResourceType.TOPIC: {
      const invalid = reasonInvalidTopicName(name);
      if (invalid !== null) throw new ApiError(ErrorCode.INVALID_TOPIC_EXCEPTION, invalid);
      if (metadata.image.topics.byName.get(name) === undefined)
        throw new ApiError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
      return describeTopic(overrides, broker, options);
    }
    case ConfigResourceType.BROKER:
      if (name === '') return describeClusterDefaults(broker, options);
      if (!/^[+-]?\d+$/.test(name))
        throw new ApiError(ErrorCode.INVALID_REQUEST, `Broker id must be an integer, but it is: ${name}`);
      if (Number(name) !== nodeId) {
        throw new ApiError(
          ErrorCode.INVALID_REQUEST,
          `Unexpected broker id, expected ${nodeId} or empty string, but received ${name}`,
        );
      }
      return describeBroker(broker, options);
    case ConfigResourceType.CLIENT_METRICS:
      if (name === '')
        throw new ApiError(ErrorCode.INVALID_REQUEST, 'Client metrics subscription name must not be empty');
      return describeClientMetrics(overrides, options);
    case ConfigResourceType.GROUP:
      if (name === '') throw new ApiError(ErrorCode.INVALID_REQUEST, 'Group name must not be empty');
      return describeGroup(overrides, broker, options);
    default:
      checkLoggerName(name, nodeId);
      return describeLoggers(deps.logLevels, options.names ?? null);
  }
}

/**
 * Checks that the name of a BROKER_LOGGER resource is this node's ID.
 *
 * @throws ApiError if the name is anything else.
 */
function checkLoggerName(name: string, nodeId: number): void {
  if (name === '') throw new ApiError(ErrorCode.INVALID_REQUEST, 'Broker id must not be empty');
  if (Number(name) !== nodeId) {
    throw new ApiError(ErrorCode.INVALID_REQUEST, `Unexpected broker id, expected ${nodeId} but received ${name}`);
  }
}
