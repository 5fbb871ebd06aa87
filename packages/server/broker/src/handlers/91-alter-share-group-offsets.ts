/**
 * AlterShareGroupOffsets (91), version 0: sets the start offsets of an empty share group (KIP-932).
 *
 * Fails with UNSUPPORTED_VERSION if share.version is 0.
 */
import { ZERO_UUID } from '@skarab/base';
import type { AlteredOffsets } from '@skarab/coordinator';
import {
  type AlterShareGroupOffsetsRequestTopic as AlteredTopic,
  type AlterShareGroupOffsetsResponse,
  alterShareGroupOffsetsApi,
  defaultErrorMessage,
  ErrorCode,
  newAlterShareGroupOffsetsResponsePartition as newAlteredPartition,
  newAlterShareGroupOffsetsResponseTopic as newAlteredTopic,
  newAlterShareGroupOffsetsResponse,
} from '@skarab/protocol';
import type { GroupCoordinatorHost } from '../coordinator/group-coordinator-host.ts';
import type { HandlerOf } from '../dispatch/api-handler.ts';
import type { RequestContext } from '../dispatch/request-context.ts';
import type { ShareConsumers } from '../share/share-consumers.ts';
import type { SharePersister } from '../share/share-persister.ts';

interface AlterShareOffsetsDependencies {
  readonly groups: GroupCoordinatorHost;
  readonly consumers: ShareConsumers;
  readonly persister: SharePersister;
}

type TopicResponse = AlteredOffsets['topics'][number];

export function alterShareGroupOffsetsHandler(
  deps: AlterShareOffsetsDependencies,
): HandlerOf<typeof alterShareGroupOffsetsApi> {
  const { groups, consumers } = deps;
  const errorResponse = (
    errorCode: ErrorCode,
    errorMessage = defaultErrorMessage(errorCode),
  ): AlterShareGroupOffsetsResponse => newAlterShareGroupOffsetsResponse({ errorCode, errorMessage });

  return {
    api: alterShareGroupOffsetsApi,
    handle: async (context, request) => {
      if (!consumers.isEnabled) return errorResponse(ErrorCode.UNSUPPORTED_VERSION);
      if (!context.isAuthorized('READ', 'GROUP', request.groupId))
        return errorResponse(ErrorCode.GROUP_AUTHORIZATION_FAILED);
      const problems = new Map(request.topics.map((topic) => [topic, problemOf(consumers, context, topic)]));
      const topics = request.topics.filter((topic) => problems.get(topic) === ErrorCode.NONE);
      const altered = await groups.alterShareOffsets({ ...request, topics });
      if (altered.errorCode !== ErrorCode.NONE)
        return errorResponse(altered.errorCode, altered.errorMessage ?? undefined);
      const responses = await initialize(deps, altered);
      const failed = request.topics.flatMap((topic) => {
        const errorCode = problems.get(topic)!;
        return errorCode === ErrorCode.NONE ? [] : [failedTopic(consumers, topic, errorCode)];
      });
      return newAlterShareGroupOffsetsResponse({ responses: [...failed, ...responses.map(withMessages)] });
    },
    failure: (_request, errorCode) => errorResponse(errorCode),
  };
}

function problemOf(consumers: ShareConsumers, context: RequestContext, { topicName }: AlteredTopic): ErrorCode {
  if (!context.isAuthorized('READ', 'TOPIC', topicName)) return ErrorCode.TOPIC_AUTHORIZATION_FAILED;
  return consumers.metadata.topic(topicName) === undefined ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : ErrorCode.NONE;
}

function failedTopic(
  consumers: ShareConsumers,
  { topicName, partitions }: AlteredTopic,
  errorCode: ErrorCode,
): TopicResponse {
  const topicId = consumers.metadata.topic(topicName)?.id ?? ZERO_UUID;
  const failed = partitions.map(({ partitionIndex }) => newAlteredPartition({ partitionIndex, errorCode }));
  return withMessages(newAlteredTopic({ topicName, topicId, partitions: failed }));
}

function withMessages(topic: TopicResponse): TopicResponse {
  const partitions = topic.partitions.map((partition) => ({
    ...partition,
    errorMessage: partition.errorMessage ?? defaultErrorMessage(partition.errorCode),
  }));
  return { ...topic, partitions };
}

/**
 * Initializes the share partition states at the share coordinator. The group records the states as initialized only if
 * all initializations succeed.
 */
async function initialize(
  { groups, persister }: AlterShareOffsetsDependencies,
  { topics, states }: AlteredOffsets,
): Promise<readonly TopicResponse[]> {
  if (states === null) return topics;
  const { groupId, stateEpoch } = states;
  const results = await Promise.all(
    states.topics.flatMap(({ topicId, partitions }) =>
      partitions.map(async ({ partition, startOffset }) => {
        const result = await persister.initialize({ groupId, topicId, partition }, stateEpoch, startOffset);
        return { key: `${topicId}:${partition}`, ...result };
      }),
    ),
  );

  const problems = new Map(
    results.filter(({ errorCode }) => errorCode !== ErrorCode.NONE).map((result) => [result.key, result]),
  );
  if (problems.size === 0) {
    const initialized = states.topics.map(({ topicId, partitions }) => ({
      topicId,
      partitions: partitions.map(({ partition }) => partition),
    }));
    groups.onShareStatesInitialized({ groupId, topics: initialized });
    return topics;
  }

  return topics.map((topic) => ({
    ...topic,
    partitions: topic.partitions.map((partition) => {
      const problem = problems.get(`${topic.topicId}:${partition.partitionIndex}`);
      if (partition.errorCode !== ErrorCode.NONE || problem === undefined) return partition;
      return { ...partition, errorCode: problem.errorCode, errorMessage: problem.errorMessage };
    }),
  }));
}
