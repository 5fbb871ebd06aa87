/**
 * The client side of an incremental fetch session: the next request names only the partitions that changed since the
 * last one.
 *
 * Only one request may be in flight. `next` returns the request's contents, and the caller then reports the result
 * with `onResponse` or `onFailure`. This class does no I/O.
 * Source: KIP-227, org.apache.kafka.clients.FetchSessionHandler.
 */
import {
  ErrorCode,
  type FetchRequestFetchTopic,
  type FetchRequestForgottenTopic,
  newFetchRequestFetchPartition,
} from '@skarab/protocol';

/** The position and the limits of a fetch from one partition. */
export interface FetchPosition {
  /** Only necessary for versions of Fetch before 13, which have no topic IDs. */
  readonly topic?: string;
  readonly topicId: string;
  readonly partition: number;
  readonly fetchOffset: number;
  readonly logStartOffset: number;
  readonly maxBytes: number;
  readonly currentLeaderEpoch: number;
  /** The leader epoch of the last fetched record, or -1 if unknown. */
  readonly lastFetchedEpoch: number;
}

/** The fields of a Fetch request that depend on the session. */
export interface SessionRequest {
  readonly sessionId: number;
  readonly sessionEpoch: number;
  readonly topics: FetchRequestFetchTopic[];
  readonly forgottenTopicsData: FetchRequestForgottenTopic[];
}

const NO_SESSION = 0;
const INITIAL_EPOCH = 0;
const MAX_EPOCH = 0x7fffffff;

export class FetchSessionHandler {
  #sessionId = NO_SESSION;
  #nextEpoch = INITIAL_EPOCH;
  /** The partitions and fetch positions that the broker has cached for this session. */
  readonly #partitions = new Map<string, FetchPosition>();

  /** Returns the position from which the last request fetches a partition, or undefined if it does not. */
  positionOf(key: string): FetchPosition | undefined {
    return this.#partitions.get(key);
  }

  /**
   * Returns the session fields of the next request, or undefined if it would be empty. `changes` has the positions that
   * may have changed, and undefined for the partitions to leave out. All other partitions are fetched as before. The
   * keys can be any strings that identify the partitions.
   */
  next(changes: ReadonlyMap<string, FetchPosition | undefined>): SessionRequest | undefined {
    const partitions = this.#partitions;
    const changed: FetchPosition[] = [];
    const forgotten: FetchPosition[] = [];
    const isFull = this.#nextEpoch === INITIAL_EPOCH;

    for (const [key, now] of changes) {
      const before = partitions.get(key);
      if (before !== undefined && before.topicId !== now?.topicId && !isFull) forgotten.push(before);
      if (now !== undefined && isSame(before, now)) continue;
      // Without a session, the broker serves the partitions in the order of the request. So that none starves, those
      // that have advanced move to the end.
      if (now === undefined || isFull) partitions.delete(key);
      if (now === undefined) continue;
      partitions.set(key, now);
      changed.push(now);
    }
    if (partitions.size === 0 && forgotten.length === 0) return undefined;

    return {
      sessionId: this.#sessionId,
      sessionEpoch: this.#nextEpoch,
      topics: topicsOf(isFull ? partitions.values() : changed),
      forgottenTopicsData: forgotten.length === 0 ? [] : forgottenOf(forgotten),
    };
  }

  /**
   * Updates the session from a Fetch response. Returns false if the response has a top-level error, and so contains no
   * partitions.
   */
  onResponse(errorCode: ErrorCode, sessionId: number): boolean {
    if (errorCode !== ErrorCode.NONE) {
      if (errorCode === ErrorCode.FETCH_SESSION_ID_NOT_FOUND) this.#sessionId = NO_SESSION;
      this.#nextEpoch = INITIAL_EPOCH;
      return false;
    }
    if (sessionId === NO_SESSION) {
      // The broker has no free session slot, or has closed the session.
      this.#sessionId = NO_SESSION;
      this.#nextEpoch = INITIAL_EPOCH;
    } else {
      const isNew = this.#nextEpoch === INITIAL_EPOCH;
      this.#sessionId = sessionId;
      this.#nextEpoch = isNew || this.#nextEpoch === MAX_EPOCH ? 1 : this.#nextEpoch + 1;
    }
    return true;
  }

  /**
   * Call this when a fetch got no response. The broker may or may not have seen the request, so the next request is a
   * full fetch that replaces the session.
   */
  onFailure(): void {
    this.#nextEpoch = INITIAL_EPOCH;
  }
}

function isSame(before: FetchPosition | undefined, now: FetchPosition): boolean {
  return (
    before !== undefined &&
    before.topicId === now.topicId &&
    before.fetchOffset === now.fetchOffset &&
    before.logStartOffset === now.logStartOffset &&
    before.maxBytes === now.maxBytes &&
    before.currentLeaderEpoch === now.currentLeaderEpoch &&
    before.lastFetchedEpoch === now.lastFetchedEpoch
  );
}

function topicsOf(partitions: Iterable<FetchPosition>): FetchRequestFetchTopic[] {
  const topics: FetchRequestFetchTopic[] = [];

  for (const position of partitions) {
    let topic = topics.at(-1);
    if (topic?.topicId !== position.topicId || topic.topic !== (position.topic ?? '')) {
      topic = { topic: position.topic ?? '', topicId: position.topicId, partitions: [] };
      topics.push(topic);
    }

    topic.partitions.push(
      newFetchRequestFetchPartition({
        partition: position.partition,
        currentLeaderEpoch: position.currentLeaderEpoch,
        fetchOffset: BigInt(position.fetchOffset),
        lastFetchedEpoch: position.lastFetchedEpoch,
        logStartOffset: BigInt(position.logStartOffset),
        partitionMaxBytes: position.maxBytes,
      }),
    );
  }

  return topics;
}

function forgottenOf(partitions: readonly FetchPosition[]): FetchRequestForgottenTopic[] {
  const byTopic = Map.groupBy(partitions, ({ topic, topicId }) => topic ?? topicId);
  return [...byTopic.values()].map((those) => ({
    topic: those[0]?.topic ?? '',
    topicId: those[0]!.topicId,
    partitions: those.map(({ partition }) => partition),
  }));
}
