/**
 * ShareFetch (78), versions 1-2: acquires records for a member of a share group, and processes its acknowledgements
 * (KIP-932).
 *
 * v2 KIP-1206 acquire mode with a strict limit of records, KIP-1222 renewal of acquisition locks, which fetches no
 * records. A member above consumer_byte_rate still gets its records, because they are acquired, and is throttled
 * afterwards (KIP-13, KIP-219). One response never exceeds what the quota allows at once.
 */
import { partitionKeyOf } from '@skarab/base';
import {
  EMPTY_BYTES,
  ErrorCode,
  encodeShareFetchResponse,
  newShareFetchableTopicResponse,
  newShareFetchResponse,
  newShareFetchResponsePartitionData,
  type ShareFetchRequest,
  type ShareFetchResponse,
  type ShareFetchResponsePartitionData,
  shareFetchApi,
  Writer,
} from '@skarab/protocol';
import type { HandlerOf } from '../dispatch/api-handler.ts';
import type { RequestContext } from '../dispatch/request-context.ts';
import { hintLeaders } from '../metadata/leader-hints.ts';
import type { ClientQuotas } from '../quota/client-quotas.ts';
import { type AcknowledgementResult, acknowledgeAll } from '../share/acknowledgements.ts';
import type { ShareConsumers } from '../share/share-consumers.ts';
import { ShareFetch, type ShareFetchResult } from '../share/share-fetch.ts';
import type { SessionFetch } from '../share/share-session-cache.ts';
import type { TopicIdPartition } from '../share/topic-id-partition.ts';
import { parseAcknowledgements } from './requested-acknowledgements.ts';

const RENEW_VERSION = 2;
const RECORD_LIMIT_MODE = 1;

export function shareFetchHandler(consumers: ShareConsumers, quotas: ClientQuotas): HandlerOf<typeof shareFetchApi> {
  return {
    api: shareFetchApi,
    handle: async (context, request) => {
      const { groupId, memberId } = request;
      const errorCode = consumers.checkMember(groupId, memberId, (group) =>
        context.isAuthorized('READ', 'GROUP', group),
      );
      if (errorCode !== ErrorCode.NONE || groupId === null || memberId === null) return failed(errorCode);

      const isRenew = context.apiVersion >= RENEW_VERSION && request.isRenewAck;
      const { maxBytes, minBytes, maxRecords, maxWaitMs } = request;
      if (isRenew && (maxBytes !== 0 || minBytes !== 0 || maxRecords !== 0 || maxWaitMs !== 0))
        return failed(ErrorCode.INVALID_REQUEST);

      const partitions = partitionsOf(consumers, request);
      const fetch = consumers.sessions.onFetch({
        groupId,
        memberId,
        epoch: request.shareSessionEpoch,
        connectionId: context.connection.id,
        partitions,
        forgotten: request.forgottenTopicsData.flatMap((topic) =>
          topic.partitions.map((partition) => consumers.topicIdPartition(topic.topicId, partition)),
        ),
        hasAcknowledgements: parseAcknowledgements(consumers, request).some(({ batches }) => batches.length > 0),
      });
      if (typeof fetch === 'number') return rejectSession(consumers, fetch, maxWaitMs);

      // Await the authorization decisions here. A pending decision would otherwise run the handler again, which would
      // update the share session twice.
      await context.whenDecided('READ', 'TOPIC', () =>
        [...partitions, ...fetch.session.partitions].flatMap(({ topic }) => topic ?? []),
      );

      const maxResponseBytes = Math.min(
        maxBytes,
        consumers.maxBytes,
        quotas.isEnabled ? quotas.maxFetchBytes(context) : Number.POSITIVE_INFINITY,
      );

      const call = new ShareFetchCall({
        consumers,
        context,
        request,
        groupId,
        memberId,
        fetch,
        isRenew,
        maxResponseBytes,
      });

      const response = await call.run();
      if (quotas.isEnabled) response.throttleTimeMs = quotas.onFetched(context, sizeOf(response, context.apiVersion));
      return response;
    },
    failure: (_request, errorCode) => failed(errorCode),
  };
}

function sizeOf(response: ShareFetchResponse, version: number): number {
  const writer = new Writer();
  encodeShareFetchResponse(writer, response, version);
  return writer.size;
}

function failed(errorCode: ErrorCode): ShareFetchResponse {
  return newShareFetchResponse({ errorCode });
}

/**
 * Rejects a fetch whose share session is not accepted. If the broker has reached its session limit, the response is
 * delayed by `maxWaitMs`, so that the member does not retry constantly.
 */
function rejectSession(
  { purgatory }: ShareConsumers,
  error: ErrorCode,
  maxWaitMs: number,
): ShareFetchResponse | Promise<ShareFetchResponse> {
  if (error !== ErrorCode.SHARE_SESSION_LIMIT_REACHED) return failed(error);
  return new Promise((resolve) => void purgatory.park(Math.max(0, maxWaitMs), () => resolve(failed(error))));
}

function partitionsOf(consumers: ShareConsumers, { topics }: ShareFetchRequest): TopicIdPartition[] {
  return topics.flatMap(({ topicId, partitions }) =>
    partitions.map(({ partitionIndex }) => consumers.topicIdPartition(topicId, partitionIndex)),
  );
}

interface ShareFetchCallDependencies {
  readonly consumers: ShareConsumers;
  readonly context: RequestContext;
  readonly request: ShareFetchRequest;
  readonly groupId: string;
  readonly memberId: string;
  readonly fetch: SessionFetch;
  readonly isRenew: boolean;
  readonly maxResponseBytes: number;
}

/** One ShareFetch request, which either continues a share session or opens a new one. */
class ShareFetchCall {
  readonly #consumers: ShareConsumers;
  readonly #context: RequestContext;
  readonly #request: ShareFetchRequest;
  readonly #groupId: string;
  readonly #memberId: string;
  readonly #fetch: SessionFetch;
  readonly #isRenew: boolean;
  readonly #maxBytes: number;

  constructor(deps: ShareFetchCallDependencies) {
    this.#consumers = deps.consumers;
    this.#context = deps.context;
    this.#request = deps.request;
    this.#groupId = deps.groupId;
    this.#memberId = deps.memberId;
    this.#fetch = deps.fetch;
    this.#isRenew = deps.isRenew;
    this.#maxBytes = deps.maxResponseBytes;
  }

  async run(): Promise<ShareFetchResponse> {
    const acknowledged = this.#acknowledge();
    const fetched = this.#isRenew || this.#fetch.kind === 'final' ? [] : await this.#acquire();
    const response = this.#respond(fetched, await acknowledged);
    if (this.#fetch.kind === 'final') this.#consumers.endSession(this.#fetch.session);
    return response;
  }

  #acknowledge(): Promise<AcknowledgementResult[]> {
    const acknowledgements = parseAcknowledgements(this.#consumers, this.#request);
    if (!acknowledgements.some(({ batches }) => batches.length > 0)) return Promise.resolve([]);
    const context = {
      groupId: this.#groupId,
      memberId: this.#memberId,
      supportsRenew: this.#context.apiVersion >= RENEW_VERSION,
      isRenew: this.#isRenew,
      mayRead: (topic: string) => this.#context.isAuthorized('READ', 'TOPIC', topic),
      exists: (at: TopicIdPartition) => this.#consumers.exists(at),
    };
    return acknowledgeAll(this.#consumers.partitions, context, acknowledgements);
  }

  async #acquire(): Promise<readonly ShareFetchResult[]> {
    const request = this.#request;
    const { session } = this.#fetch;
    const rejected: ShareFetchResult[] = [];
    const readable: TopicIdPartition[] = [];
    for (const at of session.partitions) {
      const errorCode = this.#validateAlteration(at);
      if (errorCode === ErrorCode.NONE) readable.push(at);
      else rejected.push({ at, errorCode, records: EMPTY_BYTES, acquired: [] });
    }

    const maxBytes = this.#maxBytes;
    const options = {
      groupId: this.#groupId,
      memberId: this.#memberId,
      partitions: rotated(readable, request.shareSessionEpoch),
      maxWaitMs: request.maxWaitMs,
      minBytes: Math.min(request.minBytes, maxBytes),
      maxBytes,
      maxRecords: request.maxRecords,
      batchSize: request.batchSize,
      isRecordLimit: request.shareAcquireMode === RECORD_LIMIT_MODE,
    };
    const results = await new ShareFetch(options, this.#consumers.partitions, this.#consumers.purgatory).run();
    return [...results, ...rejected];
  }

  #validateAlteration(at: TopicIdPartition): ErrorCode {
    if (at.topic === null) return ErrorCode.UNKNOWN_TOPIC_ID;
    if (!this.#context.isAuthorized('READ', 'TOPIC', at.topic)) return ErrorCode.TOPIC_AUTHORIZATION_FAILED;
    return this.#consumers.exists(at) ? ErrorCode.NONE : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  }

  #respond(fetched: readonly ShareFetchResult[], acknowledged: readonly AcknowledgementResult[]): ShareFetchResponse {
    const { session, kind } = this.#fetch;
    const data = new Map<string, { readonly topicId: string; readonly partition: ShareFetchResponsePartitionData }>();
    for (const { at, errorCode, records, acquired } of fetched) {
      const isIncluded = kind !== 'next' || session.include(at, records.length > 0, errorCode !== ErrorCode.NONE);
      if (isIncluded)
        data.set(partitionKeyOf(at), {
          topicId: at.topicId,
          partition: partitionData(at, errorCode, records, acquired),
        });
    }

    for (const { at, errorCode, errorMessage } of acknowledged) {
      const known = data.get(partitionKeyOf(at)) ?? {
        topicId: at.topicId,
        partition: partitionData(at, ErrorCode.NONE, EMPTY_BYTES, []),
      };
      known.partition.acknowledgeErrorCode = errorCode;
      known.partition.acknowledgeErrorMessage = errorMessage;
      data.set(partitionKeyOf(at), known);
    }

    const response = newShareFetchResponse({
      acquisitionLockTimeoutMs: this.#consumers.partitions.settings(this.#groupId).recordLockDurationMs,
    });
    for (const [topicId, ofTopic] of Map.groupBy(data.values(), (one) => one.topicId)) {
      const partitions = ofTopic.map(({ partition }) => partition);
      response.responses.push(newShareFetchableTopicResponse({ topicId, partitions }));
    }

    const { metadata } = this.#consumers;
    hintLeaders(metadata, this.#context.listenerName, response.responses, response.nodeEndpoints);
    return response;
  }
}

function partitionData(
  { partition }: TopicIdPartition,
  errorCode: ErrorCode,
  records: Uint8Array,
  acquired: ShareFetchResult['acquired'],
): ShareFetchResponsePartitionData {
  return newShareFetchResponsePartitionData({
    partitionIndex: partition,
    errorCode,
    records,
    acquiredRecords: acquired.map(({ firstOffset, lastOffset, deliveryCount }) => ({
      firstOffset: BigInt(firstOffset),
      lastOffset: BigInt(lastOffset),
      deliveryCount,
    })),
  });
}

/** Rotates the partitions, so that each session epoch starts with a different partition and no partition starves. */
function rotated(partitions: readonly TopicIdPartition[], epoch: number): readonly TopicIdPartition[] {
  if (partitions.length < 2 || epoch < 1) return partitions;
  const at = epoch % partitions.length;
  return [...partitions.slice(at), ...partitions.slice(0, at)];
}
