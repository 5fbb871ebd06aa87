/**
 * Incremental fetch sessions: the partitions that a client reads, remembered between its requests.
 *
 * Partitions are kept in the order in which they are served. A partition that has returned data moves to the end, so
 * that no partition starves. Each request advances the session's epoch by one. Source: KIP-227,
 * kafka.server.FetchSession.
 */
import { ErrorCode } from '@skarab/protocol';

/** One partition of a fetch request, with the client's fetch parameters for it. */
export interface FetchPartition {
  readonly topicId: string;
  /** Null if the topic ID is unknown. */
  topic: string | null;
  readonly partition: number;
  fetchOffset: number;
  maxBytes: number;
  /** The leader epoch that the client knows, or -1 if the client did not send one. */
  currentLeaderEpoch: number;
  lastFetchedEpoch: number;
  logStartOffset: number;
}

/** A partition in a fetch session, and the offsets that the broker last sent to the client for it. */
export interface SessionPartition extends FetchPartition {
  readonly key: string;
  sentHighWatermark: number;
  sentLogStartOffset: number;
}

/** The fields of a read result that a session uses to decide whether to include the partition in the response. */
export interface FetchOutcome {
  readonly errorCode: ErrorCode;
  readonly highWatermark: number;
  readonly logStartOffset: number;
  readonly recordsBytes: number;
  readonly diverging: boolean;
  readonly preferredReadReplica: number;
}

const MAX_EPOCH = 0x7fffffff;

/**
 * Returns the key of a partition in a session. The key uses the topic ID or the topic name, whichever the client's
 * request uses.
 */
function sessionKey(usesTopicIds: boolean, partition: Pick<FetchPartition, 'topicId' | 'topic' | 'partition'>): string {
  return `${usesTopicIds ? partition.topicId : partition.topic}\u0000${partition.partition}`;
}

export class FetchSession {
  readonly id: number;
  readonly usesTopicIds: boolean;
  readonly isFollower: boolean;
  readonly createdMs: number;
  readonly #partitions = new Map<string, SessionPartition>();
  lastUsedMs: number;
  epoch = 1;

  constructor(id: number, usesTopicIds: boolean, isFollower: boolean, nowMs: number) {
    this.id = id;
    this.usesTopicIds = usesTopicIds;
    this.isFollower = isFollower;
    this.createdMs = nowMs;
    this.lastUsedMs = nowMs;
  }

  /** Number of partitions. */
  get size(): number {
    return this.#partitions.size;
  }

  /** Returns the session's partitions, in the order in which they must be served. */
  partitions(): Iterable<SessionPartition> {
    return this.#partitions.values();
  }

  /** Adds a partition to the session, or updates it. An updated partition keeps its position in the serving order. */
  put(partition: FetchPartition): SessionPartition {
    const key = sessionKey(this.usesTopicIds, partition);
    const known = this.#partitions.get(key);
    if (known === undefined) {
      const added = { ...partition, key, sentHighWatermark: -1, sentLogStartOffset: -1 };
      this.#partitions.set(key, added);
      return added;
    }
    known.topic = partition.topic ?? known.topic;
    known.fetchOffset = partition.fetchOffset;
    known.maxBytes = partition.maxBytes;
    known.currentLeaderEpoch = partition.currentLeaderEpoch;
    known.lastFetchedEpoch = partition.lastFetchedEpoch;
    known.logStartOffset = partition.logStartOffset;
    return known;
  }

  forget(partition: Pick<FetchPartition, 'topicId' | 'topic' | 'partition'>): void {
    this.#partitions.delete(sessionKey(this.usesTopicIds, partition));
  }

  /** True if an incremental response must contain the partition. */
  hasChanged(partition: SessionPartition, outcome: FetchOutcome): boolean {
    return (
      outcome.recordsBytes > 0 ||
      outcome.errorCode !== ErrorCode.NONE ||
      outcome.diverging ||
      outcome.preferredReadReplica !== -1 ||
      partition.sentHighWatermark !== outcome.highWatermark ||
      partition.sentLogStartOffset !== outcome.logStartOffset
    );
  }

  /**
   * Records the offsets that are being sent to the client for a partition. If the partition returned records, moves it
   * to the end of the serving order.
   */
  commit(partition: SessionPartition, outcome: FetchOutcome): void {
    // A follower that gets a diverging epoch truncates its log and ignores the offsets in the response. So the session
    // must send those offsets again.
    const isApplied = outcome.errorCode === ErrorCode.NONE && !outcome.diverging;
    partition.sentHighWatermark = isApplied ? outcome.highWatermark : -1;
    partition.sentLogStartOffset = outcome.logStartOffset;
    if (outcome.recordsBytes === 0) return;
    if (this.#partitions.delete(partition.key)) this.#partitions.set(partition.key, partition);
  }

  /**
   * Advances the session to the epoch that the next request must have. After the largest epoch, it wraps around to 1.
   */
  advanceEpoch(): void {
    this.epoch = this.epoch === MAX_EPOCH ? 1 : this.epoch + 1;
  }
}
