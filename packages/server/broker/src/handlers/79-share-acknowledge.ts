/**
 * ShareAcknowledge (79), versions 1-2: accepts, releases or rejects records that a member of a share group has acquired
 * (KIP-932).
 *
 * v2 KIP-1222 renewal of acquisition locks.
 */
import {
  ErrorCode,
  newShareAcknowledgeResponse,
  newShareAcknowledgeResponsePartitionData,
  newShareAcknowledgeTopicResponse,
  type ShareAcknowledgeResponse,
  shareAcknowledgeApi,
} from '@skarab/protocol';
import type { HandlerOf } from '../dispatch/api-handler.ts';
import { hintLeaders } from '../metadata/leader-hints.ts';
import { acknowledgeAll } from '../share/acknowledgements.ts';
import type { ShareConsumers } from '../share/share-consumers.ts';
import { FINAL_EPOCH } from '../share/share-session.ts';
import { parseAcknowledgements } from './requested-acknowledgements.ts';

const RENEW_VERSION = 2;

export function shareAcknowledgeHandler(consumers: ShareConsumers): HandlerOf<typeof shareAcknowledgeApi> {
  return {
    api: shareAcknowledgeApi,
    handle: async (context, request) => {
      const { groupId, memberId, shareSessionEpoch } = request;
      const errorCode = consumers.checkMember(groupId, memberId, (group) =>
        context.isAuthorized('READ', 'GROUP', group),
      );
      if (errorCode !== ErrorCode.NONE || groupId === null || memberId === null) return failed(errorCode);

      const session = consumers.sessions.onAcknowledge(groupId, memberId, shareSessionEpoch);
      if (typeof session === 'number') return failed(session);

      // Await the authorization decisions here. A pending decision would otherwise run the handler again, which would
      // update the share session twice.
      await context.whenDecided('READ', 'TOPIC', () =>
        request.topics.flatMap(({ topicId }) => consumers.topicIdPartition(topicId, 0).topic ?? []),
      );

      const results = await acknowledgeAll(
        consumers.partitions,
        {
          groupId,
          memberId,
          supportsRenew: context.apiVersion >= RENEW_VERSION,
          isRenew: request.isRenewAck,
          mayRead: (topic) => context.isAuthorized('READ', 'TOPIC', topic),
          exists: (at) => consumers.exists(at),
        },
        parseAcknowledgements(consumers, request),
      );
      if (shareSessionEpoch === FINAL_EPOCH) consumers.endSession(session);

      const response = newShareAcknowledgeResponse({
        acquisitionLockTimeoutMs: consumers.partitions.settings(groupId).recordLockDurationMs,
      });
      for (const [topicId, ofTopic] of Map.groupBy(results, ({ at }) => at.topicId)) {
        const partitions = ofTopic.map(({ at, errorCode, errorMessage }) =>
          newShareAcknowledgeResponsePartitionData({ partitionIndex: at.partition, errorCode, errorMessage }),
        );
        response.responses.push(newShareAcknowledgeTopicResponse({ topicId, partitions }));
      }

      hintLeaders(consumers.metadata, context.listenerName, response.responses, response.nodeEndpoints);
      return response;
    },
    failure: (_request, errorCode) => failed(errorCode),
  };
}

function failed(errorCode: ErrorCode): ShareAcknowledgeResponse {
  return newShareAcknowledgeResponse({ errorCode });
}
