/**
 * Runs one share partition during one leader epoch. The host reads and persists the partition's state, runs its timer,
 * and wakes waiting fetches.
 *
 * Writes are persisted one at a time, so a retried write cannot overwrite a later one. Two hosts in the same leader
 * epoch cannot fence each other's writes. So a new host waits for the previous host's writes to complete before it
 * reads the state.
 *
 * A fenced host still finishes its dead letters, because a member often rejects a record just before it leaves.
 * Source: kafka.server.share.SharePartition, SharePartitionManager.
 */
import { type Clock, type Timer, withDeadline } from '@skarab/base';
import {
  SharePartition,
  type SharePartitionEffect,
  type SharePartitionKey,
  type ShareProblem,
  type WriteStateEffect,
} from '@skarab/coordinator';
import type { TimestampAndOffset } from '@skarab/log';
import { ErrorCode } from '@skarab/protocol';
import { whenRead } from '@skarab/storage';
import type { Partition } from '../replica/partition.ts';
import { RemoteSearches } from '../tiering/remote-searches.ts';
import type { DeadLetterQueues } from './dead-letters/dead-letter-queues.ts';
import { DeadLetterWriter } from './dead-letters/dead-letter-writer.ts';
import type { ShareGroupSettings } from './share-group-settings.ts';
import type { SharePersister } from './share-persister.ts';

interface SharePartitionHostOptions {
  readonly key: SharePartitionKey;
  readonly replica: Partition;
  /** False once the replica was removed from this broker. A removed replica still takes itself for the leader. */
  readonly isHosted: () => boolean;
  readonly settings: () => ShareGroupSettings;
  readonly persister: SharePersister;
  readonly deadLetterQueues: DeadLetterQueues;
  /** Resolves when the writes of the share partition's previous host have completed. */
  readonly previousWrites: Promise<void>;
  /** Called when the state cannot be read. The host must then be replaced. */
  readonly onFailed: (host: SharePartitionHost) => void;
  readonly clock: Clock;
}

const REMOTE_SEARCH_MS = 30_000;
/** How long a new host waits for the dead letters of the previous one, before it appends them itself. */
const HAND_OVER_MS = 1000;

export class SharePartitionHost {
  readonly #options: SharePartitionHostOptions;
  readonly #shares: SharePartition;
  readonly #deadLetters: DeadLetterWriter;
  readonly #leaderEpoch: number;
  readonly #waiters = new Set<() => void>();
  #writes: Promise<void>;
  #failure: ErrorCode | null = null;
  #isWaking = false;
  /** The result of `#searchStart`. */
  #foundStart: TimestampAndOffset | null | ErrorCode = null;
  #timer: Timer | undefined;
  #timerDeadlineMs = Number.POSITIVE_INFINITY;

  constructor(options: SharePartitionHostOptions) {
    this.#options = options;
    this.#leaderEpoch = options.replica.leaderEpoch;
    this.#writes = options.previousWrites;
    this.#shares = new SharePartition({ settings: options.settings, resetOffset: () => this.#resetOffset() });
    this.#deadLetters = new DeadLetterWriter({
      groupId: options.key.groupId,
      replica: options.replica,
      settings: options.settings,
      queues: options.deadLetterQueues,
      isLeader: () => this.#isLeader,
      onDone: (ranges) => this.apply((shares) => shares.onDeadLettered(ranges)),
    });
  }

  get key(): SharePartitionKey {
    return this.#options.key;
  }

  get replica(): Partition {
    return this.#options.replica;
  }

  get settings(): ShareGroupSettings {
    return this.#options.settings();
  }

  /** Whether this broker is still the partition's leader, in the same epoch. */
  get isCurrent(): boolean {
    return this.#isLeader && this.#shares.status !== 'fenced';
  }

  get #isLeader(): boolean {
    const { replica, isHosted } = this.#options;
    return isHosted() && replica.isLeader && replica.leaderEpoch === this.#leaderEpoch;
  }

  /**
   * The error code that says why records can no longer be acquired from this share partition, or null if they still
   * can.
   */
  get problem(): ErrorCode | null {
    return this.#failure ?? (this.isCurrent ? null : ErrorCode.NOT_LEADER_OR_FOLLOWER);
  }

  /** Resolves when no write and no dead letter is pending. Each of them can cause the other. */
  async whenIdle(): Promise<void> {
    for (let writes: Promise<void> | undefined; writes !== this.#writes || this.#deadLetters.whenIdle !== undefined; ) {
      writes = this.#writes;
      await writes;
      await this.#deadLetters.whenIdle;
    }
  }

  /** Leaves the remaining dead letters to the next host. Resolves when this host writes no more. */
  async handOver(): Promise<void> {
    await withDeadline(this.#options.clock, HAND_OVER_MS, this.whenIdle(), () => {});
    this.#deadLetters.stop();
    await this.#writes;
  }

  get canAcquire(): boolean {
    return this.#shares.canAcquire;
  }

  nextFetchOffset(): number {
    return this.#shares.nextFetchOffset();
  }

  /** Starts reading the persisted state. Does nothing when called again. */
  initialize(): void {
    this.apply((shares) => shares.initialize());
  }

  /** Applies an input to the share partition and executes the resulting effects. */
  apply<R>(input: (shares: SharePartition, nowMs: number) => R): R {
    const result = input(this.#shares, this.#options.clock.monotonicMs());
    for (const effect of this.#shares.takeEffects()) this.#execute(effect);
    this.#armTimer();
    return result;
  }

  /** Calls `waiter` whenever there may be records to acquire. */
  watch(waiter: () => void): void {
    this.#waiters.add(waiter);
  }

  unwatch(waiter: () => void): void {
    this.#waiters.delete(waiter);
  }

  /** Calls the waiters. The calls are deferred, because a waiter may call `wake` again. */
  wake(): void {
    if (this.#isWaking || this.#waiters.size === 0) return;
    this.#isWaking = true;
    this.#options.clock.soon(() => {
      this.#isWaking = false;
      for (const waiter of [...this.#waiters]) waiter();
    });
  }

  /** Stops members from acquiring more records. Pending writes are still persisted. */
  fence(): void {
    this.apply((shares) => shares.fence());
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #execute(effect: SharePartitionEffect): void {
    if (effect.type === 'wake') this.wake();
    else if (effect.type === 'read') void this.#read();
    else if (effect.type === 'deadLetter') this.#deadLetters.add(effect);
    else this.#writes = this.#writes.then(() => this.#write(effect));
  }

  async #read(): Promise<void> {
    const { persister, key, previousWrites, onFailed } = this.#options;
    this.#warnOfUnusedQueue();
    await previousWrites;
    const result = await persister.read(key, this.#leaderEpoch);
    if ('startOffset' in result && result.startOffset === -1) await this.#searchStart();
    this.apply((shares) => {
      const problem = shares.onRead(result);
      this.#failure = problem?.error ?? null;
      return problem;
    });
    if (this.#failure !== null) onFailed(this);
  }

  #warnOfUnusedQueue(): void {
    const { deadLetterTopic, hasDeadLetterQueue } = this.settings;
    if (deadLetterTopic === '' || hasDeadLetterQueue) return;
    this.#options.deadLetterQueues.logger.warn(
      { groupId: this.key.groupId, topic: deadLetterTopic },
      'the dead letter queue is not used, because it needs share.version 2; raise that with kafka-features.sh',
    );
  }

  async #write(effect: WriteStateEffect): Promise<void> {
    const { persister, key } = this.#options;
    const problem = await persister.write(key, this.#leaderEpoch, effect);
    this.apply((shares) => shares.onWritten(effect.writeId, problem));
  }

  /**
   * Finds the start offset for a group that has no state yet, and starts at a time.
   */
  async #searchStart(): Promise<void> {
    const { replica, settings, clock } = this.#options;
    const { autoOffsetReset } = settings();
    if (!('durationMs' in autoOffsetReset)) return;
    const timestamp = Math.max(0, clock.nowMs() - autoOffsetReset.durationMs);
    if (RemoteSearches.isNeeded(replica, timestamp))
      this.#foundStart = await new RemoteSearches(REMOTE_SEARCH_MS, clock).find(replica, timestamp);
    this.#foundStart ??= await whenRead(() => replica.offsetForTimestamp(timestamp)).catch(
      () => ErrorCode.CORRUPT_MESSAGE,
    );
  }

  /** Returns the start offset for a group that has no state yet, according to `share.auto.offset.reset`. */
  #resetOffset(): number | ShareProblem {
    const { replica, settings, clock } = this.#options;
    const { autoOffsetReset } = settings();
    const { log } = replica;
    if (autoOffsetReset.type === 'earliest') return log.logStartOffset;
    if (autoOffsetReset.type === 'latest') return log.highWatermark;
    const timestamp = clock.nowMs() - autoOffsetReset.durationMs;
    const found = this.#foundStart;
    if (typeof found === 'number')
      return { error: found, message: `Cannot read the log of ${replica.topic}-${replica.index}` };
    if (found !== null && found.offset < log.highWatermark) return found.offset;
    const message = `Offset for timestamp ${timestamp} not found for topic partition: ${replica.topicId}:${replica.topic}-${replica.index}`;
    return { error: ErrorCode.OFFSET_NOT_AVAILABLE, message };
  }

  #armTimer(): void {
    const deadlineMs = this.#shares.nextDeadlineMs();
    if (deadlineMs === null || deadlineMs >= this.#timerDeadlineMs) return;
    const { clock } = this.#options;
    this.#timer?.cancel();
    this.#timerDeadlineMs = deadlineMs;
    this.#timer = clock.after(Math.max(0, deadlineMs - clock.monotonicMs()), () => {
      this.#timerDeadlineMs = Number.POSITIVE_INFINITY;
      this.apply((shares, nowMs) => shares.onTimer(nowMs));
    });
  }
}
