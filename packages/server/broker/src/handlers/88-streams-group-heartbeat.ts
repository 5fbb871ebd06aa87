/**
 * StreamsGroupHeartbeat (88), versions 0-1: lets a member join, stay in or leave a streams group, and returns its tasks
 * (KIP-1071). Creates missing internal topics of the topology.
 *
 * v1 can ask for the topology description (KIP-1331), and reports missing client tags.
 *
 * Fails with UNSUPPORTED_VERSION if streams.version is 0, or if group.coordinator.rebalance.protocols excludes the
 * protocol.
 *
 * Missing internal topics need CREATE on the cluster or on each of them.
 */
import { reasonInvalidTopicName } from '@skarab/base';
import {
  type CreatableTopic,
  ErrorCode,
  newStreamsGroupHeartbeatResponse,
  newStreamsGroupHeartbeatResponseStatus,
  type StreamsGroupHeartbeatResponse,
  streamsGroupHeartbeatApi,
} from '@skarab/protocol';
import { CLUSTER_NAME } from '@skarab/security';
import { originOf } from '../controller/access.ts';
import type { GroupCoordinatorHost } from '../coordinator/group-coordinator-host.ts';
import type { HandlerOf } from '../dispatch/api-handler.ts';
import type { RequestContext } from '../dispatch/request-context.ts';
import { isInternalTopic } from '../metadata/internal-topics.ts';
import type { StreamsTopicCreation } from '../metadata/streams-topic-creation.ts';
import { topologyTopics } from './topology-topics.ts';

const MISSING_INTERNAL_TOPICS = 3;
/** The maximum number of topic creation errors that one response lists. */
const MAX_SHOWN_ERRORS = 3;

interface StreamsGroupHeartbeatDependencies {
  readonly groups: GroupCoordinatorHost;
  readonly isEnabled: () => boolean;
  readonly topicCreation: StreamsTopicCreation;
  readonly heartbeatIntervalMs: (groupId: string) => number;
}

export function streamsGroupHeartbeatHandler(
  deps: StreamsGroupHeartbeatDependencies,
): HandlerOf<typeof streamsGroupHeartbeatApi> {
  const failed = (errorCode: ErrorCode, errorMessage: string | null = null): StreamsGroupHeartbeatResponse =>
    newStreamsGroupHeartbeatResponse({ errorCode, errorMessage });

  return {
    api: streamsGroupHeartbeatApi,
    handle: async (context, request) => {
      const { groupId } = request;
      if (!deps.isEnabled()) return failed(ErrorCode.UNSUPPORTED_VERSION);
      if (!context.isAuthorized('READ', 'GROUP', groupId)) return failed(ErrorCode.GROUP_AUTHORIZATION_FAILED);

      const topics = topologyTopics(request.topology?.subtopologies);
      const internal = topics.filter(isInternalTopic);
      if (internal.length > 0)
        return failed(
          ErrorCode.STREAMS_INVALID_TOPOLOGY,
          `Use of Kafka internal topics ${internal.join(',')} in a Kafka Streams topology is prohibited.`,
        );

      const invalid = topics.filter((topic) => reasonInvalidTopicName(topic) !== null);
      if (invalid.length > 0)
        return failed(
          ErrorCode.STREAMS_INVALID_TOPOLOGY,
          `Topic names ${invalid.join(',')} are not valid topic names.`,
        );
      if (!topics.every((topic) => context.isAuthorized('DESCRIBE', 'TOPIC', topic)))
        return failed(ErrorCode.TOPIC_AUTHORIZATION_FAILED);

      const { response, topicsToCreate } = await deps.groups.send('streamsGroupHeartbeat', context, request);
      if (topicsToCreate.length > 0) {
        // Await the authorization decisions here. A pending decision would otherwise run the handler again, which would
        // update the group twice.
        await context.whenDecided('CREATE', 'CLUSTER', () => [CLUSTER_NAME], 'if allowed');
        if (context.isRemotelyAuthorized && !context.isAuthorizedForCluster('CREATE', 'if allowed'))
          await context.whenDecided('CREATE', 'TOPIC', () => topicsToCreate.map(({ name }) => name));
        createTopics(deps, context, groupId, response, topicsToCreate);
      }

      return response;
    },
    failure: (_request, errorCode) => failed(errorCode),
  };
}

function createTopics(
  { topicCreation, heartbeatIntervalMs }: StreamsGroupHeartbeatDependencies,
  context: RequestContext,
  groupId: string,
  response: StreamsGroupHeartbeatResponse,
  topics: readonly CreatableTopic[],
): void {
  const names = topics.map(({ name }) => name);
  const forbidden = context.isAuthorizedForCluster('CREATE', 'if allowed')
    ? []
    : names.filter((name) => !context.isAuthorized('CREATE', 'TOPIC', name));

  const missing = response.status?.find(({ statusCode }) => statusCode === MISSING_INTERNAL_TOPICS);
  if (forbidden.length > 0) {
    const detail = `Unauthorized to CREATE on topics ${forbidden.join(', ')}.`;
    if (missing !== undefined) missing.statusDetail += `; ${detail}`;
    else
      response.status = [
        ...(response.status ?? []),
        newStreamsGroupHeartbeatResponseStatus({ statusCode: MISSING_INTERNAL_TOPICS, statusDetail: detail }),
      ];
    return;
  }

  topicCreation.request(topics, originOf(context), 2 * heartbeatIntervalMs(groupId));
  const errors = [...topicCreation.errorsOf(names)];
  if (missing === undefined || errors.length === 0) return;

  const shown = errors.slice(0, MAX_SHOWN_ERRORS).map(([topic, error]) => `${topic} (${error})`);
  const rest = errors.length > shown.length ? ` and ${errors.length - shown.length} more` : '';
  missing.statusDetail += `; Creation failed: ${shown.join(', ')}${rest}.`;
}
