/**
 * One replica on this broker: its role, the high watermark, and the requests that wait for records to be written,
 * replicated or deleted.
 *
 * `PartitionLog` owns the records and offsets; `Leadership` owns the state of the followers while this broker is the
 * leader. Expected failures are returned as error codes. Invariant: logStartOffset <= lastStableOffset <=
 * highWatermark <= logEndOffset. Source: kafka.cluster.Partition.
 */

import { assert } from '@skarab/base';
import type {
  AppendOptions,
  Inspection,
  LogHistory,
  PartitionLog,
  TimestampAndOffset,
  VerificationGuard,
} from '@skarab/log';
import type { LocalReplica, PartitionRegistration } from '@skarab/metadata';
import { ErrorCode } from '@skarab/protocol';
import { DurableLogStart } from './durable-log-start.ts';
import { FetchWatchers } from './fetch-watchers.ts';
import type { FollowerState } from './follower-state.ts';
import type { IsrProposal } from './isr-state.ts';
import { Leadership } from './leadership.ts';
import { LogTrust } from './log-trust.ts';
import { LowWatermark } from './low-watermark.ts';
import { type OffsetWaiter, OffsetWaiters } from './offset-waiters.ts';
import {
  type AppendSource,
  appendAsLeader,
  checkAppend,
  checkReplicated,
  type PartitionAppendResult,
  type ReplicaName,
  rejectedAppend,
  type TransactionalAppend,
} from './partition-append.ts';
import { failedRead, type PartitionReadRequest, type PartitionReadResult, readLog } from './partition-read.ts';
import { proposeIsr } from './propose-isr.ts';
import type { ReplicationEnvironment } from './replication-environment.ts';
import { orStorageError } from './storage-error.ts';
import { Traffic } from './traffic.ts';

export class Partition {
  readonly topic: string;
  readonly topicId: string;
  readonly index: number;
  readonly traffic = new Traffic();
  /** The fetch requests that wait for records of this partition. */
  readonly watchers = new FetchWatchers();
  readonly lowWatermark: LowWatermark;
  readonly #name: ReplicaName;
  #log: PartitionLog;
  readonly #environment: ReplicationEnvironment;
  #registration: PartitionRegistration;
  /** Undefined while another broker is the leader. */
  #leadership: Leadership | undefined;
  readonly #written = new OffsetWaiters();
  readonly #replicated = new OffsetWaiters();
  /** The high watermark last received from the leader. It may be above this replica's log end offset. */
  #leaderHighWatermark = 0;
  #durableLogStart: DurableLogStart;
  #isOffline = false;
  readonly #trust = new LogTrust();
  /**
   * True while this leader waits for a higher leader epoch, because its log already has the current one or a later one.
   * That happens after the controllers were restored from a backup. Replicas could then no longer compare their logs.
   */
  #isEpochReused = false;
  /** Size of the log after the last append. */
  #lastSize: number;
  /** `min.insync.replicas` of the topic. */
  minInsyncReplicas: number;
  /** Called when the high watermark advances while this broker is the leader. */
  onHighWatermark: ((partition: Partition) => void) | undefined;

  constructor(
    environment: ReplicationEnvironment,
    replica: LocalReplica,
    log: PartitionLog,
    minInsyncReplicas: number,
  ) {
    this.#environment = environment;
    this.topic = replica.topic;
    this.topicId = replica.topicId;
    this.index = replica.partition;
    this.#name = { topic: replica.topic, partition: replica.partition, nodeId: environment.nodeId };
    this.lowWatermark = new LowWatermark(this, environment);
    this.#log = log;
    this.#registration = replica.registration;
    this.#lastSize = log.size;
    this.#durableLogStart = this.#durableLogStartFrom(log.logStartOffset);
    this.minInsyncReplicas = minInsyncReplicas;
    if (replica.registration.leader !== environment.nodeId) return;
    this.#isEpochReused = (log.latestEpoch ?? -1) > this.leaderEpoch;
    this.#lead(true);
  }

  /** The current log. It is replaced when the replica moves to another log directory. */
  get log(): PartitionLog {
    return this.#log;
  }

  /**
   * The log start offset that a follower reports to its leader. This offset has been persisted, so the deleted records
   * below it cannot reappear after a crash.
   */
  get durableLogStartOffset(): number {
    return this.#durableLogStart.offsetFor(this.log.logStartOffset);
  }

  /** Undefined unless tiered storage is enabled on this broker. */
  get remote(): ReplicationEnvironment['remote'] {
    return this.#environment.remote;
  }

  get leaderEpoch(): number {
    return this.#registration.leaderEpoch;
  }

  get isLeader(): boolean {
    return this.#leadership !== undefined && !this.#isOffline;
  }

  get isOffline(): boolean {
    return this.#isOffline;
  }

  /**
   * True while the leader of a tiered partition cannot trust its local log, because the log directory may have been
   * lost or restored with old data. The leader serves no requests until tiered storage has called `resumeAfter`.
   */
  get isAwaitingHistory(): boolean {
    return this.#trust.isInDoubt && this.#leadership !== undefined && this.log.config.isTiered;
  }

  /** True while a leader may not use its log yet. */
  get #isSuspended(): boolean {
    return this.#isEpochReused || this.isAwaitingHistory;
  }

  /**
   * Lets a leader that `isAwaitingHistory` serve requests again. If `history` is null, the existing log is kept.
   * Otherwise the log restarts after the remote records that `history` describes.
   *
   * @throws StorageError if the log directory fails.
   */
  async resumeAfter(history: LogHistory | null): Promise<void> {
    const { log } = this;
    this.#trust.onRestoring();
    if (history !== null && log.stagedEndOffset > 0) {
      log.truncateFullyAndStartAt(0);
      await new Promise((resolve) => log.flush(resolve));
      if (!this.isLeader || this.log !== log) return;
    }
    if (history !== null) log.startAfter(history);
    if (!this.#isEpochReused) log.startLeaderEpoch(this.leaderEpoch);
    // The leader epochs and the producer state must be durable before any record is appended.
    if (history !== null) await new Promise((resolve) => log.flush(resolve));
    this.#trust.onVerified();
  }

  /**
   * Asks the controller for a leader epoch of at least `epoch`. Resolves once the controller has responded, even with
   * an error.
   */
  async requestLeaderEpoch(epoch: number): Promise<void> {
    const proposal = this.leadership?.proposeEpoch(epoch);
    if (proposal !== undefined) await new Promise((resolve) => this.#environment.proposeIsr(proposal, resolve));
  }

  /** Whether the metadata lists this replica as in sync. */
  get isInIsr(): boolean {
    return this.#registration.isr.includes(this.#environment.nodeId);
  }

  /** The latest metadata of the partition. */
  get registration(): PartitionRegistration {
    return this.#registration;
  }

  /** Undefined unless this broker is the leader and the log directory is online. */
  get leadership(): Leadership | undefined {
    return this.#isOffline ? undefined : this.#leadership;
  }

  /**
   * Applies a partition registration from the metadata. If this broker was elected, starts a leader epoch in the log.
   * Returns false if the registration is outdated, because the controller's response to an ISR proposal has already
   * delivered a newer ISR.
   */
  applyRegistration(registration: PartitionRegistration): boolean {
    this.watchers.onChanged();
    if (registration.partitionEpoch < (this.#leadership?.partitionEpoch ?? this.#registration.partitionEpoch))
      return false;
    const isElected = registration.leaderEpoch > this.#registration.leaderEpoch;
    if (isElected) this.#isEpochReused = (this.log.latestEpoch ?? -1) >= registration.leaderEpoch;
    this.#registration = registration;
    if (registration.leader === this.#environment.nodeId) this.#lead(isElected);
    else if (this.#leadership !== undefined || isElected) {
      this.#leadership = undefined;
      this.#leaderHighWatermark = 0;
      this.#isEpochReused = false;
      this.#failWaiters(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }
    return true;
  }

  /** Stages a batch as leader. Its records become visible and are acknowledged only once written. */
  append(
    bytes: Uint8Array,
    acks: number,
    source: AppendSource,
    transaction: TransactionalAppend = {},
  ): PartitionAppendResult {
    const result = this.#append(bytes, acks, { leaderEpoch: this.leaderEpoch, origin: source, ...transaction });
    assert(result !== null, 'batches without an inspection option are never deferred');
    return result;
  }

  /**
   * Stages a producer's batch like `append`. Returns null, without any change, if validating the batch would block the
   * event loop. The caller must then inspect it with `BatchInspector` and call again with the resulting inspection.
   */
  tryAppend(
    bytes: Uint8Array,
    acks: number,
    inspection: Inspection | null,
    verificationGuard?: VerificationGuard,
  ): PartitionAppendResult | null {
    return this.#append(bytes, acks, {
      leaderEpoch: this.leaderEpoch,
      origin: 'client',
      inspection,
      verificationGuard,
    });
  }

  /** Code path: produce, step 5 — checks leadership and the size of the ISR. */
  #append(bytes: Uint8Array, acks: number, options: AppendOptions): PartitionAppendResult | null {
    const rejection =
      this.#isOffline || this.#isSuspended
        ? rejectedAppend(ErrorCode.KAFKA_STORAGE_ERROR, null)
        : checkAppend(this.#leadership, acks, this.minInsyncReplicas, this.#name);
    const result = rejection ?? appendAsLeader(this.log, bytes, options);
    if (result === null) return null;
    if ('errorMessage' in result) this.traffic.onRejectedProduce(result.errorCode);
    else this.traffic.onProduced(result.nextOffset - result.baseOffset, bytes.byteLength);
    return result;
  }

  /**
   * Starts the verification of a producer's transaction. Returns the verification guard to append the transaction's
   * first batch with, null if no verification is needed, or an error code.
   */
  startTransactionVerification(
    producerId: number,
    sequence: number,
    producerEpoch: number,
    supportsEpochBump: boolean,
  ): VerificationGuard | null | ErrorCode {
    if (this.#isOffline) return ErrorCode.KAFKA_STORAGE_ERROR;
    if (!this.isLeader) return ErrorCode.NOT_LEADER_OR_FOLLOWER;
    return this.log.startTransactionVerification(producerId, sequence, producerEpoch, supportsEpochBump);
  }

  /**
   * Calls `waiter` once all records below `nextOffset` are written (acks=1) or replicated (acks=-1). Returns a function
   * that cancels the wait, or undefined if `waiter` was called synchronously.
   */
  whenAcknowledged(acks: number, nextOffset: number, waiter: OffsetWaiter): (() => void) | undefined {
    const { highWatermark, logEndOffset } = this.log;
    if (this.#isOffline) waiter(ErrorCode.KAFKA_STORAGE_ERROR);
    else if (acks === -1 && highWatermark >= nextOffset)
      waiter(checkReplicated(this.#leadership, this.minInsyncReplicas));
    else if (acks !== -1 && logEndOffset >= nextOffset) waiter(ErrorCode.NONE);
    else return (acks === -1 ? this.#replicated : this.#written).add(nextOffset, waiter);
    return undefined;
  }

  /**
   * For tests: removes all records, so that offsets start at 0 again. The partition must have no followers.
   *
   * @throws StorageError if the log directory fails.
   */
  restartAtZero(): void {
    this.log.truncateFullyAndStartAt(0);
    this.#lastSize = 0;
    this.#trust.onVerified();
    // Reset the leader state, so that waiting consumers get OFFSET_OUT_OF_RANGE. Otherwise they would get a diverging
    // epoch, which some clients ignore.
    this.#leadership = undefined;
    this.#lead(false);
    this.log.startLeaderEpoch(this.leaderEpoch);
  }

  /** Called with the leader's offsets from a fetch response. */
  onLeaderOffsets(highWatermark: number, logStartOffset: number): void {
    const { log } = this;
    this.#leaderHighWatermark = highWatermark;
    this.#trust.onFollow(highWatermark);
    const previous = log.highWatermark;
    if (log.updateHighWatermark(highWatermark) !== previous) this.watchers.onFollowerHighWatermark();
    log.maybeIncrementLogStartOffset(Math.min(logStartOffset, log.highWatermark));
  }

  /**
   * Called when the log has written the staged batches and its log end offset has advanced.
   * Code path: produce, step 11 — advances the high watermark, and with it completes waiting produce and fetch
   * requests.
   */
  onWritten(): void {
    const { log } = this;
    const { size } = log;
    // If records were deleted since the last append, the change in log size is not the number of new bytes. Report an
    // unknown size, which makes the waiting fetches read the log again.
    const bytes = size > this.#lastSize ? size - this.#lastSize : Number.POSITIVE_INFINITY;
    this.#lastSize = size;
    this.#written.reach(log.logEndOffset, ErrorCode.NONE);

    if (this.#leadership === undefined) {
      // Apply the leader's high watermark again. With flush.messages, the high watermark can arrive before this
      // follower has flushed the records below it, and the leader may not send it again.
      if (log.highWatermark < this.#leaderHighWatermark)
        this.onLeaderOffsets(this.#leaderHighWatermark, log.logStartOffset);
      return;
    }

    const hasAdvanced = this.#advanceHighWatermark();
    if (log.highWatermark === log.logEndOffset && !this.watchers.hasUnreplicated) {
      this.watchers.onWrittenAndReplicated(bytes);
      return;
    }

    this.watchers.onWritten(log.logEndOffset, bytes);
    if (hasAdvanced) this.watchers.onReplicated(log.highWatermark);
  }

  /**
   * Proposes to remove lagging followers from the ISR. Also stops the high watermark from waiting for a follower that
   * was about to join the ISR but has fallen behind. Call this method periodically.
   */
  shrinkIsr(): void {
    this.#raiseReusedEpoch();
    const proposal = this.leadership?.proposeShrink(this.log.logEndOffset);
    if (proposal !== undefined) this.#propose(proposal);
    this.#onReplicationChanged();
  }

  /**
   * Called when brokers are registered, unregistered, fenced or unfenced. Recomputes the high watermark, because a
   * follower that held it back may no longer be eligible for the ISR.
   */
  onBrokersChanged(): void {
    this.watchers.onChanged();
    this.#onReplicationChanged();
  }

  /**
   * Called after the replica has moved to another log directory. `log` is the log in the new directory, and holds the
   * same records.
   */
  replaceLog(log: PartitionLog): void {
    assert(log.logEndOffset === this.#log.logEndOffset, 'a moved replica has all records');
    this.#log = log;
    this.watchers.onChanged();
    this.#lastSize = log.size;
    this.#durableLogStart = this.#durableLogStartFrom(0);
  }

  /** Called when the log directory has failed. */
  goOffline(): void {
    this.#isOffline = true;
    this.#failWaiters(ErrorCode.KAFKA_STORAGE_ERROR);
  }

  /** Called when the replica is removed from this broker. */
  close(): void {
    this.#failWaiters(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  }

  /** Checks the leader epoch in a request (-1 if it has none), and whether this replica may serve the request. */
  checkLeaderEpoch(currentLeaderEpoch: number, fromLeaderOnly = true): ErrorCode {
    if (this.#isOffline) return ErrorCode.KAFKA_STORAGE_ERROR;
    if (currentLeaderEpoch >= 0 && currentLeaderEpoch < this.leaderEpoch) return ErrorCode.FENCED_LEADER_EPOCH;
    if (currentLeaderEpoch > this.leaderEpoch) return ErrorCode.UNKNOWN_LEADER_EPOCH;
    if (this.#isSuspended) return ErrorCode.KAFKA_STORAGE_ERROR;
    return this.isLeader || !fromLeaderOnly ? ErrorCode.NONE : ErrorCode.NOT_LEADER_OR_FOLLOWER;
  }

  /**
   * Plans a read up to the offset that the reader may see. The first read of a follower's request updates the
   * follower's state.
   * Code path: fetch, step 5 — checks the leader epoch; the fetch of a follower updates the ISR and the high watermark.
   */
  read(request: PartitionReadRequest): PartitionReadResult {
    const { follower: reader } = request;
    this.traffic.fetchRequests++;
    const errorCode = this.checkLeaderEpoch(request.currentLeaderEpoch, request.fromLeaderOnly);
    if (errorCode !== ErrorCode.NONE) return failedRead(errorCode);
    if (reader === undefined) return this.#readLog(request);

    const follower = this.#leadership?.follower(reader.replicaId);
    if (follower === undefined) {
      // The leader does not know this follower: its replica was added or removed in metadata that one of the two
      // brokers has not applied yet. UNKNOWN_LEADER_EPOCH makes the follower retry.
      const hasEpoch = request.currentLeaderEpoch >= 0;
      return failedRead(hasEpoch ? ErrorCode.UNKNOWN_LEADER_EPOCH : ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }

    const { brokerEpoch } = reader;
    const isStale = brokerEpoch !== -1 && brokerEpoch < (this.#environment.aliveBrokerEpoch(reader.replicaId) ?? -1);
    if (reader.isFirstRead && isStale) return failedRead(ErrorCode.NOT_LEADER_OR_FOLLOWER);

    const leaderEndOffset = this.log.logEndOffset;
    const result = this.#readLog(request);
    if (!reader.isFirstRead || result.read === undefined) return result;

    this.#onFollowerFetch(follower, {
      fetchOffset: request.fetchOffset,
      logStartOffset: reader.logStartOffset,
      isFull: reader.isFull,
      leaderEndOffset,
      brokerEpoch,
      nowMs: this.#environment.monotonicMs(),
    });
    return result;
  }

  #readLog(request: PartitionReadRequest): PartitionReadResult {
    const result = readLog(this, request);
    if (result.errorCode !== ErrorCode.NONE) this.traffic.onFailedFetch(result.errorCode);
    return result;
  }

  /**
   * Returns the first record with at least this timestamp, null if there is none, or KAFKA_STORAGE_ERROR. Negative
   * timestamps have the same meaning as in ListOffsets.
   */
  offsetForTimestamp(
    timestamp: number,
    fromOffset = 0,
  ): TimestampAndOffset | null | typeof ErrorCode.KAFKA_STORAGE_ERROR {
    return orStorageError(() => this.log.offsetForTimestamp(timestamp, fromOffset));
  }

  /** True while the high watermark is below the start of the current leader epoch. */
  get isHighWatermarkBehindEpoch(): boolean {
    return (this.#leadership?.epochStartOffset ?? 0) > this.log.highWatermark;
  }

  /**
   * Raises the leader's log start offset for a DeleteRecords request. Use `lowWatermark` to wait until the followers
   * have deleted the records too.
   */
  deleteRecordsBefore(offset: number): ErrorCode {
    const errorCode = orStorageError(() => this.log.maybeIncrementLogStartOffset(offset));
    if (errorCode === ErrorCode.NONE) this.watchers.recheck();
    return errorCode;
  }

  #durableLogStartFrom(offset: number): DurableLogStart {
    return new DurableLogStart(offset, () =>
      this.#environment.persistLogStart({ topic: this.topic, partition: this.index }),
    );
  }

  /** Acts as the leader according to the current partition registration. */
  #lead(isElected: boolean): void {
    const isNewLeader = this.#leadership === undefined;
    this.#leadership ??= new Leadership(this.topicId, this.index, this.#environment);
    this.#trust.onLead({
      mayHaveRemoteRecords: this.remote !== undefined && this.log.config.isTiered && this.leaderEpoch > 0,
      isSoleReplica: this.#registration.replicas.length === 1,
      hasKeptLog: this.log.latestEpoch !== null || this.log.stagedEndOffset > 0,
    });
    const startsEpoch = isElected && !this.#isSuspended;
    const epochStartOffset = startsEpoch ? this.log.startLeaderEpoch(this.leaderEpoch) : this.log.stagedEndOffset;
    this.#leadership.apply(this.#registration, epochStartOffset, isNewLeader);
    if (isNewLeader) this.watchers.invalidate();
    this.#onReplicationChanged();
    this.#raiseReusedEpoch();
  }

  #raiseReusedEpoch(): void {
    const { leadership, leaderEpoch, log } = this;
    if (!this.#isEpochReused || leadership === undefined) return;
    this.#environment.proposeIsr(leadership.proposeEpoch((log.latestEpoch ?? 0) + 1), (result) => {
      if (!('isr' in result) || this.leaderEpoch !== leaderEpoch || !this.isLeader) return;
      // A JVM controller ignores the request. Go on in the reused epoch, as a JVM broker does.
      this.#isEpochReused = false;
      orStorageError(() => this.#lead(true));
    });
  }

  #onFollowerFetch(follower: FollowerState, fetch: Parameters<Leadership['onFetch']>[1]): void {
    const leadership = this.#leadership!;
    const hasProgressed = leadership.onFetch(follower, fetch);
    const proposal = leadership.proposeExpansion(follower, this.log);
    if (proposal !== undefined) this.#propose(proposal);
    if (follower.isStalled) this.shrinkIsr();
    if (hasProgressed) this.#onReplicationChanged();
    // When tiering is disabled, each replica moves its log start offset to its first local record. A follower may then
    // have a higher log start offset than the leader. The leader adopts the higher offset, so that the replicas agree
    // before the next election.
    const { log } = this;
    if (log.config.deletesRemote && fetch.logStartOffset > log.logStartOffset)
      this.deleteRecordsBefore(Math.min(fetch.logStartOffset, log.tier.disabledRemoteEnd));
    this.lowWatermark.onFollowerFetch();
  }

  #propose(proposal: IsrProposal): void {
    proposeIsr(this.#environment, this, proposal, () => this.#onReplicationChanged());
  }

  /** Called when followers or the ISR have changed: the high watermark may advance. */
  #onReplicationChanged(): void {
    if (this.#advanceHighWatermark()) this.watchers.onReplicated(this.log.highWatermark);
  }

  /** Advances the leader's high watermark as far as possible; returns whether it changed. */
  #advanceHighWatermark(): boolean {
    const leadership = this.leadership;
    if (leadership === undefined) return false;
    const { log } = this;
    const target = leadership.isAlone
      ? log.logEndOffset
      : leadership.highWatermark(log.logEndOffset, this.minInsyncReplicas);
    if (target === undefined || !log.maybeIncrementHighWatermark(target)) return false;
    assert(log.highWatermark <= log.logEndOffset, 'the high watermark never passes the log end');
    this.#replicated.reach(log.highWatermark, ErrorCode.NONE);
    this.onHighWatermark?.(this);
    return true;
  }

  #failWaiters(errorCode: ErrorCode): void {
    this.#written.fail(errorCode);
    this.#replicated.fail(errorCode);
    this.lowWatermark.fail(errorCode);
    this.watchers.invalidate();
  }
}
