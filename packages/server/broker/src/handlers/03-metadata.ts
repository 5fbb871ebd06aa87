/**
 * Metadata (3), versions 0-13: returns the brokers of the listener, and topics with their partitions. Creates missing
 * topics if that is allowed.
 *
 * v0 omits replicas that are down, and an empty list requests all topics; v1 controller and rack; v2 cluster ID; v4
 * allowAutoTopicCreation; v5 offline replicas; v6 LISTENER_NOT_FOUND; v7 leader epochs; v8 KIP-430 authorized
 * operations; v9 flexible; v10 KIP-516 topic IDs in responses; v11 no authorized operations of the cluster; v12 KIP-516
 * topic IDs in requests; v13 top-level error code.
 */
import { reasonInvalidTopicName, ZERO_UUID } from '@skarab/base';
import type { TopicImage } from '@skarab/metadata';
import {
  ApiError,
  ErrorCode,
  type MetadataRequest,
  type MetadataResponseTopic,
  metadataApi,
  newMetadataResponse,
  newMetadataResponseTopic,
} from '@skarab/protocol';
import { originOf } from '../controller/access.ts';
import type { HandlerOf } from '../dispatch/api-handler.ts';
import type { RequestContext } from '../dispatch/request-context.ts';
import { authorizedOperations, OPERATIONS_NOT_REQUESTED } from '../metadata/authorized-operations.ts';
import type { AutoTopicCreation } from '../metadata/auto-topic-creation.ts';
import { isInternalTopic } from '../metadata/internal-topics.ts';
import type { MetadataCache } from '../metadata/metadata-cache.ts';
import { describePartition } from '../metadata/partition-metadata.ts';

interface MetadataHandlerDependencies {
  readonly clusterId: string;
  readonly metadata: MetadataCache;
  readonly autoTopicCreation: AutoTopicCreation;
}

const TOPIC_IDS_VERSION = 12;
const LISTENER_NOT_FOUND_VERSION = 6;

export function metadataHandler(deps: MetadataHandlerDependencies): HandlerOf<typeof metadataApi> {
  const { metadata } = deps;

  return {
    api: metadataApi,
    handle: (context, request) => {
      validate(request, context.apiVersion);
      const topics = describeTopics(deps, context, request);
      const { apiVersion } = context;
      if (apiVersion >= 8 && request.includeTopicAuthorizedOperations) {
        for (const topic of topics) {
          if (topic.errorCode === ErrorCode.NONE && topic.name !== null) {
            topic.topicAuthorizedOperations = authorizedOperations(context, 'TOPIC', topic.name);
          }
        }
      }

      return newMetadataResponse({
        brokers: metadata
          .endpoints(context.listenerName)
          .map(({ nodeId, host, port, rack }) => ({ nodeId, host, port, rack })),
        clusterId: deps.clusterId,
        controllerId: metadata.anyAliveBrokerId(),
        topics,
        clusterAuthorizedOperations: clusterOperations(context, request),
      });
    },
    failure: (request, errorCode) =>
      newMetadataResponse({
        errorCode,
        topics: (request.topics ?? []).map((topic) =>
          newMetadataResponseTopic({ errorCode, name: topic.name ?? '', topicId: topic.topicId }),
        ),
      }),
  };
}

function validate(request: MetadataRequest, version: number): void {
  for (const topic of request.topics ?? []) {
    if (version >= TOPIC_IDS_VERSION) {
      if (topic.name === null && topic.topicId === ZERO_UUID) throw new ApiError(ErrorCode.UNKNOWN_SERVER_ERROR);
      continue;
    }
    if (topic.name === null)
      throw new ApiError(ErrorCode.INVALID_REQUEST, `Topic name can not be null for version ${version}`);
    if (topic.topicId !== ZERO_UUID) {
      throw new ApiError(ErrorCode.INVALID_REQUEST, `Topic IDs are not supported in requests for version ${version}`);
    }
  }
}

function clusterOperations(context: RequestContext, request: MetadataRequest): number {
  const isRequested = context.apiVersion >= 8 && context.apiVersion <= 10 && request.includeClusterAuthorizedOperations;
  if (!isRequested) return OPERATIONS_NOT_REQUESTED;
  return context.isAuthorizedForCluster('DESCRIBE') ? authorizedOperations(context, 'CLUSTER', 'kafka-cluster') : 0;
}

function describeTopics(
  deps: MetadataHandlerDependencies,
  context: RequestContext,
  request: MetadataRequest,
): MetadataResponseTopic[] {
  const { metadata } = deps;
  const isForAll = request.topics === null || (context.apiVersion === 0 && request.topics.length === 0);
  if (isForAll) {
    context.needDecisions('DESCRIBE', 'TOPIC', () => metadata.image.topics.byName.keys(), 'if allowed');
    const topics = [...metadata.image.topics.byName.values()].filter((topic) =>
      context.isAuthorized('DESCRIBE', 'TOPIC', topic.name, 'if allowed'),
    );
    return topics.map((topic) => describeTopic(metadata, context, topic));
  }

  const requested = request.topics ?? [];
  const ids = new Set(requested.map((topic) => topic.topicId).filter((id) => id !== ZERO_UUID));
  if (ids.size > 0) return knownLast([...ids].map((id) => describeById(metadata, context, id)));

  const names = [...new Set(requested.map((topic) => topic.name ?? ''))];
  context.needDecisions('DESCRIBE', 'TOPIC', () => names);
  const missing: string[] | null = request.allowAutoTopicCreation && deps.autoTopicCreation.isEnabled ? [] : null;
  const topics = names.map((name) => describeByName(metadata, context, name, missing));
  if (missing !== null) deps.autoTopicCreation.request(missing, originOf(context));
  return knownLast(topics.reverse()).reverse();
}

/**
 * Moves the topics without an error to the end of the list, and otherwise keeps the order. JVM Kafka uses this order
 * when topics are requested by ID.
 */
function knownLast(topics: MetadataResponseTopic[]): MetadataResponseTopic[] {
  const isKnown = ({ errorCode }: MetadataResponseTopic): boolean => errorCode === ErrorCode.NONE;
  return [...topics.filter((topic) => !isKnown(topic)), ...topics.filter(isKnown)];
}

function describeById(metadata: MetadataCache, context: RequestContext, topicId: string): MetadataResponseTopic {
  const topic = metadata.topicById(topicId);
  if (topic === undefined)
    return newMetadataResponseTopic({ errorCode: ErrorCode.UNKNOWN_TOPIC_ID, name: null, topicId });
  if (context.isAuthorized('DESCRIBE', 'TOPIC', topic.name)) return describeTopic(metadata, context, topic);
  return newMetadataResponseTopic({ errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED, name: null, topicId });
}

/**
 * Describes the topic with this name. If the topic must be created, its name is added to `missing`. `missing` is null
 * if the request must not create topics.
 */
function describeByName(
  metadata: MetadataCache,
  context: RequestContext,
  name: string,
  missing: string[] | null,
): MetadataResponseTopic {
  if (!context.isAuthorized('DESCRIBE', 'TOPIC', name)) {
    return newMetadataResponseTopic({ errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED, name });
  }

  const topic = metadata.topic(name);
  if (topic !== undefined) return describeTopic(metadata, context, topic);

  const isInternal = isInternalTopic(name);
  if (reasonInvalidTopicName(name) !== null) {
    return newMetadataResponseTopic({ errorCode: ErrorCode.INVALID_TOPIC_EXCEPTION, name, isInternal });
  }

  if (missing !== null) {
    if (!context.isAuthorizedForCluster('CREATE', 'if allowed') && !context.isAuthorized('CREATE', 'TOPIC', name)) {
      return newMetadataResponseTopic({ errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED, name, isInternal });
    }
    missing.push(name);
  }

  return newMetadataResponseTopic({ errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, name, isInternal });
}

function describeTopic(metadata: MetadataCache, context: RequestContext, topic: TopicImage): MetadataResponseTopic {
  const rules = {
    filterUnavailableEndpoints: context.apiVersion === 0,
    errorUnavailableListeners: context.apiVersion >= LISTENER_NOT_FOUND_VERSION,
  };
  return newMetadataResponseTopic({
    name: topic.name,
    topicId: topic.id,
    isInternal: isInternalTopic(topic.name),
    partitions: topic.partitions.map((partition, partitionIndex) => ({
      partitionIndex,
      ...describePartition(metadata.image, partition, context.listenerName, rules),
    })),
  });
}
