/**
 * DescribeTopicPartitions (75), version 0: returns topics with their partitions and eligible leader replicas, in pages
 * (KIP-966).
 *
 * Source: kafka.server.handlers.DescribeTopicPartitionsRequestHandler.
 */
import { reasonInvalidTopicName } from '@skarab/base';
import type { TopicImage } from '@skarab/metadata';
import {
  ApiError,
  type DescribeTopicPartitionsRequest,
  type DescribeTopicPartitionsResponseTopic,
  describeTopicPartitionsApi,
  ErrorCode,
  newDescribeTopicPartitionsResponse,
  newDescribeTopicPartitionsResponseTopic,
} from '@skarab/protocol';
import type { HandlerOf } from '../dispatch/api-handler.ts';
import type { RequestContext } from '../dispatch/request-context.ts';
import { authorizedOperations, needAuthorizedOperations } from '../metadata/authorized-operations.ts';
import { isInternalTopic } from '../metadata/internal-topics.ts';
import type { MetadataCache } from '../metadata/metadata-cache.ts';
import { describePartition } from '../metadata/partition-metadata.ts';

const RULES = { filterUnavailableEndpoints: false, errorUnavailableListeners: true };

/** `maxPartitions` is `max.request.partition.size.limit`. */
export function describeTopicPartitionsHandler(
  metadata: MetadataCache,
  maxPartitions: () => number,
): HandlerOf<typeof describeTopicPartitionsApi> {
  return {
    api: describeTopicPartitionsApi,
    handle: (context, request) => {
      const names = requestedNames(metadata, request);
      const limit = Math.max(Math.min(maxPartitions(), request.responsePartitionLimit), 1);
      const response = newDescribeTopicPartitionsResponse();
      const unauthorized: DescribeTopicPartitionsResponseTopic[] = [];
      const audit = request.topics.length > 0 ? 'always' : 'if allowed';
      context.needDecisions('DESCRIBE', 'TOPIC', () => names, audit);
      needAuthorizedOperations(context, 'TOPIC', () => names.slice(0, limit));
      let remaining = limit;

      for (const name of names) {
        if (!context.isAuthorized('DESCRIBE', 'TOPIC', name, audit)) {
          if (request.topics.length > 0)
            unauthorized.push(failedTopic(context, name, ErrorCode.TOPIC_AUTHORIZATION_FAILED));
          continue;
        }

        if (remaining === 0) {
          response.nextCursor = { topicName: name, partitionIndex: 0 };
          break;
        }

        const topic = metadata.topic(name);
        if (topic === undefined) {
          const isValid = reasonInvalidTopicName(name) === null;
          response.topics.push(
            failedTopic(
              context,
              name,
              isValid ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : ErrorCode.INVALID_TOPIC_EXCEPTION,
            ),
          );
          continue;
        }

        const start = name === request.cursor?.topicName ? request.cursor.partitionIndex : 0;
        const end = Math.min(topic.partitions.length, start + remaining);
        response.topics.push(describeTopic(metadata, context, topic, start, end));
        if (end < topic.partitions.length) {
          response.nextCursor = { topicName: name, partitionIndex: end };
          break;
        }

        remaining -= end - Math.min(start, end);
      }

      response.topics.push(...unauthorized);
      return response;
    },
    failure: (request, errorCode) =>
      newDescribeTopicPartitionsResponse({
        topics: request.topics.map(({ name }) => newDescribeTopicPartitionsResponseTopic({ name, errorCode })),
      }),
  };
}

function requestedNames(metadata: MetadataCache, request: DescribeTopicPartitionsRequest): string[] {
  const { cursor } = request;
  const all = request.topics.length === 0;
  const requested = all ? metadata.image.topics.byName.keys() : request.topics.map((topic) => topic.name);
  const names = [...new Set(requested)].filter((name) => cursor === null || name >= cursor.topicName).sort();
  if (cursor !== null && !all && !names.includes(cursor.topicName)) {
    throw new ApiError(
      ErrorCode.INVALID_REQUEST,
      `DescribeTopicPartitionsRequest topic list should contain the cursor topic: ${cursor.topicName}`,
    );
  }
  if (cursor !== null && cursor.partitionIndex < 0) {
    throw new ApiError(
      ErrorCode.INVALID_REQUEST,
      `DescribeTopicPartitionsRequest cursor partition must be valid: ${cursor.partitionIndex}`,
    );
  }
  return names;
}

function describeTopic(
  metadata: MetadataCache,
  context: RequestContext,
  topic: TopicImage,
  start: number,
  end: number,
): DescribeTopicPartitionsResponseTopic {
  const partitions = topic.partitions.slice(start, end).map((partition, i) => ({
    partitionIndex: start + i,
    ...describePartition(metadata.image, partition, context.listenerName, RULES),
    errorCode: ErrorCode.NONE,
    eligibleLeaderReplicas: [...partition.elr],
    lastKnownElr: [...partition.lastKnownElr],
  }));

  return newDescribeTopicPartitionsResponseTopic({
    name: topic.name,
    topicId: topic.id,
    isInternal: isInternalTopic(topic.name),
    partitions,
    topicAuthorizedOperations: authorizedOperations(context, 'TOPIC', topic.name),
  });
}

function failedTopic(
  context: RequestContext,
  name: string,
  errorCode: ErrorCode,
): DescribeTopicPartitionsResponseTopic {
  return newDescribeTopicPartitionsResponseTopic({
    errorCode,
    name,
    isInternal: errorCode !== ErrorCode.TOPIC_AUTHORIZATION_FAILED && isInternalTopic(name),
    ...(errorCode !== ErrorCode.TOPIC_AUTHORIZATION_FAILED && {
      topicAuthorizedOperations: authorizedOperations(context, 'TOPIC', name),
    }),
  });
}
