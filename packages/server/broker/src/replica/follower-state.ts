/**
 * The state of one follower as its leader sees it: its log end offset, and when it was last caught up.
 *
 * A follower is in sync if it had all of the leader's records at some time within the last `replica.lag.time.max.ms`.
 * Each fetch can show this in two ways:
 * - The fetch offset is the leader's current log end offset. Then the follower is caught up now.
 * - The fetch offset is the log end offset that the leader had at the previous fetch. Then the follower was caught up
 *   at the time of that fetch.
 *
 * This class does no I/O, and gets the time as an argument. Source: org.apache.kafka.server.replica.Replica.
 */

/** Stands for an offset that is not known yet. It compares as smaller than every real offset. */
const UNKNOWN_OFFSET = -1;

/** One fetch of a follower. */
export interface FollowerFetch {
  /** The follower's log end offset. */
  readonly fetchOffset: number;
  /** The follower's log start offset. */
  readonly logStartOffset: number;
  /** The leader's log end offset before the fetch. */
  readonly leaderEndOffset: number;
  /** The follower's broker epoch, or -1 if the request does not include it. */
  readonly brokerEpoch: number;
  /** True if the follower has asked for 0 bytes, which it does when its disk is full. */
  readonly isFull?: boolean | undefined;
  readonly nowMs: number;
}

export class FollowerState {
  readonly brokerId: number;
  #logEndOffset = UNKNOWN_OFFSET;
  #logStartOffset = UNKNOWN_OFFSET;
  #lastCaughtUpMs = Number.NEGATIVE_INFINITY;
  #lastFetchMs = Number.NEGATIVE_INFINITY;
  #lastFetchLeaderEndOffset = 0;
  #brokerEpoch: number | undefined;
  #restartedMs = Number.NEGATIVE_INFINITY;
  #isStalled = false;

  constructor(brokerId: number) {
    this.brokerId = brokerId;
  }

  /** The follower's log end offset, or -1 before its first fetch. */
  get logEndOffset(): number {
    return this.#logEndOffset;
  }

  get logStartOffset(): number {
    return this.#logStartOffset;
  }

  get lastCaughtUpMs(): number {
    return this.#lastCaughtUpMs;
  }

  /** Broker epoch in the last fetch; undefined before the first fetch. */
  get brokerEpoch(): number | undefined {
    return this.#brokerEpoch;
  }

  /** Whether the follower's broker has restarted, and the follower has not caught up since. */
  get isBehindSinceRestart(): boolean {
    return this.#lastCaughtUpMs < this.#restartedMs;
  }

  /** Whether the follower has no room for the records that it lacks. Waiting for it would only block producers. */
  get isStalled(): boolean {
    return this.#isStalled;
  }

  onFetch({ fetchOffset, logStartOffset, leaderEndOffset, brokerEpoch, isFull, nowMs }: FollowerFetch): void {
    this.#isStalled = isFull === true && fetchOffset < leaderEndOffset;
    if (this.#isStalled) this.#lastCaughtUpMs = Number.NEGATIVE_INFINITY;
    else if (fetchOffset >= leaderEndOffset) this.#lastCaughtUpMs = Math.max(this.#lastCaughtUpMs, nowMs);
    else if (fetchOffset >= this.#lastFetchLeaderEndOffset)
      this.#lastCaughtUpMs = Math.max(this.#lastCaughtUpMs, this.#lastFetchMs);
    this.#logEndOffset = fetchOffset;
    this.#logStartOffset = logStartOffset;
    this.#lastFetchLeaderEndOffset = Math.max(leaderEndOffset, this.#lastFetchLeaderEndOffset);
    this.#lastFetchMs = nowMs;
    if (this.#brokerEpoch !== undefined && brokerEpoch !== this.#brokerEpoch) this.#restartedMs = nowMs;
    this.#brokerEpoch = brokerEpoch;
  }

  /** Records an earlier fetch that has skipped the partition, because the follower had all records. */
  onIdleFetch(fetchMs: number): void {
    this.#lastCaughtUpMs = Math.max(this.#lastCaughtUpMs, fetchMs);
    this.#lastFetchMs = Math.max(this.#lastFetchMs, fetchMs);
  }

  /**
   * Called when a leader epoch begins. A new leader resets the follower's state, while a leader that continues in a new
   * epoch keeps the follower's offsets. In both cases, a follower in the ISR has `replica.lag.time.max.ms` from now to
   * catch up.
   */
  onLeaderEpoch(nowMs: number, leaderEndOffset: number, isNewLeader: boolean, isInSync: boolean): void {
    if (isNewLeader) {
      this.#logEndOffset = UNKNOWN_OFFSET;
      this.#logStartOffset = UNKNOWN_OFFSET;
      this.#lastFetchLeaderEndOffset = UNKNOWN_OFFSET;
      this.#lastFetchMs = Number.NEGATIVE_INFINITY;
      this.#brokerEpoch = undefined;
      this.#lastCaughtUpMs = isInSync ? nowMs : Number.NEGATIVE_INFINITY;
      return;
    }
    this.#lastFetchLeaderEndOffset = leaderEndOffset;
    this.#lastFetchMs = isInSync ? nowMs : Number.NEGATIVE_INFINITY;
    this.#lastCaughtUpMs = isInSync ? nowMs : Number.NEGATIVE_INFINITY;
  }

  /** Returns whether the follower has all records now, or had them within the last `lagTimeMaxMs`. */
  isCaughtUp(leaderEndOffset: number, nowMs: number, lagTimeMaxMs: number): boolean {
    return leaderEndOffset === this.#logEndOffset || nowMs - this.#lastCaughtUpMs <= lagTimeMaxMs;
  }
}
