/**
 * Sends share state requests to the share coordinators on other brokers.
 *
 * Requests for single share partitions are batched. For each broker and request type, one batch is in flight at a time,
 * and it is sent as one request per group. If a request fails, all its partitions get NETWORK_EXCEPTION, which makes
 * the persister retry with the current coordinator.
 * Source: org.apache.kafka.server.share.persister.PersisterStateManager (KIP-932).
 */
import type { Logger } from '@skarab/base';
import { BatchPerBroker, type NodeChannels } from '@skarab/connections';
import {
  type SharePartitionRequest,
  type SharePartitionResult,
  type ShareStateRequest,
  type ShareStateRequestKind,
  type ShareStateResponse,
  shareStateErrorResponse,
} from '@skarab/coordinator';
import {
  type Api,
  deleteShareGroupStateApi,
  ErrorCode,
  initializeShareGroupStateApi,
  readShareGroupStateApi,
  readShareGroupStateSummaryApi,
  writeShareGroupStateApi,
} from '@skarab/protocol';
import { buildShareStateRequest, type ShareStateKey } from './share-state-request.ts';

const apis: { readonly [K in ShareStateRequestKind]: Api<ShareStateRequest<K>, ShareStateResponse<K>> } = {
  initialize: initializeShareGroupStateApi,
  read: readShareGroupStateApi,
  write: writeShareGroupStateApi,
  delete: deleteShareGroupStateApi,
  readSummary: readShareGroupStateSummaryApi,
};

/** The request for one share partition, before it is batched. */
interface StateRequest<K extends ShareStateRequestKind> extends ShareStateKey {
  readonly data: SharePartitionRequest<K>;
}

/** Sends a request for one share partition to a broker. Never rejects. */
export type RequestShareState = <K extends ShareStateRequestKind>(
  brokerId: number,
  kind: K,
  key: ShareStateKey,
  data: SharePartitionRequest<K>,
) => Promise<SharePartitionResult<K>>;

export function remoteShareState(peers: Pick<NodeChannels, 'send'>, logger: Logger): RequestShareState {
  const batches: { [K in ShareStateRequestKind]: Batches<K> } = {
    initialize: batchesOf('initialize', peers, logger),
    read: batchesOf('read', peers, logger),
    write: batchesOf('write', peers, logger),
    delete: batchesOf('delete', peers, logger),
    readSummary: batchesOf('readSummary', peers, logger),
  };
  return (brokerId, kind, { groupId, topicId }, data) => batches[kind].submit(brokerId, { groupId, topicId, data });
}

type Batches<K extends ShareStateRequestKind> = BatchPerBroker<StateRequest<K>, SharePartitionResult<K>>;

function batchesOf<K extends ShareStateRequestKind>(
  kind: K,
  peers: Pick<NodeChannels, 'send'>,
  logger: Logger,
): Batches<K> {
  const send = async (brokerId: number, request: ShareStateRequest<K>): Promise<ShareStateResponse<K>> => {
    try {
      return await peers.send(brokerId, apis[kind], request);
    } catch (error) {
      logger.debug({ brokerId, error: String(error) }, 'cannot send a request to the share coordinator');
      return shareStateErrorResponse(kind, request, ErrorCode.NETWORK_EXCEPTION);
    }
  };

  return new BatchPerBroker({
    keyOf: ({ groupId, topicId, data }) => `${groupId} ${topicId} ${data.partition}`,
    send: async (brokerId, requests) => {
      const groups = Map.groupBy(requests, ({ groupId }) => groupId);
      const results = new Map<StateRequest<K>, SharePartitionResult<K>>();
      const sendGroup = async (groupId: string, inGroup: readonly StateRequest<K>[]): Promise<void> => {
        const response = await send(brokerId, groupRequestOf(groupId, inGroup));
        const received = resultsIn(response);
        for (const request of inGroup) {
          const { topicId, data } = request;
          results.set(request, received.get(`${topicId} ${data.partition}`) ?? missingResult(kind, request));
        }
      };
      await Promise.all([...groups].map(([groupId, inGroup]) => sendGroup(groupId, inGroup)));
      return requests.map((request) => results.get(request)!);
    },
  });
}

function groupRequestOf<K extends ShareStateRequestKind>(
  groupId: string,
  requests: readonly StateRequest<K>[],
): ShareStateRequest<K> {
  const topics = [...Map.groupBy(requests, ({ topicId }) => topicId)].map(([topicId, inTopic]) => ({
    topicId,
    partitions: inTopic.map(({ data }) => data),
  }));
  return { groupId, topics } as unknown as ShareStateRequest<K>;
}

/** Returns the results by topic ID and partition. */
function resultsIn<K extends ShareStateRequestKind>({
  results,
}: ShareStateResponse<K>): ReadonlyMap<string, SharePartitionResult<K>> {
  return new Map(
    results.flatMap(({ topicId, partitions }) =>
      partitions.map((result) => [`${topicId} ${result.partition}`, result as SharePartitionResult<K>] as const),
    ),
  );
}

/** The result for a partition that is missing in the response: a retriable error. */
function missingResult<K extends ShareStateRequestKind>(kind: K, request: StateRequest<K>): SharePartitionResult<K> {
  const response = shareStateErrorResponse(
    kind,
    buildShareStateRequest(request, request.data),
    ErrorCode.NETWORK_EXCEPTION,
  );
  return response.results[0]!.partitions[0]! as SharePartitionResult<K>;
}
