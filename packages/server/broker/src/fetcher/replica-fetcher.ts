/**
 * Replicates the partitions that one other broker leads: decides what to fetch next, and applies the responses.
 *
 * If the log of a newly added partition has no leader epochs, it is first truncated to its high watermark. After that,
 * each response has one of these results:
 * - Records are appended to the log.
 * - A diverging epoch truncates the log.
 * - If the fetch offset is out of range or in remote storage, the host asks the leader for the bounds of its log.
 * - If the epoch is fenced, the storage fails or the log is damaged, the partition is dropped until the next leader
 *   epoch.
 * - If the disk has no room for the records, only the leader's offsets are adopted, so that retention goes on.
 * - Any other error delays the partition by up to `replica.fetch.backoff.ms`.
 *
 * A partition's part of a response is ignored if its fetch offset or leader epoch has changed since the request was
 * sent. This class gets the time as an argument and sends nothing itself. Its host sends the requests.
 * Source: kafka.server.AbstractFetcherThread, ReplicaFetcherThread.
 */

import { backoffMs, CorruptDataError, type LogFields, type Logger, StorageError, toBytes } from '@skarab/base';
import { type FetchPosition, FetchSessionHandler, type SessionRequest } from '@skarab/connections';
import type { AppendResult, LogHistory } from '@skarab/log';
import { ErrorCode, errorName, type FetchResponse, type FetchResponsePartitionData } from '@skarab/protocol';
import type { Partition } from '../replica/partition.ts';
import { appendAsFollower } from '../replica/partition-append.ts';
import type { ReplicationQuota } from '../replica/replication-quota.ts';
import { DENIALS, SESSION_ERRORS, STALE_LEADER_ERRORS } from './fetch-errors.ts';
import { truncationPoint } from './truncation-point.ts';

export interface ReplicaFetcherOptions {
  /** `replica.fetch.max.bytes`. */
  readonly maxPartitionBytes: () => number;
  /**
   * The delay after an error (`replica.fetch.backoff.ms`). If the error comes from a leader with stale metadata, the
   * first retries are sent sooner.
   */
  readonly backoffMs: () => number;
  /** Limits the rate of throttled replicas (KIP-73). */
  readonly quota: ReplicationQuota;
  /** Writes staged records, so that they become visible. */
  readonly flushStaged: () => void;
  /** `follower.fetch.last.tiered.offset.enable`. */
  readonly skipsTiered?: () => boolean;
  readonly logger: Logger;
}

interface FollowedPartition {
  readonly partition: Partition;
  readonly leaderEpoch: number;
  fetchOffset: number;
  /** -1 if the log has no epochs. */
  lastFetchedEpoch: number;
  /** The partition is not fetched before this time. */
  delayedUntilMs: number;
  /** The number of consecutive errors that show that the leader's metadata is stale. */
  staleLeaderErrors: number;
  /**
   * By how many offsets this replica was behind the leader's high watermark in the last response; undefined before the
   * first response.
   */
  lag: number | undefined;
  /** False until the log has been truncated to remove the records that may differ from the leader's. */
  isPrepared: boolean;
  /** True while the partition is left out of requests because `FetcherHost` is reading remote storage for it. */
  isSuspended: boolean;
  /**
   * How many more times this follower may try to skip the records in remote storage. If it skips them, its empty log
   * starts after the leader's remote segments.
   */
  skipAttempts: number;
  /** The size of the last fetched records if the disk had no room for them, or else 0. */
  rejectedBytes: number;
}

/** What `FetcherHost` must do next. */
export type FetcherStep =
  /**
   * Send this fetch request. If `untilMs` is set, the request omits partitions that will become fetchable at that time.
   * The leader must then respond by `untilMs`, even if it has no records.
   */
  | { readonly kind: 'fetch'; readonly request: SessionRequest; readonly untilMs: number | undefined }
  /** Wait until `untilMs`. If `untilMs` is undefined, wait until a partition is added. */
  | { readonly kind: 'wait'; readonly untilMs: number | undefined };

/** A partition whose fetch offset is not in the leader's log. */
export interface OutOfRange {
  readonly partition: Partition;
  readonly leaderEpoch: number;
  /** True if the leader has reported that the fetch offset exists only in remote storage. */
  readonly isMoved?: boolean;
}

/** The start and end offsets of a leader's log. */
export interface LeaderBounds {
  readonly startOffset: number;
  readonly endOffset: number;
  /** The epochs and producer state of the records that the follower skips because they are in remote storage. */
  readonly history?: LogHistory;
}

/**
 * How often to recheck a log that is being written or synced. An idle fetcher is usually woken earlier, when the write
 * completes.
 */
const WRITE_CHECK_MS = 20;
/**
 * How long the fetcher waits for fetched records to be written before it sends the next request. Most background writes
 * take less than a millisecond. A request cannot include a partition that is still being written. Such a request could
 * wait at the leader for `WRITE_CHECK_MS`, which would delay that partition's producers with acks=all.
 */
const WRITE_WAIT_MS = 5;
/** The delay after the first error from a leader with stale metadata. The delay doubles with each consecutive error. */
const FIRST_DELAY_MS = 10;
const MAX_SKIP_ATTEMPTS = 5;
const DENIAL_INTERVAL_MS = 10_000;
const MISSING_RIGHT =
  'the leader denies replication: the principal of this node needs CLUSTER_ACTION on the cluster, for example as one of super.users';

export class ReplicaFetcher {
  readonly #options: ReplicaFetcherOptions;
  readonly #session = new FetchSessionHandler();
  readonly #followed = new Map<string, FollowedPartition>();
  /** The keys of the partitions that the next request must look at. All others are fetched as in the last request. */
  readonly #active = new Set<string>();
  #nextDenialMs = Number.NEGATIVE_INFINITY;
  /**
   * The partitions to which the last response appended records. The next request waits until these records are written,
   * but no longer than `untilMs`.
   */
  #writing: { readonly partitions: readonly FollowedPartition[]; readonly untilMs: number } | undefined;

  constructor(options: ReplicaFetcherOptions) {
    this.#options = options;
  }

  get size(): number {
    return this.#followed.size;
  }

  /**
   * Starts following a partition in its current leader epoch. Does nothing if the fetcher already follows the partition
   * in that epoch.
   */
  add(partition: Partition): void {
    const key = keyOf(partition.topicId, partition.index);
    const { leaderEpoch, log } = partition;
    const known = this.#activate(key);
    if (known?.partition === partition && known.leaderEpoch === leaderEpoch) return;

    const followed = {
      partition,
      leaderEpoch,
      fetchOffset: log.stagedEndOffset,
      lastFetchedEpoch: -1,
      delayedUntilMs: 0,
      staleLeaderErrors: 0,
      lag: undefined,
      isPrepared: false,
      isSuspended: false,
      skipAttempts: MAX_SKIP_ATTEMPTS,
      rejectedBytes: 0,
    };

    this.#followed.set(key, followed);
    this.#writing = undefined;
    this.#prepare(key, followed);
  }

  /**
   * Prepares a log for fetching. If the log has no leader epochs, only its records below the high watermark are known
   * to match the leader's. The records above the high watermark are truncated once their pending writes have completed.
   */
  #prepare(key: string, followed: FollowedPartition): void {
    const { log } = followed.partition;
    if (log.isBeingWritten) return;
    followed.isPrepared = true;
    this.#guarded(key, followed, () => {
      // If a tiered log has no leader epochs, the broker crashed while it was initializing the log from remote storage.
      // The initialization is then repeated.
      const startsRemotely = log.localStartOffset > log.logStartOffset && log.localStartOffset === log.stagedEndOffset;
      if (log.latestEpoch === null) this.#truncate(followed, startsRemotely ? log.logStartOffset : log.highWatermark);
      followed.lastFetchedEpoch = log.latestEpoch ?? -1;
    });
  }

  remove(partition: Partition): void {
    this.onLogChanged(partition);
    this.#followed.delete(keyOf(partition.topicId, partition.index));
  }

  onLogChanged({ topicId, index }: Partition): void {
    this.#activate(keyOf(topicId, index));
  }

  /** Returns a partition in order to change it. */
  #activate(key: string): FollowedPartition | undefined {
    this.#active.add(key);
    return this.#followed.get(key);
  }

  /** The largest lag of all partitions. */
  get maxLag(): number {
    let lag = 0;
    for (const followed of this.#followed.values()) lag = Math.max(lag, followed.lag ?? 0);
    return lag;
  }

  /** Decides the next step. */
  next(nowMs: number): FetcherStep {
    const writing = this.#writing;
    if (writing !== undefined && nowMs < writing.untilMs && writing.partitions.some(isUnwritten))
      return { kind: 'wait', untilMs: writing.untilMs };

    this.#writing = undefined;
    const changes = new Map<string, FetchPosition | undefined>();
    let untilMs: number | undefined;

    for (const key of this.#active) {
      const known = this.#followed.get(key);
      if (known?.isPrepared === false) this.#prepare(key, known);
      const followed = this.#followed.get(key);
      changes.set(key, undefined);
      if (followed === undefined) this.#active.delete(key);
      if (followed === undefined || followed.isSuspended) continue;

      const fetchableMs = this.#fetchableMs(followed, nowMs);
      if (fetchableMs > nowMs) untilMs = Math.min(untilMs ?? fetchableMs, fetchableMs);
      else {
        const position = this.#positionOf(followed);
        changes.set(key, position);
        if (this.#isSettled(followed, position)) this.#active.delete(key);
      }
    }

    const request = this.#session.next(changes);
    return request === undefined ? { kind: 'wait', untilMs } : { kind: 'fetch', request, untilMs };
  }

  /** Nothing reports that a log start offset is durable, that a disk has room again, or that a quota is exceeded. */
  #isSettled({ partition, rejectedBytes, lag }: FollowedPartition, { logStartOffset }: FetchPosition): boolean {
    if (logStartOffset !== partition.log.logStartOffset || rejectedBytes > 0) return false;
    return lag === 0 || !this.#options.quota.isThrottled(partition.topic, partition.index);
  }

  /** Returns the time from which a partition may be fetched, or at which to check that again. */
  #fetchableMs(followed: FollowedPartition, nowMs: number): number {
    const { quota, backoffMs } = this.#options;
    const { partition, lag, delayedUntilMs } = followed;
    // The lag is unknown after each leader change. Unlike Kafka, check the ISR too: the leader waits for its members,
    // so throttling one would block all writes with acks=all.
    if (lag !== 0 && !partition.isInIsr && quota.shouldThrottle(partition.topic, partition.index, nowMs))
      return nowMs + backoffMs();
    return delayedUntilMs <= nowMs && isUnwritten(followed) ? nowMs + WRITE_CHECK_MS : delayedUntilMs;
  }

  /**
   * Call this when the request that `next` returned has failed. Starts a new fetch session and delays all partitions.
   */
  onFailure(nowMs: number): void {
    this.#session.onFailure();
    for (const key of this.#followed.keys()) this.#delay(this.#activate(key)!, nowMs, this.#options.backoffMs());
  }

  /**
   * Applies the response to the request that `next` returned. Returns the partitions whose fetch offset is out of
   * range. The caller must ask the leader for their start and end offsets.
   */
  onResponse(response: FetchResponse, nowMs: number): OutOfRange[] {
    if (!this.#session.onResponse(response.errorCode, response.sessionId)) {
      if (!SESSION_ERRORS.has(response.errorCode)) this.onFailure(nowMs);
      return [];
    }

    const outOfRange: OutOfRange[] = [];
    const appended: {
      readonly key: string;
      readonly followed: FollowedPartition;
      readonly data: FetchResponsePartitionData;
    }[] = [];

    for (const { topicId, partitions } of response.responses) {
      for (const data of partitions) {
        const key = keyOf(topicId, data.partitionIndex);
        const followed = this.#current(key, nowMs);
        if (followed === undefined) continue;

        const { errorCode } = data;
        const isMoved = errorCode === ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE;
        if (errorCode === ErrorCode.NONE && this.#triesToSkip(followed, data)) {
          followed.skipAttempts--;
          outOfRange.push({ partition: followed.partition, leaderEpoch: followed.leaderEpoch });
        } else if (errorCode === ErrorCode.NONE) {
          followed.staleLeaderErrors = 0;
          this.#guarded(key, followed, () => {
            if (this.#apply(key, followed, data, nowMs)) appended.push({ key, followed, data });
          });
        } else if (errorCode === ErrorCode.OFFSET_OUT_OF_RANGE || isMoved) {
          outOfRange.push({ partition: followed.partition, leaderEpoch: followed.leaderEpoch, isMoved });
        } else this.#onError(key, followed, errorCode, nowMs);
      }
    }

    this.#options.flushStaged();
    this.#writing = { partitions: appended.map(({ followed }) => followed), untilMs: nowMs + WRITE_WAIT_MS };
    for (const { key, followed, data } of appended) {
      const { partition } = followed;
      if (partition.isOffline) continue;
      const highWatermark = Number(data.highWatermark);
      this.#guarded(key, followed, () => {
        partition.onLeaderOffsets(highWatermark, Number(data.logStartOffset));
        followed.lag = Math.max(0, highWatermark - followed.fetchOffset);
      });
    }

    return outOfRange;
  }

  /**
   * Returns whether an empty follower should try to skip the records in remote storage. The follower must decide this
   * itself, because the leader reports no error as long as it still has the first record on disk.
   */
  #triesToSkip(
    { partition: { log }, fetchOffset, skipAttempts }: FollowedPartition,
    data: FetchResponsePartitionData,
  ): boolean {
    if (skipAttempts === 0 || !log.config.isTiered || !log.isEmpty || data.highWatermark <= fetchOffset) return false;
    return this.#options.skipsTiered?.() === true;
  }

  /** Leaves a partition out of the requests until the returned function is called. */
  suspend({ partition, leaderEpoch }: OutOfRange): () => void {
    const followed = this.#activate(keyOf(partition.topicId, partition.index));
    if (followed?.leaderEpoch !== leaderEpoch) return () => {};
    followed.isSuspended = true;
    return () => {
      followed.isSuspended = false;
    };
  }

  /**
   * Moves the fetch offset into the range between the leader's start and end offsets. If `bounds` is an error code,
   * handles that error instead.
   */
  onLeaderBounds({ partition, leaderEpoch }: OutOfRange, bounds: LeaderBounds | ErrorCode, nowMs: number): void {
    const key = keyOf(partition.topicId, partition.index);
    const followed = this.#activate(key);
    if (followed?.partition !== partition || followed.leaderEpoch !== leaderEpoch) return;
    if (typeof bounds === 'number') {
      this.#onError(key, followed, bounds, nowMs);
      return;
    }

    const { log } = partition;
    // The log has grown since the leader's bounds were requested, so they may no longer apply. The next fetch shows
    // whether the offset is still out of range.
    if (log.isBeingWritten) return;
    followed.skipAttempts = 0;

    this.#guarded(key, followed, () => {
      // After a rollback of the metadata, this log may have later epochs than the leader. Even its records of the
      // leader's epoch are then from the lost history.
      const lost =
        (log.latestEpoch ?? -1) > leaderEpoch ? log.epochEntries.find(({ epoch }) => epoch >= leaderEpoch) : undefined;
      const endOffset = Math.min(bounds.endOffset, lost?.startOffset ?? Number.POSITIVE_INFINITY);
      if (!this.#mayTruncate(followed, endOffset, nowMs)) return;
      if (endOffset < log.stagedEndOffset || lost !== undefined) this.#truncate(followed, endOffset);
      else if (bounds.history !== undefined) log.startAfter(bounds.history);
      else if (bounds.startOffset > log.stagedEndOffset) log.truncateFullyAndStartAt(bounds.startOffset);
      followed.fetchOffset = log.stagedEndOffset;
      followed.lastFetchedEpoch = log.latestEpoch ?? -1;
      this.#options.logger.info(
        { topic: partition.topic, partition: partition.index, offset: followed.fetchOffset },
        'reset a fetch offset that was out of range',
      );
    });
  }

  #positionOf(followed: FollowedPartition): FetchPosition {
    const { partition, fetchOffset, lastFetchedEpoch, leaderEpoch } = followed;
    return {
      topicId: partition.topicId,
      partition: partition.index,
      fetchOffset,
      logStartOffset: partition.durableLogStartOffset,
      maxBytes: lacksRoom(followed) ? 0 : Math.max(1, this.#options.maxPartitionBytes()),
      currentLeaderEpoch: leaderEpoch,
      lastFetchedEpoch,
    };
  }

  /**
   * Returns the followed partition if its fetch offset and leader epoch have not changed since the fetch request was
   * sent.
   */
  #current(key: string, nowMs: number): FollowedPartition | undefined {
    const followed = this.#activate(key);
    const requested = this.#session.positionOf(key);
    if (followed === undefined || requested === undefined || followed.delayedUntilMs > nowMs) return undefined;
    if (requested.fetchOffset === followed.fetchOffset && requested.currentLeaderEpoch === followed.leaderEpoch)
      return followed;
    // Start a new fetch session, because the current one would not send this data again.
    this.#session.onFailure();
    return undefined;
  }

  /**
   * Truncates the log or appends the fetched records, as the response requires. Returns whether the follower should
   * adopt the leader's offsets from the response.
   */
  #apply(key: string, followed: FollowedPartition, data: FetchResponsePartitionData, nowMs: number): boolean {
    const { partition } = followed;
    const { epoch, endOffset } = data.divergingEpoch;
    if (endOffset >= 0n) {
      const point = truncationPoint(partition.log, { epoch, endOffset: Number(endOffset) });
      if (!this.#mayTruncate(followed, point, nowMs)) return false;
      this.#truncate(followed, point);
      followed.lastFetchedEpoch = partition.log.latestEpoch ?? -1;
      return false;
    }
    if (data.records === null || data.records.byteLength === 0) {
      if (lacksRoom(followed)) this.#delay(followed, nowMs, this.#options.backoffMs());
      return true;
    }

    const bytes = toBytes(data.records);
    const result = appendAsFollower(partition.log, bytes, followed.leaderEpoch);
    followed.rejectedBytes = result.errorCode === ErrorCode.KAFKA_STORAGE_ERROR ? bytes.length : 0;
    if (followed.rejectedBytes > 0) {
      this.#delay(followed, nowMs, this.#options.backoffMs());
      return true;
    }
    if (result.errorCode !== ErrorCode.NONE) {
      this.#onBadData(key, followed, result, nowMs);
      return false;
    }

    const { quota } = this.#options;
    if (quota.isThrottled(partition.topic, partition.index)) quota.record(bytes.byteLength, nowMs);
    if (result.lastOffset < 0) return true;

    followed.fetchOffset = result.lastOffset + 1;
    if (result.lastLeaderEpoch >= 0) followed.lastFetchedEpoch = result.lastLeaderEpoch;
    return true;
  }

  /**
   * Returns whether the log may be truncated to `offset` now.
   * If the truncation would remove committed records, they are quarantined first, unless the topic accepts their loss.
   * The partition is not fetched during the quarantine. Its next fetch gets the same response again, and the truncation
   * happens then.
   */
  #mayTruncate(followed: FollowedPartition, offset: number, nowMs: number): boolean {
    const { log } = followed.partition;
    if (log.config.uncleanLeaderElectionEnable || log.prepareTruncation(offset)) return true;
    this.#delay(followed, nowMs, WRITE_CHECK_MS);
    return false;
  }

  #truncate(followed: FollowedPartition, offset: number): void {
    const { partition } = followed;
    const { log } = partition;
    if (offset < log.stagedEndOffset) {
      this.#options.logger.info(
        { topic: partition.topic, partition: partition.index, from: log.stagedEndOffset, to: offset },
        'truncating a replica that diverges from its leader',
      );
    }
    partition.log.truncateTo(offset);
    followed.fetchOffset = log.stagedEndOffset;
  }

  #onBadData(key: string, followed: FollowedPartition, result: AppendResult, nowMs: number): void {
    const isTransient = result.errorCode === ErrorCode.CORRUPT_MESSAGE || result.errorCode === ErrorCode.INVALID_RECORD;
    if (isTransient) this.#delay(followed, nowMs, this.#options.backoffMs());
    else this.#followed.delete(key);
    const { topic, index: partition } = followed.partition;
    this.#options.logger.error(
      { topic, partition, error: result.errorMessage },
      'cannot append the records of the leader',
    );
  }

  #onError(key: string, followed: FollowedPartition, errorCode: ErrorCode, nowMs: number): void {
    const { topic, index: partition } = followed.partition;
    this.#logRejection({ topic, partition, error: errorName(errorCode) }, errorCode, nowMs);
    // The leader has a newer epoch. Stop following the partition until the metadata reports that epoch.
    if (errorCode === ErrorCode.FENCED_LEADER_EPOCH) this.#followed.delete(key);
    else if (STALE_LEADER_ERRORS.has(errorCode)) {
      const maxMs = this.#options.backoffMs();
      this.#delay(followed, nowMs, backoffMs({ initialMs: FIRST_DELAY_MS, maxMs }, followed.staleLeaderErrors++));
    } else this.#delay(followed, nowMs, this.#options.backoffMs());
  }

  /**
   * Logs a partition error. Authorization errors indicate a configuration mistake; all other errors are normal during
   * leader changes.
   */
  #logRejection(fields: LogFields, errorCode: ErrorCode, nowMs: number): void {
    const { logger } = this.#options;
    if (!DENIALS.has(errorCode)) logger.debug(fields, 'leader rejected a fetch');
    else if (nowMs >= this.#nextDenialMs) {
      this.#nextDenialMs = nowMs + DENIAL_INTERVAL_MS;
      logger.error(fields, MISSING_RIGHT);
    }
  }

  #delay(followed: FollowedPartition, nowMs: number, delayMs: number): void {
    if (followed.delayedUntilMs <= nowMs) followed.delayedUntilMs = nowMs + delayMs;
  }

  /**
   * Runs `action` on the log of a partition. If its storage fails or the log is damaged, only this partition is
   * dropped.
   */
  #guarded(key: string, { partition }: FollowedPartition, action: () => void): void {
    try {
      action();
    } catch (error) {
      if (!(error instanceof StorageError || error instanceof CorruptDataError)) throw error;
      this.#followed.delete(key);
      const { topic, index } = partition;
      this.#options.logger.error({ topic, partition: index, error: error.message }, 'stopped following a partition');
    }
  }
}

/**
 * Returns whether a partition must not be fetched until its pending writes complete. There are three reasons to wait:
 * - The next response may require a truncation.
 * - The fetch would report records as replicated before they are written, or before they are synced (flush.messages).
 * - After a crash, recovery would skip the fetched records, because the checkpoint has a stale recovery point.
 */
function isUnwritten({ partition: { log }, fetchOffset }: FollowedPartition): boolean {
  return log.isBeingWritten || log.logEndOffset < fetchOffset || log.isCheckpointPending;
}

/**
 * Such a partition is fetched with a limit of 0 bytes. The leader then removes this replica from the ISR at once, and
 * sends at most one batch for all such partitions.
 */
function lacksRoom({ partition, rejectedBytes }: FollowedPartition): boolean {
  return rejectedBytes > 0 && !partition.log.hasRoomToFollow(rejectedBytes);
}

function keyOf(topicId: string, partition: number): string {
  return `${topicId}\u0000${partition}`;
}
