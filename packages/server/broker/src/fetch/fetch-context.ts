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
import type { FetchOutcome, FetchPartition, FetchSession, SessionPartition } from './fetch-session.ts';
import type { FetchSessionCache } from './fetch-session-cache.ts';

const INITIAL_EPOCH = 0;
const FINAL_EPOCH = -1;
/** The first version with topic IDs instead of names. */
export const FETCH_TOPIC_IDS_VERSION = 13;

/** Says which partitions to read for one fetch request, and which session its response belongs to. */
export interface FetchContext {
  /** The partitions to read, in the order in which they must be served. */
  readonly partitions: readonly FetchPartition[];
  /**
   * The ID of the existing fetch session, or 0 if there is none. A full request gets its new session from `conclude`.
   */
  readonly sessionId: number;
  /**
   * Decides which session ID and which partitions the response contains. `outcomes` must have one entry for each of
   * `partitions`, in the same order. Call this method once for a response. Do not call it if no response is sent.
   */
  conclude(outcomes: readonly FetchOutcome[]): { readonly sessionId: number; readonly included: readonly boolean[] };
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
      });
    }
  }
  return requested;
}

function sessionless(partitions: readonly FetchPartition[]): FetchContext {
  return { partitions, sessionId: 0, conclude: (outcomes) => ({ sessionId: 0, included: outcomes.map(() => true) }) };
}

function full(
  requested: readonly FetchPartition[],
  cache: FetchSessionCache,
  usesTopicIds: boolean,
  isFollower: boolean,
  nowMs: number,
): FetchContext {
  return {
    partitions: requested,
    sessionId: 0,
    conclude: (outcomes) => {
      const included = outcomes.map(() => true);
      const session =
        requested.length === 0 ? undefined : cache.maybeCreate(requested.length, usesTopicIds, isFollower, nowMs);
      if (session === undefined) return { sessionId: 0, included };
      const kept = requested.map((partition) => session.put(partition));
      kept.forEach((partition, i) => {
        session.commit(partition, outcomes[i]!);
      });
      return { sessionId: session.id, included };
    },
  };
}

function incremental(session: FetchSession, nameOf: TopicNames): FetchContext {
  const partitions: SessionPartition[] = [...session.partitions()];
  if (session.usesTopicIds) for (const partition of partitions) partition.topic = nameOf(partition.topicId);
  return {
    partitions,
    sessionId: session.id,
    conclude: (outcomes) => ({
      sessionId: session.id,
      included: partitions.map((partition, i) => {
        const outcome = outcomes[i]!;
        const hasChanged = session.hasChanged(partition, outcome);
        if (hasChanged) session.commit(partition, outcome);
        return hasChanged;
      }),
    }),
  };
}
