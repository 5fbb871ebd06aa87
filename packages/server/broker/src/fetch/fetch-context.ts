/**
 * Resolves a fetch request against its session: which partitions to read, and which of them the response contains.
 *
 * KIP-227 defines three kinds of fetch:
 * - A sessionless fetch has epoch -1.
 * - A full fetch has epoch 0, and opens a session if the cache has room.
 * - An incremental fetch continues an existing session.
 * Source: kafka.server.FetchManager.newContext.
 */
import { ErrorCode, type FetchRequest } from '@skarab/protocol';
import type { PartitionReadResult } from '../replica/partition-read.ts';
import type { FetchSession } from './fetch-session.ts';
import type { FetchSessionCache } from './fetch-session-cache.ts';
import type { FetchPartition } from './session-partition.ts';

const INITIAL_EPOCH = 0;
const FINAL_EPOCH = -1;
/** The first version with topic IDs instead of names. */
export const FETCH_TOPIC_IDS_VERSION = 13;

export interface PartitionRead {
  readonly requested: FetchPartition;
  readonly result: PartitionReadResult;
}

/** Says which partitions to read for one fetch request, and which session its response belongs to. */
export interface FetchContext {
  /** Undefined unless the fetch is incremental. A full request gets its new session from `conclude`. */
  readonly session: FetchSession | undefined;
  /** See `FetchSession.partitionsToRead`. */
  partitionsToRead(conditions: readonly unknown[]): readonly FetchPartition[];
  /**
   * Decides which session ID and which partitions the response contains. Call this method once for a response. Do not
   * call it if no response is sent.
   */
  conclude(reads: readonly PartitionRead[]): {
    readonly sessionId: number;
    readonly included: readonly PartitionRead[];
  };
}

/** Either the context for a fetch request, or the error code with which the whole request fails. */
type FetchContextResult = { readonly context: FetchContext } | { readonly errorCode: ErrorCode };

/** Returns the name of the topic with this ID, or null if the ID is unknown. */
type TopicNames = (topicId: string) => string | null;

export function resolveFetchContext(
  request: FetchRequest,
  version: number,
  cache: FetchSessionCache,
  nameOf: TopicNames,
  nowMs: number,
): FetchContextResult {
  const usesTopicIds = version >= FETCH_TOPIC_IDS_VERSION;
  const isFollower = request.replicaId >= 0 || request.replicaState.replicaId >= 0;
  const requested = requestedPartitions(request, usesTopicIds, nameOf);
  const { sessionId, sessionEpoch } = request;
  if (sessionEpoch === INITIAL_EPOCH || sessionEpoch === FINAL_EPOCH) {
    if (sessionId !== 0) cache.remove(sessionId);
    return {
      context:
        sessionEpoch === FINAL_EPOCH ? sessionless(requested) : full(requested, cache, usesTopicIds, isFollower, nowMs),
    };
  }

  const session = cache.get(sessionId);
  if (session === undefined) return { errorCode: ErrorCode.FETCH_SESSION_ID_NOT_FOUND };
  if (session.epoch !== sessionEpoch) return { errorCode: ErrorCode.INVALID_FETCH_SESSION_EPOCH };
  if (session.usesTopicIds !== usesTopicIds) return { errorCode: ErrorCode.FETCH_SESSION_TOPIC_ID_ERROR };

  for (const partition of requested) session.put(partition);
  for (const topic of request.forgottenTopicsData) {
    for (const partition of topic.partitions) session.forget({ topicId: topic.topicId, topic: topic.topic, partition });
  }

  if (session.size === 0) {
    cache.remove(session.id);
    return { context: sessionless([]) };
  }

  session.advanceEpoch();
  cache.touch(session, nowMs);
  return { context: incremental(session, nameOf) };
}

function requestedPartitions(request: FetchRequest, usesTopicIds: boolean, nameOf: TopicNames): FetchPartition[] {
  const requested: FetchPartition[] = [];
  for (const topic of request.topics) {
    const name = usesTopicIds ? nameOf(topic.topicId) : topic.topic;
    for (const partition of topic.partitions) {
      requested.push({
        topicId: topic.topicId,
        topic: name,
        partition: partition.partition,
        fetchOffset: Number(partition.fetchOffset),
        maxBytes: partition.partitionMaxBytes,
        currentLeaderEpoch: partition.currentLeaderEpoch,
        lastFetchedEpoch: partition.lastFetchedEpoch,
        logStartOffset: Number(partition.logStartOffset),
        cached: undefined,
      });
    }
  }
  return requested;
}

function sessionless(partitions: readonly FetchPartition[]): FetchContext {
  return {
    session: undefined,
    partitionsToRead: () => partitions,
    conclude: (included) => ({ sessionId: 0, included }),
  };
}

function full(
  requested: readonly FetchPartition[],
  cache: FetchSessionCache,
  usesTopicIds: boolean,
  isFollower: boolean,
  nowMs: number,
): FetchContext {
  return {
    ...sessionless(requested),
    conclude: (included) => {
      const session =
        requested.length === 0 ? undefined : cache.maybeCreate(requested.length, usesTopicIds, isFollower, nowMs);
      if (session === undefined) return { sessionId: 0, included };
      for (const partition of requested) session.put(partition);
      for (const { requested, result } of included) session.onSent(requested.cached!, result);
      return { sessionId: session.id, included };
    },
  };
}

function incremental(session: FetchSession, nameOf: TopicNames): FetchContext {
  return {
    session,
    partitionsToRead: (conditions) => {
      const partitions = session.partitionsToRead(conditions);
      if (session.usesTopicIds) for (const partition of partitions) partition.topic = nameOf(partition.topicId);
      return partitions;
    },
    conclude: (reads) => {
      const included = reads.filter(({ requested, result }) => requested.cached!.isNew(result));
      for (const { requested, result } of included) session.onSent(requested.cached!, result);
      return { sessionId: session.id, included };
    },
  };
}
